#pragma once

#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// `nexa cluster update`.
void add_cluster_update_command(CLI::App& cluster, CommandContext& context);

}  // namespace nexa::cli
