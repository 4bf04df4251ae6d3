#pragma once

#include <CLI/CLI.hpp>

#include "cli/common/command.hpp"

namespace nexa::cli {

/// `nexa completion`, and the hidden `nexa manual` and `nexa reference`, which generate the manual
/// pages and docs/reference/cli.md.
void add_manual_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
