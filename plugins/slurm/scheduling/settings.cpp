// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/settings.hpp"

#include <algorithm>

#include "core/policy_component.hpp"
#include "formats/config/policy_check.hpp"
#include "formats/config/policy_text.hpp"

namespace nexa::slurm::scheduling {

SchedulingSettings parse_scheduling_settings(std::string_view scheduler_parameters) {
  constexpr std::string_view policy = "nexapod_policy=";
  constexpr std::string_view log = "nexapod_log=";
  SchedulingSettings settings;
  for (const std::string_view word : core::split(scheduler_parameters, ',')) {
    if (word.starts_with(policy)) {
      settings.policies = word.substr(policy.size());
      std::replace(settings.policies.begin(), settings.policies.end(), ';', ',');
    } else if (word.starts_with(log)) {
      settings.log = word.substr(log.size());
    }
  }
  return settings;
}

PoliciesInUse read_policies(const SchedulingSettings& settings) {
  base::Diagnostics diagnostics;
  const auto policy = formats::load_policy(settings.policies, diagnostics);
  if (policy) formats::check_policy(*policy, formats::check_live_policy_component, diagnostics);
  if (diagnostics.ok()) return {.text = policy->text, .problem = {}};
  const core::Error error = diagnostics.first_error();
  std::string line = "nexapod_policy: ";
  if (error.where.line > 0)
    line += error.where.file + ':' + std::to_string(error.where.line) + ": ";
  line += error.message;
  if (!error.hint.empty()) line += "; " + error.hint;
  return {.text = {}, .problem = line};
}

}  // namespace nexa::slurm::scheduling
