// What agents call with their keys. `docs/reference/agent-protocol.md` describes the exchange.

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/json_record.hpp"
#include "base/text/values.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/node_idleness.hpp"
#include "daemon/api/owner_notices.hpp"
#include "daemon/state/effective_node.hpp"
#include "daemon/state/node_prices.hpp"
#include "protocol/control_job.hpp"
#include "protocol/credentials.hpp"
#include "protocol/node_files.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

struct AssignedReplica {
  core::ReplicaAttempt key;
  AgentBackend::Running* running = nullptr;
  const JobRecord* job = nullptr;
  const ReplicaRecord* record = nullptr;
};

/// The replica that `replica` names, if it runs on the caller; nothing after an answer.
std::optional<AssignedReplica> assigned_replica_of(const Call& call) {
  const auto text = text_of(call, "replica");
  if (!text) return std::nullopt;
  const auto key = core::parse_replica_attempt(*text);
  AgentBackend::Running* const running =
      key ? call.backends.agents().find(*key, *call.caller.agent) : nullptr;
  const JobRecord* const job = running == nullptr ? nullptr : call.events.cluster().find(key->job);
  // The scheduler gives an agent no other job; this guards against a defect there.
  if (job != nullptr && (job->description.offsite ||
                         (job->control && protocol::control_seed_of(job->description.command)))) {
    return AssignedReplica{*key, running, job, job->find(key->replica)};
  }
  refuse(call, core::ErrorCode::not_found, "this replica is not assigned to the node", {},
         "/replica");
  return std::nullopt;
}

/// Ed25519 signatures are deterministic, so the key need not be stored.
validator::LogKey log_key_of(const Keys& keys, const AssignedReplica& replica) {
  const std::string purpose = "nexapod/job-log-key/v1 " + to_text(replica.key);
  const base::Signature secret = keys.coordinator().signing_key().sign(core::bytes_of(purpose));
  const std::array<core::Bytes, 1> parts{secret.bytes};
  return base::job_log_key(base::sha256_of_secrets(parts).bytes, replica.key.job.value);
}

std::uint64_t uploaded_bytes(const Backends& backends, const core::ReplicaAttempt& key) {
  struct stat status {};
  const bool exists = ::stat(backends.agents().upload_file(key).c_str(), &status) == 0;
  return exists ? static_cast<std::uint64_t>(status.st_size) : 0;
}

/// Outputs, two logs, a line for each file, and the signed records.
std::uint64_t most_upload_bytes(const core::JobDescription& job) {
  constexpr std::uint64_t line_bytes = 4096;
  constexpr std::uint64_t record_bytes = std::uint64_t{32} << 20;
  return (job.resources.disk_kib << 10U) + job.resources.files * line_bytes + record_bytes;
}

Json terms_json(const NodeRecord& node) {
  AgentOffer offer = node.agent->offer;
  Json terms = Json::object();
  base::JsonRecord record(terms);
  protocol::offer_terms_fields(record, offer);
  return terms;
}

Json assignment_json(const EventSink& events, const Backends& backends, core::NodeId id) {
  const Cluster& cluster = events.cluster();
  const NodeRecord& node = cluster.nodes()[id.value];
  Json json{{"replicas", Json::array()},
            {"heartbeat_ms", cluster.setup().agents.heartbeat.count() / 1000},
            {"revision", node.agent->offer.revision},
            {"state", state_word(node)},
            {"tier", node.node.tier},
            {"rate", base::to_text(cluster.rate_of(node.node.tier))},
            {"listed_price", base::to_text(listed_price(cluster, node))},
            {"earnings", earnings_json(cluster, node)},
            {"idle", idle_reason(cluster, node, backends.agents().rest_of(id))},
            {"degraded", shortfall_text(cluster, node)},
            {"terms", terms_json(node)}};
  if (const auto speed = cluster.paymaster().speed_ppm(id)) {
    json["measured_speed"] = base::decimal_text(*speed / 1000, 3);
  }
  if (auto notices = owner_notices(cluster, node); !notices.empty()) json["notices"] = notices;
  for (const core::ReplicaAttempt& key : backends.agents().replicas_of(id)) {
    json["replicas"].push_back({{"replica", to_text(key)},
                                {"tick", backends.agents().find(key, id)->tick},
                                {"nonce", cluster.find(key.job)->find(key.replica)->nonce}});
    auto offsets = backends.live_logs().wanted(key, events.now());
    base::JsonRecord record(json["replicas"].back());
    protocol::follow_field(record, offsets);
  }
  if (const std::string& error = backends.agents().offer_error_of(id); !error.empty())
    json["offer_error"] = error;
  return json;
}

/// An agent asks about its cached inputs whenever `purges` changes.
void add_purges(Json& reply, const EventSink& events, std::vector<std::uint32_t> jobs) {
  const Cluster& cluster = events.cluster();
  std::erase_if(jobs, [&](std::uint32_t id) {
    const JobRecord* const job = cluster.find(core::JobId{id});
    return job != nullptr && !(job->purged && job->purged->outputs);
  });
  // A damaged record only costs a download, and must not cost the agent its heartbeats.
  events.damage().unreadable_record.reset();
  reply["purges"] = cluster.purge_count();
  base::JsonRecord record(reply);
  protocol::job_ids_field(record, "purged_jobs", jobs);
}

void finish_upload(const Call& call, const core::ReplicaAttempt& key, std::uint64_t bytes,
                   const core::Result<void>& unpacked) {
  AgentBackend& agents = call.backends.agents();
  if (AgentBackend::Running* const running = agents.find(key, *call.caller.agent))
    running->is_finishing = false;
  if (unpacked) {
    agents.handed_in(key);
    return answer_with(call, {{"uploaded", bytes}});
  }
  const core::Error& error = unpacked.error();
  if (error.code == core::ErrorCode::conflict) return refuse(call, error);
  if (error.code == core::ErrorCode::io) {
    spdlog::warn("cannot store the result of replica {}: {}", to_text(key), error.message);
    agents.note_full_disk(key);
    return refuse(call, core::ErrorCode::unreachable, "nexad cannot store the result now",
                  "try again later");
  }
  agents.lose(key, coordinator::ReplicaEnding::node_lost, "bad_upload",
              "its agent's upload is invalid: " + error.message.substr(0, 1024));
  refuse(call, core::ErrorCode::invalid_argument, "the upload is invalid: " + error.message);
}

}  // namespace

void call_agent_hello(Call&& call) {
  const core::NodeId id = *call.caller.agent;
  answer_with(call, {{"head", core::to_hex(call.backends.agents().head_of(id))},
                     {"terms", terms_json(call.events.cluster().nodes()[id.value])}});
}

void call_agent_heartbeat(Call&& call) {
  protocol::Heartbeat heartbeat;
  if (!read_params(call,
                   [&](base::JsonRecord& json) { protocol::heartbeat_fields(json, heartbeat); }))
    return;
  EventSink& events = call.events;
  const core::NodeId node = *call.caller.agent;
  const core::Digest digest = base::sha256(
      protocol::signed_request(events.cluster().setup().name, "agent.heartbeat", call.params));
  bool is_followed = false;
  for (const protocol::HeldReplica& replica : heartbeat.replicas) {
    if (call.backends.agents().find(replica.key, node) == nullptr) continue;
    call.backends.live_logs().add(replica.key, replica.printed, replica.run);
    is_followed = is_followed || call.backends.live_logs().wanted(replica.key, events.now());
  }
  const auto taken = call.backends.agents().take_heartbeat(
      node, heartbeat, digest,
      [&events, &backends = call.backends, node, responder = call.responder,
       cached = heartbeat.cached_jobs] {
        Json reply = assignment_json(events, backends, node);
        add_purges(reply, events, cached);
        responder->answer(CallAnswer{std::move(reply), {}});
      });
  if (!taken) return refuse(call, taken.error());
  if (is_followed) call.backends.agents().reply_within(node, core::seconds(1));
}

void call_agent_task(Call&& call) {
  const auto replica = assigned_replica_of(call);
  if (!replica) return;
  protocol::ReplicaTask task = call.tasks.task_of(*replica->job, *replica->record);
  if (task.has_packed_input() && call.backends.agents().cannot_unpack(*call.caller.agent)) {
    const std::string why = "its agent is too old for an input directory with so many files";
    call.backends.agents().lose(replica->key, coordinator::ReplicaEnding::node_lost, "returned",
                                why);
    return refuse(call, core::ErrorCode::not_found, why, "upgrade the agent", "/replica");
  }
  // The agent puts in paths of its own machine.
  task.node_key_file = task.images = "-";
  replica->running->input_files.clear();
  for (protocol::TaskInput& input : task.inputs) {
    replica->running->input_files.push_back(std::exchange(input.path, "-"));
  }
  answer_with(call, {{"task", to_json(task)},
                     {"ticks", replica->job->plan.limit / core::seconds(1)},
                     {"log_key", core::to_hex(log_key_of(call.keys, *replica))},
                     {"uploaded", uploaded_bytes(call.backends, replica->key)}});
}

void call_agent_input(Call&& call) {
  const auto replica = assigned_replica_of(call);
  const auto index = replica ? number_of(call, "index") : std::nullopt;
  if (!index) return;
  std::vector<std::string>& files = replica->running->input_files;
  if (files.empty()) {
    for (const protocol::TaskInput& input :
         call.tasks.task_of(*replica->job, *replica->record).inputs) {
      files.push_back(input.path);
    }
  }
  base::FileDescriptor file(*index < files.size()
                                ? ::open(files[*index].c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW)
                                : -1);
  if (!file.is_open())
    return refuse(call, core::ErrorCode::not_found, "the input is not stored", {}, "/index");
  answer_with(call, Json::object(), std::move(file));
}

void call_agent_upload(Call&& call) {
  const auto replica = assigned_replica_of(call);
  const auto offset = replica ? number_of(call, "offset") : std::nullopt;
  if (!offset) return;
  const std::uint64_t uploaded = uploaded_bytes(call.backends, replica->key);
  if (!call.awaits_body) return answer_with(call, {{"uploaded", uploaded}});
  if (*offset != uploaded || replica->running->is_finishing) {
    return refuse(call, core::ErrorCode::conflict,
                  "nexad has " + std::to_string(uploaded) + " bytes of the upload",
                  "continue from there", "/offset");
  }
  if (const auto opened = call.api.uploads(); !opened) return refuse(call, opened.error());
  const std::string path = call.backends.agents().upload_file(replica->key);
  // Not O_APPEND: a broken request that is still being written then only repeats the same bytes.
  base::FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open() || ::lseek(file.get(), static_cast<off_t>(uploaded), SEEK_SET) < 0) {
    return refuse(call, base::system_error("open", "the upload", errno));
  }
  const std::uint64_t most = most_upload_bytes(replica->job->description);
  // A full disk is answered with 507 while the body arrives, so the agent keeps its result.
  constexpr std::uint64_t usual_piece = std::uint64_t{8} << 20;
  if (!protocol::has_room(file.get(), usual_piece, false))
    call.backends.agents().note_full_disk(replica->key);
  answer_with(call, {{"room", most - std::min(most, uploaded)}}, std::move(file));
}

void call_agent_finish(Call&& call) {
  const auto replica = assigned_replica_of(call);
  protocol::UploadEnd end;
  if (!replica ||
      !read_params(call, [&](base::JsonRecord& json) { protocol::upload_end_fields(json, end); }))
    return;
  if (replica->running->is_finishing) {
    return refuse(call, core::ErrorCode::unreachable, "the upload is being unpacked",
                  "try again later");
  }
  if (end.ticks) {
    if (const auto taken = call.backends.agents().take_ticks(replica->key, *end.ticks); !taken)
      return refuse(call, taken.error());
  }
  const auto uploads = call.api.uploads();
  if (!uploads) return refuse(call, uploads.error());
  replica->running->is_finishing = true;
  EventSink& events = call.events;
  const std::string& name = events.cluster().nodes()[call.caller.agent->value].node.name;
  AgentUploads::Upload upload{.key = replica->key,
                              .file = call.backends.agents().upload_file(replica->key),
                              .sha256 = end.sha256,
                              .folder = events.folder_of(*replica->job, *replica->record),
                              .limits = call.tasks.task_of(*replica->job, *replica->record).limits,
                              .log_key = log_key_of(call.keys, *replica),
                              .node_key = call.keys.of_node(name)->key()};
  const std::uint64_t bytes = uploaded_bytes(call.backends, replica->key);
  (*uploads)->unpack(
      std::move(upload),
      [asked = std::make_shared<Call>(std::move(call)), key = replica->key,
       bytes](const core::Result<void>& done) { finish_upload(*asked, key, bytes, done); });
}

}  // namespace nexa::daemon
