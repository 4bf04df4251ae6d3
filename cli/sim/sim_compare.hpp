#pragma once

#include <string>

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa sim compare`.
void add_sim_compare(CLI::App& sim, CommandContext& context, const std::string& command_line);

}  // namespace nexa::cli
