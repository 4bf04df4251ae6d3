#pragma once

#include "core/result.hpp"
#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Up to release 0.4.0, events and records had the values of a job's `environment`. This moves them
/// to the job's file, writes a snapshot, and blanks them in the segments that are not archived.
/// After an error or a crash it can be repeated. Errors: `corrupt`, `io`.
core::Result<void> conceal_earlier_secrets(EventSink& events);

}  // namespace nexa::daemon
