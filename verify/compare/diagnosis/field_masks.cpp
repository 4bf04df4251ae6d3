#include "verify/compare/diagnosis/field_masks.hpp"

#include <algorithm>
#include <utility>

#include "base/text/line_filter.hpp"
#include "verify/compare/diagnosis/timing_lines.hpp"

namespace nexa::verify::compare {
namespace {

constexpr std::size_t most_suggested_patterns = 30;
constexpr std::size_t longest_suggested_pattern = 400;

/// Whether `filter` masks a number of the current line that is not a timing.
bool masks_a_value(const base::LineFilter& filter, const SplitLine& line,
                   const TimingLines& timing) {
  for (const std::string_view part : filter.ignored_in(line.text).fields) {
    for (std::size_t i = 0; i < line.fields.size(); ++i) {
      const std::string_view text = line.fields[i].text;
      if (line.fields[i].cause || text.end() <= part.begin() || part.end() <= text.begin())
        continue;
      if (!timing.is_timing(line, i) && !timing.may_vary(line, i)) return true;
    }
  }
  return false;
}

bool is_blank_text(std::string_view text) {
  return text.find_first_not_of(" \t\r\n") == std::string_view::npos;
}

/// A file of which the masks leave nothing is excluded, so that it does not count as compared.
core::Result<void> count_masked_lines(const FieldMasks::Lines& lines, FileFindings& found) {
  const auto filter = base::LineFilter::compile(found.remedy.ignore_lines);
  if (!filter) return filter.error();
  bool leaves_text = false;
  auto counted = lines([&](std::string_view line) {
    if (is_blank_text(line)) return;
    const std::vector<std::string_view> fields = filter->ignored_in(line).fields;
    ++found.lines;
    if (!fields.empty()) ++found.ignored_lines;
    leaves_text = leaves_text || !is_blank_text(base::with_fields_replaced(line, fields, ""));
  });
  found.remedy.exclude = counted && !leaves_text;
  return counted;
}

}  // namespace

void FieldMasks::propose(const SplitLine& line, const std::vector<bool>& masked,
                         bool has_differed) {
  std::string shape =
      (is_only_stamped(line, masked) ? masks_for(line, masked) : patterns_for(line)).whole;
  for (Candidate& known : candidates_) {
    if (known.shape != shape) continue;
    ++known.lines;
    known.has_differed = known.has_differed || has_differed;
    for (std::size_t i = 0; i < std::min(masked.size(), known.masked.size()); ++i) {
      if (masked[i]) known.masked[i] = true;
    }
    return;
  }
  // Precautions must leave room for the lines that do differ.
  if (candidates_.size() < most_suggested_patterns / (has_differed ? 1 : 2)) {
    candidates_.push_back({std::move(shape), std::string(line.text), masked, has_differed, 1});
  } else if (has_differed) {
    has_too_many_ = true;
  }
}

core::Result<std::string> FieldMasks::pattern_of(const Candidate& candidate,
                                                 const Lines& lines) const {
  constexpr std::uint64_t few_lines = 3;
  const LinePatterns patterns = masks_for(split_line(candidate.example, now_), candidate.masked);
  for (const std::string& pattern : {patterns.prefix, patterns.whole}) {
    const auto filter = base::LineFilter::compile({pattern});
    if (!filter || pattern.size() > longest_suggested_pattern) break;
    TimingLines timing;
    std::uint64_t matches = 0;
    bool masks_data = false;
    const auto read = lines([&](std::string_view line) {
      timing.advance(line);
      if (masks_data || !filter->matches(line)) return;
      ++matches;
      masks_data = masks_a_value(*filter, split_line(line, now_), timing);
    });
    if (!read) return read.error();
    // Many equal lines are data. So is an equal line that only has the form of a hostname.
    if (!candidate.has_differed && matches > few_lines) continue;
    if (!patterns.is_named && matches > candidate.lines && !masks_bare_numbers(pattern)) continue;
    if (!masks_data) return pattern;
  }
  return std::string();
}

core::Result<void> FieldMasks::choose(const Lines& lines, FileFindings& found) const {
  Remedy& remedy = found.remedy;
  if (has_too_many_) remedy.exclude_with_results();
  const bool is_needed = std::any_of(candidates_.begin(), candidates_.end(),
                                     [](const Candidate& one) { return one.has_differed; });
  if (!is_needed || remedy.exclude) return {};
  for (const Candidate& one : candidates_) {
    const auto pattern = pattern_of(one, lines);
    if (!pattern) return pattern.error();
    const auto filter = base::LineFilter::compile({*pattern});
    if (filter) {
      remedy.ignore_lines.push_back(*pattern);
      found.masked_lines.push_back(base::with_fields_replaced(
          one.example, filter->ignored_in(one.example).fields, base::masked_field));
    } else if (one.has_differed) {
      remedy.exclude_with_results();
      return {};
    }
  }
  return count_masked_lines(lines, found);
}

}  // namespace nexa::verify::compare
