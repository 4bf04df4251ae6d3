#pragma once

#include <string>
#include <string_view>

/// Text as one word of a POSIX shell.
namespace nexa::base {

/// Always in single quotes.
std::string single_quoted(std::string_view text);

/// In quotes only if the shell would change it. For commands that a user is meant to copy.
std::string shell_word(std::string_view text);

}  // namespace nexa::base
