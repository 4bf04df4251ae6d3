#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa run`.
void add_run_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
