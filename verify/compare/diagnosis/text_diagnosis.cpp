#include "verify/compare/diagnosis/text_diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "verify/compare/content/file_format.hpp"
#include "verify/compare/diagnosis/field_masks.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"
#include "verify/compare/diagnosis/text_rounding.hpp"
#include "verify/compare/diagnosis/timing_lines.hpp"
#include "verify/compare/kept_lines.hpp"

namespace nexa::verify::compare {
namespace {

using core::Result;
using validator::compare::Tolerance;

bool is_binary_data(std::string_view line) {
  // Terminal colours and backspaces occur in logs.
  return std::any_of(line.begin(), line.end(), [](char c) {
    const auto code = static_cast<unsigned char>(c);
    return code < '\a' || (code > '\r' && code < ' ' && code != 0x1b);
  });
}

/// The part of a line around the byte `at`, printable.
std::string line_excerpt(std::string_view line, std::size_t at) {
  constexpr std::size_t width = 100;
  if (line.empty()) return "(end of file)";
  const bool is_at_end = at + 2 >= line.size();
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (!is_at_end && line.ends_with('\r')) line.remove_suffix(1);
  const std::size_t begin = std::min(at < width - 20 ? 0 : at - width / 2, line.size());
  std::string text = begin > 0 ? "…" : "";
  for (const char c : line.substr(begin, width)) {
    const auto code = static_cast<unsigned char>(c);
    if (c == '\t') {
      text += "\\t";
    } else {
      text += code >= ' ' && code < 127 ? std::string(1, c) : fmt::format("\\x{:02x}", code);
    }
  }
  return line.size() > begin + width ? text + "…" : text;
}

std::string byte_excerpt(std::string_view line, std::size_t at) {
  std::string text;
  for (const char c : line.substr(at, 8)) {
    text += fmt::format("{}{:02x}", text.empty() ? "" : " ", static_cast<unsigned char>(c));
  }
  return text.empty() ? "(end of file)" : text;
}

class TextDiagnosis {
 public:
  TextDiagnosis(const base::LineFilter& filter, const std::optional<Tolerance>& tolerance,
                bool has_columns, std::time_t now, WorkBudget& budget)
      : filter_(filter),
        tolerance_(tolerance),
        has_columns_(has_columns),
        now_(now),
        budget_(budget),
        masks_(now) {
    std::tm date{};
    ::gmtime_r(&now, &date);
    year_ = std::to_string(date.tm_year + 1900);
  }

  Result<FileFindings> run(const std::string& path_a, const std::string& path_b) {
    survey(path_a, path_b);
    auto a = KeptLines::open(path_a, filter_, budget_);
    if (!a) return a.error();
    auto b = KeptLines::open(path_b, filter_, budget_);
    if (!b) return b.error();
    while (found_.has_remedy()) {
      const auto line_a = a->next();
      const auto line_b = line_a ? b->next() : line_a;
      // Of a very large file, the beginning has to do.
      if (!line_b && budget_.is_used_up()) return std::move(found_);
      if (!line_b) return line_b.error();
      if (line_a->empty() && line_b->empty()) break;
      look_at(*line_a, *line_b, *a, a->is_whole() && b->is_whole());
    }
    const auto done = found_.has_remedy() ? choose_patterns(path_a) : check_order(path_a, path_b);
    if (!done && !budget_.is_used_up()) return done.error();
    return std::move(found_);
  }

 private:
  /// Errors show in the pass after this one.
  void survey(const std::string& path_a, const std::string& path_b) {
    auto a = KeptLines::open(path_a, filter_, budget_);
    auto b = KeptLines::open(path_b, filter_, budget_);
    std::size_t equal_bytes = 0;
    for (std::size_t bytes_left = std::size_t{1} << 20; a && b && bytes_left > 0;) {
      const auto line_a = a->next();
      const auto line_b = b->next();
      if (!line_a || !line_b || line_a->empty() || is_binary_data(*line_a)) return;
      rounding_.set_line_count(a->number());
      const bool is_equal = *line_a == *line_b;
      if (is_equal && (equal_bytes += line_a->size()) > (std::size_t{256} << 10)) continue;
      rounding_.survey(split_line(*line_a, now_), split_line(*line_b, now_));
      if (!is_equal) bytes_left -= std::min(bytes_left, line_a->size());
    }
  }

  void look_at(std::string_view a, std::string_view b, const KeptLines& place, bool is_whole) {
    timing_.advance(a);
    if (a == b) {
      if (const auto cause = is_whole ? look_at_equal(a) : std::nullopt) add(*cause, a, b, place);
    } else if (is_binary_data(a) || is_binary_data(b)) {
      add(Cause::binary, a, b, place);
    } else if (!is_whole || a.empty() || b.empty()) {
      add(Cause::values, a, b, place);
    } else {
      for (const Cause cause : classify(a, b)) add(cause, a, b, place);
    }
  }

  void add(Cause cause, std::string_view a, std::string_view b, const KeptLines& place) {
    const auto differs = std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin();
    const std::size_t at = a == b ? 0 : static_cast<std::size_t>(differs);
    Finding finding{.cause = cause};
    if (cause == Cause::binary) {
      finding.offset = place.offset() + at;
      finding.a = byte_excerpt(a, at);
      finding.b = byte_excerpt(b, at);
    } else {
      finding.line = place.number();
      finding.a = line_excerpt(a, at);
      finding.b = line_excerpt(b, at);
    }
    found_.add(std::move(finding));
  }

  std::optional<Cause> look_at_equal(std::string_view line) {
    const auto has = [&](std::string_view word) { return line.find(word) != line.npos; };
    const bool may_have_nan = rejects_nan() && (has("nan") || has("NaN") || has("NAN"));
    const bool may_have_date = has(year_) && has(":");
    const bool may_vary = timing_.may_vary(line);
    if ((!may_have_nan && !may_have_date && !may_vary) || is_binary_data(line)) return std::nullopt;
    const SplitLine split = split_line(line, now_);
    propose(split, std::vector<bool>(split.fields.size()), false);
    const auto is_nan = [](const LineField& field) { return std::isnan(field.value); };
    if (!may_have_nan || std::none_of(split.fields.begin(), split.fields.end(), is_nan)) {
      return std::nullopt;
    }
    return accept_nan();
  }

  [[nodiscard]] bool rejects_nan() const {
    return tolerance_ && tolerance_->nan == validator::compare::NanPolicy::reject;
  }

  Cause accept_nan() {
    if (found_.remedy.comparator.empty()) found_.remedy.comparator = "absrel";
    found_.remedy.nan_equal = true;
    return Cause::nan;
  }

  /// Nothing if the lines agree within the tolerance.
  std::set<Cause> classify(std::string_view text_a, std::string_view text_b) {
    const SplitLine a = split_line(text_a, now_);
    const SplitLine b = split_line(text_b, now_);
    if (!a.has_shape_of(b)) return {Cause::values};
    std::set<Cause> causes;
    std::vector<bool> masked;
    for (std::size_t i = 0; i < a.fields.size(); ++i) {
      const std::optional<Cause> cause = classify_field(a, b.fields[i], i);
      if (cause == Cause::values) return {Cause::values};
      if (cause) causes.insert(*cause);
      masked.push_back(cause && *cause < Cause::last_digits);
    }
    if (causes.empty() && !tolerance_) return {Cause::values};
    if (!causes.empty() && *causes.begin() < Cause::last_digits)
      propose(a, std::move(masked), true);
    return causes;
  }

  std::optional<Cause> classify_field(const SplitLine& line, const LineField& b, std::size_t i) {
    const LineField& a = line.fields[i];
    if (std::isnan(a.value) && std::isnan(b.value) &&
        (tolerance_ ? rejects_nan() : a.text != b.text)) {
      return accept_nan();
    }
    if (a.text == b.text) return std::nullopt;
    if (a.cause) {
      const bool is_clock = a.text.size() < 10 && a.text.find(':') != std::string_view::npos;
      return is_clock && timing_.is_timing(line, i) ? Cause::elapsed_time : a.cause;
    }
    const bool are_integers = a.is_integer && b.is_integer;
    if (tolerance_) {
      Tolerance allowed = *tolerance_;
      if (are_integers) allowed.rtol = 0;
      if (validator::compare::deviation(a.value, b.value, allowed).within) return std::nullopt;
    }
    const auto rounding = rounding_.judge(line, i, b);
    if (!(rounding && rounding->is_tiny) && timing_.is_timing(line, i)) return Cause::elapsed_time;
    if (!rounding) return Cause::values;
    cover(*rounding, line, i);
    return Cause::last_digits;
  }

  /// A loose bound goes to its column alone, where it could hide errors in the others.
  void cover(const TextRounding::Difference& rounding, const SplitLine& line, std::size_t field) {
    Remedy& remedy = found_.remedy;
    const bool is_loose = rounding.relative > fine_rounding || rounding.atol > 0;
    const auto column =
        is_loose && has_columns_ ? rounding_.table_column(line, field) : std::nullopt;
    if (column || remedy.comparator.empty()) remedy.comparator = column ? "content" : "absrel";
    double& relative = column ? remedy.parts[column_part(*column)].relative : remedy.relative;
    double& atol = column ? remedy.parts[column_part(*column)].atol : remedy.atol;
    relative = std::max(relative, rounding.relative);
    atol = std::max(atol, rounding.atol);
    remedy.absolute = std::max(remedy.absolute, rounding.absolute);
    remedy.is_large = remedy.is_large || rounding.is_large;
  }

  /// Masks the fields that have differed, and those that were equal only by chance.
  void propose(const SplitLine& line, std::vector<bool> masked, bool has_differed) {
    bool is_new = false;
    for (std::size_t i = 0; i < masked.size(); ++i) {
      const LineField& field = line.fields[i];
      const bool is_date =
          field.cause == Cause::timestamp && field.text.find(year_) != std::string_view::npos;
      const bool was_masked = field.text == base::masked_field;
      if (is_date || was_masked || timing_.may_vary(line, i)) masked[i] = true;
      is_new = is_new || (masked[i] && !was_masked);
    }
    if (is_new) masks_.propose(line, masked, has_differed);
  }

  Result<void> for_each_line(const std::string& path,
                             const std::function<void(std::string_view)>& use) {
    auto lines = KeptLines::open(path, filter_, budget_);
    if (!lines) return lines.error();
    while (true) {
      const auto line = lines->next();
      if (!line) return line.error();
      if (line->empty()) return {};
      use(*line);
    }
  }

  Result<void> choose_patterns(const std::string& path) {
    auto chosen = masks_.choose([&](const auto& use) { return for_each_line(path, use); }, found_);
    for (std::string& line : found_.masked_lines)
      line = line_excerpt(line, line.find(base::masked_field));
    return chosen;
  }

  /// Sums of hashes do not depend on the order of the lines.
  Result<void> check_order(const std::string& a, const std::string& b) {
    if (found_.findings.back().cause != Cause::values) return {};
    const std::hash<std::string_view> hash;
    std::size_t sum = 0;
    if (auto done = for_each_line(a, [&](auto line) { sum += hash(line); }); !done) return done;
    if (auto done = for_each_line(b, [&](auto line) { sum -= hash(line); }); !done) return done;
    if (sum != 0) return {};
    found_.findings.resize(1);
    found_.findings.front().cause = Cause::line_order;
    found_.findings.front().count = 1;
    return {};
  }

  const base::LineFilter& filter_;
  std::optional<Tolerance> tolerance_;
  bool has_columns_;  ///< the hint may be `content`
  std::time_t now_;
  WorkBudget& budget_;
  std::string year_;
  TimingLines timing_;
  TextRounding rounding_;
  FieldMasks masks_;
  FileFindings found_;
};

}  // namespace

Result<FileFindings> diagnose_text(const std::string& a, const std::string& b,
                                   const core::JobOutput& rules,
                                   const std::optional<Tolerance>& tolerance, std::time_t now,
                                   WorkBudget& budget) {
  const auto filter = base::LineFilter::compile(rules.ignore_lines);
  if (!filter) return filter.error();
  const bool has_columns = rules.comparator == "exact" || rules.comparator.starts_with("content");
  return TextDiagnosis(*filter, tolerance, has_columns, now, budget).run(a, b);
}

}  // namespace nexa::verify::compare
