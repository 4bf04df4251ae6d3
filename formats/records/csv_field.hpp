#pragma once

#include <string>
#include <string_view>

#include "base/text/plain_text.hpp"

namespace nexa::formats {

/// A field as RFC 4180 wants it: in quotes if it has a comma, quote or line break.
inline std::string csv_field(std::string_view name) {
  std::string text = base::plain_cell(name);
  if (text.find_first_of(",\"") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"') quoted += '"';
    quoted += c;
  }
  return quoted + '"';
}

}  // namespace nexa::formats
