// Dropping the records of jobs that are final, so that memory follows live work.

#include <algorithm>

#include "coordinator/paymaster.hpp"

namespace nexa::coordinator {

bool Paymaster::is_final(core::JobId job, core::Time now) const {
  return waiting_.empty() && money_.is_final(job, now);
}

void Paymaster::drop(std::span<const core::JobId> jobs) {
  const auto goes = [&](const auto& about) {
    return std::binary_search(jobs.begin(), jobs.end(), about.first);
  };
  for (const core::JobId job : jobs) {
    if (follows(job)) jobs_.erase(job.value);
  }
  std::erase_if(unassigned_, goes);
  for (Node& one : nodes_) {
    std::erase_if(one.on_probation, goes);
    std::erase_if(one.unverified, goes);
  }
  money_.drop(jobs);
}

void Paymaster::forget(std::span<const core::JobId> jobs) {
  drop(jobs);
  money_.forget({});
}

void Paymaster::set_packing_threshold(std::size_t jobs) {
  jobs_.set_packing_threshold(jobs);
  money_.set_packing_threshold(jobs);
}

}  // namespace nexa::coordinator
