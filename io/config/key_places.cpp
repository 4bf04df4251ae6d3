#include "io/config/key_places.hpp"

#include <algorithm>
#include <array>

namespace nexa::io {

KeyPlaces key_places(const Cursor& root) {
  KeyPlaces places;
  for (const YamlEntry& entry : root.node().entries) {
    const Cursor section = root.entry(entry);
    places.emplace(entry.key, section.key_place());
    constexpr std::array sections{"validation", "credits", "screening", "controls", "attacker"};
    if (std::count(sections.begin(), sections.end(), entry.key) == 0) continue;
    for (const YamlEntry& inner : section.node().entries) {
      places.emplace(entry.key + '.' + inner.key, section.entry(inner).key_place());
    }
  }
  return places;
}

}  // namespace nexa::io
