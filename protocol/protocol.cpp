#include "protocol/protocol.hpp"

#include <algorithm>
#include <utility>

#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "core/error_names.hpp"

namespace nexa::protocol {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr std::size_t most_call_bytes = 64;
/// A description of a job with as many inputs as fit into a line must be readable.
constexpr base::JsonLimits line_limits{.depth = 32, .values = 500'000};

bool is_call_name(std::string_view name) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || c == '_'; };
  return !name.empty() && name.size() <= most_call_bytes && is_letter(name.front()) &&
         is_letter(name.back()) &&
         std::all_of(name.begin(), name.end(), [&](char c) { return is_letter(c) || c == '.'; });
}

Result<Json> parse_object(std::string_view line, const char* what, std::size_t most_bytes,
                          const base::JsonLimits& limits) {
  if (line.size() >= most_bytes) {
    return make_error(ErrorCode::limit_exceeded,
                      std::string(what) + " has " + std::to_string(line.size()) + " bytes",
                      "a line must be shorter than " + std::to_string(most_bytes) + " bytes");
  }
  auto document = base::parse_strict_json(line, what, limits);
  if (!document) return std::move(document).error();
  if (!document->is_object()) {
    return make_error(ErrorCode::corrupt, std::string(what) + " is not a JSON object",
                      "it must begin with '{'");
  }
  return document;
}

Result<std::uint64_t> id_of(const Json& document, const char* what) {
  const auto id = document.find("id");
  if (id == document.end() || !id->is_number_unsigned()) {
    return make_error(ErrorCode::corrupt, std::string(what) + " has no valid 'id'",
                      "'id' must be a non-negative integer");
  }
  return id->get<std::uint64_t>();
}

std::string line_of(const Json& document) {
  return document.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
}

CallError call_error_of(const Json& object) {
  const auto code = core::error_code_of(base::text_in(object, "code"));
  return {.error = make_error(code.value_or(ErrorCode::internal), base::text_in(object, "message"),
                              base::text_in(object, "hint")),
          .pointer = base::text_in(object, "pointer")};
}

}  // namespace

Result<Request> parse_request(std::string_view line) {
  auto document = parse_object(line, "the request", most_line_bytes, line_limits);
  if (!document) return std::move(document).error();
  Request request;
  const auto id = id_of(*document, "the request");
  if (!id) return id.error();
  request.id = *id;
  for (auto& [name, value] : document->items()) {
    if (name == "id") continue;
    if (name == "call" && value.is_string() && is_call_name(value.get_ref<std::string&>())) {
      request.call = value.get<std::string>();
    } else if (name == "with" && value.is_object()) {
      request.with = std::move(value);
    } else {
      const bool known = name == "call" || name == "with";
      return make_error(ErrorCode::invalid_argument,
                        "the request's member '" + name + "' is " +
                            (known ? std::string("a ") + value.type_name() +
                                         (value.is_string() ? " that names no call" : "")
                                   : std::string("unknown")),
                        "a request is {\"id\":NUMBER,\"call\":\"NAME\",\"with\":{…}}");
    }
  }
  if (request.call.empty()) {
    return make_error(ErrorCode::invalid_argument, "the request has no 'call'",
                      "a request is {\"id\":NUMBER,\"call\":\"NAME\",\"with\":{…}}");
  }
  return request;
}

Result<Reply> parse_reply(std::string_view line) {
  auto document = parse_object(line, "the response", most_reply_bytes,
                               {.depth = line_limits.depth, .values = 4'000'000});
  if (!document) return std::move(document).error();
  Reply reply;
  const auto id = id_of(*document, "the response");
  if (!id) return id.error();
  reply.id = *id;
  const std::pair<const char*, Reply::Kind> kinds[] = {{"result", Reply::Kind::result},
                                                       {"event", Reply::Kind::event},
                                                       {"error", Reply::Kind::error}};
  for (const auto& [name, kind] : kinds) {
    const auto found = document->find(name);
    if (found == document->end() || !found->is_object()) continue;
    reply.kind = kind;
    if (kind == Reply::Kind::error) {
      reply.error = call_error_of(*found);
    } else {
      reply.body = std::move(*found);
    }
    return reply;
  }
  return make_error(ErrorCode::corrupt, "the response has no result, event or error",
                    "the peer uses a different protocol");
}

std::string to_line(const Request& request) {
  return line_of(Json{{"id", request.id}, {"call", request.call}, {"with", request.with}});
}

std::string result_line(std::uint64_t id, const Json& result) {
  return line_of(Json{{"id", id}, {"result", result}});
}

std::string event_line(std::uint64_t id, const Json& event) {
  return line_of(Json{{"id", id}, {"event", event}});
}

std::string error_line(std::uint64_t id, const CallError& error) {
  Json body{{"code", core::to_string(error.error.code)},
            {"message", error.error.message},
            {"hint", error.error.hint}};
  if (!error.pointer.empty()) body["pointer"] = error.pointer;
  return line_of(Json{{"id", id}, {"error", std::move(body)}});
}

}  // namespace nexa::protocol
