#pragma once

#include <atomic>
#include <functional>
#include <nlohmann/json.hpp>

#include "worker/agent/agent_replica.hpp"

namespace nexa::worker {

/// Sends heartbeats and runs the replicas that nexad answers them with, until `stop` is set. It
/// follows changes of `agent.json`, and keeps trying while nexad cannot be reached. `report` gets
/// what `status.json` holds, after each heartbeat.
///
/// Errors: `refused` once its key is not accepted; those of `AgentHome`.
core::Result<void> run_agent(AgentContext& context, const std::atomic<bool>& stop,
                             const std::function<void(const nlohmann::ordered_json&)>& report);

}  // namespace nexa::worker
