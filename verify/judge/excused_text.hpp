#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "validator/compare/tolerance.hpp"
#include "verify/judge/text_evidence.hpp"

namespace nexa::verify::judge {

struct TextRules {
  std::uint64_t file = 0;  ///< the shape of its name
  bool has_any_order = false;
  bool is_shared = false;  ///< other jobs may have added lines to the subject's
  bool allows_clock = true;
  bool allows_rounding = true;  ///< and lines that vary
  /// The user's. A difference within it stays in the text, but is not in the `Remainder`.
  std::optional<validator::compare::Tolerance> tolerance{};
};

/// One run's text, with the reference's version of all that is excused.
struct ExcusedText {
  std::string text;
  Partners equal_lines;  ///< the run's line for each of the reference's that it now equals
  std::vector<Excuse> excuses;
  Remainder remainder;
  std::uint64_t differences = 0;
  std::uint64_t first_difference = 0;  ///< a line, from 1
  bool has_computed = false;           ///< a field is equal that is no constant of the script
  /// Progress lines that another run contradicts, in a column that two runs repeat step by step.
  std::set<std::string_view> contradicted_lines;
  std::vector<std::string_view> foreign_lines;  ///< of a shared text; they are left out
  bool has_foreign_lines_between = false;       ///< and not only at its start
};

/// `partners` align the reference with the run.
ExcusedText excuse_text(const Context& context, const TextRules& rules,
                        std::span<const SplitText> texts, const TextEvidence& evidence,
                        std::size_t run, const Partners& partners);

}  // namespace nexa::verify::judge
