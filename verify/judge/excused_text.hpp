#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "validator/compare/tolerance.hpp"
#include "verify/judge/difference.hpp"
#include "verify/judge/text_evidence.hpp"

namespace nexa::verify::judge {

struct TextRules {
  std::uint64_t file = 0;  ///< the shape of its name
  bool has_any_order = false;
  bool is_shared = false;  ///< other jobs may have added lines to the subject's
  bool allows_clock = true;
  bool allows_rounding = true;  ///< and votes on single values
  /// The user's. A difference within it stays in the text, but is not in the `Remainder`.
  std::optional<validator::compare::Tolerance> tolerance{};
};

/// A text with so many differing values is voted on as a whole.
inline constexpr std::size_t most_values = 500'000;

/// One run's text, with the reference's version of all that is excused.
struct ExcusedText {
  std::string text;
  Partners equal_lines;  ///< the run's line for each of the reference's that it now equals
  std::vector<Excuse> excuses;
  Remainder remainder;
  std::uint64_t differences = 0;
  std::uint64_t first_difference = 0;  ///< a line, from 1
  bool has_computed = false;           ///< a field is equal that is no constant of the script
  Partners partners;
  std::vector<ValueDifference> values;            ///< by line; at most `most_values`
  std::map<std::uint64_t, LineDifference> lines;  ///< by shape
  /// Of the subject: some of the reference's numbers that are neither excused nor the script's.
  std::vector<ValueDifference> numbers;
  std::vector<std::string_view> foreign_lines;  ///< of a shared text; they are left out
  bool has_foreign_lines_between = false;       ///< and not only at its start
};

/// `partners` align the reference with the run.
ExcusedText excuse_text(const Context& context, const TextRules& rules,
                        std::span<const SplitText> texts, const TextEvidence& evidence,
                        std::size_t run, const Partners& partners);

}  // namespace nexa::verify::judge
