#pragma once

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Requests the retest of a node that nexad has drained in Slurm.
///
/// Any other control job of the node is cancelled. A node has one at a time, and on a drained node
/// only a retest can start.
core::Result<void> start_retest(EventSink& events, const NodeRecord& node);

}  // namespace nexa::daemon
