#pragma once

#include <string>

#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// Adds `list` and `drain` to `nexa node`: the nodes of nexad's cluster.
void add_cluster_node_commands(CLI::App& node, CommandContext& context);

/// Prints what nexad knows of a node, and gives the exit code.
int show_cluster_node(const DaemonChoice& daemon, const std::string& name,
                      const GlobalOptions& options);

}  // namespace nexa::cli
