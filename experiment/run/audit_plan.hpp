#pragma once

#include <cstdint>

#include "validator/config.hpp"

namespace nexa::experiment {

/// What an operator accepts, and expects of the mesh.
struct AuditGoal {
  double error_rate = 0;  ///< share of accepted results that stay wrong
  double hostile = 0.2;   ///< share of the nodes
  std::uint64_t results_per_node = 0;
};

struct AuditPlan {
  bool is_reachable = false;  ///< by checking a share of the results
  double check_rate = 0;      ///< of an established node's results: audits and spot checks
  std::uint32_t audit_min_ppm = 0;
  double replicas_per_job = 0;  ///< over a node's lifetime, with its checks as a newcomer
  double error_rate = 0;        ///< that this gives at the worst lie rate
};

/// The lowest audit rate that meets the goal, with the other settings of `config`.
AuditPlan plan_audits(const AuditGoal& goal, const validator::ValidatorConfig& config);

}  // namespace nexa::experiment
