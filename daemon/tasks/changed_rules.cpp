#include "daemon/tasks/changed_rules.hpp"

#include <algorithm>
#include <string>

#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/output_patterns.hpp"
#include "formats/records/csv_field.hpp"
#include "isolation/sandbox/job_defaults.hpp"

namespace nexa::daemon {
namespace {

/// Null if it uses nothing that has changed.
const char* changed_feature_of(const core::JobDescription& job) {
  if (job.container) return "container images";
  if (const char* const feature = isolation::watched_feature_of(job.script)) return feature;
  if (std::ranges::any_of(job.outputs, formats::job::is_glob, &core::JobOutput::path))
    return "output patterns";
  return nullptr;
}

/// Whether its `tasks.csv` had a value that was changed for the sake of spreadsheets.
bool has_read_inexact_table(const Cluster& cluster, const JobRecord& job) {
  const auto was_changed = [](const std::string& value) {
    return formats::csv_field(value) != formats::exact_csv_field(value);
  };
  for (const core::JobInput& input : job.description.inputs) {
    for (const formats::job::SourceJob& source : formats::job::source_jobs(input)) {
      const JobRecord* const task = cluster.find(core::JobId{source.job});
      if (task == nullptr || input.gathered.jobs.empty()) continue;
      const formats::job::TaskRow row = task_row(*task, source.index, input.gathered.naming);
      if (was_changed(row.directory) || std::ranges::any_of(row.values, was_changed)) return true;
    }
  }
  return false;
}

bool has_vote_from_before_upgrade(const Cluster& cluster, const JobRecord& job) {
  return !job.batch_job && std::ranges::any_of(job.replicas, [&](const ReplicaRecord& replica) {
    return replica.started < cluster.outages().upgraded &&
           (replica.commitment || replica.phase == ReplicaPhase::on_node);
  });
}

}  // namespace

bool is_result_of_current_rules(const Cluster& cluster, const JobRecord& job) {
  return !has_vote_from_before_upgrade(cluster, job) ||
         (changed_feature_of(job.description) == nullptr && !has_read_inexact_table(cluster, job));
}

core::Result<void> check_rules_unchanged(const Cluster& cluster, const JobRecord& job) {
  if (!has_vote_from_before_upgrade(cluster, job)) return {};
  const char* feature = changed_feature_of(job.description);
  if (std::ranges::any_of(job.description.inputs, formats::job::is_job_source,
                          &core::JobInput::source))
    feature = "the outputs of other jobs";
  if (feature == nullptr) return {};
  return core::make_error(
      core::ErrorCode::conflict,
      std::string("it ran before nexad's upgrade, which has changed the rules for ") + feature,
      "submit it again, and compare the results");
}

}  // namespace nexa::daemon
