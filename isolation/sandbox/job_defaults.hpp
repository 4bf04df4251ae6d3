#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/model/job_description.hpp"

namespace nexa::isolation {

/// The variables that every job starts with, other than PATH. An image and the job override them.
std::vector<std::pair<std::string, std::string>> default_job_environment();

/// The bytes of a job's helpers: `init/job_init.cpp` and `pipes/pipe_status.cpp`.
extern const std::string_view init_program;
extern const std::string_view pipe_library;
/// In a sandbox. An image is read-only, so only /dev can take it.
inline constexpr const char* pipe_library_path = "/dev/.nexapod-pipes.so";

/// "background commands" or "pipes" if `script` has such, on which a job's helpers act, or null.
/// They may also stand in a comment or a string.
const char* watched_feature_of(const std::string& script);

struct JobProgram {
  const std::vector<std::string>& command;
  const std::string& script;  ///< if not empty, it runs in place of the command
  const std::vector<core::JobOutput>& outputs;
};

/// Where a job finds its script and its helpers.
struct JobPaths {
  std::string init;
  std::string script;
  std::string pipe_library;
};

/// The command that runs a job from a job file.
std::vector<std::string> job_command(const JobProgram& program, const JobPaths& paths);

}  // namespace nexa::isolation
