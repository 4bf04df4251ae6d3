#include "simulator/run/simulated_job.hpp"

#include "coordinator/members.hpp"
#include "core/storage/packed_fields.hpp"

namespace nexa::core {

NEXA_PACKED(simulator::Answer, value, deviation, structure, variant);
NEXA_PACKED(simulator::SimulatedReplica, replica, node, run, answer, fate, handed_in, judged,
            purpose, start, end, nodes);
NEXA_PACKED(simulator::SimulatedJob, first_start, given, selected_by, accepted, decided, wrong,
            overlong, screened_cores);
NEXA_PACKABLE(simulator::SimulatedJob);

}  // namespace nexa::core
