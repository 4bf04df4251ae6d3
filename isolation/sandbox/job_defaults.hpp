#pragma once

#include <string>
#include <utility>
#include <vector>

namespace nexa::isolation {

/// The variables that every job starts with, other than PATH. An image and the job override them.
std::vector<std::pair<std::string, std::string>> default_job_environment();

/// The command that runs `script`, which the sandbox has at `/script`.
std::vector<std::string> script_command(const std::string& script);

}  // namespace nexa::isolation
