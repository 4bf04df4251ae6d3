#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// `nexa rehearse`: what a check would say about a batch script, without Slurm or nexad.
void add_rehearse_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
