// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "plugins/slurm/replica_mark.hpp"

namespace nexa::slurm {

// Slurm forgets a job some minutes after its end (MinJobAge). jobcomp/nexapod keeps how replicas
// have ended in a folder, for a nexad that was away meanwhile: a file for each day, with a line
// for each completion, in their order.

/// A replica's job has left its node or the queue, in whatever way.
struct Completion {
  std::uint32_t nexad = 0;  ///< `ReplicaMark::of`
  ReplicaAttempt key;
  std::uint32_t job = 0;  ///< Slurm's number
  std::uint32_t user = 0;
  std::uint32_t state = 0;        ///< Slurm's `job_state`, with its flags
  std::uint32_t wait_status = 0;  ///< as of wait(2)
  std::uint64_t launch = 0;       ///< with `node`: the second of its start
  std::string node;               ///< empty: it has only waited
  friend bool operator==(const Completion&, const Completion&) = default;
};

/// `replica=12.1.0 nexad=7 job=40 user=1000 state=3 status=0 launch=1774000000 node=n1;`, without a
/// line break. The semicolon shows that a line is whole.
std::string to_line(const Completion& one);

/// Nothing for any other text.
std::optional<Completion> parse_completion(std::string_view line);

inline constexpr std::chrono::days completions_kept{14};

/// Appends them to the file of `today`, and returns when they are on the disk. Files that are
/// older than `completions_kept` are removed. Errors: `not_found`, `io`; a part may have been
/// written then, which does no harm if all are appended again.
core::Result<void> append_completions(const std::filesystem::path& folder,
                                      std::chrono::sys_days today,
                                      std::span<const Completion> completions);

/// The last completion of each of these replicas of a nexad that has one, in their order. Reads
/// the whole spool, and passes over lines that a crash has cut off. Errors: `not_found`, `io`.
core::Result<std::vector<Completion>> find_completions(const std::filesystem::path& folder,
                                                       std::uint32_t nexad,
                                                       const std::set<ReplicaAttempt>& keys);

}  // namespace nexa::slurm
