#include "io/job/values.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "io/config/field_helpers.hpp"
#include "io/job/rules.hpp"
#include "io/text/characters.hpp"
#include "io/text/hex.hpp"
#include "io/text/rfc3339.hpp"
#include "io/text/values.hpp"

namespace nexa::io::job {
namespace {

constexpr std::int64_t largest_index = 1'000'000'000;
constexpr std::int64_t largest_job = UINT32_MAX;

/// `2027-…`: no duration begins like this.
bool looks_like_date(std::string_view text) {
  return text.size() > 5 && text[4] == '-' && text[5] != ':' &&
         std::all_of(text.begin(), text.begin() + 4, is_digit) &&
         text.find('-', 5) != std::string_view::npos;
}

/// How far local time is ahead of UTC, taken off the end of `text`; nothing if it has no offset.
std::optional<core::Duration> take_offset(std::string& text) {
  if (text.size() < 6) return std::nullopt;
  const std::string_view end = std::string_view(text).substr(text.size() - 6);
  const bool shaped = (end[0] == '+' || end[0] == '-') && end[3] == ':' && is_digit(end[1]) &&
                      is_digit(end[2]) && is_digit(end[4]) && is_digit(end[5]);
  if (!shaped) return std::nullopt;
  const std::int64_t hours = (end[1] - '0') * 10 + (end[2] - '0');
  const std::int64_t minutes = (end[4] - '0') * 10 + (end[5] - '0');
  if (hours > 23 || minutes > 59) return std::nullopt;
  const core::Duration ahead = core::seconds((hours * 60 + minutes) * 60);
  const bool behind = end[0] == '-';
  text.resize(text.size() - 6);
  text += 'Z';
  return behind ? -ahead : ahead;
}

std::optional<core::Time> parse_time(std::string text) {
  const std::optional<core::Duration> ahead = take_offset(text);
  const std::optional<core::Time> time = parse_utc(text);
  if (!time || !ahead) return time;
  const core::Time utc = *time - *ahead;
  // The year of the local time has four digits; that of UTC might not.
  if (utc < *parse_utc("0000-01-01T00:00:00Z") || utc > *parse_utc("9999-12-31T23:59:59.999999Z")) {
    return std::nullopt;
  }
  return utc;
}

std::optional<core::JobArray> parse_array(std::string_view text) {
  const std::size_t dash = text.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const std::size_t colon = std::min(text.find(':', dash), text.size());
  const auto number = [](std::string_view digits) -> std::optional<std::uint32_t> {
    const auto value = parse_integer(digits);
    if (!value || *value < 0 || *value > largest_index) return std::nullopt;
    return static_cast<std::uint32_t>(*value);
  };
  const auto first = number(text.substr(0, dash));
  const auto last = number(text.substr(dash + 1, colon - dash - 1));
  const auto step =
      colon == text.size() ? std::optional<std::uint32_t>(1) : number(text.substr(colon + 1));
  if (!first || !last || !step) return std::nullopt;
  return core::JobArray{*first, *last, *step};
}

std::string array_hint(std::string_view text) {
  if (text.find('%') != std::string_view::npos) {
    return "the scheduler decides how many tasks run at once; remove the '%'";
  }
  if (text.find(',') != std::string_view::npos) {
    return "an array is one range; submit several arrays, or choose a step";
  }
  const auto count = parse_integer(text);
  if (count && *count > 0) return fmt::format("for {} tasks write 0-{}", *count, *count - 1);
  return {};
}

}  // namespace

Codec<std::string> any_text(std::string expected) {
  Codec<std::string> codec = text(std::move(expected));
  codec.decode = [expected = codec.shape.expected](const Cursor& at, std::string& out) {
    if (at.node().kind == YamlKind::null) {
      at.mismatch(expected, "put it in quotes if it is meant as text");
    } else if (const std::string* value = scalar_text(at, expected)) {
      out = *value;
    }
  };
  return codec;
}

Codec<std::string> word(const std::vector<std::string>& words) {
  const Codec<std::size_t> index = choice_index(words);
  Codec<std::string> codec;
  codec.shape = index.shape;
  codec.decode = [decode = index.decode, words](const Cursor& at, std::string& out) {
    std::size_t found = words.size();
    decode(at, found);
    if (found < words.size()) out = words[found];
  };
  codec.print = [](const std::string& value) { return value; };
  return codec;
}

Codec<std::vector<std::string>> arguments() {
  Codec<std::vector<std::string>> codec = list_of(
      any_text("an argument"), "a list of a program and its arguments", {1, Limits::arguments});
  codec.decode = [decode = codec.decode, expected = codec.shape.expected](
                     const Cursor& at, std::vector<std::string>& out) {
    if (at.node().kind == YamlKind::scalar) {
      at.mismatch(expected, "write [program, argument]; use 'script' for a shell command line");
    } else {
      decode(at, out);
    }
  };
  return codec;
}

Codec<TextMap> text_map(const std::string& expected, std::size_t most) {
  const Codec<std::string> value = any_text("text");
  Codec<TextMap> codec;
  codec.shape.kind = ShapeKind::mapping;
  codec.shape.expected = expected;
  codec.shape.parts = {value.shape};
  codec.shape.open = true;
  codec.decode = [decode = value.decode, expected, most](const Cursor& at, TextMap& out) {
    if (at.node().kind != YamlKind::mapping) {
      at.mismatch(expected);
      return;
    }
    if (at.node().entries.size() > most) {
      at.error(fmt::format("{} has {} entries; the limit is {}", in_quotes(at.path()),
                           at.node().entries.size(), most));
      return;
    }
    for (const YamlEntry& entry : at.node().entries) {
      std::string text;
      decode(at.entry(entry), text);
      // A name that stands here already is one of a file that is read on top of another.
      const auto same = std::find_if(out.begin(), out.end(),
                                     [&](const auto& known) { return known.first == entry.key; });
      if (same == out.end()) {
        out.emplace_back(entry.key, std::move(text));
      } else {
        same->second = std::move(text);
      }
    }
    std::sort(out.begin(), out.end());
  };
  return codec;
}

Codec<core::Digest> sha256() {
  Codec<core::Digest> codec;
  codec.shape.pattern = "^[0-9a-fA-F]{64}$";
  codec.shape.expected = "a SHA-256 of 64 hexadecimal digits";
  codec.decode = [expected = codec.shape.expected](const Cursor& at, core::Digest& out) {
    const std::string* value = scalar_text(at, expected);
    if (value == nullptr) return;
    if (const auto digest = digest_of_hex(*value)) {
      out = *digest;
    } else if (value->starts_with("sha256:")) {
      at.mismatch(expected, "remove the 'sha256:' prefix");
    } else {
      at.mismatch(expected, "`sha256sum FILE` prints it");
    }
  };
  codec.print = [](const core::Digest& value) { return core::to_hex(value); };
  return codec;
}

Codec<core::Credits> money() {
  const Range<core::Credits> range{core::Credits{}, core::Credits::whole(1'000'000'000)};
  Codec<core::Credits> codec = credits(range);
  codec.decode = [expected = codec.shape.expected, range](const Cursor& at, core::Credits& out) {
    const std::string* value = scalar_text(at, expected);
    if (value == nullptr) return;
    const auto amount = parse_credits(*value);
    if (!amount) {
      at.error(fmt::format("{}: {}", in_quotes(at.path()), amount.error().message),
               amount.error().hint);
    } else if (*amount < range.low || *amount > range.high) {
      at.mismatch(expected);
    } else {
      out = *amount;
    }
  };
  return codec;
}

std::string to_text(const core::JobArray& array) {
  std::string text = fmt::format("{}-{}", array.first, array.last);
  if (array.step != 1) text += fmt::format(":{}", array.step);
  return text;
}

Codec<core::JobArray> array_range() {
  Codec<core::JobArray> codec;
  codec.shape.pattern = "^[0-9]+-[0-9]+(:[1-9][0-9]*)?$";
  codec.shape.expected = "a range such as 0-9 or 0-90:10";
  codec.decode = [expected = codec.shape.expected](const Cursor& at, core::JobArray& out) {
    const std::string* value = scalar_text(at, expected);
    if (value == nullptr) return;
    if (const auto array = parse_array(*value)) {
      out = *array;
    } else {
      at.mismatch(expected, array_hint(*value));
    }
  };
  codec.print = [](const core::JobArray& array) { return to_text(array); };
  return codec;
}

Codec<Deadline> deadline() {
  const Codec<core::Duration> span = duration({core::seconds(1), longest_span});
  Codec<Deadline> codec;
  codec.shape.expected = "a time such as 2027-03-01T12:00:00Z, or a duration such as 2d";
  codec.shape.pattern = R"(^\s*[0-9][0-9.:+\-TtZz dhmsinuµ]*$)";
  codec.decode = [decode = span.decode, expected = codec.shape.expected](const Cursor& at,
                                                                         Deadline& out) {
    const std::string* value = scalar_text(at, expected);
    if (value == nullptr) return;
    out = {};
    if (looks_like_date(*value)) {
      out.at = parse_time(*value);
      if (!out.at)
        at.mismatch(expected, "give the full date and time, followed by Z or a UTC offset");
      return;
    }
    core::Duration after{};
    const std::size_t errors = at.diagnostics().count();
    decode(at, after);
    if (at.diagnostics().count() == errors) out.after = after;
  };
  return codec;
}

Codec<core::JobDependency> dependency() {
  const Codec<std::int64_t> id = integer({0, largest_job});
  Codec<core::JobDependency> codec;
  codec.shape = id.shape;
  codec.shape.expected = "a job ID";
  codec.decode = [decode = id.decode](const Cursor& at, core::JobDependency& out) {
    std::int64_t value = 0;
    decode(at, value);
    out.job = static_cast<std::uint32_t>(value);
  };
  codec.print = [](const core::JobDependency& value) { return std::to_string(value.job); };
  return codec;
}

Codec<core::Isolation> isolation_codec() {
  return choice<core::Isolation>({core::isolation_names.begin(), core::isolation_names.end()});
}

}  // namespace nexa::io::job
