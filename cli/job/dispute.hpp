#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa dispute open|list`.
void add_dispute_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
