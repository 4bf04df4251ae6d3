#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa policy …` to the command line. `context` must outlive `root`.
void add_policy_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
