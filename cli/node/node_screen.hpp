#pragma once

#include "cli/common/command.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): the library chose the name.
namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `screen` and `pardon` to `nexa node`.
void add_node_screening_commands(CLI::App& node, CommandContext& context);

}  // namespace nexa::cli
