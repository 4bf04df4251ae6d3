#include "experiment/study/tuned_policy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include "base/text/loose_text.hpp"
#include "base/text/words.hpp"
#include "core/build_info.hpp"
#include "core/policy_component.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "experiment/study/study_site.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/config/policy_sections.hpp"
#include "formats/slurm/slurm_conf.hpp"
#include "scheduler/policy_descriptor.hpp"

namespace nexa::experiment {

namespace {

using core::Result;

constexpr std::array<std::string_view, 4> slots{"order", "backfill", "filter", "score"};

std::string_view slot_of(const formats::PolicyComponent& component) {
  if (!component.slot.empty()) return component.slot;
  const scheduler::PolicyDescriptor* const policy =
      scheduler::find_policy(core::policy_name_of(component.text));
  if (policy == nullptr || policy->orders) return "order";
  if (policy->backfills) return "backfill";
  return policy->filters ? "filter" : "score";
}

/// `{name: easy, order: saf}`, or the name alone.
std::string component_yaml(const std::string& text) {
  const auto parameters = core::policy_parameters_of(text);
  const std::string name(core::policy_name_of(text));
  if (!parameters || parameters->empty()) return name;
  std::string yaml = "{name: " + name;
  for (const auto& [key, value] : *parameters) {
    const bool is_plain = std::all_of(value.begin(), value.end(), [](char c) {
      return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '_' || c == '-';
    });
    yaml += fmt::format(", {}: {}", key, is_plain ? value : base::quoted_text(value));
  }
  return yaml + '}';
}

std::string policy_yaml(const formats::PolicyText& policy) {
  std::string yaml;
  for (const std::string_view slot : slots) {
    std::vector<std::string> parts;
    for (const formats::PolicyComponent& component : policy.components) {
      if (slot_of(component) == slot) parts.push_back(component_yaml(component.text));
    }
    if (parts.size() == 1) yaml += fmt::format("{}: {}\n", slot, parts.front());
    if (parts.size() > 1) yaml += fmt::format("{}: [{}]\n", slot, base::comma_separated(parts));
  }
  return yaml;
}

std::string result_text(const StudyOutcome& outcome, std::size_t index) {
  for (const HoldoutRow& row : outcome.holdout) {
    if (row.name != point_name(index)) continue;
    return fmt::format("{} on the hold-out, 95 % confidence interval {} to {}",
                       difference_text(row.to_default.difference),
                       difference_text(row.to_default.low), difference_text(row.to_default.high));
  }
  return "not evaluated on the hold-out";
}

std::string provenance_yaml(const formats::Study& study, const StudyOutcome& outcome,
                            std::size_t index) {
  std::string yaml = "provenance:\n";
  const auto add = [&yaml](const char* key, const std::string& value) {
    yaml += fmt::format("  {}: {}\n", key, base::quoted_text(value));
  };
  add("study", study.options().name);
  add("point", fmt::format("{} of {}", index + 1, outcome.search.candidates.size()));
  add("objective", study.options().objectives.front().figure.value);
  add("to_default", result_text(outcome, index));
  add("seed", std::to_string(study.options().seed));
  add("nexa", fmt::format("{}, commit {}", core::build_version(), core::build_commit()));
  for (const auto& [name, digest] : study.files()) {
    yaml += fmt::format("  {}: sha256 {}\n", base::quoted_text("file " + name), digest);
  }
  return yaml;
}

/// The rules and prices with which the point was simulated.
std::string sections_yaml(const formats::Study& study, formats::ScenarioSpec spec) {
  base::Diagnostics diagnostics;
  formats::apply_sections(spec.policy, spec.validation, spec.credits, diagnostics);
  if (!spec.validation) return {};
  // No cluster runs the policies of others, but it can use an order that was tuned under one.
  const bool is_imitation = spec.validation->policy > validator::RedundancyPolicy::arbitrated;
  if (is_imitation && !study.tunes("validation") && !study.tunes("credits")) return {};
  return formats::policy_sections_yaml(*spec.validation, spec.credits);
}

/// The tuned values for which a policy file has no key, or nothing.
std::string values_left_out(const formats::Study& study, const tuner::Candidate& candidate,
                            const std::string& sections) {
  std::vector<std::string> left_out;
  for (const auto& [name, value] : study.values_at(candidate.point)) {
    const std::size_t dot = name.find('.');
    const std::string section = name.substr(0, dot);
    const std::string key = name.substr(dot + 1, name.find('.', dot + 1) - dot - 1);
    const bool is_written =
        section == "policy" || section == "credits" || name.starts_with("site.settings") ||
        (section == "validation" &&
         (dot == std::string::npos || sections.find("\n  " + key + ':') != std::string::npos));
    if (!is_written) left_out.push_back(fmt::format("{} = {}", name, value));
  }
  return base::comma_separated(left_out);
}

/// A scenario that can be read from any folder.
std::string scenario_yaml(formats::ScenarioSpec spec) {
  const auto make_absolute = [](std::string& file) {
    file = std::filesystem::absolute(file).lexically_normal();
  };
  if (!spec.workload.synthetic) make_absolute(spec.workload.file.value);
  if (!formats::is_short_platform(spec.platform.value)) make_absolute(spec.platform.value);
  for (formats::AvailabilitySource& source : spec.availability) {
    if (!source.trace.value.empty()) make_absolute(source.trace.value);
  }
  for (auto* file : spec.site.files()) {
    if (!file->value.empty()) make_absolute(file->value);
  }
  return config_yaml(spec);
}

std::string slurm_conf_lines(const formats::ScenarioSpec& spec) {
  const auto policies = scheduler::parse_policy_set(spec.policy.text);
  const core::SlurmSettings* const settings =
      policies ? policies->backfill->slurm_settings() : nullptr;
  if (settings == nullptr) return {};
  auto text = base::open_text(spec.platform.value);
  const auto conf = text && formats::is_site_description(text->head)
                        ? formats::read_slurm_conf(std::move(*text), spec.site.settings)
                        : formats::SlurmConf{};
  // The result was found with the scenario's own changes, so it needs them too.
  std::string lines;
  bool has_parameters = false;
  for (const std::string& line : spec.site.settings) {
    const std::string key = base::lower_case(base::without_blanks(line.substr(0, line.find('='))));
    const bool is_tuned =
        std::ranges::any_of(core::slurm_settings, [&](const core::SlurmSetting& one) {
          return base::same_letters(one.key, key) &&
                 settings->*one.member != core::SlurmSettings::unset;
        });
    has_parameters = has_parameters || key == "schedulerparameters";
    if (key == "schedulerparameters" || is_tuned) continue;
    // Slurm refuses a second line for a node or partition.
    lines +=
        (key == "nodename" || key == "partitionname" ? "# Add, or merge into its line: " : "") +
        line + '\n';
  }
  return lines + formats::conf_lines_of(*settings, conf.value_or({}), has_parameters);
}

}  // namespace

Result<TunedPolicy> tuned_policy(const formats::Study& study, const StudyOutcome& outcome,
                                 std::size_t point) {
  const tuner::SearchResult& search = outcome.search;
  const std::size_t best = search.best.empty() ? 0 : search.best.front();
  const std::size_t index = point == 0 ? best : point - 1;
  if (auto known = check_point(outcome, index + 1); !known) return known.error();
  base::Diagnostics diagnostics;
  formats::StudySetting setting{.baseline = {}, .places = search.candidates[index].point};
  for (const HoldoutRow& row : outcome.holdout) {
    if (row.point == index && !row.responses.empty()) setting.attack = row.responses.front().attack;
  }
  const auto spec = study.scenario(setting, study.shown_block(), diagnostics);
  if (!spec) return spec.error();
  auto advice = advice_on(study, outcome, index);
  if (!advice) return advice.error();
  const std::string sections = sections_yaml(study, *spec);
  std::string provenance = provenance_yaml(study, outcome, index);
  const std::string left_out = values_left_out(study, search.candidates[index], sections);
  if (!left_out.empty() && !study.tunes_attacker()) {
    provenance += fmt::format("  not_included: {}\n", base::quoted_text(left_out));
    advice->push_back({"warning",
                       "a policy file has no key for these tuned values, so set them "
                       "yourself: " +
                           left_out});
  }
  return TunedPolicy{.file = fmt::format("name: {}-{}\n", study.options().name, index + 1) +
                             provenance + policy_yaml(spec->policy) + sections,
                     .scenario = scenario_yaml(*spec),
                     .slurm_conf = slurm_conf_lines(*spec),
                     .advice = std::move(*advice)};
}

}  // namespace nexa::experiment
