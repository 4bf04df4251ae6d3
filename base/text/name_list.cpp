#include "base/text/name_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "base/text/characters.hpp"
#include "base/text/source.hpp"

namespace nexa::base {
namespace {

constexpr std::size_t most_digits = 9;

/// A list in pieces, each of which is one of several texts: `n[1-2]-ib` is n, then 1 or 2, then
/// -ib.
using Choices = std::vector<std::string>;

core::Error not_names(std::string_view list, std::string message) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = fmt::format("{} {}", in_quotes(list), message),
          .hint = "write names as n1, n[1-4] or n[01-16,20]",
          .where = {}};
}

core::Error too_many(std::string_view list, std::size_t most) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = fmt::format("{} expands to more than {} names", in_quotes(list), most),
          .hint = "specify fewer names at a time",
          .where = {}};
}

bool is_number(std::string_view text) {
  return !text.empty() && text.size() <= most_digits &&
         std::all_of(text.begin(), text.end(), is_digit);
}

std::uint32_t value_of(std::string_view digits) {
  std::uint32_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

/// Splits at commas; `a,,b` has an empty part.
std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t begin = 0;;) {
    const std::size_t comma = text.find(',', begin);
    parts.push_back(text.substr(begin, comma - begin));
    if (comma == std::string_view::npos) return parts;
    begin = comma + 1;
  }
}

/// What is between two brackets: `01-03,7`.
core::Result<Choices> numbers_of(std::string_view list, std::string_view inside, std::size_t most) {
  Choices numbers;
  for (const std::string_view part : parts_of(inside)) {
    const std::size_t dash = part.find('-');
    const std::string_view low = part.substr(0, dash);
    const std::string_view high = dash == std::string_view::npos ? low : part.substr(dash + 1);
    if (!is_number(low) || !is_number(high)) {
      return not_names(list, fmt::format("has {} where a number or a range such as 1-4 is expected",
                                         in_quotes(part)));
    }
    const bool padded = low.size() > 1 && low.front() == '0';
    if (high.size() < low.size() || (padded && high.size() != low.size()) ||
        value_of(high) < value_of(low)) {
      return not_names(
          list,
          fmt::format("has the range {}, which is descending or has inconsistent zero padding",
                      in_quotes(part)));
    }
    if (value_of(high) - value_of(low) >= most - std::min(most, numbers.size())) {
      return too_many(list, most);
    }
    for (std::uint32_t value = value_of(low); value <= value_of(high); ++value) {
      numbers.push_back(fmt::format("{:0{}}", value, padded ? low.size() : 1));
    }
  }
  return numbers;
}

/// Appends each of `choices` to each of `names`.
core::Result<void> multiply(std::string_view list, Choices& names, const Choices& choices,
                            std::size_t most) {
  if (names.size() * choices.size() > most) return too_many(list, most);
  Choices longer;
  longer.reserve(names.size() * choices.size());
  for (const std::string& name : names) {
    for (const std::string& choice : choices) longer.push_back(name + choice);
  }
  names = std::move(longer);
  return {};
}

/// Where the part that begins at `begin` ends: at the first comma outside of brackets.
std::size_t end_of_part(std::string_view list, std::size_t begin) {
  bool inside = false;
  for (std::size_t at = begin; at < list.size(); ++at) {
    if (list[at] == '[') inside = true;
    if (list[at] == ']') inside = false;
    if (list[at] == ',' && !inside) return at;
  }
  return list.size();
}

core::Result<Choices> expand_part(std::string_view list, std::string_view part, std::size_t most) {
  Choices names{""};
  while (!part.empty()) {
    const std::size_t open = std::min(part.find_first_of("[]"), part.size());
    const Choices plain{std::string(part.substr(0, open))};
    if (const auto done = multiply(list, names, plain, most); !done) return done.error();
    part.remove_prefix(open);
    if (part.empty()) break;
    const std::size_t close = part.find(']');
    if (part.front() == ']' || close == std::string_view::npos) {
      return not_names(list, "has an unmatched bracket");
    }
    auto numbers = numbers_of(list, part.substr(1, close - 1), most);
    if (!numbers) return numbers.error();
    if (const auto done = multiply(list, names, *numbers, most); !done) return done.error();
    part.remove_prefix(close + 1);
  }
  return names;
}

/// A name without the number at its end; all of it if there is none.
std::string_view stem_of(std::string_view name) {
  const std::size_t size = name.find_last_not_of("0123456789") + 1;
  return is_number(name.substr(size)) ? name.substr(0, size) : name;
}

/// Whether a range that has reached one number goes on with the other.
bool is_next_number(std::string_view before, std::string_view after) {
  return before.size() == after.size() && value_of(before) + 1 == value_of(after);
}

/// What stands between the brackets, for names that have one stem of this size.
std::string ranges_of(std::span<const std::string_view> names, std::size_t stem) {
  const auto number = [&](std::size_t index) { return names[index].substr(stem); };
  std::string ranges;
  for (std::size_t first = 0, last = 0; first < names.size(); first = ++last) {
    while (last + 1 < names.size() && is_next_number(number(last), number(last + 1))) ++last;
    if (first != 0) ranges += ',';
    ranges += number(first);
    if (last != first) ranges.append("-").append(number(last));
  }
  return ranges;
}

}  // namespace

core::Result<std::vector<std::string>> expand_names(std::string_view list, std::size_t most) {
  std::vector<std::string> names;
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = end_of_part(list, begin);
    auto part = expand_part(list, list.substr(begin, end - begin), most);
    if (!part) return part.error();
    if (names.size() + part->size() > most) return too_many(list, most);
    for (std::string& name : *part) {
      if (!is_name(name)) {
        return not_names(list,
                         fmt::format("expands to {}, which is not a valid name", in_quotes(name)));
      }
      names.push_back(std::move(name));
    }
    begin = end + 1;
  }
  return names;
}

std::string compress_names(std::span<const std::string_view> names) {
  std::string list;
  while (!names.empty()) {
    const std::string_view stem = stem_of(names.front());
    const auto end = std::find_if(names.begin(), names.end(), [&](std::string_view name) {
      return name == stem || stem_of(name) != stem;
    });
    const auto count = std::max<std::size_t>(static_cast<std::size_t>(end - names.begin()), 1);
    if (!list.empty()) list += ',';
    list += count == 1 ? std::string(names.front())
                       : fmt::format("{}[{}]", stem, ranges_of(names.first(count), stem.size()));
    names = names.subspan(count);
  }
  return list;
}

}  // namespace nexa::base
