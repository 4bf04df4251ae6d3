#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::cli {

/// Groups the commands of `nexa --help` by audience, and names the global options in the help of
/// each command. Call it after all commands have been added.
void arrange_help(CLI::App& root);

/// What `nexa help WORDS` prints. Errors: `invalid_argument` for an unknown command.
core::Result<std::string> help_text(const CLI::App& root, const std::vector<std::string>& words);

}  // namespace nexa::cli
