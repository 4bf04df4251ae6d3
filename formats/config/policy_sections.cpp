#include "formats/config/policy_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text/words.hpp"
#include "core/assert.hpp"
#include "formats/config/cluster_file.hpp"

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

std::string default_yaml(const base::FieldShape& field) {
  if (field.shape.kind != base::ShapeKind::mapping) return field.default_text;
  std::vector<std::string> parts;
  for (const base::FieldShape& below : field.shape.fields)
    parts.push_back(below.key + ": " + default_yaml(below));
  return '{' + base::comma_separated(parts) + '}';
}

/// `changed` is what a codec has written: the keys that do not have their defaults.
std::string section_yaml(const base::FieldShape& section, const std::string& changed) {
  base::Diagnostics diagnostics;
  const auto document =
      base::parse_yaml(std::make_shared<const base::Source>(section.key, changed), diagnostics);
  NEXA_ASSERT(document.has_value(), "a codec writes YAML");
  const std::vector<base::YamlEntry>& entries = document->root().entries;
  std::string yaml = section.key + ":\n";
  for (const base::FieldShape& field : section.shape.fields) {
    const auto entry = std::ranges::find(entries, field.key, &base::YamlEntry::key);
    yaml += fmt::format("  {}: {}\n", field.key,
                        entry == entries.end() ? default_yaml(field) : flow_yaml(*entry->value));
  }
  return yaml;
}

}  // namespace

KeyPlaces policy_keys(const PolicyText& policy) {
  base::Diagnostics unused;
  return policy.document ? key_places(base::Cursor(*policy.document, unused)) : KeyPlaces{};
}

bool has_named_rates(const ClusterFile& cluster) {
  if (!policy_keys(cluster.policy).contains("credits.rates"))
    return cluster.keys.contains("credits.rates");
  base::Diagnostics unused;
  return !check_sections(cluster.policy, unused).rates.empty();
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
  if (keys.contains("credits.rates")) credits.rates.clear();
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

CreditSource check_sections(const PolicyText& policy, base::Diagnostics& diagnostics) {
  ValidationSource validation;
  validation.trusted_tier.value = "any";
  CreditSource credits;
  apply_sections(policy, validation, credits, diagnostics);
  return credits;
}

std::string policy_sections_yaml(ValidationSource validation,
                                 const std::optional<CreditSource>& credits) {
  validation.strict_quorum_key = validation.strict_quorum;
  validation.vest_results_key = validation.vest_results;
  std::vector<base::FieldShape> sections = section_shapes();
  if (!validation.names_distinct) {
    std::erase_if(sections[0].shape.fields,
                  [](const base::FieldShape& field) { return field.key == "distinct"; });
  }
  return section_yaml(sections[0], base::written(validation_codec(), validation)) +
         (credits ? section_yaml(sections[1], base::written(credits_codec(), *credits)) : "");
}

std::string policy_json_schema() {
  base::Shape shape = policy_file_shape();
  for (const base::FieldShape& section : section_shapes()) shape.fields.push_back(section);
  return base::json_schema(shape, "nexapod policy");
}

}  // namespace nexa::formats
