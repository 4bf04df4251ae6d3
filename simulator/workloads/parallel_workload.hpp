#pragma once

#include <cstdint>

#include "core/model/workload.hpp"
#include "core/model/workload_model.hpp"

namespace nexa::simulator {

/// Jobs of `WorkloadKind::parallel` for `cores` cores, which do as much as `capacity` cores of
/// reference speed. A slot is a core anywhere. O(jobs).
core::Workload draw_parallel_workload(const core::WorkloadModel& model, std::uint64_t cores,
                                      double capacity, std::uint64_t seed);

}  // namespace nexa::simulator
