#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/digest.hpp"
#include "core/job_description.hpp"

// The built-in control job. Its command names no program: the executor recognizes it and runs
// `io::run_control_kernels` itself, so a node needs no software besides nexad.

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

/// The seed in the command of a built-in control job or sweep; nothing for any other command.
std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command);

/// The digest of the correct result. Runs the kernels.
core::Digest builtin_control_answer(const core::Digest& seed);

}  // namespace nexa::protocol
