#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/digest.hpp"
#include "core/job_description.hpp"

// The built-in control job. Its command names no program: the executor recognizes it and runs
// `io::run_control_kernels` itself, so a node needs no software besides nexad.

namespace nexa::protocol {

/// Its only output.
inline constexpr const char* control_output = "control.txt";

core::JobDescription builtin_control(const core::Digest& seed);

/// The seed in the command of a built-in control job; nothing for any other command.
std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command);

/// The digest of the correct result. Runs the kernels.
core::Digest builtin_control_answer(const core::Digest& seed);

}  // namespace nexa::protocol
