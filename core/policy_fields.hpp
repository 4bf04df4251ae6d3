#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/result.hpp"

namespace nexa::core {

/// What a person may write for a parameter. `order` is the name of an order policy of the
/// scheduler, `formula` one over features of a job, `list` are integers joined by `/`. `choice` is
/// one of `FieldInfo::choices`, and `file` the name of a file.
enum class FieldKind : std::uint8_t { integer, real, flag, order, formula, list, choice, file };

/// The type as docs and `--json` name it.
const char* name_of(FieldKind kind);

/// One parameter of a policy or a comparator, as data: for docs, JSON Schema and the tuner. Range
/// and unit of a list are those of its elements.
struct FieldInfo {
  std::string_view name;
  FieldKind kind = FieldKind::real;
  double minimum = 0;
  double maximum = 0;
  std::string default_text;
  std::string_view unit;
  std::string_view doc;
  std::span<const std::string_view> choices{};
};

/// One parameter of a policy, tied to the member that holds it.
template <class Params, class T>
struct Field {
  std::string_view name;
  T Params::*member;
  double minimum;
  double maximum;
  std::string_view unit;
  std::string_view doc;
};

/// Range and unit of a number. `unit` is empty for plain numbers.
struct Range {
  double minimum = 0;
  double maximum = 0;
  std::string_view unit{};
};

template <class Params, class T>
constexpr Field<Params, T> field(std::string_view name, T Params::*member, Range range,
                                 std::string_view doc) {
  return {name, member, range.minimum, range.maximum, range.unit, doc};
}

/// A parameter without a range: a flag or a name.
template <class Params, class T>
constexpr Field<Params, T> field(std::string_view name, T Params::*member, std::string_view doc) {
  return {name, member, 0, 0, {}, doc};
}

/// `name=value` as typed by a person.
using ParameterText = std::pair<std::string, std::string>;

/// Reads a value; an error names the parameter and what is allowed. The type of a parameter may be
/// any that has `read_value` and `to_text` of this form, in its own namespace, and a constant
/// `T::field_kind`.
Result<void> read_value(std::string_view text, const FieldInfo& info, std::int64_t& out);
Result<void> read_value(std::string_view text, const FieldInfo& info, double& out);
Result<void> read_value(std::string_view text, const FieldInfo& info, bool& out);
Result<void> read_value(std::string_view text, const FieldInfo& info, std::uint64_t& out);
Result<void> read_value(std::string_view text, const FieldInfo& info, std::string& out);

std::string to_text(std::int64_t value);
std::string to_text(double value);
std::string to_text(bool value);

/// "parameter 'x' has the value 'y'", expected ...
Error bad_value(const FieldInfo& info, std::string_view text, std::string expected);

/// "an integer from 0 to 9 (jobs)"
std::string range_of_numbers(const FieldInfo& info, std::string_view what);

namespace detail {

Result<std::size_t> read_choice(std::string_view text, const FieldInfo& info);

Error unknown_parameter(std::string_view owner, std::string_view typed,
                        const std::vector<FieldInfo>& known);

/// An enumeration for which `choices_of` in its namespace names the enumerators from zero on.
template <class T>
concept HasChoices = requires(T value) {
  choices_of(value);
};

template <class T>
constexpr FieldKind kind_of() {
  if constexpr (std::is_same_v<T, bool>) return FieldKind::flag;
  if constexpr (std::is_integral_v<T>) return FieldKind::integer;
  if constexpr (HasChoices<T>) return FieldKind::choice;
  if constexpr (std::is_same_v<T, std::string>) return FieldKind::file;
  if constexpr (requires { T::field_kind; }) return T::field_kind;
  return FieldKind::real;
}

template <class T>
std::string field_text(const T& value) {
  if constexpr (HasChoices<T>) {
    return std::string(choices_of(value)[static_cast<std::size_t>(value)]);
  } else if constexpr (std::is_same_v<T, std::string>) {
    return value;
  } else if constexpr (std::is_same_v<T, std::uint64_t>) {
    return std::to_string(value);
  } else {
    return to_text(value);
  }
}

template <class T>
Result<void> read_field(std::string_view text, const FieldInfo& info, T& out) {
  if constexpr (HasChoices<T>) {
    const Result<std::size_t> choice = read_choice(text, info);
    if (!choice) return choice.error();
    out = static_cast<T>(*choice);
    return {};
  } else {
    return read_value(text, info, out);
  }
}

template <class Params, class T>
FieldInfo info_of(const Field<Params, T>& field, const Params& defaults) {
  FieldInfo info{
      field.name, kind_of<T>(), field.minimum, field.maximum, field_text(defaults.*field.member),
      field.unit, field.doc};
  if constexpr (HasChoices<T>) info.choices = choices_of(T{});
  return info;
}

}  // namespace detail

/// The parameters of `Params`, in the order of `Params::fields()`.
template <class Params>
std::vector<FieldInfo> describe_fields() {
  const Params defaults{};
  return std::apply(
      [&](const auto&... field) {
        return std::vector<FieldInfo>{detail::info_of(field, defaults)...};
      },
      Params::fields());
}

/// Sets parameters from text; an unknown name, a malformed value or one out of range is an error
/// that names what is allowed. `owner` is whose parameters they are: `comparator 'ulp'`.
/// Then it calls `Result<void> check_as_a_whole() const`, if `Params` has that.
template <class Params>
Result<void> set_parameters(Params& params, std::string_view owner,
                            const std::vector<ParameterText>& texts) {
  for (const ParameterText& text : texts) {
    const std::string& name = text.first;
    const std::string& value = text.second;
    bool known = false;
    Result<void> status;
    const auto try_field = [&](const auto& field) {
      if (field.name != name) return;
      known = true;
      status = detail::read_field(value, detail::info_of(field, Params{}), params.*field.member);
    };
    std::apply([&](const auto&... field) { (try_field(field), ...); }, Params::fields());
    if (!known) return detail::unknown_parameter(owner, name, describe_fields<Params>());
    if (!status) return status;
  }
  if constexpr (requires { params.check_as_a_whole(); }) return params.check_as_a_whole();
  return {};
}

/// The same for the policy of that name.
template <class Params>
Result<void> set_fields(Params& params, std::string_view policy,
                        const std::vector<ParameterText>& texts) {
  return set_parameters(params, "policy '" + std::string(policy) + "'", texts);
}

/// All parameters with their values, in the order of the table. They read back as the same.
template <class Params>
std::vector<ParameterText> field_texts(const Params& params) {
  return std::apply(
      [&](const auto&... field) {
        return std::vector<ParameterText>{
            {std::string(field.name), detail::field_text(params.*field.member)}...};
      },
      Params::fields());
}

}  // namespace nexa::core
