#include "verify/judge/experiments.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace nexa::verify::judge {
namespace {

/// In the order of `Variation`.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> variation_texts{{
    {"none", ""},
    {"unknown", "not examined"},
    {"race", "a race, or a value that cannot be replayed, such as an address or bash's $RANDOM"},
    {"random_bytes", "random bytes: set a seed, or use --nexa-check=replay"},
    {"clock_seed", "a seed from the clock: set a seed, or use --nexa-check=replay"},
    {"timing", "a result that depends on elapsed time: use --nexa-check=replay"},
}};

constexpr std::size_t second_replica = 2;

/// Whether a run equals `other` wherever the second replica differs from the first.
bool agrees_where_varied(const Judgement& judgement, std::size_t run, std::size_t other) {
  return std::none_of(judgement.parts.begin(), judgement.parts.end(), [&](const Part& part) {
    return part.differs(second_replica) && part.differs(run, other);
  });
}

bool has_doubtful_excuse(const Part& part) {
  return std::ranges::any_of(part.excuses, &Excuse::is_doubtful);
}

/// Whether a doubtful excuse is in a file that the run lacks, or whose copy was not read.
bool leaves_doubt(const Judgement& judgement, std::size_t run) {
  return std::ranges::any_of(judgement.parts, [&](const Part& part) {
    return has_doubtful_excuse(part) && part.differs(run) && part.versions[run].path.empty();
  });
}

}  // namespace

std::string_view name_of(Variation variation) {
  return variation_texts.at(static_cast<std::size_t>(variation)).first;
}

std::string_view explanation_of(Variation variation) {
  return variation_texts.at(static_cast<std::size_t>(variation)).second;
}

Conclusion conclude(const Judgement& judgement, std::span<const Mode> modes, bool names_cause) {
  const bool is_shifted_again = std::ranges::count(modes, Mode::shift) > 1;
  const std::size_t last = modes.size() - 1;
  const auto varies = [](Variation why, std::size_t run = second_replica) {
    return Conclusion{.variation = why, .varying_run = run};
  };
  const auto reproduced_by = [&](std::size_t run) {
    if (!is_shifted_again && std::ranges::any_of(judgement.parts, has_doubtful_excuse))
      return Conclusion{.next = Mode::shift};
    return leaves_doubt(judgement, last) ? varies(Variation::race, last)
                                         : Conclusion{.reproduced_by = run};
  };
  if (judgement.agree(subject, reference)) return reproduced_by(reference);
  const bool is_replay = modes[reference] == Mode::replay;
  if (modes.size() == 2) return {.next = is_replay ? Mode::replay : Mode::shift};
  if (judgement.agree(subject, second_replica)) return reproduced_by(second_replica);
  const bool is_repeated = judgement.agree(second_replica, reference);
  if (is_replay) return is_repeated ? Conclusion() : varies(Variation::race);

  const auto has = [&](Mode mode) { return std::count(modes.begin(), modes.end(), mode) != 0; };
  const Remainder left = judgement.remainder();
  if (is_shifted_again) return varies(Variation::race, last);
  if (left.is_steady && modes.size() == 3) return {.next = Mode::distort};
  // A measurement may have kept its value by chance, or nearly so.
  const bool may_be_share =
      !left.is_precise && std::ranges::any_of(judgement.differing(subject), [](const Part* part) {
        return std::ranges::count(part->excuses, Cause::clock, &Excuse::cause) != 0;
      });
  if (is_repeated && (left.varies || !left.is_apart_from_clock || may_be_share) &&
      !has(Mode::distort_again))
    return {.next = Mode::distort_again};
  if (is_repeated && !left.varies) return {};
  if (is_repeated)
    return varies(Variation::timing, judgement.agree(last, reference) ? subject : last);
  if (last != second_replica && agrees_where_varied(judgement, last, reference))
    return varies(Variation::random_bytes);
  if (!has(Mode::shift_replay))
    return names_cause ? Conclusion{.next = Mode::shift_replay} : varies(Variation::unknown);
  return varies(agrees_where_varied(judgement, last, second_replica) ? Variation::clock_seed
                                                                     : Variation::race);
}

}  // namespace nexa::verify::judge
