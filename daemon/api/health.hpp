#pragma once

#include <nlohmann/json.hpp>
#include <vector>

#include "daemon/api/call.hpp"
#include "protocol/health_reply.hpp"

namespace nexa::daemon {

/// The one list that `nexa doctor`, `nexa explain`, the dashboard and the metrics show.
std::vector<protocol::HealthCondition> health_of(const Call& call);
/// An object with the member `conditions`.
nlohmann::ordered_json health_json(const Call& call);

}  // namespace nexa::daemon
