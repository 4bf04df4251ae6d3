#pragma once

#include <string>
#include <vector>

#include "cli/common/command.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// Writes the result of each accepted task below `directory`, prints a summary, and returns the
/// exit code, which is 1 if a task has no result. `only` is as for `write_outputs`.
int fetch_task_results(protocol::Client& client, const std::string& selector,
                       const std::string& directory, const std::vector<std::string>& only,
                       std::uint32_t replica, const GlobalOptions& options);

}  // namespace nexa::cli
