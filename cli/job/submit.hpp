#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa submit`.
void add_submit_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
