#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa site export`, which saves what a simulation needs of the Slurm cluster of this
/// machine.
void add_site_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
