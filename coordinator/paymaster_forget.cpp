// Dropping the records of jobs that are final, so that memory follows live work.

#include <algorithm>

#include "coordinator/paymaster.hpp"

namespace nexa::coordinator {

bool Paymaster::is_final(core::JobId job, core::Time now) const {
  return waiting_.empty() && money_.is_final(job, now);
}

void Paymaster::forget(std::span<const core::JobId> jobs) {
  const auto goes = [&](const auto& about) {
    return std::binary_search(jobs.begin(), jobs.end(), about.first);
  };
  std::erase_if(jobs_, goes);
  std::erase_if(unassigned_, goes);
  for (Node& one : nodes_) std::erase_if(one.on_probation, goes);
  money_.forget(jobs);
}

}  // namespace nexa::coordinator
