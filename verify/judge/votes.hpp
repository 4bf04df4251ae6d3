#pragma once

#include <cstdint>
#include <vector>

#include "verify/judge/context.hpp"

// The further runs vote on each difference between the subject and the reference that has no
// excuse.

namespace nexa::verify::judge {

/// Whose version a further run has.
enum class Side : std::uint8_t { of_reference, of_subject, neither, unknown };

/// The states of the values that differ. A *contested* value is open, or one side has lost it.
struct Votes {
  std::vector<Excuse> disputed{};  ///< the subject has lost
  std::vector<Excuse> refuted{};   ///< the reference has lost
  std::vector<Excuse> unverified{};
  bool is_open = false;     ///< no run has voted on a difference
  bool has_result = false;  ///< a number is equal, or two runs agree on a contested value
  Remainder weight{};       ///< of the contested values
  /// Bits by run: those that lack one of the subject's or the reference's contested values.
  std::uint64_t against_subject = 0;
  std::uint64_t against_reference = 0;

  [[nodiscard]] bool is_contested() const {
    return is_open || !disputed.empty() || !refuted.empty();
  }
  [[nodiscard]] bool is_cast() const { return is_contested() || !unverified.empty(); }
  /// Whether `run` has all contested values of `side`, the subject or the reference.
  [[nodiscard]] bool supports(std::size_t run, std::size_t side) const {
    return ((side == subject ? against_subject : against_reference) >> run & 1U) == 0;
  }
  void note_side(std::size_t run, Side side);
  void add(const Votes& other);
};

/// The side that all witnesses of a value take, or else `neither`. `sides` has one for each run.
Side majority_of(std::span<const Side> sides, const Context& context);

/// For something that is compared as a whole. `key` names it in lessons; zero: it is not learned.
Votes vote_on_whole(std::span<const Side> sides, const Excuse& row, Remainder weight,
                    const Context& context, std::uint64_t key, Lessons& lessons);

}  // namespace nexa::verify::judge
