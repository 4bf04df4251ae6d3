#include <fmt/format.h>

#include <bit>
#include <nlohmann/json.hpp>

#include "base/text/values.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "formats/config/attacker_fields.hpp"

namespace nexa::experiment {

namespace {

/// JSON strings are YAML strings, whatever is in them.
std::string quoted(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string rule_yaml(const formats::TierRule& rule) {
  const char* const key = std::popcount(rule.tiers) == 1 ? "tier" : "min_tier";
  std::string text = fmt::format("{{{}: {}", key, rule.tier.value);
  const formats::TierRule defaults;
  if (rule.min_slots != defaults.min_slots) text += fmt::format(", min_slots: {}", rule.min_slots);
  if (rule.max_slots != defaults.max_slots) text += fmt::format(", max_slots: {}", rule.max_slots);
  if (rule.min_time_limit != defaults.min_time_limit) {
    text += ", min_time_limit: " + base::to_text(rule.min_time_limit);
  }
  if (rule.max_time_limit != defaults.max_time_limit) {
    text += ", max_time_limit: " + base::to_text(rule.max_time_limit);
  }
  if (rule.share_ppm != defaults.share_ppm) {
    text += ", share: " + base::decimal_text(rule.share_ppm, 6);
  }
  for (const auto& [name, value] :
       {std::pair("partition", rule.partition), {"queue", rule.queue}, {"user", rule.user}}) {
    if (value) text += fmt::format(", {}: {}", name, quoted(*value));
  }
  text += fmt::format(", cores_per_slot: {}", rule.cores_per_slot);
  if (rule.gpus_per_slot != 0) text += fmt::format(", gpus_per_slot: {}", rule.gpus_per_slot);
  if (!rule.gpu_type.value.empty()) text += ", gpu_type: " + rule.gpu_type.value;
  return text + "}";
}

/// A section of the scenario, or nothing if it says what its absence means.
template <class V>
std::string section(const char* key, const base::Codec<V>& codec, const V& value, const V& absent) {
  const std::string text = base::written(codec, value);
  if (text == base::written(codec, absent)) return {};
  return fmt::format("\n{}: {}\n", key, text);
}

}  // namespace

std::string config_yaml(const formats::ScenarioSpec& spec) {
  const formats::WorkloadSource& workload = spec.workload;
  std::string text = fmt::format("name: {}\n\nworkload:\n  ", quoted(spec.name));
  if (workload.synthetic) {
    text += "synthetic: " + base::written(formats::synthetic_codec(), *workload.synthetic) + '\n';
  } else {
    text += fmt::format("file: {}\n", quoted(workload.file.value));
  }
  text += fmt::format("  strict: {}\n", workload.strict);
  if (workload.skip != 0) text += fmt::format("  skip: {}\n", workload.skip);
  if (workload.first) text += fmt::format("  first: {}\n", *workload.first);
  if (!workload.since.empty()) text += fmt::format("  since: {}\n", quoted(workload.since));
  if (!workload.until.empty()) text += fmt::format("  until: {}\n", quoted(workload.until));
  if (workload.load_ppm != 1'000'000)
    text += fmt::format("  load: {}\n", base::decimal_text(workload.load_ppm, 6));
  text +=
      fmt::format("  sharing: {}\n", workload.packs_whole_nodes                  ? "exclusive"
                                     : workload.sharing == core::Sharing::shared ? "shared"
                                                                                 : "whole_nodes");
  if (workload.use_memory)
    text += fmt::format("  memory: {}\n", *workload.use_memory ? "requested" : "ignore");
  if (workload.follows_preceding) text += "  follow_preceding: true\n";
  if (workload.columns != formats::CsvColumns{}) {
    text += "  columns: " + base::written(formats::csv_columns_codec(), workload.columns) + '\n';
  }
  if (!workload.tiers.empty()) text += "  tiers:\n";
  for (const formats::TierRule& rule : workload.tiers) text += "    - " + rule_yaml(rule) + '\n';
  text += fmt::format("\nplatform: {}\n\npolicy: {}\n\nseed: {}\n", quoted(spec.platform.value),
                      quoted(spec.policy.text), spec.seed);
  text += section("site", formats::site_codec(), spec.site, {});
  text += section("requesters", formats::requesters_codec(), spec.requesters, {});
  if (spec.economy)
    text += "\neconomy: " + base::written(formats::economy_codec(), *spec.economy) + '\n';
  text += section("availability", formats::availability_codec(), spec.availability, {});
  text += section("defences", formats::defences_codec(), spec.defences, {});
  text += section("coordinator", formats::coordinator_codec(), spec.coordinator, {});
  if (spec.validation) {
    text += "\nvalidation: " + base::written(formats::validation_codec(), *spec.validation) + '\n';
  }
  if (spec.credits)
    text += "\ncredits: " + base::written(formats::credits_codec(), *spec.credits) + '\n';
  if (spec.attacker)
    text += "\nattacker: " + base::written(formats::attacker_codec(), *spec.attacker) + '\n';
  return text;
}

}  // namespace nexa::experiment
