#include "daemon/state/held_jobs.hpp"

namespace nexa::daemon {

HeldJobs::Queue HeldJobs::queue_of(const JobRecord& job) {
  return {job.user + '/' + job.description.money.sponsor, job.plan.quote.job};
}

std::vector<core::JobId> HeldJobs::take_dependents(core::JobId earlier) {
  auto entry = dependents_.extract(earlier);
  return entry ? std::move(entry.mapped()) : std::vector<core::JobId>();
}

bool HeldJobs::awaits_credits(const JobRecord& job) const {
  const auto queue = unfunded_.find(queue_of(job));
  return queue != unfunded_.end() && queue->second.contains(job.id);
}

bool HeldJobs::offer_unfunded(const std::function<bool(core::JobId)>& fund) {
  bool has_removed = false;
  for (const auto& [queue, jobs] : unfunded_) {
    while (!jobs.empty() && fund(*jobs.begin())) has_removed = true;
  }
  std::erase_if(unfunded_, [](const auto& queue) { return queue.second.empty(); });
  return has_removed;
}

void HeldJobs::remove(const JobRecord& job) {
  unstaged_.erase(job.id);
  if (const auto queue = unfunded_.find(queue_of(job)); queue != unfunded_.end())
    queue->second.erase(job.id);
}

}  // namespace nexa::daemon
