#include "formats/config/policy_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text/words.hpp"

namespace nexa::formats {
namespace {

/// Tiers are a site's own, so this key stays in the cluster file.
constexpr std::string_view site_key = "trusted_tier";

std::vector<base::FieldShape> section_shapes() {
  base::Shape validation = cluster_validation_codec().shape;
  std::erase_if(validation.fields,
                [](const base::FieldShape& field) { return field.key == site_key; });
  return {{"validation", "replaces these keys of the cluster or scenario", {}, false, validation},
          {"credits",
           "replaces these keys of the cluster or scenario",
           {},
           false,
           credits_codec().shape}};
}

std::string flow_yaml(const base::YamlNode& node) {
  std::vector<std::string> parts;
  for (const base::YamlNode* item : node.items) parts.push_back(flow_yaml(*item));
  for (const base::YamlEntry& entry : node.entries) {
    parts.push_back(entry.key + ": " + flow_yaml(*entry.value));
  }
  if (node.kind == base::YamlKind::sequence) return '[' + base::comma_separated(parts) + ']';
  if (node.kind == base::YamlKind::mapping) return '{' + base::comma_separated(parts) + '}';
  return node.plain ? node.text : base::quoted_text(node.text);
}

}  // namespace

KeyPlaces policy_keys(const PolicyText& policy) {
  base::Diagnostics unused;
  return policy.document ? key_places(base::Cursor(*policy.document, unused)) : KeyPlaces{};
}

void apply_sections(const PolicyText& policy, ValidationSource& validation, CreditSource& credits,
                    base::Diagnostics& diagnostics) {
  if (!policy.document) return;
  const KeyPlaces keys = policy_keys(policy);
  if (const auto tier = keys.find(fmt::format("validation.{}", site_key)); tier != keys.end()) {
    diagnostics.add(tier->second, "a policy file cannot name the trusted tier",
                    "set 'trusted_tier' under 'validation' in the cluster file or scenario");
    return;
  }
  const base::Cursor root(*policy.document, diagnostics);
  for (const base::YamlEntry& entry : root.node().entries) {
    if (entry.key == "validation") cluster_validation_codec().decode(root.entry(entry), validation);
    if (entry.key == "credits") credits_codec().decode(root.entry(entry), credits);
  }
}

void apply_sections(const PolicyText& policy, std::optional<ValidationSource>& validation,
                    std::optional<CreditSource>& credits, base::Diagnostics& diagnostics) {
  const KeyPlaces keys = policy_keys(policy);
  if (!keys.contains("validation") && !keys.contains("credits")) return;
  ValidationSource rules = validation.value_or(ValidationSource{});
  CreditSource money = credits.value_or(CreditSource{});
  apply_sections(policy, rules, money, diagnostics);
  if (keys.contains("validation")) validation = rules;
  if (keys.contains("credits")) credits = money;
}

void check_sections(const PolicyText& policy, base::Diagnostics& diagnostics) {
  ValidationSource validation;
  validation.trusted_tier.value = "any";
  CreditSource credits;
  apply_sections(policy, validation, credits, diagnostics);
}

std::string policy_sections_yaml(const base::YamlNode& scenario) {
  std::string yaml;
  for (const base::FieldShape& section : section_shapes()) {
    const auto written = std::ranges::find(scenario.entries, section.key, &base::YamlEntry::key);
    if (written == scenario.entries.end()) continue;
    const std::vector<base::FieldShape>& fields = section.shape.fields;
    std::string lines;
    for (const base::YamlEntry& entry : written->value->entries) {
      if (std::ranges::find(fields, entry.key, &base::FieldShape::key) == fields.end()) continue;
      lines += fmt::format("  {}: {}\n", entry.key, flow_yaml(*entry.value));
    }
    if (!lines.empty()) yaml += section.key + ":\n" + lines;
  }
  return yaml;
}

std::string policy_json_schema() {
  base::Shape shape = policy_file_shape();
  for (const base::FieldShape& section : section_shapes()) shape.fields.push_back(section);
  return base::json_schema(shape, "nexapod policy");
}

}  // namespace nexa::formats
