#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

/// What keeps jobs from the scheduler. A job waits first for the jobs that it comes after, then for
/// nexad to stage their outputs, and last for credits.
class HeldJobs {
 public:
  void await_job(core::JobId earlier, core::JobId job) { dependents_[earlier].push_back(job); }
  /// Those that waited for this job. Some may have ended since.
  std::vector<core::JobId> take_dependents(core::JobId earlier);

  void await_staging(core::JobId job) { unstaged_.insert(job); }
  [[nodiscard]] const std::set<core::JobId>& unstaged() const { return unstaged_; }

  void await_credits(const JobRecord& job) { unfunded_[queue_of(job)].insert(job.id); }
  [[nodiscard]] bool awaits_credits(const JobRecord& job) const;
  /// Offers the oldest jobs of each queue to `fund`, until it returns false. Otherwise it must have
  /// removed the job. Returns whether any was removed.
  bool offer_unfunded(const std::function<bool(core::JobId)>& fund);

  /// Ends its wait for staging or for credits.
  void remove(const JobRecord& job);

 private:
  template <class>
  friend struct core::Stored;

  /// Who pays, and the maximum cost: a job that cannot be paid does not block cheaper ones.
  using Queue = std::pair<std::string, std::uint64_t>;
  static Queue queue_of(const JobRecord& job);

  std::map<core::JobId, std::vector<core::JobId>> dependents_;
  std::set<core::JobId> unstaged_;
  std::map<Queue, std::set<core::JobId>> unfunded_;
};

}  // namespace nexa::daemon
