#pragma once

#include <string>

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Whether a control job of the node is due and not yet submitted. Preparing one takes seconds, and
/// the validator answers each further request in that time with another job.
bool awaits_control_job(const Cluster& cluster, const NodeRecord& node);

/// Whether that control job is a requested screening, which serves a further request too.
bool awaits_screening(const Cluster& cluster, const NodeRecord& node);

/// Requests a screening on nexad's own behalf, unless the node awaits one.
core::Result<void> request_screening(EventSink& events, const NodeRecord& node,
                                     const std::string& reason);

}  // namespace nexa::daemon
