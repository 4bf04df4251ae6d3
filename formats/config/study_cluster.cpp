#include "formats/config/study_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/os/file_beside.hpp"
#include "core/policy_component.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/policy_sections.hpp"
#include "formats/config/tier_file.hpp"

namespace nexa::formats {
namespace {

/// Errors in a scenario point into the study, so these values stand where it names their file.
const base::YamlNode& copy_at(const base::YamlNode& node, base::YamlMark mark,
                              base::YamlDocument& document) {
  base::YamlNode& copy = document.new_node() = node;
  copy.mark = mark;
  for (const base::YamlNode*& item : copy.items) item = &copy_at(*item, mark, document);
  for (base::YamlEntry& entry : copy.entries) {
    entry.mark = mark;
    entry.value = &copy_at(*entry.value, mark, document);
  }
  return copy;
}

bool contains_key(const base::YamlNode& mapping, std::string_view key) {
  return std::ranges::count(mapping.entries, key, &base::YamlEntry::key) != 0;
}

/// The reverse of `apply_rates`, so that a winner's file stays right if tiers are added.
CreditSource with_named_rates(CreditSource credits, std::span<const std::string> tiers) {
  auto parameters = core::policy_parameters_of(credits.price).value();
  const auto rates = std::ranges::find(parameters, "rates", &core::ParameterText::first);
  if (rates == parameters.end()) return credits;
  std::istringstream list(rates->second);
  for (const std::string& tier : tiers) {
    std::int64_t micro = 0;
    list >> micro;
    list.ignore();
    credits.rates[tier].value = core::Credits::from_micro(micro);
  }
  parameters.erase(rates);
  credits.price = core::policy_component_text(core::policy_name_of(credits.price), parameters);
  return credits;
}

}  // namespace

std::optional<StudyCluster> StudyCluster::load(const base::Cursor& at) {
  const base::SourcePtr study = at.place().source;
  const std::string file = base::file_beside(study->file(), at.node().text);
  const auto cluster = load_cluster(file, tier::default_catalog(), at.diagnostics());
  if (!cluster) return std::nullopt;
  StudyCluster result;
  result.tiers_ = tier_names(cluster->catalog);
  const CreditSource credits = has_named_rates(*cluster)
                                   ? with_named_rates(cluster->credits, result.tiers_)
                                   : cluster->credits;
  const std::string text = fmt::format(
      "policy: {}\nvalidation: {}\ncredits: {}\n", base::quoted_text(cluster->policy.text),
      base::written(cluster_validation_codec(), cluster->validation),
      base::written(credits_codec(), credits));
  const auto parsed =
      base::parse_yaml(std::make_shared<const base::Source>(file, text), at.diagnostics());
  if (!parsed) return std::nullopt;
  const auto rules = std::make_shared<base::YamlDocument>(study);
  rules->set_root(copy_at(parsed->root(), at.node().mark, *rules));
  result.rules_ = rules;
  return result;
}

bool StudyCluster::has(std::string_view key) const {
  return contains_key(rules_->root(), key);
}

void StudyCluster::remove_rules(base::YamlNode& scenario, base::YamlDocument& document) {
  static const base::Shape of_clusters = cluster_validation_codec().shape;
  std::erase_if(scenario.entries, [](const base::YamlEntry& entry) {
    return entry.key == "policy" || entry.key == "credits";
  });
  const auto section = std::ranges::find(scenario.entries, "validation", &base::YamlEntry::key);
  if (section == scenario.entries.end()) return;
  base::YamlNode& rest = document.new_node() = *section->value;
  std::erase_if(rest.entries, [](const base::YamlEntry& entry) {
    return std::ranges::count(of_clusters.fields, entry.key, &base::FieldShape::key) != 0;
  });
  section->value = &rest;
}

void StudyCluster::fill_in(base::YamlNode& scenario, base::YamlDocument& document) const {
  for (const base::YamlEntry& section : rules_->root().entries) {
    const auto own = std::ranges::find(scenario.entries, section.key, &base::YamlEntry::key);
    if (own == scenario.entries.end()) {
      scenario.entries.push_back(section);
      continue;
    }
    if (section.value->entries.empty()) continue;
    base::YamlNode& merged = document.new_node() = *own->value;
    for (const base::YamlEntry& entry : section.value->entries) {
      // As in a job file, a quorum brings its own strictness.
      if (entry.key == "strict_quorum" && contains_key(*own->value, "min_quorum")) continue;
      // A price policy replaces the cluster's with its rates.
      if (entry.key == "rates" && contains_key(*own->value, "price")) continue;
      if (!contains_key(merged, entry.key)) merged.entries.push_back(entry);
    }
    own->value = &merged;
  }
}

}  // namespace nexa::formats
