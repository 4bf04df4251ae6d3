#include "protocol/agent_messages.hpp"

#include <string>

#include "base/text/json_record.hpp"
#include "base/text/values.hpp"

namespace nexa::protocol {
namespace {

void credits_field(base::JsonRecord& json, const char* name, core::Credits& value) {
  if (!json.has(name)) return;
  std::string text = base::to_text(value);
  json.field(name, text);
  const auto read = base::parse_credits(text);
  const bool is_valid = read && read->micro() >= 0 && *read <= core::Credits::whole(1'000'000'000);
  json.require(is_valid, name, "an amount of credits such as \"1.5\"");
  if (json.is_reading() && is_valid) value = *read;
}

void ticks_field(base::JsonRecord& json, std::optional<Ticks>& ticks) {
  if (!json.has("ticks", ticks.has_value())) return;
  Ticks& value = ticks ? *ticks : ticks.emplace();
  json.object("ticks", [&](base::JsonRecord& part) {
    part.field("anchor", value.anchor);
    part.field("tick", value.tick);
    part.field("word", value.word);
  });
}

}  // namespace

void job_ids_field(base::JsonRecord& json, const char* name, std::vector<std::uint32_t>& jobs) {
  if (!json.has(name, !jobs.empty())) return;
  json.list(name, jobs, [](base::JsonRecord& item, std::uint32_t& job) { item.field("job", job); });
  json.require(jobs.size() <= most_cached_jobs_at_once, name, "a list of at most 200 jobs");
}

void offer_terms_fields(base::JsonRecord& json, AgentOffer& offer) {
  credits_field(json, "price", offer.price);
  credits_field(json, "stake", offer.stake);
  if (json.has("listed")) json.field("listed", offer.is_listed);
}

void offer_fields(base::JsonRecord& json, AgentOffer& offer) {
  json.field("cores", offer.cores, 1, 4096);
  json.field("memory_kib", offer.memory_kib, 1024, std::uint64_t{1} << 36);
  offer_terms_fields(json, offer);
  if (json.has("containers")) json.field("containers", offer.runs_containers);
  if (json.has("revision")) json.field("revision", offer.revision);
}

void heartbeat_fields(base::JsonRecord& json, Heartbeat& heartbeat) {
  json.field("previous", heartbeat.previous);
  if (json.has("resting", heartbeat.resting)) json.field("resting", heartbeat.resting);
  if (json.has("leaving", heartbeat.leaving)) json.field("leaving", heartbeat.leaving);
  if (json.has("wait", !heartbeat.waits)) json.field("wait", heartbeat.waits);
  if (json.has("offer", heartbeat.offer.has_value())) {
    AgentOffer& offer = heartbeat.offer ? *heartbeat.offer : heartbeat.offer.emplace();
    json.object("offer", [&](base::JsonRecord& part) { offer_fields(part, offer); });
  }
  if (json.has("host_class", !heartbeat.host_class.empty()))
    json.field("host_class", heartbeat.host_class);
  if (json.has("unpacks", heartbeat.unpacks)) json.field("unpacks", heartbeat.unpacks);
  if (json.has("process", !heartbeat.process.empty())) json.field("process", heartbeat.process);
  json.require(heartbeat.process.size() <= 64, "process", "at most 64 characters");
  if (json.has("rest", heartbeat.rest != Rest::unknown)) {
    // A later agent may know further reasons.
    std::string name(rest_names.at(static_cast<std::size_t>(heartbeat.rest)));
    json.field("rest", name);
    const auto* const known = std::find(rest_names.begin(), rest_names.end(), name);
    if (known != rest_names.end()) heartbeat.rest = static_cast<Rest>(known - rest_names.begin());
  }
  job_ids_field(json, "cached_jobs", heartbeat.cached_jobs);
  json.list("replicas", heartbeat.replicas, [](base::JsonRecord& item, HeldReplica& replica) {
    std::string text = to_text(replica.key);
    item.field("replica", text);
    const auto key = core::parse_replica_attempt(text);
    item.require(key.has_value(), "replica", "a replica ID such as 12.1.0");
    if (item.is_reading() && key) replica.key = *key;
    ticks_field(item, replica.ticks);
    if (item.has("returned", !replica.returned.empty())) item.field("returned", replica.returned);
    printed_field(item, replica.printed);
    if (item.has("run", replica.run != 0)) item.field("run", replica.run);
  });
}

void upload_end_fields(base::JsonRecord& json, UploadEnd& end) {
  json.field("sha256", end.sha256);
  ticks_field(json, end.ticks);
}

}  // namespace nexa::protocol
