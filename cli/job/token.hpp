#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

void add_token_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
