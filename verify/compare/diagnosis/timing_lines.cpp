#include "verify/compare/diagnosis/timing_lines.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <vector>

#include "base/text/characters.hpp"
#include "base/text/line_filter.hpp"

namespace nexa::verify::compare {
namespace {

bool contains_match(std::string_view text, const RE2& pattern) {
  return RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), pattern);
}

bool is_timing_label(std::string_view text) {
  static const RE2 label(
      R"((?i)(^|[^a-z])((run|wall|cpu|real|user|exec)?tim(e|er|ing)s?|elapsed|took|duration|cpu|)"
      R"(wall|wallclock|throughput|performance|eta|maxrss|rss|resident|memory|secs?|seconds|ms))"
      R"(([^a-z]|$))",
      RE2::Latin1);
  return contains_match(text, label);
}

bool is_timing_unit(std::string_view text) {
  static const RE2 unit(
      R"((?i)^( ?(s|secs?|seconds?|ms|us|milliseconds?|microseconds?|mins?|minutes?)\b|)"
      R"( *([a-z]{3,}|it|ns|[kmg]b)/(s|sec|second|day|ns)\b| ?%? ?cpu\b| ?[kmgt]flop|)"
      R"((user|system|elapsed)\b))",
      RE2::Latin1);
  return contains_match(text, unit);
}

bool is_header_of_r(std::string_view line) {
  static const RE2 header(R"(^ *user +system +elapsed\s*$)", RE2::Latin1);
  return contains_match(line, header);
}

std::string_view text_after(const SplitLine& line, std::size_t field) {
  return field + 1 < line.fields.size() ? line.fields[field + 1].before : line.tail;
}

bool has_digit(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) { return base::is_digit(c); });
}

std::vector<std::string_view> columns_of(std::string_view line) {
  constexpr std::string_view separators = " \t,;|#\r\n";
  std::vector<std::string_view> columns;
  for (std::size_t begin = line.find_first_not_of(separators); begin != std::string_view::npos;) {
    const std::size_t end = std::min(line.find_first_of(separators, begin), line.size());
    columns.push_back(line.substr(begin, end - begin));
    begin = line.find_first_not_of(separators, end);
  }
  return columns;
}

}  // namespace

void TimingLines::advance(std::string_view line) {
  static const RE2 word("[A-Za-z]{2}", RE2::Latin1);
  static const RE2 title(R"((?i)\b(timings?|timers?|time breakdown)\b|user +system +elapsed)",
                         RE2::Latin1);
  // R prints one row of times, and the script's results follow without an empty line.
  if (has_rows_ && is_header_of_r(header_)) *this = TimingLines();
  if (has_digit(line) || line.find(base::masked_field) != std::string_view::npos) {
    has_rows_ = true;
  } else if (line.find_first_not_of(" \t\r\n") == std::string_view::npos) {
    *this = TimingLines();
  } else if (contains_match(line, word)) {
    in_timing_table_ = contains_match(line, title) || (in_timing_table_ && !has_rows_);
    header_ = line;
    has_rows_ = false;
  }
}

bool TimingLines::is_timing_column(const SplitLine& line, std::size_t field) const {
  const std::vector<std::string_view> names = columns_of(header_);
  const std::vector<std::string_view> cells = columns_of(line.text);
  if (names.size() != cells.size()) return false;
  const char* const at = line.fields[field].text.data();
  const auto cell = std::find_if(cells.begin(), cells.end(), [&](std::string_view one) {
    return at < one.data() + one.size();
  });
  return cell != cells.end() &&
         is_timing_label(names[static_cast<std::size_t>(cell - cells.begin())]);
}

bool TimingLines::is_timing(const SplitLine& line, std::size_t field) const {
  constexpr std::size_t longest_label = 40;
  // In "0.2 seconds, accuracy 0.93", the unit of one field is not the label of the next.
  static const RE2 after_unit(R"((?i)^ ?(?:s|secs?|seconds|ms)(?: elapsed)?\W+([a-z].*))",
                              RE2::Latin1);
  std::string_view before = line.fields[field].before;
  re2::StringPiece label;
  if (field > 0 &&
      RE2::PartialMatch(re2::StringPiece(before.data(), before.size()), after_unit, &label)) {
    before = {label.data(), label.size()};
  }
  return in_timing_table_ || is_timing_unit(text_after(line, field)) ||
         is_timing_label(before.substr(before.size() - std::min(before.size(), longest_label))) ||
         is_timing_column(line, field);
}

bool TimingLines::may_vary(std::string_view line) const {
  static const RE2 report(
      R"((?i)\b(wall ?(clock|time)|elapsed|cpu ?time|run ?time|took)\b[^\d]{0,20}\d|)"
      R"(\bcpu *[=:] *\d*\.\d|\d% ?cpu\b|^(real|user|sys)\s+\d+m[\d.]+s)",
      RE2::Latin1);
  if (!has_digit(line)) return false;
  return (in_timing_table_ && line.find('|') != std::string_view::npos) ||
         contains_match(line, report);
}

bool TimingLines::may_vary(const SplitLine& line, std::size_t field) const {
  static const RE2 label(R"((?i)\b(wall ?(clock|time)|elapsed|cpu ?time|run ?time|took|cpu *[=:]))"
                         R"(([^\w,;]|time|was|is|of|in|used|s|secs?|seconds|ms)*$)",
                         RE2::Latin1);
  static const RE2 unit(R"((?i)^(% ?cpu|user|system|elapsed)\b)", RE2::Latin1);
  static const RE2 previous_unit(R"((?i)^( ?(s|secs?|seconds|ms) )?elapsed[\s,;]*$)", RE2::Latin1);
  static const RE2 word("^ ?[A-Za-z]", RE2::Latin1);
  static const RE2 larger_unit("^([hm:]| ?(hours?|min|minutes?) )$", RE2::Latin1);
  static const RE2 shell_time(R"(^(real|user|sys)\s+\d+m[\d.]+s$)", RE2::Latin1);
  const std::string_view after = text_after(line, field);
  const bool is_row = line.text.find('|') != std::string_view::npos ||
                      (line.fields.size() == 3 && is_header_of_r(header_));
  if (in_timing_table_ && is_row) return true;
  if (contains_match(after, unit) || contains_match(line.text, shell_time)) return true;
  if (field + 1 < line.fields.size() && contains_match(after, larger_unit)) {
    return line.fields[field].is_integer && is_timing(line, field + 1);
  }
  if (field > 0 && contains_match(line.fields[field].before, previous_unit)) return false;
  // "took 15 iterations" is a result.
  return contains_match(line.fields[field].before, label) &&
         (is_timing_unit(after) || !contains_match(after, word));
}

}  // namespace nexa::verify::compare
