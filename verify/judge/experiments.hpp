#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "verify/judge/judgement.hpp"

namespace nexa::verify::judge {

/// Why replicas differ from each other.
enum class Variation : std::uint8_t { none, unknown, race, random_bytes, clock_seed, timing };
/// Its identifier in JSON.
std::string_view name_of(Variation variation);
/// For a person.
std::string_view explanation_of(Variation variation);

/// What the states of its values say about the subject.
enum class Standing : std::uint8_t {
  open,       ///< a difference needs a further run, or cannot be judged
  confirmed,  ///< all values are equal or excused, and one is a result
  partly,     ///< some are unverified, beside a confirmed result
  outvoted,   ///< one is disputed, whatever else varies
  varies,     ///< some are unverified, and no result is confirmed
  no_result,  ///< nothing is left to compare
};

struct Conclusion {
  Standing standing = Standing::open;
  std::optional<Mode> next{};             ///< the experiment that an open one needs
  Variation variation = Variation::none;  ///< of one that varies
  std::size_t varying_run = subject;      ///< that shows it
};

/// `modes` are those of the judged runs. With `names_cause`, a job that varies gets a further
/// experiment if that can tell why.
Conclusion conclude(const Judgement& judgement, std::span<const Mode> modes, bool names_cause);

}  // namespace nexa::verify::judge
