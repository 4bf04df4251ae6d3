#include "verify/judge/fields.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "base/text/characters.hpp"
#include "base/text/name_list.hpp"

namespace nexa::verify::judge {
namespace {

using base::is_digit;

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_alphanumeric(char c) {
  return is_letter(c) || is_digit(c);
}

bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

/// NUL beyond either end.
char char_at(std::string_view text, std::size_t at) {
  return at < text.size() ? text[at] : '\0';
}

template <class Holds>
std::size_t skip(std::string_view text, std::size_t at, Holds holds) {
  while (at < text.size() && holds(text[at])) ++at;
  return at;
}

/// Unicode's box drawing and block elements, in UTF-8.
bool is_drawing(std::string_view text, std::size_t at) {
  const auto second = static_cast<unsigned char>(char_at(text, at + 1));
  return char_at(text, at) == '\xe2' && second >= 0x94 && second <= 0x96;
}

Field number_at(std::string_view line, std::size_t begin) {
  const auto has_digit_after = [&](std::size_t at, char c) {
    return char_at(line, at) == c && is_digit(char_at(line, at + 1));
  };
  std::size_t end = skip(line, begin + 1, is_digit);
  Form form = Form::number;
  // Fortran pads with blanks: `15: 6: 2`.
  const auto is_padded_part = [&](std::size_t at) {
    return char_at(line, at) == ':' &&
           (char_at(line, at + 1) == ' ' || is_digit(char_at(line, at + 1))) &&
           skip(line, at + 2, is_digit) == at + 3;
  };
  if (end - begin <= 2 && is_padded_part(end) && is_padded_part(end + 3) &&
      !has_digit_after(end + 6, '.')) {
    end += 6;
    form = Form::time;
  }
  for (; has_digit_after(end, ':') && skip(line, end + 1, is_digit) == end + 3; end += 3)
    form = Form::time;
  // 31.12.1999 is three numbers.
  const bool is_dotted = char_at(line, begin - 1) == '.' && is_digit(char_at(line, begin - 2));
  if (has_digit_after(end, '.') && !is_dotted) {
    const std::size_t after = skip(line, end + 1, is_digit);
    if (!has_digit_after(after, '.')) end = after;
  }
  if (form == Form::number && (char_at(line, end) == 'e' || char_at(line, end) == 'E')) {
    const bool has_sign = has_digit_after(end + 1, '-') || has_digit_after(end + 1, '+');
    if (has_sign || is_digit(char_at(line, end + 1))) end = skip(line, end + 2, is_digit);
  }
  return {line.substr(begin, end - begin), form};
}

Form form_of_word(std::string_view word, bool follows_number) {
  static const std::set<std::string_view> units{
      "ns",     "us",      "µs",  "μs",   "ms",     "msec",    "s",   "sec",  "secs",
      "second", "seconds", "min", "mins", "minute", "minutes", "m",   "hour", "hours",
      "h",      "hr",      "d",   "day",  "days",   "it",      "k",   "K",    "M",
      "G",      "B",       "kB",  "KB",   "MB",     "GB",      "KiB", "MiB",  "GiB"};
  static const std::set<std::string_view> dates = [] {
    std::set<std::string_view> names;
    for (const std::string_view name :
         {"January",   "February",  "March",   "April",    "May",      "June",   "July",
          "August",    "September", "October", "November", "December", "Monday", "Tuesday",
          "Wednesday", "Thursday",  "Friday",  "Saturday", "Sunday",   "AM",     "PM"})
      names.insert({name, name.substr(0, 3)});
    return names;
  }();
  if (follows_number && units.contains(word)) return Form::unit;
  return word.front() < 'a' && dates.contains(word) ? Form::date_name : Form::word;
}

/// An entry of a temporary directory, or a name as mktemp and Python's tempfile make them.
std::size_t temporary_length(std::string_view line, std::size_t at) {
  const auto is_in_name = [](char c) { return is_alphanumeric(c) || c == '_'; };
  const std::string_view before = line.substr(0, at);
  if (before.ends_with("/tmp/") || before.ends_with("/dev/shm/"))
    return skip(line, at, [&](char c) { return is_in_name(c) || c == '.' || c == '-'; }) - at;
  if (!line.substr(at).starts_with("tmp")) return 0;
  const bool has_dot = char_at(line, at + 3) == '.';
  const std::size_t length = skip(line, at + (has_dot ? 4 : 3), is_in_name) - at;
  return length == (has_dot ? 14U : 11U) ? length : 0;
}

/// Zero unless a word of at least six hexadecimal digits starts there, which is no number.
std::size_t identifier_length(std::string_view line, std::size_t at) {
  const auto is_hex = [](char c) { return is_digit(c) || (is_letter(c) && (c | ' ') <= 'f'); };
  constexpr std::size_t shortest = 6;
  constexpr std::size_t uuid_length = 36;
  if (char_at(line, at + 8) == '-' && char_at(line, at + 23) == '-' &&
      skip(line, at, [&](char c) { return is_hex(c) || c == '-'; }) - at == uuid_length &&
      is_hex(line[at]) && line[at + 13] == '-' && line[at + 18] == '-')
    return uuid_length;
  const bool has_prefix = line.substr(at).starts_with("0x");
  const std::size_t end = skip(line, at + (has_prefix ? 2 : 0), is_hex);
  if (end - at < shortest || is_alphanumeric(char_at(line, end))) return 0;
  if (has_prefix) return end - at;
  const bool is_number = is_digit(line[at]) && at + number_at(line, at).text.size() >= end;
  return !is_number && std::ranges::any_of(line.substr(at, end - at), is_digit) ? end - at : 0;
}

}  // namespace

std::uint64_t Field::shape() const {
  // An identifier may happen to have only digits.
  const auto kind = static_cast<std::uint64_t>(form == Form::identifier ? Form::number : form) + 1;
  if (form == Form::mark) return hash_text(kind, text.substr(0, 1));
  return form == Form::word ? hash_text(kind, text) : kind;
}

double Field::value() const {
  double number = NAN;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

int Field::significant_digits() const {
  const std::string_view mantissa = text.substr(0, text.find_first_of("eE"));
  const std::size_t first = std::min(mantissa.find_first_of("123456789"), mantissa.size());
  return static_cast<int>(std::count_if(mantissa.begin() + first, mantissa.end(), is_digit));
}

double Field::last_place() const {
  const std::size_t end = std::min(text.find_first_of("eE"), text.size());
  const std::size_t decimals = end - std::min(text.find('.'), end - 1) - 1;
  const double exponent =
      end == text.size() ? 0 : std::strtod(std::string(text.substr(end + 1)).c_str(), nullptr);
  return std::pow(10.0, exponent - static_cast<double>(decimals));
}

FieldSplitter::FieldSplitter(std::span<const Run> runs) {
  for (const Run& run : runs) {
    for (const std::string& host : run.hosts) {
      if (std::none_of(host.begin(), host.end(), is_letter)) continue;  // it would match results
      initials_.set(static_cast<unsigned char>(host.front()));
      hosts_.insert(host);
      for (std::string stem = host; is_digit(stem.back());) {
        stem.pop_back();
        hosts_.insert(stem + '[');
      }
    }
  }
  for (const std::string& host : hosts_) lengths_.insert(host.size());
}

/// Of a name, or of a range as Slurm writes it: `n[1-2,5]`.
std::size_t FieldSplitter::host_length(std::string_view rest) const {
  if (rest.empty() || !initials_.test(static_cast<unsigned char>(rest.front()))) return 0;
  for (const std::size_t length : lengths_) {
    if (length > rest.size() || !hosts_.contains(rest.substr(0, length))) continue;
    if (rest[length - 1] != '[' && !is_alphanumeric(char_at(rest, length))) return length;
    const std::size_t end = rest.find_first_not_of("0123456789,-", length);
    if (rest[length - 1] == '[' && char_at(rest, end) == ']') return end + 1;
  }
  return 0;
}

Field FieldSplitter::field_at(std::string_view line, std::size_t at, bool follows_number) const {
  const char first = line[at];
  const bool starts_word = !is_alphanumeric(char_at(line, at - 1));
  if (const std::size_t length = starts_word ? temporary_length(line, at) : 0)
    return {line.substr(at, length), Form::temporary};
  if (std::size_t length = starts_word ? host_length(line.substr(at)) : 0) {
    for (std::size_t next = 0; char_at(line, at + length) == ',' &&
                               (next = host_length(line.substr(at + length + 1))) != 0;)
      length += next + 1;
    return {line.substr(at, length), Form::host};
  }
  if (const std::size_t length = starts_word ? identifier_length(line, at) : 0)
    return {line.substr(at, length), Form::identifier};
  if (is_digit(first) ||
      ((first == '-' || first == '.') && starts_word && is_digit(char_at(line, at + 1))))
    return number_at(line, at);
  std::size_t end = at;
  while (is_drawing(line, end)) end += 3;
  if (end != at) return {line.substr(at, end - at), Form::mark};
  while (end < line.size() && !is_drawing(line, end) &&
         (is_letter(line[end]) || static_cast<unsigned char>(line[end]) >= 0x80))
    ++end;
  if (const std::string_view word = line.substr(at, end - at); !word.empty())
    return {word, form_of_word(word, follows_number)};
  return {line.substr(at, skip(line, at, [&](char c) { return c == first; }) - at), Form::mark};
}

void FieldSplitter::split(std::string_view line, Fields& fields) const {
  fields.clear();
  for (std::size_t at = 0; (at = skip(line, at, is_space)) < line.size();) {
    const std::size_t count = fields.size();
    const bool follows_number =
        (count >= 1 && fields[count - 1].form == Form::number) ||
        (count >= 2 && fields[count - 1].text == "/" && fields[count - 2].form == Form::unit);
    at += fields.emplace_back(field_at(line, at, follows_number)).text.size();
  }
}

Fields FieldSplitter::split(std::string_view line) const {
  Fields fields;
  split(line, fields);
  return fields;
}

SplitText::SplitText(std::string_view text, const FieldSplitter& splitter) {
  Fields fields;
  while (!text.empty()) {
    std::size_t end = skip(text, 0, [](char c) { return c != '\n' && c != '\r'; });
    end += text.substr(end).starts_with("\r\n") ? 2U : 1U;
    splitter.split(lines.emplace_back(text.substr(0, end)), fields);
    text.remove_prefix(lines.back().size());
    std::uint64_t shape = 0;
    bool has_word = false;
    for (const Field& field : fields) {
      if (field.form != Form::mark) shape = hash_number(shape, field.shape());
      has_word = has_word || field.form == Form::word;
    }
    // The state in which a progress bar stays is a line like any other.
    if (shape != 0 && lines.size() > 1 && lines.end()[-2].ends_with('\r') &&
        !lines.back().ends_with('\r'))
      shape = hash_number(shape, 0);
    shapes.push_back(shape);
    has_words.push_back(has_word);
  }
}

bool is_own_host(std::string_view field, const Run& run) {
  const auto is_own = [&](std::string_view name) {
    return std::find(run.hosts.begin(), run.hosts.end(), name) != run.hosts.end();
  };
  if (is_own(field)) return true;
  const auto names = base::expand_names(field, 1000 + run.hosts.size());
  return names && std::all_of(names->begin(), names->end(), is_own);
}

}  // namespace nexa::verify::judge
