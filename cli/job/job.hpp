#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa job show|verdict|result|log`.
void add_job_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
