#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "cli/common/answer.hpp"
#include "core/model/job_description.hpp"

// A plain job that fails leaves its files, and the next job of a chain may need them. nexad has no
// result of such a job, so the submitting job compares the replicas' copies itself.

namespace nexa::cli {

struct FailedAlike {
  std::uint32_t replica = 0;  ///< 0 unless two replicas ended with one status, or at the time limit
  std::uint32_t other = 0;
  std::set<std::string> differing;  ///< by `isolation::native::result_name`
};

/// The pair of such replicas whose changes differ least.
FailedAlike compare_failed_replicas(const core::JobDescription& job, const Answered& verdict);

}  // namespace nexa::cli
