#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "verify/judge/excuse.hpp"

namespace nexa::verify::judge {

/// The files that a run may have taken its code from: hashes of their paths and of their versions.
using Sources = std::map<std::uint64_t, std::uint64_t>;

/// What a family has stored. Empty if one of the `sources` has changed since, because a column of
/// timings may now hold results.
Lessons lessons_for(std::string_view stored, const Sources& sources);

/// What the family stores after an experiment has shown `lessons`. Empty if they are too many.
std::string to_stored(Lessons lessons, Lessons earlier, const Sources& sources);

}  // namespace nexa::verify::judge
