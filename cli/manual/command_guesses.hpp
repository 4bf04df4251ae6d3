#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace nexa::cli {

/// The commands that a user may have meant by the unknown word `typed` after the command `group`,
/// such as `nexa job verdict` for `nexa verdict`. `next` is the word after it, or empty.
/// Misspellings are not covered.
std::vector<std::string> guess_commands(const CLI::App& group, const std::string& typed,
                                        const std::string& next);

/// Such as `nexa sim run`.
std::string full_name(const CLI::App& command);

}  // namespace nexa::cli
