#include "cli/common/answer.hpp"

#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "base/text/plain_text.hpp"
#include "base/text/rfc3339.hpp"
#include "protocol/time_members.hpp"

namespace nexa::cli {
namespace {

constexpr std::string_view microseconds_suffix = "_us";
constexpr std::int64_t us_per_second = 1'000'000;

std::string local_text(std::int64_t time_us) {
  const auto seconds = static_cast<std::time_t>(time_us / us_per_second);
  std::tm parts{};
  std::array<char, 64> buffer{};
  if (::localtime_r(&seconds, &parts) == nullptr) return "-";
  const std::size_t size =
      std::strftime(buffer.data(), buffer.size(), "%Y-%m-%dT%H:%M:%S%z", &parts);
  return {buffer.data(), size};
}

/// `1.5` seconds of 1500000 µs, exactly.
Answered seconds_of(std::int64_t us) {
  if (us % us_per_second == 0) return us / us_per_second;
  return static_cast<double>(us) / static_cast<double>(us_per_second);
}

std::pair<std::string, Answered> converted(const std::string& name, const Answered& value) {
  const auto kind = value.is_number_integer() ? protocol::time_kind(name) : std::nullopt;
  if (!kind) return {name, value};
  const auto us = value.get<std::int64_t>();
  const std::string stem = name.substr(0, name.size() - microseconds_suffix.size());
  if (kind == protocol::TimeKind::duration) return {stem + "_s", seconds_of(us)};
  return {stem, base::utc_text(core::Time{core::Duration{us}})};
}

Answered for_programs(const Answered& value) {
  if (value.is_array()) {
    Answered list = Answered::array();
    for (const Answered& each : value) list.push_back(for_programs(each));
    return list;
  }
  if (!value.is_object()) return value;
  Answered object = Answered::object();
  for (const auto& [name, each] : value.items()) {
    auto [key, changed] = converted(name, each);
    object[key] = for_programs(changed);
  }
  return object;
}

}  // namespace

std::string shown(std::string_view text) {
  return base::plain_line(text);
}

std::string cell(const Answered& object, const char* name) {
  const Answered& value = member(object, name);
  if (value.is_string()) {
    const std::string text = shown(value.get_ref<const std::string&>());
    return text.empty() ? "-" : text;
  }
  if (value.is_boolean()) return value.get<bool>() ? "yes" : "no";
  return value.is_null() ? "-" : shown(value.dump());
}

std::string time_cell(const Answered& object, const char* name) {
  const auto time = number_in(object, name);
  return time ? local_text(*time) : "-";
}

Answered rows_in(const Answered& object, const char* name) {
  Answered rows = Answered::array();
  const Answered& list = member(object, name);
  if (!list.is_array()) return rows;
  for (const Answered& each : list) {
    if (each.is_object()) rows.push_back(each);
  }
  return rows;
}

core::Result<void> need(const Answered& answer, const std::vector<const char*>& names) {
  for (const char* name : names) {
    if (!member(answer, name).is_null()) continue;
    return core::make_error(core::ErrorCode::corrupt,
                            fmt::format("invalid response from nexad: missing '{}'", name),
                            "the server is a different version of nexad, or is not nexad");
  }
  return {};
}

Answered document_of(const char* schema, const Answered& answer) {
  Answered document{{"schema", schema}};
  const Answered members = for_programs(answer);
  for (const auto& [name, value] : members.items()) document[name] = value;
  return document;
}

std::string document_text(const Answered& document) {
  return document.dump(2, ' ', false, Answered::error_handler_t::replace) + '\n';
}

}  // namespace nexa::cli
