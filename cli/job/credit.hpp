#pragma once

#include "cli/common/command.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa credit balance|statement|grant|transfer`.
void add_credit_commands(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
