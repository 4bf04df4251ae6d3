#pragma once

#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// Adds `nexa node report`: the evidence against a Slurm node, and the jobs that it may have
/// spoilt.
void add_node_report_command(CLI::App& node, CommandContext& context);

}  // namespace nexa::cli
