#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "validator/compare/tolerance.hpp"
#include "verify/judge/alignment.hpp"
#include "verify/judge/context.hpp"

// What an experiment shows about the fields of one line of the reference.

namespace nexa::verify::judge {

struct FieldEvidence {
  Lesson lesson;
  bool varies = false;       ///< it has changed, and nothing explains that
  bool is_unscaled = false;  ///< a distorted clock has changed it, but not as it does a measurement
  bool has_grown = false;    ///< at least twofold under a distorted clock, as a duration does
  bool may_be_result = false;  ///< so it is not remembered
  bool is_doubtful = false;    ///< a random number could have had its nudge by chance
  float nudge = 0;  ///< by how much the shift has changed it, if that is as little as truncation
};
/// For each field, and then one for the spacing between them.
using LineEvidence = std::vector<FieldEvidence>;

/// The cause of a change that needs no experiment, since each side is its own run's.
Cause evident_cause(const Change& change, const Run& run, const Context& context);

/// The relative size of a change between two real numbers. Infinite for any other.
double relative_size(const Change& change);
bool is_rounding(const Change& change);
/// A few replicas show less than the whole spread of rounding, by up to this power of ten.
constexpr int unseen_rounding_exponent = 2;

using UserTolerance = std::optional<validator::compare::Tolerance>;
bool is_tolerated(const Change& change, const UserTolerance& tolerance);

/// Whether a number or a time has grown or shrunk by this factor.
bool has_scaled(const Change& change, double factor);

/// `run` had the reference's intervals from another instant, and its own host, IDs and random
/// bytes.
void note_shifted(const std::vector<Change>& changes, const Run& run, const Context& context,
                  LineEvidence& evidence);

/// After `note_shifted`. The run had a fast, uneven clock and the reference's random bytes.
void note_distorted(const Fields& line, const std::vector<Change>& changes, LineEvidence& evidence);

/// After `note_distorted`. The run had the clock of the shifted run, so a timing is nudged alike.
void note_shifted_again(const std::vector<Change>& changes, LineEvidence& evidence);
/// For fields that the second shifted run has not repeated.
void drop_doubtful_timings(std::span<FieldEvidence> fields);

/// The cause for which the evidence excuses a change of a further run.
Cause shown_cause(const Fields& line, const Change& change, const LineEvidence& evidence);

}  // namespace nexa::verify::judge
