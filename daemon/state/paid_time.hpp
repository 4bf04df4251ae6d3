#pragma once

#include <algorithm>
#include <cstdint>

#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

/// The run time that a replica which leaves its node at `left` is paid for. It is measured here,
/// and is not what a node says of itself.
inline core::Duration paid_time(const JobRecord& job, const ReplicaRecord& replica,
                                bool is_on_agent, core::Time left) {
  // Nobody pays for what a replica does after the verdict that has ended it.
  const bool was_ended = replica.stopped && job.decided && replica.started < job.decided->time;
  const core::Duration elapsed =
      (was_ended ? std::min(left, job.decided->time) : left) - replica.started;
  if (!is_on_agent) return elapsed;
  // An agent is paid only as far as its heartbeats prove that it ran.
  return std::min(elapsed,
                  core::seconds(static_cast<std::int64_t>(replica.word ? replica.tick + 1 : 0)));
}

}  // namespace nexa::daemon
