#pragma once

#include "cli/common/command.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): the library chose the name.
namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa doctor` to the command line. `context` must outlive `root`.
void add_doctor_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
