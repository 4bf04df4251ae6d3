#include "daemon/http/routing.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <utility>
#include <vector>

#include "base/text/strict_json.hpp"
#include "core/suggest.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using protocol::Route;
using protocol::RouteParameter;
using PathValues = std::map<std::string_view, std::string_view>;

/// Removes the text up to a separator, and the separator.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

std::optional<std::uint64_t> whole_number_in(std::string_view text, int base = 10) {
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return read.ec == std::errc{} && read.ptr == text.data() + text.size() ? std::optional(number)
                                                                         : std::nullopt;
}

std::optional<std::string> percent_decoded(std::string_view text, bool is_query) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      plain += is_query && text[i] == '+' ? ' ' : text[i];
      continue;
    }
    const auto byte =
        i + 2 < text.size() ? whole_number_in(text.substr(i + 1, 2), 16) : std::nullopt;
    if (!byte || *byte == 0) return std::nullopt;
    plain += static_cast<char>(*byte);
    i += 2;
  }
  return plain;
}

std::optional<PathValues> match_path(std::string_view pattern, std::string_view path) {
  PathValues values;
  while (!pattern.empty()) {
    const std::string_view wanted = take_until(pattern, '/');
    const std::string_view given = take_until(path, '/');
    if (wanted.starts_with('{') && !given.empty()) {
      values[wanted.substr(1, wanted.size() - 2)] = given;
    } else if (wanted != given) {
      return std::nullopt;
    }
  }
  return path.empty() ? std::optional(std::move(values)) : std::nullopt;
}

std::optional<Problem> set_parameter(RoutedRequest& request, const RouteParameter& parameter,
                                     std::string_view encoded) {
  const auto text = percent_decoded(encoded, !parameter.is_in_path);
  const char* expected = "percent-encoded text";
  Json value;
  if (text && parameter.type == RouteParameter::Type::text) value = *text;
  if (text && parameter.type == RouteParameter::Type::number) {
    expected = "a non-negative integer";
    if (const auto number = whole_number_in(*text)) value = *number;
  }
  if (text && parameter.type == RouteParameter::Type::flag) {
    expected = "true or false";
    if (*text == "true" || *text == "false") value = *text == "true";
  }
  if (!value.is_null()) {
    request.params[parameter.name] = std::move(value);
    return std::nullopt;
  }
  Problem problem = make_problem(400, "'" + parameter.name + "' is not " + expected);
  problem.pointer = '/' + parameter.name;
  return problem;
}

std::optional<Problem> read_query(RoutedRequest& request, std::string_view query) {
  const std::vector<RouteParameter>& known = request.route->parameters;
  while (!query.empty()) {
    std::string_view value = take_until(query, '&');
    const std::string_view name = take_until(value, '=');
    if (name.empty()) continue;
    const auto parameter = std::find_if(known.begin(), known.end(), [&](const RouteParameter& one) {
      return one.name == name && !one.is_in_path;
    });
    if (parameter == known.end()) {
      std::vector<std::string_view> names;
      for (const RouteParameter& one : known) {
        if (!one.is_in_path) names.emplace_back(one.name);
      }
      return make_problem(
          400, "unknown query parameter '" + std::string(name.substr(0, 64)) + '\'',
          names.empty() ? "this route has none" : core::suggestion(name.substr(0, 64), names));
    }
    if (auto problem = set_parameter(request, *parameter, value)) return problem;
  }
  return std::nullopt;
}

}  // namespace

std::string methods_of(std::string_view target) {
  const std::string_view path = take_until(target, '?');
  std::string methods;
  for (const Route& route : protocol::routes()) {
    if (match_path(route.path, path)) methods += (methods.empty() ? "" : ", ") + route.method;
  }
  return methods;
}

std::variant<RoutedRequest, Problem> route_request(std::string_view method,
                                                   std::string_view target) {
  const std::string_view path = take_until(target, '?');
  for (const Route& route : protocol::routes()) {
    const auto values = route.method == method ? match_path(route.path, path) : std::nullopt;
    if (!values) continue;
    RoutedRequest request{.route = &route};
    for (const RouteParameter& parameter : route.parameters) {
      if (!parameter.is_in_path && parameter.fallback.empty()) continue;
      const std::string_view text =
          parameter.is_in_path ? values->at(parameter.name) : parameter.fallback;
      if (auto problem = set_parameter(request, parameter, text)) return *problem;
    }
    if (auto problem = read_query(request, target)) return *problem;
    return request;
  }
  const std::string methods = methods_of(path);
  if (methods.empty())
    return make_problem(404, "no such route", "/api/v1/openapi.json lists the routes");
  return make_problem(405, "this route takes only " + methods);
}

std::optional<Problem> add_json_body(RoutedRequest& request, std::string_view body) {
  if (body.empty()) return std::nullopt;
  auto json = base::parse_strict_json(body, "the body");
  if (!json) return make_problem(400, "the body is not valid JSON: " + json.error().message);
  if (!json->is_object()) return make_problem(400, "the body is not a JSON object");
  for (auto& member : request.params.items()) (*json)[member.key()] = std::move(member.value());
  request.params = std::move(*json);
  return std::nullopt;
}

std::optional<ByteRange> parse_range(std::string_view header, std::uint64_t size) {
  if (take_until(header, '=') != "bytes" || header.find('-') == std::string_view::npos)
    return std::nullopt;
  const std::string_view from = take_until(header, '-');
  const auto first = whole_number_in(from);
  const auto last = whole_number_in(header);
  if (from.empty() && last) return ByteRange{size - std::min(size, *last), std::min(size, *last)};
  if (!first || (!header.empty() && (!last || *last < *first))) return std::nullopt;
  if (*first >= size) return ByteRange{};
  return ByteRange{*first, std::min(last.value_or(size), size - 1) - *first + 1};
}

std::optional<bool> is_in_network(const std::string& address, const std::string& network) {
  std::string_view bits_text = network;
  const std::string base(take_until(bits_text, '/'));
  const int family = base.find(':') == std::string::npos ? AF_INET : AF_INET6;
  const std::uint64_t all_bits = family == AF_INET ? 32 : 128;
  const auto bits = bits_text.empty() ? all_bits : whole_number_in(bits_text);
  std::array<unsigned char, 16> wanted{};
  std::array<unsigned char, 16> given{};
  if (!bits || *bits > all_bits || ::inet_pton(family, base.c_str(), wanted.data()) != 1)
    return std::nullopt;
  if (::inet_pton(family, address.c_str(), given.data()) != 1) return false;
  for (std::size_t bit = 0; bit < *bits; ++bit) {
    if (((wanted[bit / 8] ^ given[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

}  // namespace nexa::daemon
