#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "io/compare/diagnosis/finding.hpp"
#include "io/compare/diagnosis/line_fields.hpp"

namespace nexa::io::compare {

/// Tells rounding from other differences between the real numbers of two texts. Whether a value is
/// near zero depends on the others, so the differing lines are surveyed first.
class TextRounding {
 public:
  void survey(const SplitLine& a, const SplitLine& b);
  void set_line_count(std::uint64_t lines) { lines_ = lines; }

  struct Difference {
    double relative = 0;
    double absolute = 0;    ///< of a value near zero, or of one unit in the last printed place
    double atol = 0;        ///< that covers it
    bool is_tiny = false;   ///< too small for a timing
    bool is_large = false;  ///< see `Remedy::is_large`
  };
  /// Of a field of `line`, whose counterpart is `b`. Nothing if it is not rounding.
  [[nodiscard]] std::optional<Difference> judge(const SplitLine& line, std::size_t field,
                                                const LineField& b) const;

 private:
  /// The values that differ as those of binary32 do.
  struct Column {
    std::uint64_t count = 0;
    double scale = 0;
  };

  double scale_ = 0;
  std::uint64_t lines_ = 0;
  std::map<std::pair<std::size_t, std::size_t>, Column> columns_;  ///< by width and index
};

}  // namespace nexa::io::compare
