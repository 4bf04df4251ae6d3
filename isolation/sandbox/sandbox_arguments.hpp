#pragma once

#include <string>
#include <vector>

#include "isolation/sandbox/sandbox.hpp"
#include "isolation/sandbox/sandbox_process.hpp"

namespace nexa::isolation {

/// Where bubblewrap finds the program.
inline constexpr int sandbox_program_fd = sandbox_first_free_fd;
/// Where it finds the seccomp filter, in every sandbox.
inline constexpr int sandbox_filter_fd = sandbox_first_free_fd + 1;

/// By it the program is started. It exits with 126 or 127 where that fails, while bubblewrap exits
/// with 1, which a checker may mean as a verdict.
inline constexpr const char* sandbox_launcher = "/usr/bin/env";

/// What shuts any sandbox off: namespaces, rights, and how bubblewrap talks with this process.
std::vector<std::string> isolation_arguments();

/// This machine's programs and libraries, read-only.
std::vector<std::string> system_folder_arguments();

/// The command line of bubblewrap for a run, without the name of the command.
std::vector<std::string> sandbox_arguments(const SandboxRun& run);

}  // namespace nexa::isolation
