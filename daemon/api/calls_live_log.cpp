// The log of a replica while it runs.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/text/base64.hpp"
#include "base/text/json_record.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/store/purged_files.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// Whether it has ended for a reason outside the job, so that another one takes its place.
bool was_abandoned(const ReplicaRecord& replica) {
  return replica.lost && replica.lost->ending != coordinator::ReplicaEnding::error;
}

/// Null while there is none. A caller whose own agent still computes the job could pass it what
/// another replica prints, and so may follow only that agent's replica.
core::Result<const ReplicaRecord*> replica_to_follow(const Call& call, const JobRecord& job,
                                                     core::ReplicaId asked) {
  const ReplicaRecord* own = nullptr;
  const ReplicaRecord* first = nullptr;
  for (const ReplicaRecord& replica : job.replicas) {
    const NodeRecord& node = call.events.cluster().nodes()[replica.node.value];
    const bool is_own = node.agent && node.node.owner == call.caller.user;
    if (is_own && replica.phase == ReplicaPhase::on_node && !job.decided) own = &replica;
    if (first == nullptr && !was_abandoned(replica)) first = &replica;
  }
  if (asked.value == 0) {
    if (job.canonical().value != 0) return job.find(job.canonical());
    if (first == nullptr && job.decided && !job.replicas.empty()) return &job.replicas.front();
    return own != nullptr ? own : first;
  }
  if (own != nullptr && own->replica != asked) {
    return core::make_error(
        core::ErrorCode::refused,
        "your own agent runs a replica of this job, and could copy another's log",
        fmt::format("follow replica {}", own->replica.value));
  }
  if (job.find(asked) != nullptr || !job.decided) return job.find(asked);
  return core::make_error(core::ErrorCode::not_found,
                          fmt::format("the job has no replica {}", asked.value));
}

core::Result<isolation::LogPart> part_of_log(const Call& call, const JobRecord& job,
                                             const ReplicaRecord& replica, std::size_t stream,
                                             std::uint64_t offset) {
  constexpr std::size_t most_part_bytes = std::size_t{256} << 10;
  const NodeRecord& node = call.events.cluster().nodes()[replica.node.value];
  if (replica.phase != ReplicaPhase::on_node || (!node.agent && call.backends.local() != nullptr)) {
    const std::string name(protocol::log_stream_names.at(stream));
    const ReplicaFiles files = call.events.files_of(job, replica);
    if (const auto verified = files.open(name); !verified) return verified.error();
    const auto held = files.directory();
    if (!held) return held.error();
    return isolation::read_log_part(held->path + '/' + name, offset, most_part_bytes);
  }
  const core::ReplicaAttempt key{job.id, replica.replica, replica.attempt};
  const auto starts = call.backends.live_logs().follow(key, call.caller.user, call.events.now());
  if (!starts) return starts.error();
  if (*starts && node.agent) call.backends.agents().reply_within(node.id, {});
  return call.backends.live_logs().read(key, stream, offset, most_part_bytes);
}

}  // namespace

void call_job_tail(Call&& call) {
  core::ReplicaId asked;
  std::size_t stream = 0;
  std::uint64_t offset = 0;
  const auto fields = [&](base::JsonRecord& json) {
    if (json.has("replica")) json.field("replica", asked.value);
    if (json.has("stream")) json.choice("stream", stream, protocol::log_stream_names);
    if (json.has("offset")) json.field("offset", offset);
  };
  const JobRecord* const job = job_of(call);
  if (job == nullptr || !read_params(call, fields)) return;
  if (job->purged && job->purged->logs) return refuse(call, purged_error(*job, "logs"));
  if (job->description.is_native() && !job->decided) {
    return refuse(call, core::ErrorCode::refused,
                  "native replicas run with your privileges, and could copy each other's live logs",
                  "wait for the verdict; a job with --nexa-check writes its log as usual");
  }
  const auto replica = replica_to_follow(call, *job, asked);
  if (!replica) return refuse(call, replica.error(), "/replica");
  Json result{{"job", job->id.value},
              {"verified", false},
              {"offset", offset},
              {"data", ""},
              {"ended", job->decided.has_value()}};
  if (*replica == nullptr) return answer_with(call, std::move(result));
  const ReplicaRecord& chosen = **replica;
  const auto part = part_of_log(call, *job, chosen, stream, offset);
  if (!part) return refuse(call, part.error());
  result.update({{"offset", part->offset},
                 {"data", base::to_base64(core::bytes_of(part->bytes))},
                 {"ended", part->bytes.empty() && chosen.phase != ReplicaPhase::on_node},
                 {"replica", chosen.replica.value},
                 {"attempt", chosen.attempt},
                 {"node", call.events.cluster().nodes()[chosen.node.value].node.name}});
  if (const auto run = call.backends.live_logs().run_of({job->id, chosen.replica, chosen.attempt}))
    result["run"] = run;
  if (was_abandoned(chosen)) result["abandoned"] = chosen.lost->message;
  answer_with(call, std::move(result));
}

}  // namespace nexa::daemon
