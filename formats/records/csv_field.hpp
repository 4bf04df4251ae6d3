#pragma once

#include <string>
#include <string_view>

#include "base/text/plain_text.hpp"

namespace nexa::formats {

/// A field as RFC 4180 wants it: in quotes if it has a comma, quote or line break.
inline std::string exact_csv_field(std::string text) {
  if (text.find_first_of(",\"\r\n") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"') quoted += '"';
    quoted += c;
  }
  return quoted + '"';
}

/// The same on one line, and guarded against a spreadsheet's formulas.
inline std::string csv_field(std::string_view name) {
  return exact_csv_field(base::plain_cell(name));
}

}  // namespace nexa::formats
