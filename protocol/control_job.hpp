#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/model/job_description.hpp"

// The built-in control job. Its command names no program: the executor recognizes it and runs
// `formats::run_control_kernels` itself, so a node needs no software besides nexad.

namespace nexa::protocol {

/// Its only output.
inline constexpr const char* control_output = "control.txt";

core::JobDescription builtin_control(const core::Digest& seed);

/// A built-in control job that repeats the kernels on each of its cores in turn.
struct Sweep {
  core::Digest seed;
  core::Duration duration{};  ///< it goes on for so long, and until every core has had a round
  core::Digest correct;       ///< SHA-256 of the kernels' output, to tell which core is wrong
};

/// The names of sweeps say how they are scheduled. One with another name takes a single core.
inline constexpr const char* screening_name = "screening";  ///< whole node, lowest priority
inline constexpr const char* retest_name = "retest";        ///< whole node, highest priority

/// Has the same correct result as `builtin_control`. Runs the kernels.
core::JobDescription sweep_control(const core::Digest& seed, core::Duration duration);
std::optional<Sweep> sweep_of(const std::vector<std::string>& command);

/// The line with which the output of a failed sweep begins, and the core that it names.
std::string wrong_core_line(unsigned core);
std::optional<unsigned> wrong_core_in(std::string_view output);

/// A built-in control job that takes a known amount of work and costs nexad none. Each of its
/// puzzles is the start of the SHA-256 of the seed, the puzzle's index and a number to be found.
struct TimedControl {
  core::Digest seed;
  std::uint64_t range = 0;  ///< the numbers are below this
  std::vector<std::uint64_t> puzzles;
};
inline constexpr const char* timed_name = "tier-check";

/// A job of about `hashes` hashes, and the digest of its correct result. `secret` must be random.
std::pair<core::JobDescription, core::Digest> timed_control(const core::Digest& secret,
                                                            std::uint64_t hashes);
std::optional<TimedControl> timed_control_of(const std::vector<std::string>& command);
std::uint64_t puzzle_of(const core::Digest& seed, std::uint64_t index, std::uint64_t number);
/// The content of `control_output`.
std::string solution_text(const std::vector<std::uint64_t>& numbers);

/// The seed in the command of any built-in control job; nothing for any other command.
std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command);

/// The digest of the correct result. Runs the kernels.
core::Digest builtin_control_answer(const core::Digest& seed);

}  // namespace nexa::protocol
