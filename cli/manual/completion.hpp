#pragma once

#include <string>

#include "base/text/command_doc.hpp"

namespace nexa::cli {

/// Scripts that complete commands, options and their choices, and file names for other values. The
/// options of `nexa` itself are offered for every command.
std::string bash_completion(const base::CommandDoc& nexa);
std::string zsh_completion(const base::CommandDoc& nexa);

}  // namespace nexa::cli
