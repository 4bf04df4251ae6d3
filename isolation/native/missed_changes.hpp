#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "isolation/native/stage.hpp"

// A replica's copies lack what other jobs deliver while it runs. These functions find the changes
// that would have made the script act differently. They take the replica's stages, that of the
// working directory first, and return an absolute path, or an empty one if there is none.

namespace nexa::isolation::native {

/// A compared file to which another job has meanwhile appended the line that this one begins with,
/// and which lacked that line before: a header, or an item that both took from a list.
std::string file_with_repeated_line(const std::vector<Stage>& stages, std::uint32_t replica,
                                    const std::vector<core::JobOutput>& outputs);

/// A new, compared file that another job has delivered with the same content, if the replica made
/// it after looking for it in vain, or has made nothing else: both chose the same piece of work.
std::string file_made_twice(const std::vector<Stage>& stages, std::uint32_t replica,
                            const std::vector<core::JobOutput>& outputs);

/// A directory that the replica made after looking for it in vain, and that another job has
/// delivered too, if it is empty like a lock or numbered like `run3`. Others are usually shared.
std::string directory_claimed_twice(const std::vector<Stage>& stages, std::uint32_t replica);

/// A file that the replica looked for in vain and that exists now, or one that it read and appended
/// to and that others have changed. Only array tasks record what they look for.
std::string file_not_seen(const std::vector<Stage>& stages, std::uint32_t replica,
                          const std::vector<std::string>& own_logs);

}  // namespace nexa::isolation::native
