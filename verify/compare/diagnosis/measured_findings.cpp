#include "verify/compare/diagnosis/measured_findings.hpp"

#include <algorithm>
#include <string>

#include "verify/compare/content/file_format.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"
#include "verify/compare/diagnosis/timing_lines.hpp"
#include "verify/compare/plain_files.hpp"

namespace nexa::verify::compare {
namespace {

using validator::compare::Precision;

std::string label_of(const std::string& part) {
  std::string label = part.substr(part.find_last_of("/@") + 1);
  std::replace(label.begin(), label.end(), '_', ' ');
  return label;
}

/// An attribute or a column such as `elapsed`. A plain `time` is usually a coordinate.
bool is_named_as_timing(const std::string& part, std::time_t now) {
  const std::string line = label_of(part) + " 1.5";
  TimingLines timing;
  timing.advance(line);
  return timing.may_vary(line) && split_line(line, now).fields.size() == 1;
}

bool is_creation_time(const std::string& part) {
  const std::size_t at = part.rfind('@');
  return at != std::string::npos && is_history(part.substr(at + 1)) &&
         part.find("reat", at) != std::string::npos;
}

/// A date that is not of this year is a result.
Cause cause_of_text(const validator::compare::TextDifference& text, std::time_t now) {
  std::tm today{};
  ::gmtime_r(&now, &today);
  const std::string line_a = label_of(text.part) + ": " + text.a;
  const std::string line_b = label_of(text.part) + ": " + text.b;
  const SplitLine a = split_line(line_a, now);
  const SplitLine b = split_line(line_b, now);
  Cause cause = Cause::values;
  for (std::size_t i = 0; a.has_shape_of(b) && i < a.fields.size(); ++i) {
    const LineField& field = a.fields[i];
    if (field.text == b.fields[i].text) continue;
    const bool is_other_year =
        field.cause == Cause::timestamp && field.text.size() > 15 &&
        field.text.find(':') != std::string_view::npos &&
        field.text.find(std::to_string(today.tm_year + 1900)) == std::string_view::npos;
    if (!field.cause || is_other_year) return Cause::values;
    cause = *field.cause;
  }
  return cause;
}

void add_to_remedy(Remedy& remedy, const validator::compare::Rounding& rounding, bool by_part) {
  // Numbers of binary32 in an array of binary64 must not loosen the tolerance of other arrays.
  const bool is_widened =
      by_part && rounding.precision == Precision::binary64 && rounding.is_coarse;
  double& relative = is_widened
                         ? remedy.parts[rounding.part.size() > 1 ? rounding.part : ""].relative
                     : !by_part || rounding.precision == Precision::binary64 ? remedy.relative
                     : rounding.precision == Precision::binary32             ? remedy.relative32
                                                                             : remedy.relative16;
  relative = std::max(relative, rounding.relative);
  remedy.is_large = remedy.is_large || rounding.is_large;
  if (rounding.absolute == 0) return;
  remedy.absolute = std::max(remedy.absolute, rounding.absolute);
  double& atol =
      by_part && rounding.part.size() > 1 ? remedy.parts[rounding.part].atol : remedy.atol;
  atol = std::max(atol, rounding.is_packed ? 1 : atol_for(rounding.absolute, rounding.is_coarse));
}

}  // namespace

std::optional<FileFindings> findings_from(const validator::compare::Comparison& comparison,
                                          bool by_part, std::time_t now) {
  if (comparison.difference_count != comparison.roundings.size() + comparison.texts.size()) {
    return std::nullopt;
  }
  FileFindings found;
  for (const validator::compare::TextDifference& text : comparison.texts) {
    const Cause cause = cause_of_text(text, now);
    found.add(
        {.cause = cause, .member = text.part, .a = shown(text.a, 100), .b = shown(text.b, 100)});
    if (cause != Cause::values) found.remedy.ignored_parts.insert(text.part);
  }
  for (const validator::compare::Rounding& rounding : comparison.roundings) {
    Finding finding{.cause = Cause::values, .member = rounding.part == "/" ? "" : rounding.part};
    if (rounding.is_rounding) {
      finding.cause = Cause::last_digits;
      add_to_remedy(found.remedy, rounding, by_part);
    } else if (by_part &&
               (is_creation_time(rounding.part) || is_named_as_timing(rounding.part, now))) {
      finding.cause = is_creation_time(rounding.part) ? Cause::timestamp : Cause::elapsed_time;
      finding.detail = "judged by its name";
      found.remedy.ignored_parts.insert(rounding.part);
    }
    if (finding.detail.empty()) finding.detail = rounding.example;
    found.add(std::move(finding));
  }
  return found;
}

}  // namespace nexa::verify::compare
