#pragma once

#include <CLI/CLI.hpp>

#include "cli/common/command.hpp"

namespace nexa::cli {

/// `nexa completion`, and the hidden `nexa manual`, with which the build writes the manual pages.
void add_manual_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
