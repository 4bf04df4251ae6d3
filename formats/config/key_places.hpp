#pragma once

#include <functional>
#include <map>
#include <string>

#include "base/yaml/cursor.hpp"

namespace nexa::formats {

using KeyPlaces = std::map<std::string, base::Place, std::less<>>;

/// The places of top-level keys, and as `section.key` of those under `validation`, `credits`,
/// `screening` and `controls`.
KeyPlaces key_places(const base::Cursor& root);

}  // namespace nexa::formats
