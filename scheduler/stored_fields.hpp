#pragma once

#include "core/stored_fields.hpp"
#include "scheduler/coordinator.hpp"
#include "scheduler/paymaster.hpp"
#include "scheduler/verdict_notes.hpp"

namespace nexa::core {

// Each is written after a step, and read into a new one with the same configuration.

/// It decides as the written one does after `rebuild_engine`.
NEXA_STORED_BY_HAND(scheduler::Coordinator);
NEXA_STORED_BY_HAND(scheduler::Paymaster);
NEXA_STORED_BY_HAND(scheduler::VerdictNotes);

}  // namespace nexa::core
