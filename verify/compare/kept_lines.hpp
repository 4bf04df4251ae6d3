#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/text/line_filter.hpp"
#include "core/result.hpp"
#include "verify/compare/result_file.hpp"
#include "verify/compare/scratch_file.hpp"
#include "verify/compare/work_budget.hpp"

namespace nexa::verify::compare {

/// Reads the lines of a file that a filter does not ignore, with its masks applied, in constant
/// memory.
class KeptLines {
 public:
  /// Longer lines are never ignored, and are returned in pieces of this size.
  static constexpr std::size_t longest_line = std::size_t{64} << 10;

  /// `filter` and `budget` must outlive the reader. Errors: those of `open_result_file`.
  static core::Result<KeptLines> open(const std::string& path, const base::LineFilter& filter,
                                      WorkBudget& budget);

  /// The next line with its line break, valid until the next call; empty at the end. Errors: `io`;
  /// `limit_exceeded` when the budget is used up.
  core::Result<std::string_view> next();
  /// Of the line returned last: its number in the file, from 1, and the offset of its first byte.
  [[nodiscard]] std::uint64_t number() const { return number_; }
  [[nodiscard]] std::uint64_t offset() const { return offset_; }
  /// False if it is a piece of a longer line.
  [[nodiscard]] bool is_whole() const { return is_whole_; }

 private:
  KeptLines(ResultFile file, const base::LineFilter& filter, WorkBudget& budget);
  core::Result<std::string_view> next_piece();

  ResultFile file_;
  const base::LineFilter* filter_;
  WorkBudget* budget_;
  std::string buffer_;
  std::string masked_;     ///< the line returned last, if it has masked fields
  std::size_t begin_ = 0;  ///< of the unread bytes in `buffer_`
  std::uint64_t number_ = 0;
  std::uint64_t offset_ = 0;
  std::uint64_t next_offset_ = 0;
  bool at_end_ = false;
  bool in_long_line_ = false;
  bool is_whole_ = true;
};

/// Copies of two files without what the filter ignores, in `scratch`. Errors: those of `KeptLines`.
core::Result<std::pair<ScratchFile, ScratchFile>> without_ignored_lines(
    const std::string& a, const std::string& b, const base::LineFilter& filter,
    const std::string& scratch);

}  // namespace nexa::verify::compare
