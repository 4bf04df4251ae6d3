#pragma once

#include "core/result.hpp"
#include "formats/config/policy_text.hpp"

namespace nexa::formats {

/// Whether the parts of a policy text are known to the scheduler, fit the extension point at which
/// they stand, and go together. For `check_policy`.
core::Result<void> check_policy_component(const PolicyComponent& component);

/// The same for a real cluster, where the policy `slurm` is refused.
core::Result<void> check_live_policy_component(const PolicyComponent& component);

}  // namespace nexa::formats
