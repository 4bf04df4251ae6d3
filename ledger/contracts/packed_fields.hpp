#pragma once

#include "core/storage/packed_fields.hpp"
#include "ledger/contracts/job_terms.hpp"

namespace nexa::core {

NEXA_PACKED(ledger::Usage, elapsed, core_time, gpu_time, gib_seconds);

}  // namespace nexa::core
