#pragma once

namespace nexa::pipes {

/// Whether a writer of this process's latest pipeline has failed.
void note_failed_writer(bool has_failed);

/// In the script's own process, exits with 1 if the shell has dropped the failure of a pipe.
void exit_if_failure_was_dropped();

}  // namespace nexa::pipes
