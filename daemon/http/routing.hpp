#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "daemon/http/front_link.hpp"
#include "protocol/routes.hpp"

namespace nexa::daemon {

struct RoutedRequest {
  const protocol::Route* route = nullptr;
  nlohmann::ordered_json params = nlohmann::ordered_json::object();
};

/// Finds the route of a request, and reads the parameters in its path and query.
std::variant<RoutedRequest, Problem> route_request(std::string_view method,
                                                   std::string_view target);
/// The value of `Allow` for a path.
std::string methods_of(std::string_view target);
/// Adds the members of a JSON body to the parameters.
std::optional<Problem> add_json_body(RoutedRequest& request, std::string_view body);

struct ByteRange {
  std::uint64_t first = 0;
  std::uint64_t count = 0;  ///< zero: it lies outside the file
};
/// Nothing for a `Range` header that is absent or is to be ignored.
std::optional<ByteRange> parse_range(std::string_view header, std::uint64_t size);

/// Whether an address is in a network such as `10.0.0.0/8`; nothing for an invalid network.
std::optional<bool> is_in_network(const std::string& address, const std::string& network);

}  // namespace nexa::daemon
