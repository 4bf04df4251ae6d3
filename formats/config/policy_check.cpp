#include "formats/config/policy_check.hpp"

#include <string>
#include <string_view>

#include "scheduler/policy_descriptor.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::formats {
namespace {

bool has_role(const scheduler::PolicyDescriptor& policy, std::string_view role) {
  return (role == "order" && policy.orders) || (role == "filter" && policy.filters) ||
         (role == "score" && policy.scores) || (role == "backfill" && policy.backfills);
}

}  // namespace

core::Result<void> check_policy_component(const PolicyComponent& component) {
  const auto policies = scheduler::parse_policy_set(component.text);
  if (!policies) return policies.error();
  if (component.slot.empty()) return {};
  const std::string name = component.text.substr(0, component.text.find(':'));
  const scheduler::PolicyDescriptor* policy = scheduler::find_policy(name);
  if (policy == nullptr || has_role(*policy, component.slot)) return {};
  return core::Error{.code = core::ErrorCode::invalid_argument,
                     .message = "'" + name + "' is not a valid " + component.slot + " policy",
                     .hint = "'nexa policy list' shows the roles of each policy",
                     .where = {}};
}

core::Result<void> check_live_policy_component(const PolicyComponent& component) {
  if (auto valid = check_policy_component(component); !valid) return valid;
  if (scheduler::parse_policy_set(component.text)->backfill->slurm_settings() == nullptr) return {};
  return core::make_error(core::ErrorCode::unsupported,
                          "the policy 'slurm' is for simulations only",
                          "on a Slurm cluster, sched/backfill does what it models");
}

}  // namespace nexa::formats
