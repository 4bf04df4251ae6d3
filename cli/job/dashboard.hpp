#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// `nexa dashboard`.
void add_dashboard_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
