#pragma once

#include "coordinator/contracts.hpp"
#include "coordinator/paid_job.hpp"
#include "ledger/contracts/members.hpp"
#include "scheduler/command.hpp"

namespace nexa::core {

NEXA_MEMBERS(scheduler::NodeShare, nodes, slots_per_node);
NEXA_MEMBERS(coordinator::WantedReplica, replica, request, avoid, purpose);
NEXA_MEMBERS(coordinator::Task, id, replica, running, purpose);
NEXA_MEMBERS(coordinator::Place, replica, nodes, came_to_nothing, timed_out, started, took, slots);
NEXA_MEMBERS(coordinator::Contract, job, arrival, distinct, wanted, tasks, placed, started, family,
             run_limit, min_speed);
NEXA_MEMBERS(coordinator::OwnerCores, owner, cores);
NEXA_MEMBERS(coordinator::ReplicaUse, tier, usage, ending, work, held, owner, speed_permille,
             price_ppm, is_paid_by_time, slowest_speed_ppm, owners);
NEXA_MEMBERS(coordinator::JobDecision, outcome, why);
NEXA_MEMBERS(coordinator::PaidCopy, replica, node, trusted, after_verdict, booked, state, use,
             was_alone, was_unusual, quality, valid_in_a_row, work, is_apart);
NEXA_MEMBERS(coordinator::PaidJob, copies, decision, canonical, basis, unverified, family,
             most_work);

}  // namespace nexa::core
