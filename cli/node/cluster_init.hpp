#pragma once

#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// Adds `nexa cluster init`, which writes the configuration for the Slurm cluster of this machine.
void add_cluster_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
