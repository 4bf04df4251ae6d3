#pragma once

#include "core/packed_fields.hpp"
#include "ledger/job_terms.hpp"

namespace nexa::core {

NEXA_PACKED(ledger::Usage, elapsed, core_time, gpu_time, gib_seconds);

}  // namespace nexa::core
