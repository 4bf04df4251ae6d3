#pragma once

#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/ids.hpp"

namespace nexa::daemon {

struct JobRecord;

/// Takes the values of its variables out of a job that a release up to 0.4.0 has recorded. It
/// repeats all that depends on them, so the job's earlier events may have lost theirs.
struct ValuesConcealed {
  core::JobId job;
  core::Digest contract;
  core::Digest salt;
  std::vector<std::string> names;     ///< sorted
  std::vector<std::string> digests;   ///< of their values
  std::vector<std::string> failures;  ///< the message of each replica that was lost

  void apply_to(JobRecord& record) const;
};

}  // namespace nexa::daemon
