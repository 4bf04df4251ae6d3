#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

// The routes of the HTTP API. Server and client read them from `protocol/openapi.yaml`, in which
// each `operationId` is the name of a call.

namespace nexa::protocol {

struct RouteParameter {
  enum class Type : std::uint8_t { text, number, flag };
  std::string name;
  Type type = Type::text;
  bool is_in_path = false;
  std::string fallback;  ///< its default, as in a query; empty: none
};

struct Route {
  enum class Body : std::uint8_t { none, json, job, file };
  enum class Reply : std::uint8_t { json, file, stream, text };

  std::string method;
  std::string path;  ///< `/api/v1/jobs/{job}`
  std::string call;
  std::vector<RouteParameter> parameters;
  Body body = Body::none;
  Reply reply = Reply::json;
  int status = 200;  ///< of a success
};

const nlohmann::ordered_json& openapi_document();
const std::vector<Route>& routes();
/// Null for a call that only the Unix socket serves.
const Route* route_of_call(std::string_view call);

/// The response header that holds the result of a call whose body is a file.
inline constexpr std::string_view result_header = "nexa-result";

}  // namespace nexa::protocol
