#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::cli {

/// The error for a command line that the parser has refused, with a suggestion if there is one.
core::Error usage_error_of(const CLI::App& root, const CLI::ParseError& error,
                           const std::vector<std::string>& words);

/// The command that `words` name, such as `job show`. Errors: `invalid_argument`, as above.
core::Result<const CLI::App*> find_command(const CLI::App& root,
                                           const std::vector<std::string>& words);

}  // namespace nexa::cli
