#pragma once

#include <string>

#include "base/text/command_doc.hpp"

namespace nexa::cli {

/// The page docs/reference/cli.md.
std::string command_reference(const base::CommandDoc& root);

}  // namespace nexa::cli
