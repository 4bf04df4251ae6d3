#pragma once

#include <string_view>

namespace nexa::verify::compare {

/// The usual `print` command for a file of this name; empty if none is known.
std::string_view print_command_for(std::string_view name);

}  // namespace nexa::verify::compare
