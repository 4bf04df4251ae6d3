#pragma once

#include "cli/common/command.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): the library chose the name.
namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `join` to `nexa node`: makes the key and the settings of a node of a Slurm cluster, and
/// prints what the cluster has to know of it.
void add_node_join_command(CLI::App& node, CommandContext& context);

}  // namespace nexa::cli
