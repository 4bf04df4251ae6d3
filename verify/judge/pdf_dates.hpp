#pragma once

#include <string>

namespace nexa::verify::judge {

/// Whether both paths are PDF files that differ only in when they were made, and in their
/// identifier.
bool are_equal_pdfs(const std::string& first, const std::string& second);

}  // namespace nexa::verify::judge
