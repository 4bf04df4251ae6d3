#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa attest …` to the command line. `context` must outlive `root`.
void add_attest_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
