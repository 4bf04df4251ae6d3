#pragma once

#include <functional>

#include "daemon/log/log_segment.hpp"
#include "daemon/state/cluster_fact.hpp"

namespace nexa::daemon {

/// Returns whether it has changed the event. It may see an event twice.
using EventEdit = std::function<bool(ClusterFact& event)>;

/// Replaces a closed segment of an earlier format atomically by one of the current format, if
/// `edit` changes any event. No snapshot may have its position in the segment. Errors:
/// `corrupt`, `io`.
core::Result<void> edit_segment(const LogSegment& segment, const EventEdit& edit);

}  // namespace nexa::daemon
