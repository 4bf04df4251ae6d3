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

/// Whether a run equals `other` wherever the voter differs from the reference.
bool agrees_where_varied(const Judgement& judgement, std::size_t run, std::size_t other) {
  return std::ranges::none_of(judgement.parts, [&](const Part& part) {
    return part.differs(voter) && part.differs(run, other);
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

Standing standing_of(const Judgement& judgement) {
  const Votes votes = judgement.votes();
  if (!votes.disputed.empty()) return Standing::outvoted;
  if (votes.is_open) return Standing::open;
  if (!judgement.has_result())
    return votes.unverified.empty() ? Standing::no_result : Standing::varies;
  return votes.unverified.empty() && judgement.uncovered.empty() ? Standing::confirmed
                                                                 : Standing::partly;
}

/// The experiment that may still excuse a difference, or show that runs agree on it by chance.
std::optional<Mode> next_experiment(const Judgement& judgement, std::span<const Mode> modes) {
  const bool is_replay = modes[reference] == Mode::replay;
  if (modes.size() == voter) {
    if (!judgement.votes().is_open) return std::nullopt;
    return is_replay ? Mode::replay : Mode::shift;
  }
  if (modes[voter] != Mode::shift || std::ranges::count(modes, Mode::shift) > 1 ||
      judgement.has_failed_experiment || std::ranges::contains(modes, Mode::shift_replay))
    return std::nullopt;
  const Votes votes = judgement.votes();
  const Remainder left = judgement.remainder();
  if (!std::ranges::contains(modes, Mode::distort))
    return left.is_steady || votes.is_contested() ? std::optional(Mode::distort) : std::nullopt;
  // A measurement may have kept its value by chance, or nearly so.
  const bool may_be_share =
      !votes.weight.is_precise && std::ranges::any_of(judgement.parts, [](const Part& part) {
        return part.votes.is_contested() &&
               std::ranges::contains(part.excuses, Cause::clock, &Excuse::cause);
      });
  const bool is_weak = votes.is_contested() && (!votes.weight.is_apart_from_clock || may_be_share);
  const bool may_be_timing = left.varies && judgement.agree(voter, reference);
  if ((is_weak || may_be_timing) && !std::ranges::contains(modes, Mode::distort_again))
    return Mode::distort_again;
  if (votes.disputed.empty() && std::ranges::any_of(judgement.parts, has_doubtful_excuse))
    return Mode::shift;
  return std::nullopt;
}

Conclusion variation_of(const Judgement& judgement, std::span<const Mode> modes, bool names_cause) {
  const std::size_t last = modes.size() - 1;
  const auto varies = [](Variation why, std::size_t run = voter) {
    return Conclusion{.standing = Standing::varies, .variation = why, .varying_run = run};
  };
  if (last == reference) {
    // The family's lessons do not hold the cause.
    if (names_cause) return {.next = modes[reference] == Mode::replay ? Mode::replay : Mode::shift};
    return varies(Variation::unknown, subject);
  }
  if (modes[voter] != Mode::shift) return varies(Variation::race);
  if (std::ranges::count(modes, Mode::shift) > 1) return varies(Variation::race, last);
  if (judgement.has_failed_experiment) return varies(Variation::unknown, subject);
  if (judgement.agree(voter, reference))
    return varies(Variation::timing, judgement.agree(last, reference) ? subject : last);
  if (last != voter && agrees_where_varied(judgement, last, reference))
    return varies(Variation::random_bytes);
  if (!std::ranges::contains(modes, Mode::shift_replay))
    return names_cause ? Conclusion{.next = Mode::shift_replay} : varies(Variation::unknown);
  return varies(agrees_where_varied(judgement, last, voter) ? Variation::clock_seed
                                                            : Variation::race);
}

}  // namespace

std::string_view name_of(Variation variation) {
  return variation_texts.at(static_cast<std::size_t>(variation)).first;
}

std::string_view explanation_of(Variation variation) {
  return variation_texts.at(static_cast<std::size_t>(variation)).second;
}

Conclusion conclude(const Judgement& judgement, std::span<const Mode> modes, bool names_cause) {
  if (const auto next = next_experiment(judgement, modes)) return {.next = next};
  const Standing standing = standing_of(judgement);
  if (standing == Standing::varies ||
      (standing != Standing::outvoted && leaves_doubt(judgement, modes.size() - 1)))
    return variation_of(judgement, modes, names_cause);
  return {.standing = standing};
}

}  // namespace nexa::verify::judge
