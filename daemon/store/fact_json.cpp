#include "daemon/store/fact_json.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "io/job/job_file.hpp"
#include "io/text/hex.hpp"
#include "io/text/json_fields.hpp"
#include "io/text/strict_json.hpp"
#include "io/text/values.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::array<std::string_view, 5> ending_words{"result", "error", "no_reply", "aborted",
                                                       "node_lost"};

// The words of the facts, in the order of the alternatives of `ClusterFact`.
constexpr std::array<std::string_view, std::variant_size_v<ClusterFact>> fact_words{
    "founded",         "setup_changed",  "restarted",       "job_asked",
    "job_withdrawn",   "committed",      "revealed",        "replica_lost",
    "replica_retried", "replica_placed", "replica_refused", "node_drained",
    "credit_granted",  "credit_moved",   "dispute_opened",  "woke",
    "rules_changed",   "control_asked",  "screening_asked", "pardon_granted",
    "job_purged",      "compacted"};

// --- writing

Json usage_members(const ReplicaUsage& usage) {
  return {{"wall_us", usage.wall.count()},
          {"core_us", usage.core_time.count()},
          {"memory_peak_kib", usage.memory_peak_kib}};
}

Json setup_members(const io::ClusterText& setup) {
  Json json{{"setup", setup.file}};
  if (!setup.policy.empty()) json["policy"] = setup.policy;
  return json;
}

Json members(const Founded& fact) {
  Json json = setup_members(fact.setup);
  json["secret"] = core::to_hex(fact.secret);
  json["rules"] = name_of(fact.rules);
  return json;
}

Json members(const RulesChanged& fact) {
  return {{"rules", name_of(fact.rules)}};
}
Json members(const SetupChanged& fact) {
  return setup_members(fact.setup);
}
Json members(const Restarted& fact) {
  return {{"version", fact.version}};
}
Json members(const JobAsked& fact) {
  Json json{{"job", fact.job.value},
            {"user", fact.user},
            {"description", Json::parse(io::to_json(fact.description))}};
  if (fact.array_first != 0) {
    json["array"] = {{"first", fact.array_first}, {"index", fact.array_index}};
  }
  if (fact.batch_job) {
    json["batch_job"] = {{"id", fact.batch_job->id}, {"submission", fact.batch_job->submission}};
    if (fact.batch_job->step) json["batch_job"]["step"] = *fact.batch_job->step;
  }
  return json;
}
Json members(const JobWithdrawn& fact) {
  return {{"job", fact.job.value}, {"by", fact.by}};
}
Json members(const ReplicaCommitted& fact) {
  return {{"job", fact.job.value},
          {"replica", fact.replica.value},
          {"commitment", core::to_hex(fact.commitment)},
          {"usage", usage_members(fact.usage)}};
}
Json members(const ResultRevealed& fact) {
  Json json{{"job", fact.job.value}, {"replica", fact.replica.value}};
  if (!fact.proven) {
    json["problem"] = fact.problem;
    if (fact.blameless) json["blameless"] = true;
    return json;
  }
  json["digest"] = core::to_hex(fact.digest);
  Json list = Json::array();
  for (const ResultComparison& one : fact.comparisons) {
    Json item{{"other", one.other.value}, {"equal", one.equal}};
    if (one.distance != 0) item["distance"] = one.distance;
    if (one.lean_permille != 0) item["lean_permille"] = one.lean_permille;
    if (!one.reason.empty()) item["reason"] = one.reason;
    list.push_back(std::move(item));
  }
  if (!list.empty()) json["comparisons"] = std::move(list);
  return json;
}
Json members(const ReplicaLost& fact) {
  return {{"job", fact.job.value},
          {"replica", fact.replica.value},
          {"ending", to_text(fact.ending)},
          {"how", fact.how},
          {"message", fact.message},
          {"exit_status", fact.exit_status},
          {"usage", usage_members(fact.usage)}};
}
Json members(const ReplicaRetried& fact) {
  return {{"job", fact.job.value}, {"replica", fact.replica.value}, {"attempt", fact.attempt}};
}
Json members(const ReplicaPlaced& fact) {
  return {{"job", fact.job.value},
          {"replica", fact.replica.value},
          {"attempt", fact.attempt},
          {"node", fact.node},
          {"launch", fact.launch}};
}
Json members(const ReplicaRefused& fact) {
  return {{"job", fact.job.value},
          {"replica", fact.replica.value},
          {"attempt", fact.attempt},
          {"for_good", fact.for_good},
          {"message", fact.message}};
}
Json members(const NodeDrained& fact) {
  return {{"node", fact.node}, {"undo", fact.undo}, {"by", fact.by}};
}
Json members(const ControlAsked& fact) {
  return {{"job", fact.job.value},
          {"node", fact.node},
          {"user", fact.user},
          {"description", Json::parse(io::to_json(fact.description))},
          {"answer", core::to_hex(fact.answer)}};
}
Json members(const ScreeningAsked& fact) {
  return {{"node", fact.node}, {"by", fact.by}};
}
Json members(const PardonGranted& fact) {
  return {{"node", fact.node}, {"reason", fact.reason}, {"by", fact.by}};
}
Json members(const CreditGranted& fact) {
  return {{"user", fact.user}, {"amount", io::to_text(fact.amount)}, {"by", fact.by}};
}
Json members(const CreditTransferred& fact) {
  return {{"from", fact.from}, {"to", fact.to}, {"amount", io::to_text(fact.amount)}};
}
Json members(const DisputeOpened& fact) {
  return {{"job", fact.job.value}, {"by", fact.by}};
}
Json members(const JobPurged& fact) {
  return {{"job", fact.job.value},
          {"by", fact.by},
          {"outputs", fact.outputs},
          {"logs", fact.logs},
          {"inputs", fact.inputs}};
}

Json members(const Compacted& /*fact*/) {
  return Json::object();
}

Json members(const Woke& /*fact*/) {
  return Json::object();
}

// --- reading

class FactReader {
 public:
  FactReader(const Json& object, const std::string& file, std::string path)
      : json_(object), fields_(object, file, std::move(path)) {}

  core::JobId job() { return core::JobId{number32("job")}; }
  core::ReplicaId replica(std::string_view name = "replica") {
    return core::ReplicaId{number32(name)};
  }
  std::uint32_t number32(std::string_view name) {
    const std::uint64_t number = fields_.number(name);
    if (number > UINT32_MAX) fields_.fail(name, "a number below 2^32");
    return static_cast<std::uint32_t>(number);
  }
  std::uint64_t number(std::string_view name) { return fields_.number(name); }
  std::string text(std::string_view name) { return fields_.text(name); }
  bool flag(std::string_view name) {
    const auto member = json_.find(std::string(name));
    if (member != json_.end() && member->is_boolean()) return member->get<bool>();
    fields_.fail(name, "true or false");
    return false;
  }
  std::int64_t whole(std::string_view name) {
    const auto member = json_.find(std::string(name));
    if (member != json_.end() && member->is_number_integer()) return member->get<std::int64_t>();
    fields_.fail(name, "a whole number");
    return 0;
  }
  core::Digest digest(std::string_view name) {
    const auto digest = io::digest_of_hex(fields_.text(name));
    if (!digest) fields_.fail(name, "a digest of 64 hexadecimal digits");
    return digest.value_or(core::Digest{});
  }
  core::Credits credits(std::string_view name) {
    const auto amount = io::parse_credits(fields_.text(name));
    if (!amount) fields_.fail(name, "an amount of credits");
    return amount ? *amount : core::Credits{};
  }
  ReplicaUsage usage() {
    io::JsonFields part = fields_.object("usage");
    ReplicaUsage usage;
    usage.wall = core::Duration{static_cast<std::int64_t>(part.number("wall_us"))};
    usage.core_time = core::Duration{static_cast<std::int64_t>(part.number("core_us"))};
    usage.memory_peak_kib = part.number("memory_peak_kib");
    fields_.adopt(part);
    return usage;
  }
  [[nodiscard]] bool has(std::string_view name) const { return fields_.has(name); }
  [[nodiscard]] const Json& json() const { return json_; }
  io::JsonFields& fields() { return fields_; }

 private:
  const Json& json_;
  io::JsonFields fields_;
};

io::ClusterText read_setup(FactReader& from) {
  return {.file = from.text("setup"),
          .policy = from.has("policy") ? from.text("policy") : std::string()};
}

validator::RuleSet read_rule_set(FactReader& from) {
  const auto& names = validator::rule_set_names;
  const auto* const found = std::find(names.begin(), names.end(), from.text("rules"));
  if (found != names.end()) return static_cast<validator::RuleSet>(found - names.begin());
  from.fields().fail("rules", "a rule set that this release knows");
  return {};
}

void read(FactReader& from, RulesChanged& fact) {
  fact.rules = read_rule_set(from);
}

void read(FactReader& from, Founded& fact) {
  // Format 1 had one rule set, and did not name it.
  fact.rules = from.has("rules") ? read_rule_set(from) : validator::RuleSet::strikes;
  fact.setup = read_setup(from);
  fact.secret = from.digest("secret");
}
void read(FactReader& from, SetupChanged& fact) {
  fact.setup = read_setup(from);
}
void read(FactReader& from, Restarted& fact) {
  fact.version = from.text("version");
}
void read_description(FactReader& from, core::JobDescription& out) {
  const auto description = from.json().find("description");
  if (description == from.json().end()) {
    from.fields().fail("description", "a job");
    return;
  }
  auto job = io::parse_job_json(description->dump(), "description");
  if (!job) {
    from.fields().fail("description", "a job: " + job.error().message);
  } else {
    out = std::move(*job);
  }
}
void read(FactReader& from, JobAsked& fact) {
  fact.job = from.job();
  fact.user = from.text("user");
  read_description(from, fact.description);
  if (from.has("array")) {
    io::JsonFields array = from.fields().object("array");
    fact.array_first = static_cast<std::uint32_t>(array.number("first"));
    fact.array_index = static_cast<std::uint32_t>(array.number("index"));
    from.fields().adopt(array);
  }
  if (!from.has("batch_job")) return;
  io::JsonFields batch_job = from.fields().object("batch_job");
  const std::uint64_t id = batch_job.number("id");
  if (id == 0 || id > UINT32_MAX) batch_job.fail("id", "a number from 1 and below 2^32");
  fact.batch_job = {static_cast<std::uint32_t>(id), batch_job.text("submission")};
  if (batch_job.has("step")) {
    const std::uint64_t step = batch_job.number("step");
    if (step > UINT32_MAX) batch_job.fail("step", "a number below 2^32");
    fact.batch_job->step = static_cast<std::uint32_t>(step);
  }
  from.fields().adopt(batch_job);
}
void read(FactReader& from, JobWithdrawn& fact) {
  fact.job = from.job();
  fact.by = from.text("by");
}
void read(FactReader& from, ReplicaCommitted& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  fact.commitment = from.digest("commitment");
  fact.usage = from.usage();
}
void read(FactReader& from, ResultRevealed& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  fact.proven = !from.has("problem");
  if (!fact.proven) {
    fact.problem = from.text("problem");
    if (from.has("blameless")) fact.blameless = from.flag("blameless");
    return;
  }
  fact.digest = from.digest("digest");
  if (!from.has("comparisons")) return;
  for (const Json& item : from.fields().array("comparisons")) {
    FactReader one(item, from.fields().file(), "comparisons");
    ResultComparison comparison;
    comparison.other = one.replica("other");
    comparison.equal = one.flag("equal");
    if (one.has("distance")) comparison.distance = one.number("distance");
    if (one.has("lean_permille")) {
      comparison.lean_permille = static_cast<std::int32_t>(one.whole("lean_permille"));
    }
    if (one.has("reason")) comparison.reason = one.text("reason");
    from.fields().adopt(one.fields());
    fact.comparisons.push_back(std::move(comparison));
  }
}
void read(FactReader& from, ReplicaLost& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  const std::string ending = from.text("ending");
  bool known = false;
  for (std::size_t i = 0; i < ending_words.size(); ++i) {
    if (ending_words.at(i) != ending) continue;
    fact.ending = static_cast<coordinator::ReplicaEnding>(i);
    known = true;
  }
  if (!known) from.fields().fail("ending", "an ending of a replica");
  fact.how = from.text("how");
  fact.message = from.text("message");
  fact.exit_status = static_cast<int>(from.whole("exit_status"));
  fact.usage = from.usage();
}
void read(FactReader& from, ReplicaRetried& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  fact.attempt = from.number32("attempt");
}
void read(FactReader& from, ReplicaPlaced& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  fact.attempt = from.number32("attempt");
  fact.node = from.text("node");
  if (from.has("launch")) fact.launch = from.number("launch");
}
void read(FactReader& from, ReplicaRefused& fact) {
  fact.job = from.job();
  fact.replica = from.replica();
  fact.attempt = from.number32("attempt");
  fact.for_good = from.flag("for_good");
  fact.message = from.text("message");
}
void read(FactReader& from, NodeDrained& fact) {
  fact.node = from.text("node");
  fact.undo = from.flag("undo");
  fact.by = from.text("by");
}
void read(FactReader& from, ControlAsked& fact) {
  fact.job = from.job();
  fact.node = from.text("node");
  fact.user = from.text("user");
  read_description(from, fact.description);
  fact.answer = from.digest("answer");
}
void read(FactReader& from, ScreeningAsked& fact) {
  fact.node = from.text("node");
  fact.by = from.text("by");
}
void read(FactReader& from, PardonGranted& fact) {
  fact.node = from.text("node");
  fact.reason = from.text("reason");
  fact.by = from.text("by");
}
void read(FactReader& from, CreditGranted& fact) {
  fact.user = from.text("user");
  fact.amount = from.credits("amount");
  fact.by = from.text("by");
}
void read(FactReader& from, CreditTransferred& fact) {
  fact.from = from.text("from");
  fact.to = from.text("to");
  fact.amount = from.credits("amount");
}
void read(FactReader& from, DisputeOpened& fact) {
  fact.job = from.job();
  fact.by = from.text("by");
}
void read(FactReader& from, JobPurged& fact) {
  fact.job = from.job();
  fact.by = from.text("by");
  fact.outputs = from.flag("outputs");
  fact.logs = from.flag("logs");
  fact.inputs = from.flag("inputs");
}

void read(FactReader& /*from*/, Compacted& /*fact*/) {}

void read(FactReader& /*from*/, Woke& /*fact*/) {}

template <std::size_t index = 0>
std::optional<ClusterFact> make_fact(std::string_view word) {
  if constexpr (index < fact_words.size()) {
    if (fact_words.at(index) == word) return ClusterFact(std::in_place_index<index>);
    return make_fact<index + 1>(word);
  } else {
    return std::nullopt;
  }
}

core::Error corrupt_line(std::string message, const std::string& file, int line) {
  return {.code = core::ErrorCode::corrupt,
          .message = std::move(message),
          .hint = "the journal of facts was changed by somebody else, or is of another version",
          .where = {.file = file, .line = line, .column = 0}};
}

}  // namespace

std::string_view to_text(coordinator::ReplicaEnding ending) {
  return ending_words.at(static_cast<std::size_t>(ending));
}

std::string to_line(const RecordedFact& recorded) {
  Json json{{"t_us", recorded.time.time_since_epoch().count()}};
  json[std::string(fact_words.at(recorded.fact.index()))] =
      std::visit([](const auto& fact) { return members(fact); }, recorded.fact);
  json["decisions"] = core::to_hex(recorded.decisions);
  json["entries"] = recorded.entries;
  // What a program has printed need not be UTF-8.
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
}

core::Result<RecordedFact> parse_fact_line(std::string_view line, const std::string& file,
                                           int line_number) {
  const auto json = io::parse_strict_json(line, file);
  if (!json) return corrupt_line(json.error().message, file, line_number);
  if (!json->is_object() || json->size() != 4) {
    return corrupt_line("a line must have a time, a fact, decisions and entries", file,
                        line_number);
  }
  io::JsonFields fields(*json, file, "");
  RecordedFact recorded;
  recorded.time = core::Time{core::Duration{static_cast<std::int64_t>(fields.number("t_us"))}};
  recorded.entries = fields.number("entries");
  const auto hash = io::bytes_of_hex(fields.text("decisions"));
  if (!hash || hash->size() != 8) fields.fail("decisions", "16 hexadecimal digits");
  if (fields.error()) return corrupt_line(fields.error()->message, file, line_number);
  for (const char byte : *hash) {
    recorded.decisions = recorded.decisions << 8 | static_cast<unsigned char>(byte);
  }
  const auto member = std::next(json->begin());
  auto fact = make_fact(member.key());
  if (!fact) return corrupt_line("no fact is called '" + member.key() + "'", file, line_number);
  recorded.fact = std::move(*fact);
  FactReader reader(*member, file, member.key());
  std::visit([&](auto& alternative) { read(reader, alternative); }, recorded.fact);
  if (reader.fields().error()) {
    return corrupt_line(reader.fields().error()->message, file, line_number);
  }
  return recorded;
}

}  // namespace nexa::daemon
