#pragma once

#include <cstdint>
#include <ctime>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "verify/compare/diagnosis/finding.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"

namespace nexa::verify::compare {

/// Chooses the `ignore_lines` patterns that mask the varying fields of one file, and nothing else.
class FieldMasks {
 public:
  /// Calls its argument with each line of the file.
  using Lines = std::function<core::Result<void>(const std::function<void(std::string_view)>&)>;

  explicit FieldMasks(std::time_t now) : now_(now) {}

  /// `masked` has an element per field. A line that has not differed is proposed as a precaution.
  void propose(const SplitLine& line, const std::vector<bool>& masked, bool has_differed);

  /// Sets the patterns and line counts of `found`. Errors: those of `lines`.
  core::Result<void> choose(const Lines& lines, FileFindings& found) const;

 private:
  struct Candidate {
    std::string shape;    ///< equal for the lines that one pattern covers
    std::string example;  ///< the first of them
    std::vector<bool> masked;
    bool has_differed = false;
    std::uint64_t lines = 0;  ///< for which it was proposed
  };

  /// Empty if every pattern would also mask something that may be a result.
  [[nodiscard]] core::Result<std::string> pattern_of(const Candidate& candidate,
                                                     const Lines& lines) const;

  std::time_t now_;
  std::vector<Candidate> candidates_;
  bool has_too_many_ = false;
};

}  // namespace nexa::verify::compare
