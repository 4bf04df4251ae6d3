#include "daemon/events/earlier_secrets.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "daemon/log/segment_editing.hpp"
#include "daemon/store/environment_files.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {
namespace {

bool repeats_a_job(const JobRecord& job) {
  return job.control && job.control->repeats != core::JobId{};
}

/// Sorted. An array of the first releases does not say which variables tell its tasks apart.
std::vector<std::string> parameters_of_array(const Cluster& cluster, core::JobId first) {
  const auto array = cluster.arrays().by_id.find(first);
  if (array == cluster.arrays().by_id.end()) return {"NEXA_ARRAY_VALUE"};
  if (array->second.naming) return array->second.naming->variables;
  std::set<std::string> varying{"NEXA_ARRAY_VALUE"};
  std::map<std::string, std::string> seen;
  for (const ArrayTask& task : array->second.tasks) {
    const JobRecord* const job = cluster.find(task.job);
    if (job == nullptr) continue;
    for (const auto& [name, value] : job->description.environment) {
      if (seen.emplace(name, value).first->second != value) varying.insert(name);
    }
  }
  return {varying.begin(), varying.end()};
}

core::Result<void> conceal_record(EventSink& events, EnvironmentWriter& files, const JobRecord& job,
                                  const std::vector<std::string>& parameters) {
  JobAsked asked{.job = job.id, .user = job.user, .description = job.description};
  if (auto done = files.conceal(asked, parameters); !done) return done;
  ValuesConcealed event{.job = job.id,
                        .contract = job.plan.contract_digest,
                        .salt = asked.handling.salt.value_or(core::Digest{}),
                        .names = asked.handling.concealed,
                        .digests = {},
                        .failures = {}};
  for (const auto& [name, digest] : asked.description.environment) {
    if (asked.handling.conceals(name)) event.digests.push_back(digest);
  }
  Variables secrets = job.description.environment;
  std::erase_if(secrets, [&](const auto& one) { return !asked.handling.conceals(one.first); });
  for (const ReplicaRecord& replica : job.replicas) {
    if (!replica.lost) continue;
    const bool quotes_job = protocol::is_failure_of_job(replica.lost->how);
    event.failures.push_back(
        hide_values(replica.lost->message, quotes_job ? secrets : Variables()));
  }
  if (job.purged) events.purge_again(job.id);
  // A repeat reads the file of its job.
  if (repeats_a_job(job)) {
    if (auto done = delete_environment(events.state(), job.id); !done) return done;
  }
  return events.tell(event);
}

core::Result<void> conceal_records(EventSink& events) {
  const Cluster& cluster = events.cluster();
  std::map<std::uint32_t, std::vector<std::string>> parameters{{0, {}}};  // by array
  std::vector<core::JobId> jobs;
  cluster.for_each_job([&](const JobRecord& job) {
    if (job.handling.salt || job.batch_job || job.description.environment.empty() ||
        (job.control && !repeats_a_job(job)))
      return;
    const auto [known, is_new] = parameters.try_emplace(job.array_first);
    std::vector<std::string>& names = known->second;
    if (is_new) names = parameters_of_array(cluster, core::JobId{job.array_first});
    if (!std::ranges::includes(names, job.description.environment | std::views::keys))
      jobs.push_back(job.id);
  });
  EnvironmentWriter files(events.state());
  constexpr std::ptrdiff_t jobs_per_sync = 1000;
  for (const auto batch : jobs | std::views::chunk(jobs_per_sync)) {
    core::Result<void> done;
    for (const core::JobId id : batch) {
      const JobRecord* const job = cluster.find(id);  // damage stops the next step
      if (done && job != nullptr)
        done = conceal_record(events, files, *job, parameters.at(job->array_first));
    }
    if (auto synced = files.sync(); !synced) return synced;
    if (done) done = events.snapshot_if_due();
    if (!done) return done;
  }
  return {};
}

/// Removes from events what `ValuesConcealed` repeats. Of a job without a record, which has expired
/// or was refused, nothing needs any value or message.
class SecretBlanker {
 public:
  explicit SecretBlanker(const Cluster& cluster) {
    cluster.for_each_job([&](const JobRecord& job) {
      recorded_.push_back(job.id);
      if (job.handling.was_concealed_later) concealed_[job.id] = job.handling.concealed;
    });
  }

  bool operator()(ClusterFact& event) const {
    if (auto* const asked = std::get_if<JobAsked>(&event))
      return !asked->batch_job && blank_values(asked->job, asked->description);
    if (auto* const asked = std::get_if<ControlAsked>(&event))
      return asked->repeats != core::JobId{} && blank_values(asked->job, asked->description);
    auto* const lost = std::get_if<ReplicaLost>(&event);
    return lost != nullptr && protocol::is_failure_of_job(lost->how) &&
           (is_gone(lost->job) || concealed_.contains(lost->job)) && blank(lost->message);
  }

 private:
  static bool blank(std::string& text) { return !std::exchange(text, {}).empty(); }

  [[nodiscard]] bool is_gone(core::JobId job) const {
    return !std::ranges::binary_search(recorded_, job);
  }

  bool blank_values(core::JobId job, core::JobDescription& description) const {
    const auto names = concealed_.find(job);
    bool is_changed = false;
    for (auto& [name, value] : description.environment) {
      if (names == concealed_.end() ? is_gone(job) : std::ranges::contains(names->second, name))
        is_changed |= blank(value);
    }
    return is_changed;
  }

  std::vector<core::JobId> recorded_;  ///< sorted
  std::map<core::JobId, std::vector<std::string>> concealed_;
};

}  // namespace

core::Result<void> conceal_earlier_secrets(EventSink& events) {
  if (auto done = conceal_records(events); !done) return done;
  const std::uint64_t recorded = events.store().log().facts();
  if (auto done = events.snapshot_now(); !done) return done;
  if (events.store().writer().covered() < recorded)
    return core::make_error(core::ErrorCode::io, "no snapshot was written");
  const EventEdit blanker = SecretBlanker(events.cluster());
  // The job would count as gone.
  if (const auto& damage = events.damage().unreadable_record) return *damage;
  const auto segments = events.store().closed_segments();
  if (!segments) return segments.error();
  for (const LogSegment& segment : *segments) {
    if (segment.has_checksums()) continue;
    if (auto done = edit_segment(segment, blanker); !done) return done;
  }
  return {};
}

}  // namespace nexa::daemon
