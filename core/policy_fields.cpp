#include "core/policy_fields.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/plain_decimal.hpp"
#include "core/suggest.hpp"

namespace nexa::core {
Error bad_value(const FieldInfo& info, std::string_view text, std::string expected) {
  return {.code = ErrorCode::invalid_argument,
          .message = "parameter '" + std::string(info.name) + "' has the invalid value '" +
                     std::string(text) + "'",
          .hint = "expected " + std::move(expected),
          .where = {}};
}

std::string range_of_numbers(const FieldInfo& info, std::string_view what) {
  const auto bound = [&](double limit) {
    const bool is_integer = info.kind == FieldKind::integer && std::abs(limit) < 0x1p63;
    return is_integer ? to_text(static_cast<std::int64_t>(limit)) : to_text(limit);
  };
  std::string text =
      std::string(what) + " from " + bound(info.minimum) + " to " + bound(info.maximum);
  if (!info.unit.empty()) text += " (" + std::string(info.unit) + ")";
  return text;
}

namespace {

template <class T>
Result<void> read_number(std::string_view text, const FieldInfo& info, T& out) {
  const std::string digits = std::is_integral_v<T> ? plain_decimal(text) : std::string(text);
  const char* const end = digits.data() + digits.size();
  T value{};
  const auto [stop, status] = std::from_chars(digits.data(), end, value);
  const bool in_range =
      static_cast<double>(value) >= info.minimum && static_cast<double>(value) <= info.maximum;
  if (status != std::errc{} || stop != end || !in_range) {
    return bad_value(info, text,
                     range_of_numbers(info, std::is_integral_v<T> ? "an integer" : "a number"));
  }
  out = value;
  return {};
}

}  // namespace

Result<void> read_value(std::string_view text, const FieldInfo& info, std::int64_t& out) {
  return read_number(text, info, out);
}

Result<void> read_value(std::string_view text, const FieldInfo& info, double& out) {
  return read_number(text, info, out);
}

Result<void> read_value(std::string_view text, const FieldInfo& info, bool& out) {
  if (text != "true" && text != "false") return bad_value(info, text, "true or false");
  out = text == "true";
  return {};
}

Result<void> read_value(std::string_view text, const FieldInfo& info, std::uint64_t& out) {
  return read_number(text, info, out);
}

Result<void> read_value(std::string_view text, const FieldInfo& info, std::string& out) {
  if (text.empty()) return bad_value(info, text, "a file name");
  out = text;
  return {};
}

Result<std::size_t> detail::read_choice(std::string_view text, const FieldInfo& info) {
  const auto found = std::find(info.choices.begin(), info.choices.end(), text);
  if (found != info.choices.end()) {
    return static_cast<std::size_t>(found - info.choices.begin());
  }
  const std::string_view near = nearest(text, info.choices);
  if (!near.empty()) {
    Error error = bad_value(info, text, {});
    error.hint = "did you mean '" + std::string(near) + "'?";
    return error;
  }
  std::string expected;
  for (const std::string_view choice : info.choices) {
    expected += (expected.empty() ? "" : ", ") + std::string(choice);
  }
  return bad_value(info, text, "one of " + expected);
}

std::string to_text(std::int64_t value) {
  return std::to_string(value);
}
std::string to_text(bool value) {
  return value ? "true" : "false";
}

std::string to_text(double value) {
  char buffer[32];
  const auto [end, status] = std::to_chars(std::begin(buffer), std::end(buffer), value);
  return {std::begin(buffer), end};
}

Error detail::unknown_parameter(std::string_view owner, std::string_view typed,
                                const std::vector<FieldInfo>& known) {
  std::vector<std::string_view> names;
  for (const FieldInfo& info : known) names.push_back(info.name);
  return {.code = ErrorCode::invalid_argument,
          .message = std::string(owner) + " has no parameter '" + std::string(typed) + "'",
          .hint = names.empty() ? "it has no parameters" : suggestion(typed, names),
          .where = {}};
}

const char* name_of(FieldKind kind) {
  switch (kind) {
    case FieldKind::integer:
      return "integer";
    case FieldKind::real:
      return "number";
    case FieldKind::flag:
      return "flag";
    case FieldKind::list:
      return "integers";
    case FieldKind::formula:
      return "formula";
    case FieldKind::choice:
      return "choice";
    case FieldKind::file:
      return "file";
    case FieldKind::order:
      break;
  }
  return "order policy";
}

}  // namespace nexa::core
