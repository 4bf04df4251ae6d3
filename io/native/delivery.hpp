#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "io/native/stage.hpp"

namespace nexa::io::native {

/// A path that somebody else changed while the job ran. Both versions are kept.
struct Conflict {
  std::string path;
  std::string kept_as;  ///< the job's version; empty if the job deleted the path
};

/// Applies the changes of a replica to the stage's directory. The job's version of a conflicting
/// file gets `suffix`. It can be called again after an interruption. Errors: `corrupt` if a file
/// was modified after it was compared, and then nothing is delivered; `io`, `not_found`.
core::Result<std::vector<Conflict>> deliver_changes(const Stage& stage, std::uint32_t replica,
                                                    const std::string& suffix);

/// Moves the files that a replica created or changed into the directory `to`, also if the replica
/// was killed. Returns how many there are. Errors: `io`, `not_found`.
core::Result<std::uint64_t> keep_changes(const Stage& stage, std::uint32_t replica,
                                         const std::string& to);

}  // namespace nexa::io::native
