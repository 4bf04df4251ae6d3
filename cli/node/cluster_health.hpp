#pragma once

#include "cli/common/command.hpp"
#include "cli/common/subcommand.hpp"

namespace nexa::cli {

/// Adds `nexa cluster health` and `nexa cluster clock`.
void add_cluster_health_commands(CLI::App& cluster, CommandContext& context);

}  // namespace nexa::cli
