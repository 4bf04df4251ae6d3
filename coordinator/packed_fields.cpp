#include "ledger/contracts/packed_fields.hpp"

#include "coordinator/contracts.hpp"
#include "coordinator/paid_job.hpp"

namespace nexa::core {

NEXA_PACKED(FaultDomain, kind, id);
NEXA_PACKED(Resources, cores, gpus, memory_kib);
NEXA_PACKED(Request, slots, per_slot, tiers, gpu_type, sharing, min_trust, host_class, batch_class,
            gpu_memory_mib, ignores_scores, max_price);
NEXA_PACKED(Job, id, user, submit, time_limit, request);
NEXA_PACKED(coordinator::WantedReplica, replica, request, avoid, purpose);
NEXA_PACKED(coordinator::Task, id, replica, running, purpose);
NEXA_PACKED(coordinator::Place, replica, nodes, came_to_nothing);
NEXA_PACKED(coordinator::Contract, job, arrival, distinct, wanted, tasks, placed, started);
NEXA_PACKABLE(coordinator::Contract);

NEXA_PACKED(coordinator::ReplicaUse, tier, usage, ending, work, held, owner, speed_permille,
            price_ppm, is_paid_by_time);
NEXA_PACKED(coordinator::JobDecision, outcome, why);
NEXA_PACKED(coordinator::PaidCopy, replica, node, trusted, after_verdict, booked, state, use,
            was_alone, was_unusual, quality, valid_in_a_row, work);
NEXA_PACKED(coordinator::PaidJob, copies, decision, canonical, basis, unverified, family,
            most_work);
NEXA_PACKABLE(coordinator::PaidJob);

}  // namespace nexa::core
