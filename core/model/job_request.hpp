#pragma once

#include "core/model/job_description.hpp"
#include "core/request.hpp"
#include "core/time.hpp"

namespace nexa::core {

/// What a replica has, beyond its own limit, for hashing its outputs and handing them over, before
/// the engine takes it for lost. Executors end a job at its own limit themselves.
inline constexpr Duration hand_over_time = seconds(120);

/// What a job asks for, as the engine is told: a slot for each task. The tiers are still open.
Request request_of(const JobDescription& job);

}  // namespace nexa::core
