#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa queue`, `nexa explain` and `nexa cancel`.
void add_queue_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
