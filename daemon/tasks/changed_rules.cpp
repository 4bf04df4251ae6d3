#include "daemon/tasks/changed_rules.hpp"

#include <algorithm>
#include <string>

#include "formats/job/job_source.hpp"
#include "formats/job/output_patterns.hpp"
#include "isolation/sandbox/job_defaults.hpp"

namespace nexa::daemon {
namespace {

/// Null if it uses nothing that has changed.
const char* changed_feature_of(const core::JobDescription& job) {
  if (job.container) return "container images";
  if (!job.script.starts_with("#!") && isolation::has_pipe(job.script)) return "pipes";
  if (std::ranges::any_of(job.outputs, formats::job::is_glob, &core::JobOutput::path))
    return "output patterns";
  return nullptr;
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
         changed_feature_of(job.description) == nullptr;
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
