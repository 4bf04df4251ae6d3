#pragma once

#include <cstdint>
#include <string>

#include <span>
#include "core/result.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/job_plan.hpp"
#include "daemon/state/node_record.hpp"

// What a cluster makes of a job before it takes it: rules, room and price.

namespace nexa::daemon {

/// What would become of a job now. Errors: `unsatisfiable` where no node, or too few apart, can
/// run it; `invalid_argument` for rules that cannot be kept; `not_found` for a tier, capability,
/// sponsor or job that it names; `refused` where it may cost more than its cap or than there is.
/// `where.file` is the JSON Pointer of what is to blame in the description. There has to be money
/// for so many `tasks`, each of which is a job as described.
core::Result<JobPlan> plan_job(const Cluster& cluster, const core::JobDescription& job,
                               const std::string& user, std::uint32_t tasks = 1);

/// Of the user, and of the sponsor unless that is empty.
ledger::Amount available_credits(const Cluster& cluster, const std::string& user,
                                 const std::string& sponsor);

/// What one such job reserves.
ledger::Amount maximum_cost(const core::JobDescription& job, const JobPlan& plan);

/// Whether the available and the `expected` credits cover so many such jobs. Errors: `refused`.
core::Result<void> check_balance(const Cluster& cluster, const core::JobDescription& job,
                                 const JobPlan& plan, const std::string& user, std::uint32_t tasks,
                                 ledger::Amount expected = 0);

/// Whether a job may be assigned to the node `name`. Errors: as of `plan_job`.
core::Result<void> check_provider(const Cluster& cluster, const std::string& name,
                                  const std::string& user, const JobPlan& plan);

/// Whether `cost` is within the user's cap. Errors: `refused`.
core::Result<void> check_price(const core::JobDescription& job, const JobPlan& plan,
                               ledger::Amount cost);

/// Whether enough of these nodes suit the job. Errors: `unsatisfiable`.
core::Result<void> check_room(std::span<const NodeRecord> nodes, const core::JobDescription& job,
                              const JobPlan& plan);

}  // namespace nexa::daemon
