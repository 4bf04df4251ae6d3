#pragma once

#include "daemon/api/call.hpp"
#include "protocol/health_reply.hpp"

namespace nexa::daemon {

/// Whether a restore has left tokens or agents suspended, and whether nexad would notice the next.
protocol::HealthCondition restore_condition(const EventSink& events);

void call_restore_confirm(Call&& call);

}  // namespace nexa::daemon
