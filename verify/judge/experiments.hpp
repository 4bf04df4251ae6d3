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

/// What the runs so far say about the subject.
struct Conclusion {
  std::optional<std::size_t> reproduced_by{};
  std::optional<Mode> next{};  ///< the experiment that is needed; none if they suffice
  Variation variation = Variation::none;
  std::size_t varying_run = subject;  ///< that shows the variation
};

/// `modes` are those of the judged runs. With `names_cause`, a job that varies gets a further
/// experiment if that can tell why.
Conclusion conclude(const Judgement& judgement, std::span<const Mode> modes, bool names_cause);

}  // namespace nexa::verify::judge
