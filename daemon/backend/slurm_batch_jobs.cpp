#include "daemon/backend/slurm_batch_jobs.hpp"

#include <set>

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

void SlurmBatchJobs::watch(const JobRecord& job) {
  if (job.batch_job) gateway_.watch(job.batch_job->id, job.user);
}

void SlurmBatchJobs::decided(const JobRecord& job) {
  if (job.batch_job && !job.batch_job->step) gateway_.release(job.batch_job->id, job.user);
}

/// What was said to the last gateway may be lost. Slurm says which of its jobs may still wait, so
/// that nobody is asked about all that were ever decided.
void SlurmBatchJobs::compare(const std::vector<std::uint32_t>& open) {
  const std::set<std::uint32_t> may_wait(open.begin(), open.end());
  for (const auto& [id, job] : events_.cluster().jobs()) {
    if (!job.batch_job) continue;
    if (!job.decided) {
      watch(job);
    } else if (may_wait.contains(job.batch_job->id) &&
               events_.cluster().asked_with(job.user, job.batch_job->id).back() == id) {
      decided(job);
    }
  }
  const Cluster& cluster = events_.cluster();
  for (const std::uint32_t waiting : may_wait) {
    for (const core::JobId id : cluster.final_jobs_asked_with(waiting)) {
      const JobRecord* const job = cluster.find(id);
      if (job == nullptr || cluster.jobs().contains(id)) continue;
      if (cluster.asked_with(job->user, waiting).back() == id) decided(*job);
    }
  }
}

void SlurmBatchJobs::ended(std::uint32_t id, const std::string& user) {
  for (const core::JobId asked : events_.cluster().asked_with(user, id)) {
    const JobRecord* job = events_.cluster().find(asked);
    if (job == nullptr || job->decided) continue;
    static_cast<void>(events_.tell(JobWithdrawn{asked, "scancel"}).has_value());
  }
}

}  // namespace nexa::daemon
