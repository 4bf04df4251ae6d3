#pragma once

namespace nexa::daemon {

/// Sends the log to standard error, one line per message. Messages quote users and their jobs, so
/// control characters in them are replaced.
void start_log();

}  // namespace nexa::daemon
