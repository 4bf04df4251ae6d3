#include "daemon/http/front_link.hpp"

#include <array>
#include <map>
#include <utility>

#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "core/error_names.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using Json = nlohmann::ordered_json;

void head_fields(base::JsonRecord& json, LinkHead& head) {
  static constexpr std::array<std::string_view, 8> kinds{
      "call",  "call_without_body", "further_call", "gone", "result",
      "event", "problem",           "broadcast"};
  json.choice("kind", head.kind, kinds);
  json.field("id", head.id);
  if (json.has("name", !head.name.empty())) json.field("name", head.name);
  if (json.has("who", !head.who.empty())) json.field("who", head.who);
  if (json.has("peer", !head.peer.empty())) json.field("peer", head.peer);
  if (json.has("status", head.status != 0)) json.field("status", head.status);
}

}  // namespace

std::string compact_text(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string link_line(const LinkHead& head, const Json& body) {
  return base::write_json(
             [&](base::JsonRecord& json) { head_fields(json, base::for_writing(head)); }) +
         '\t' + compact_text(body) + '\n';
}

core::Result<LinkHead> take_link_head(std::string& line) {
  const std::string what = "the HTTP front's link";
  const std::size_t tab = line.find('\t');
  const auto json = base::parse_strict_json(std::string_view(line).substr(0, tab), what);
  if (!json) return json.error();
  LinkHead head;
  const auto read =
      base::read_json(*json, what, [&](base::JsonRecord& part) { head_fields(part, head); });
  if (!read) return read.error();
  line.erase(0, tab == std::string::npos ? tab : tab + 1);
  return head;
}

Problem make_problem(int status, std::string message, std::string hint) {
  ErrorCode code = ErrorCode::invalid_argument;
  if (status == 401 || status == 403) code = ErrorCode::refused;
  if (status == 404) code = ErrorCode::not_found;
  if (status == 413 || status == 429 || status == 431) code = ErrorCode::limit_exceeded;
  if (status == 408 || status >= 500) code = ErrorCode::unreachable;
  return {.status = status, .error = core::make_error(code, std::move(message), std::move(hint))};
}

Problem problem_of(const protocol::CallError& error) {
  static const std::map<ErrorCode, int> statuses{{ErrorCode::invalid_argument, 400},
                                                 {ErrorCode::not_found, 404},
                                                 {ErrorCode::unsatisfiable, 422},
                                                 {ErrorCode::conflict, 409},
                                                 {ErrorCode::limit_exceeded, 413},
                                                 {ErrorCode::corrupt, 422},
                                                 {ErrorCode::io, 500},
                                                 {ErrorCode::unsupported, 422},
                                                 {ErrorCode::refused, 403},
                                                 {ErrorCode::internal, 500},
                                                 {ErrorCode::unreachable, 503}};
  return {.status = statuses.at(error.error.code), .error = error.error, .pointer = error.pointer};
}

Json to_json(const Problem& problem) {
  Json json{{"type", "about:blank"},
            {"title", reason_phrase(problem.status)},
            {"status", problem.status},
            {"detail", problem.error.message},
            {"code", core::to_string(problem.error.code)}};
  if (!problem.error.hint.empty()) json["hint"] = problem.error.hint;
  if (!problem.pointer.empty()) json["pointer"] = problem.pointer;
  if (problem.errors.is_array()) json["errors"] = problem.errors;
  return json;
}

}  // namespace nexa::daemon
