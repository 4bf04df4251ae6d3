#pragma once

#include <nlohmann/json.hpp>

#include "daemon/api/call.hpp"
#include "daemon/state/cluster.hpp"

// Who sees the values of a job's `environment`.

namespace nexa::daemon {

/// Only its submitter does, and not with a token that may only read.
bool may_see_values(const Caller& caller, const JobRecord& job);

/// The variables for anybody who may see the job. Only the parameters of a task have values.
nlohmann::ordered_json hidden_environment(const Cluster& cluster, const JobRecord& job);

/// The same for the caller, with the values if they are stored and the caller may see them.
nlohmann::ordered_json shown_environment(const Call& call, const JobRecord& job);

}  // namespace nexa::daemon
