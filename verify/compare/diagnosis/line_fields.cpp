#include "verify/compare/diagnosis/line_fields.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <map>
#include <utility>

#include "base/text/characters.hpp"
#include "base/text/line_filter.hpp"

namespace nexa::verify::compare {
namespace {

constexpr std::string_view number_pattern = "[-+.0-9eE]+";
constexpr std::string_view unix_time_pattern = "[0-9]{10}[.0-9]*";

/// A kind of field that is recognized by its form. The first group of `finder` is the field.
struct FieldForm {
  FieldForm(Cause its_cause, const std::string& find, std::string_view its_pattern)
      : cause(its_cause), finder(find, RE2::Latin1), pattern(its_pattern) {}
  Cause cause;
  RE2 finder;
  std::string_view pattern;
};

/// Where two forms overlap, the earlier one takes precedence.
const std::array<FieldForm, 14>& field_forms() {
  static const std::array<FieldForm, 14> forms{{
      {Cause::run_identifier, '(' + std::string(base::masked_field) + ')', ".*?"},
      {Cause::timestamp, R"(([A-Z][a-z]{2} [A-Z][a-z]{2} +\d+ [\d:]{8}(?: [A-Z]+)* \d{4}))",
       "[A-Za-z ]{8}[ 0-9]+:[0-9:]{5}[A-Z ]+[0-9]{4}"},
      {Cause::timestamp, R"(([A-Z][a-z]{2},? +\d+ [A-Z][a-z]{2} \d{4} [\d:]{8}))",
       "[A-Za-z]{3}[, 0-9]+[A-Za-z]{3}[ 0-9]+:[0-9:]{5}"},
      // In a CSV file, the digits after the comma are the next column.
      {Cause::timestamp, R"((\d{4}[-/]\d\d[-/]\d\d[T _]\d\d:\d\d:\d\d,\d{3})[\s\]:|-])",
       "[-/0-9]{10}[T _][0-9]+:[0-9:]{5},[0-9]{3}"},
      {Cause::timestamp, R"((\d{4}[-/]\d\d[-/]\d\d[T _]\d\d:\d\d(?::\d\d)?(?:\.\d+)?))",
       "[-/0-9]{10}[T _][0-9]+:[0-9:.]+"},
      {Cause::timestamp, R"((\d+:\d\d:\d\d(?:\.\d+)?))", "[0-9]+:[0-9:.]+"},
      {Cause::timestamp, R"((?:^|[^\d.])(20\d\d[01]\d[0-3]\d[T_-]?[0-2]\d[0-5]\d[0-5]\d)(?:\D|$))",
       "[0-9T_-]{14,15}"},
      {Cause::timestamp, R"((?:^|[^\d.])(\d{10}(?:\d{3}){0,3}(?:\.\d+)?)\b)", unix_time_pattern},
      {Cause::run_identifier, R"((/tmp/[\w./-]+))", "/tmp/[A-Za-z0-9_./-]+"},
      {Cause::run_identifier, R"(\b(0x(?:0000)?[57][0-9a-f]{11})\b)", "0x[0-9a-f]+"},
      {Cause::run_identifier, R"(\b([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\b)",
       "[0-9a-f-]{36}"},
      {Cause::run_identifier, R"((?i)\b(?:pid|process id)\W+(\d+))", "[0-9]+"},
      {Cause::hostname,
       R"((?i)\b(?:host(?: ?name)?|node(?: ?name)?|machine|running on(?: host| node)?)\b)"
       R"(\W+([a-z][\w.-]*))",
       "[A-Za-z0-9_.-]+"},
      {Cause::hostname, R"(^([a-z][a-z-]{1,15}\d{1,5}(?:\.[a-z][a-z0-9.-]*)?)$)",
       "[a-z-]+[0-9]+[a-z0-9.-]*"},
  }};
  return forms;
}

bool is_ascii_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_padding(char c) {
  return c == ' ' || c == '\t' || c == '\r';
}

bool is_recent_unix_time(std::string_view text, std::time_t now) {
  constexpr std::int64_t month_s = std::int64_t{31} * 86'400;
  std::int64_t seconds = 0;
  std::from_chars(text.data(), text.data() + 10, seconds);
  return std::abs(seconds - now) < month_s;
}

/// The fields of known forms, by where they begin.
std::map<std::size_t, LineField> recognized_fields(std::string_view line, std::time_t now) {
  std::map<std::size_t, LineField> found;
  const re2::StringPiece text(line.data(), line.size());
  for (const FieldForm& form : field_forms()) {
    std::array<re2::StringPiece, 2> groups;
    for (std::size_t from = 0;
         form.finder.Match(text, from, text.size(), RE2::UNANCHORED, groups.data(), 2);) {
      const auto begin = static_cast<std::size_t>(groups[1].data() - line.data());
      const std::string_view field = line.substr(begin, groups[1].size());
      from = begin + field.size();
      if (form.pattern == unix_time_pattern && !is_recent_unix_time(field, now)) continue;
      const auto after = found.lower_bound(from);
      const bool overlaps = after != found.begin() &&
                            std::prev(after)->first + std::prev(after)->second.text.size() > begin;
      if (overlaps) continue;
      found[begin] = {.before = {}, .text = field, .cause = form.cause, .pattern = form.pattern};
    }
  }
  return found;
}

/// The number at the start of `rest`, if there is one. `previous` is the character before it.
std::optional<LineField> number_field(std::string_view rest, char previous) {
  const bool starts_word = !is_ascii_letter(previous) && !base::is_digit(previous);
  const std::size_t sign = starts_word && (rest[0] == '-' || rest[0] == '+') ? 1 : 0;
  const std::string_view body = rest.substr(sign);
  LineField field{.before = {}, .text = {}, .cause = std::nullopt, .pattern = number_pattern};
  const std::string_view three = body.substr(0, 3);
  if (starts_word && (three == "nan" || three == "NaN" || three == "NAN") &&
      (body.size() == 3 || !is_ascii_letter(body[3]))) {
    field.text = rest.substr(0, sign + 3);
    field.pattern = "[-+.0-9eEnNaA]+";
    field.value = std::numeric_limits<double>::quiet_NaN();
    return field;
  }
  const std::string_view digits = starts_word && body.starts_with('.') ? body.substr(1) : body;
  if (digits.empty() || !base::is_digit(digits[0])) return std::nullopt;
  const char* const end = std::from_chars(body.data(), body.data() + body.size(), field.value).ptr;
  field.text = rest.substr(0, static_cast<std::size_t>(end - rest.data()));
  field.is_integer = field.text.find_first_of(".eE") == std::string_view::npos;
  if (rest[0] == '-') field.value = -field.value;
  return field;
}

bool equal_without_padding(std::string_view a, std::string_view b) {
  while (true) {
    while (!a.empty() && is_padding(a.front())) a.remove_prefix(1);
    while (!b.empty() && is_padding(b.front())) b.remove_prefix(1);
    if (a.empty() || b.empty() || a.front() != b.front()) return a.empty() && b.empty();
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
}

/// White space next to a field may be missing or longer, since columns are padded.
std::string fixed_text_pattern(std::string_view text) {
  std::string pattern;
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i];
    const std::size_t begin = i++;
    if (is_padding(c)) {
      while (i < text.size() && is_padding(text[i])) ++i;
      const std::string_view run = text.substr(begin, i - begin);
      const bool is_inside = begin > 0 && i < text.size();
      const bool only_spaces = run.find_first_not_of(' ') == std::string_view::npos;
      pattern += !only_spaces ? "[[:space:]]*" : run.size() == 1 && is_inside ? " " : " *";
    } else if (std::string_view("$()*+.?[{|}").find(c) != std::string_view::npos) {
      pattern += {'[', c, ']'};
    } else {
      const bool is_plain =
          c > ' ' && c < 127 && std::string_view("\\^'\"#").find(c) == std::string_view::npos;
      pattern += is_plain ? c : '.';
    }
  }
  return pattern;
}

constexpr std::ptrdiff_t shortest_label = 3;
constexpr std::string_view mask_opening = "(?P<ignore>";

/// The pattern for fixed text that closes the mask before it, opens the one after it, or neither.
/// Masks include padding, which varies with the width of their field.
std::string gap_pattern(std::string_view text, bool closes, bool opens, bool is_between_fields) {
  const bool has_tabs = text.find_first_of("\t\r") != std::string_view::npos;
  std::string padding = has_tabs ? "[[:space:]]*" : " *";
  if (std::all_of(text.begin(), text.end(), is_padding)) {
    // Without a space between them, two fields would also match a single number.
    if (is_between_fields && !text.empty()) padding.back() = '+';
    if (!closes && !opens) return padding;
  }
  while (closes && !text.empty() && is_padding(text.front())) text.remove_prefix(1);
  while (opens && !text.empty() && is_padding(text.back())) text.remove_suffix(1);
  return (closes ? padding + ')' : "") + fixed_text_pattern(text) +
         (opens ? std::string(mask_opening) + padding : "");
}

/// Concatenates patterns, with a repetition count for the like columns of a table.
std::string joined_patterns(const std::vector<std::string>& parts) {
  std::string pattern = "^";
  for (auto part = parts.begin(); part != parts.end();) {
    const auto next =
        std::find_if(part, parts.end(), [&](const auto& one) { return one != *part; });
    pattern += next - part == 1 ? *part : '(' + *part + "){" + std::to_string(next - part) + '}';
    part = next;
  }
  return pattern;
}

}  // namespace

bool SplitLine::has_shape_of(const SplitLine& other) const {
  const auto alike = [](const LineField& a, const LineField& b) {
    return a.cause == b.cause && equal_without_padding(a.before, b.before);
  };
  return equal_without_padding(tail, other.tail) &&
         std::equal(fields.begin(), fields.end(), other.fields.begin(), other.fields.end(), alike);
}

SplitLine split_line(std::string_view line, std::time_t now) {
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  SplitLine split{.text = line, .fields = {}, .tail = {}};
  const std::map<std::size_t, LineField> recognized = recognized_fields(line, now);
  auto next = recognized.begin();
  std::size_t fixed = 0;  // where the fixed text begins
  for (std::size_t at = 0; at < line.size();) {
    const std::size_t limit = next == recognized.end() ? line.size() : next->first;
    std::optional<LineField> field =
        at == limit ? (next++)->second
                    : number_field(line.substr(at, limit - at), at == 0 ? ' ' : line[at - 1]);
    if (!field) {
      ++at;
      continue;
    }
    field->before = line.substr(fixed, at - fixed);
    at += field->text.size();
    fixed = at;
    split.fields.push_back(*field);
  }
  split.tail = line.substr(fixed);
  return split;
}

LinePatterns patterns_for(const SplitLine& line) {
  LinePatterns patterns{.prefix = {}, .whole = "^", .is_named = false};
  std::ptrdiff_t letters = 0;
  const auto add_fixed = [&](std::string_view text) {
    letters += std::count_if(text.begin(), text.end(), is_ascii_letter);
    patterns.whole += fixed_text_pattern(text);
    if (patterns.is_named || letters < shortest_label) return;
    patterns.is_named = true;
    patterns.prefix = patterns.whole;
    for (const std::string_view padding : {" *", "[[:space:]]*"}) {
      if (!patterns.prefix.ends_with(padding)) continue;
      patterns.prefix.resize(patterns.prefix.size() - padding.size());
    }
  };
  for (const LineField& field : line.fields) {
    add_fixed(field.before);
    // Without a space between them, two fields would also match a single number.
    const bool is_only_padding = std::all_of(field.before.begin(), field.before.end(), is_padding);
    if (is_only_padding && !field.before.empty() && &field != &line.fields.front()) {
      patterns.whole.back() = '+';
    }
    patterns.whole += field.pattern;
  }
  add_fixed(line.tail);
  // The padding after the last column varies with its width.
  patterns.whole += line.tail.empty() ? " *$" : "$";
  if (!patterns.is_named) patterns.prefix = patterns.whole;
  return patterns;
}

bool is_only_stamped(const SplitLine& line, const std::vector<bool>& masked) {
  constexpr std::size_t shortest_date = 16;
  if (std::count(masked.begin(), masked.end(), true) != 1 || !masked.front()) return false;
  const LineField& first = line.fields.front();
  return first.cause == Cause::timestamp && first.before.size() <= 1 &&
         first.text.size() >= shortest_date && first.pattern != unix_time_pattern;
}

LinePatterns masks_for(const SplitLine& line, const std::vector<bool>& masked) {
  LinePatterns patterns;
  if (is_only_stamped(line, masked)) {
    const LineField& stamp = line.fields.front();
    patterns.whole =
        '^' + gap_pattern(stamp.before, false, true, false) + std::string(stamp.pattern) + ')';
    return {.prefix = patterns.whole, .whole = patterns.whole, .is_named = true};
  }
  std::vector<std::string> parts;
  std::ptrdiff_t letters = 0;
  std::ptrdiff_t masks_left = std::count(masked.begin(), masked.end(), true);
  bool in_mask = false;
  for (std::size_t i = 0; i <= line.fields.size(); ++i) {
    const bool is_tail = i == line.fields.size();
    const bool is_masked = i < masked.size() && !is_tail && masked[i];
    const std::string_view text = is_tail ? line.tail : line.fields[i].before;
    letters += std::count_if(text.begin(), text.end(), is_ascii_letter);
    patterns.is_named = letters >= shortest_label;
    parts.push_back(
        gap_pattern(text, in_mask && !is_masked, !in_mask && is_masked, i > 0 && !is_tail));
    if (masks_left == 0 && patterns.is_named && !is_tail && patterns.prefix.empty()) {
      patterns.prefix = joined_patterns(parts);
    }
    parts.back() += is_tail ? "$" : line.fields[i].pattern;
    in_mask = is_masked;
    if (is_masked) --masks_left;
  }
  patterns.whole = joined_patterns(parts);
  if (patterns.prefix.empty()) patterns.prefix = patterns.whole;
  return patterns;
}

bool masks_bare_numbers(const std::string& pattern) {
  return pattern.find(number_pattern, pattern.find(mask_opening)) != std::string::npos &&
         may_match_results({pattern});
}

bool may_match_results(const std::vector<std::string>& patterns) {
  return std::any_of(patterns.begin(), patterns.end(), [](const std::string& pattern) {
    int brackets = 0;
    std::ptrdiff_t letters = 0;
    for (std::size_t i = 0; i < pattern.size(); ++i) {
      if (std::string_view(pattern).substr(i).starts_with(mask_opening))
        i += mask_opening.size() - 1;
      const char character = pattern[i];
      brackets += static_cast<int>(character == '[') - static_cast<int>(character == ']');
      if (brackets != 0) continue;
      if (character == ':') return false;  // a time of day
      letters += static_cast<int>(is_ascii_letter(character));
    }
    return letters < shortest_label;
  });
}

}  // namespace nexa::verify::compare
