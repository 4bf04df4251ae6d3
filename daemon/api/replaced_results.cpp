#include "daemon/api/replaced_results.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/calls.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "daemon/tasks/job_sources.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr core::Duration replacement_notice = core::seconds(std::int64_t{7} * 24 * 3600);
/// The search runs in nexad's main thread, and its result must fit into a response.
constexpr std::size_t most_history_reads = 10'000;
constexpr std::size_t most_affected_jobs = 1000;

/// The digests of files that an earlier result had and the current one lacks. Nothing if an
/// attestation is no longer stored.
std::optional<std::set<core::Digest>> withdrawn_files(const EventSink& events,
                                                      const JobRecord& job) {
  std::vector<core::ReplicaId> results{job.decided->canonical};
  for (const JobRevised& revised : job.revisions) results.push_back(revised.canonical);
  std::set<core::Digest> digests;
  for (const core::ReplicaId id : results) {
    const ReplicaRecord& replica = *job.find(id);
    const auto result = attested_result(events.files_of(job, replica));
    if (!result) return std::nullopt;
    for (const verify::OutputFile& file : result->outputs) {
      if (replica.verdict.state == validator::ReplicaState::valid) {
        digests.erase(file.sha256);
      } else {
        digests.insert(file.sha256);
      }
    }
  }
  return digests;
}

struct WrongResult {
  core::JobId job;
  core::Time replaced{};
  std::set<core::Digest> files;
  std::set<std::uint32_t> affected;  ///< the jobs that were found so far
};

/// How a later job used the result; empty if it did not.
std::string_view use_of_result(const WrongResult& wrong, const JobRecord& later) {
  if (later.decided && later.replicas.empty()) return {};
  for (const core::JobInput& input : later.description.inputs) {
    if (input.sha256 && wrong.files.contains(*input.sha256)) return "input";
  }
  // A job that starts after the replacement reads the right files.
  const bool began_before =
      std::any_of(later.replicas.begin(), later.replicas.end(),
                  [&](const ReplicaRecord& one) { return one.started <= wrong.replaced; }) ||
      std::any_of(later.queued.begin(), later.queued.end(),
                  [&](const QueuedReplica& one) { return one.since <= wrong.replaced; });
  std::string_view use;
  for (const core::JobDependency& earlier : later.description.after) {
    if (earlier.job == wrong.job.value && began_before) return "dependency";
    if (wrong.affected.contains(earlier.job)) use = "indirect";
  }
  return use;
}

}  // namespace

Json recently_replaced(const Call& call) {
  const Cluster& cluster = call.events.cluster();
  std::map<core::JobId, core::Time> times = call.events.history().replaced_jobs(call.caller.user);
  for (const auto& [id, job] : cluster.jobs()) {
    const auto time = replaced_at(job);
    if (time && job.user == call.caller.user) times[id] = *time;
  }
  Json list = Json::array();
  for (const auto& [id, time] : times) {
    if (call.events.now() - time > replacement_notice || id >= cluster.next_job()) continue;
    list.push_back({{"job", id.value}, {"replaced_us", cluster.calendar().date_us(time)}});
  }
  return list;
}

void add_affected_jobs(Json& verdict, const Call& call, const JobRecord& job) {
  const auto replaced = replaced_at(job);
  if (!replaced) return;
  const Cluster& cluster = call.events.cluster();
  const auto files = withdrawn_files(call.events, job);
  WrongResult wrong{job.id, *replaced, files.value_or(std::set<core::Digest>()), {}};
  Json list = Json::array();
  std::size_t reads = 0;
  core::JobId id{cluster.job_ids().at_least(job.id.value + 1)};
  for (; id < cluster.next_job() && reads < most_history_reads && list.size() < most_affected_jobs;
       id.value = cluster.job_ids().at_least(id.value + 1)) {
    // `Cluster::find` would keep every final job in memory until the call ends.
    const bool is_live = cluster.jobs().contains(id);
    const auto stored = is_live ? std::nullopt : call.events.history().get(id);
    if (!is_live) ++reads;
    const JobRecord* const later = stored ? &stored->record : cluster.find(id);
    const std::string_view use = later == nullptr ? "" : use_of_result(wrong, *later);
    if (use.empty()) continue;
    wrong.affected.insert(id.value);
    if (!may_see(call.caller, *later)) continue;
    list.push_back({{"job", id.value}, {"name", later->description.name}, {"use", use}});
  }
  verdict["used_by"] = std::move(list);
  verdict["used_by_complete"] = files.has_value() && id == cluster.next_job();
}

void add_input_warnings(Json& response, const Call& call, const JobRecord& job) {
  constexpr std::size_t most_warnings = 100;
  for (const std::string& text : job.omitted_inputs) {
    response["warnings"].push_back(
        {{"code", "omitted_input"},
         {"message", text},
         {"hint", "to avoid this warning, name only the outputs that the job needs"}});
  }
  if (job.canonical().value == 0) return;
  std::vector<const JobRecord*> readers{&job};
  std::set<core::JobId> seen;
  std::map<std::string_view, std::size_t> counts;
  std::set<std::string> messages;
  const auto warn = [&](const char* code, const std::string& message, const std::string& hint) {
    if (!messages.insert(message).second || ++counts[code] > most_warnings) return;
    response["warnings"].push_back({{"code", code}, {"message", message}, {"hint", hint}});
  };
  for (std::size_t i = 0; i < readers.size(); ++i) {
    const JobRecord& reader = *readers[i];
    for (const JobRecord* const earlier : jobs_read_by(call.events.cluster(), reader)) {
      if (seen.insert(earlier->id).second) readers.push_back(earlier);
      const std::string what =
          "it was computed from a result of job " + std::to_string(earlier->id.value);
      if (result_read_by(reader, *earlier) != earlier->canonical()) {
        warn("replaced_input", what + " that was WRONG and has been replaced",
             "submit the jobs that follow that one again");
      } else if (const auto level = assurance_of(*earlier, earlier->canonical());
                 level.is_partly()) {
        warn("uncompared_input", what + " that has unverified values",
             "'nexa job verdict' lists them");
      } else if (!level.is_verified()) {
        warn("uncompared_input", what + " that was not compared",
             "submit every job of a pipeline with '--compare'");
      }
    }
  }
}

}  // namespace nexa::daemon
