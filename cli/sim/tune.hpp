#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa tune` and what belongs to it.
void add_tune_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
