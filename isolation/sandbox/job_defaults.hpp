#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace nexa::isolation {

/// The variables that every job starts with, other than PATH. An image and the job override them.
std::vector<std::pair<std::string, std::string>> default_job_environment();

/// The bytes of the library `pipes/pipe_status.cpp`, and its path in a sandbox. An image is
/// read-only, so only /dev can take it.
extern const std::string_view pipe_library;
inline constexpr const char* pipe_library_path = "/dev/.nexapod-pipes.so";

/// Whether it has a single `|` anywhere.
bool has_pipe(const std::string& script);

/// The command that runs the text `script`, given the paths at which the job has it and the
/// library.
std::vector<std::string> script_command(const std::string& script,
                                        const std::string& path = "/script",
                                        const std::string& library = pipe_library_path);

}  // namespace nexa::isolation
