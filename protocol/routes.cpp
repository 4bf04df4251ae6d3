#include "protocol/routes.hpp"

#include <algorithm>
#include <cctype>
#include <memory>
#include <utility>

#include "base/text/values.hpp"
#include "base/yaml/document.hpp"
#include "core/assert.hpp"

namespace nexa::protocol {
extern const std::string_view openapi_yaml;
}

namespace nexa::protocol {
namespace {

using Json = nlohmann::ordered_json;

Json json_of_yaml(const base::YamlNode& node) {
  if (node.kind == base::YamlKind::scalar) {
    if (node.plain && (node.text == "true" || node.text == "false")) return node.text == "true";
    const auto number = base::parse_integer(node.text);
    return node.plain && number ? Json(*number) : Json(node.text);
  }
  Json json = node.kind == base::YamlKind::sequence ? Json::array() : Json::object();
  for (const base::YamlNode* item : node.items) json.push_back(json_of_yaml(*item));
  for (const base::YamlEntry& entry : node.entries) json[entry.key] = json_of_yaml(*entry.value);
  return json;
}

const Json& followed(const Json& value) {
  if (!value.contains("$ref")) return value;
  return openapi_document().at(Json::json_pointer(value["$ref"].get<std::string>().substr(1)));
}

Route route_in(const std::string& path, std::string method, const Json& operation) {
  for (char& c : method) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  Route route{.method = method, .path = path, .call = operation["operationId"], .parameters = {}};
  for (const Json& listed : operation.value("parameters", Json::array())) {
    const Json& parameter = followed(listed);
    if (parameter["in"] == "header") continue;
    const Json& schema = parameter["schema"];
    route.parameters.push_back(
        {.name = parameter["name"],
         .type = schema["type"] == "integer"   ? RouteParameter::Type::number
                 : schema["type"] == "boolean" ? RouteParameter::Type::flag
                                               : RouteParameter::Type::text,
         .is_in_path = parameter["in"] == "path",
         .fallback = schema.contains("default") ? schema["default"].dump() : ""});
  }
  if (operation.contains("requestBody")) {
    const Json& content = operation["requestBody"]["content"];
    route.body = content.contains("application/yaml")   ? Route::Body::job
                 : content.contains("application/json") ? Route::Body::json
                                                        : Route::Body::file;
  }
  const auto success = operation["responses"].begin();
  route.status = static_cast<int>(base::parse_integer(success.key()).value());
  const Json content = followed(success.value()).value("content", Json::object());
  if (content.contains("application/octet-stream")) route.reply = Route::Reply::file;
  if (content.contains("text/event-stream")) route.reply = Route::Reply::stream;
  if (content.contains("text/plain")) route.reply = Route::Reply::text;
  return route;
}

}  // namespace

const Json& openapi_document() {
  static const Json document = [] {
    base::Diagnostics diagnostics;
    const auto yaml = base::parse_yaml(
        std::make_shared<const base::Source>("openapi.yaml", std::string(openapi_yaml)),
        diagnostics);
    NEXA_ASSERT(yaml && diagnostics.ok(), "the built-in OpenAPI document is valid YAML");
    return json_of_yaml(yaml->root());
  }();
  return document;
}

const std::vector<Route>& routes() {
  static const std::vector<Route> all = [] {
    std::vector<Route> found;
    for (const auto& path : openapi_document()["paths"].items()) {
      for (const auto& operation : path.value().items()) {
        found.push_back(route_in(path.key(), operation.key(), operation.value()));
      }
    }
    return found;
  }();
  return all;
}

const Route* route_of_call(std::string_view call) {
  const auto found = std::find_if(routes().begin(), routes().end(),
                                  [&](const Route& route) { return route.call == call; });
  return found == routes().end() ? nullptr : &*found;
}

}  // namespace nexa::protocol
