#pragma once

#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// Adds `nexa node suspects`, which needs only Slurm's accounting records.
void add_node_suspects_command(CLI::App& node, CommandContext& context);

}  // namespace nexa::cli
