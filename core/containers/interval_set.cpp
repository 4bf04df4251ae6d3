#include "core/containers/interval_set.hpp"

#include <algorithm>
#include <charconv>

namespace nexa::core {
namespace {

void append_number(std::string& out, std::uint32_t number) {
  char digits[10];
  const auto [end, status] = std::to_chars(std::begin(digits), std::end(digits), number);
  out.append(digits, end);
}

}  // namespace

void canonicalise(std::vector<Interval>& intervals) {
  if (intervals.empty()) return;
  std::sort(intervals.begin(), intervals.end());
  std::size_t kept = 0;
  for (std::size_t i = 1; i < intervals.size(); ++i) {
    const bool touches =
        intervals[kept].last == UINT32_MAX || intervals[i].first <= intervals[kept].last + 1;
    if (touches) {
      intervals[kept].last = std::max(intervals[kept].last, intervals[i].last);
    } else {
      intervals[++kept] = intervals[i];
    }
  }
  intervals.resize(kept + 1);
}

void append_text(std::string& out, std::span<const Interval> intervals) {
  bool first = true;
  for (const Interval& interval : intervals) {
    if (!first) out += ' ';
    first = false;
    append_number(out, interval.first);
    if (interval.last == interval.first) continue;
    out += '-';
    append_number(out, interval.last);
  }
}

std::string to_text(std::span<const Interval> intervals) {
  std::string out;
  append_text(out, intervals);
  return out;
}

}  // namespace nexa::core
