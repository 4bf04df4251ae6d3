#pragma once

#include <string>

#include "io/text/command_doc.hpp"

namespace nexa::cli {

/// Scripts that complete commands, options and their choices, and file names for other values. The
/// options of `nexa` itself are offered for every command.
std::string bash_completion(const io::CommandDoc& nexa);
std::string zsh_completion(const io::CommandDoc& nexa);

}  // namespace nexa::cli
