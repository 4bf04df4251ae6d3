#include "base/yaml/shape.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace nexa::base {
namespace {

using Json = nlohmann::ordered_json;

Json schema_of(const Shape& shape);

bool is_json_literal(const Shape& shape) {
  return shape.kind == ShapeKind::integer || shape.kind == ShapeKind::number ||
         shape.kind == ShapeKind::boolean;
}

Json text_schema(const Shape& shape) {
  // A text may be written without quotes, where YAML takes `5` for a number and `true` for a
  // boolean; an editor must not underline what the decoder accepts.
  Json schema;
  if (!shape.choices.empty()) {
    schema["enum"] = shape.choices;
    return schema;
  }
  if (shape.pattern.empty()) {
    schema["type"] = {"string", "number", "boolean"};
    return schema;
  }
  schema["type"] = "string";
  schema["pattern"] = shape.pattern;
  return schema;
}

Json number_schema(const Shape& shape) {
  Json schema;
  schema["type"] = shape.kind == ShapeKind::integer ? "integer" : "number";
  if (!shape.minimum.empty()) schema["minimum"] = Json::parse(shape.minimum);
  if (!shape.maximum.empty()) schema["maximum"] = Json::parse(shape.maximum);
  return schema;
}

Json field_schema(const FieldShape& field) {
  Json schema = schema_of(field.shape);
  std::string description = field.doc;
  if (!field.shape.expected.empty()) description += " (" + field.shape.expected + ")";
  schema["description"] = description;
  if (!field.default_text.empty()) {
    schema["default"] =
        is_json_literal(field.shape) ? Json::parse(field.default_text) : Json(field.default_text);
  }
  return schema;
}

Json mapping_schema(const Shape& shape) {
  Json schema;
  schema["type"] = "object";
  schema["properties"] = Json::object();
  Json required = Json::array();
  for (const FieldShape& field : shape.fields) {
    schema["properties"][field.key] = field_schema(field);
    if (field.required) required.push_back(field.key);
  }
  if (!required.empty()) schema["required"] = required;
  schema["additionalProperties"] = shape.open ? schema_of(shape.parts.at(0)) : Json(false);
  return schema;
}

Json schema_of(const Shape& shape) {
  switch (shape.kind) {
    case ShapeKind::text:
      return text_schema(shape);
    case ShapeKind::boolean:
      return {{"type", "boolean"}};
    case ShapeKind::integer:
    case ShapeKind::number:
      return number_schema(shape);
    case ShapeKind::list: {
      Json schema;
      schema["type"] = "array";
      schema["items"] = schema_of(shape.parts.at(0));
      return schema;
    }
    case ShapeKind::mapping:
      return mapping_schema(shape);
    case ShapeKind::one_of: {
      Json schema;
      schema["anyOf"] = Json::array();
      for (const Shape& part : shape.parts) schema["anyOf"].push_back(schema_of(part));
      return schema;
    }
    case ShapeKind::any:
      break;
  }
  return true;
}

/// What the "value" column of a reference says.
std::string value_text(const Shape& shape) {
  if (!shape.expected.empty()) return shape.expected;
  if (shape.kind == ShapeKind::list) return "a list";
  return shape.kind == ShapeKind::mapping ? "a mapping" : "text";
}

/// Text for a cell of a Markdown table.
std::string cell(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '|') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string reference_row(const FieldShape& field) {
  const std::string fallback = field.required               ? "required"
                               : field.default_text.empty() ? ""
                                                            : "`" + field.default_text + "`";
  return fmt::format("| `{}` | {} | {} | {} |\n", field.key, cell(value_text(field.shape)),
                     cell(fallback), cell(field.doc));
}

void append_reference(std::string& out, const Shape& shape, const std::string& title);

/// Mappings that a key such as `kind` tells apart. The keys that all have are listed once.
void append_variants(std::string& out, std::vector<Shape> variants, const std::string& title) {
  const auto has = [](const Shape& one, const FieldShape& field) {
    return std::any_of(one.fields.begin(), one.fields.end(), [&](const FieldShape& own) {
      return reference_row(own) == reference_row(field);
    });
  };
  Shape common = variants.front();
  for (const Shape& one : variants) {
    std::erase_if(common.fields, [&](const FieldShape& field) { return !has(one, field); });
  }
  append_reference(out, common, title);
  for (Shape& one : variants) {
    std::erase_if(one.fields, [&](const FieldShape& field) { return has(common, field); });
    const bool is_named = !one.fields.empty() && one.fields[0].shape.choices.size() == 1;
    append_reference(out, one, is_named ? title + ": " + one.fields[0].shape.choices[0] : title);
  }
}

void append_reference(std::string& out, const Shape& shape, const std::string& title) {
  if (shape.kind == ShapeKind::list) {
    append_reference(out, shape.parts.at(0), title + "[]");
    return;
  }
  if (shape.kind == ShapeKind::one_of) {
    // Lists of what stands alone too would only repeat it.
    std::vector<Shape> variants = shape.parts;
    std::erase_if(variants,
                  [](const Shape& part) { return part.kind != ShapeKind::mapping || part.open; });
    if (!variants.empty()) append_variants(out, std::move(variants), title);
    return;
  }
  if (shape.kind != ShapeKind::mapping || shape.fields.empty()) return;
  out += fmt::format("\n## {}\n\n| key | value | default | meaning |\n|---|---|---|---|\n", title);
  for (const FieldShape& field : shape.fields) out += reference_row(field);
  for (const FieldShape& field : shape.fields) {
    append_reference(out, field.shape, title + "." + field.key);
  }
}

}  // namespace

std::string json_schema(const Shape& shape, std::string_view title) {
  Json schema;
  schema["$schema"] = "http://json-schema.org/draft-07/schema#";
  schema["title"] = title;
  schema.update(schema_of(shape));
  return schema.dump(2) + "\n";
}

std::string field_reference(const Shape& shape, std::string_view title) {
  std::string out;
  append_reference(out, shape, std::string(title));
  return out.empty() ? out : out.substr(1);
}

}  // namespace nexa::base
