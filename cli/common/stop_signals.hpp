#pragma once

#include <atomic>

namespace nexa::cli {

/// SIGINT and SIGTERM ask a long command to stop and keep what it has; a second one ends the
/// process at once. SIGUSR1 asks for a line on how far it has come.
class StopSignals {
 public:
  /// From now on the process stops as described, and a file that may not grow is an error of the
  /// write instead of the end of the process. May be called more than once.
  static void install();
  /// The same, but further signals say no more than the first, also after a later `install`.
  static void install_for_repeats();

  /// Set by a signal, or by a command that cannot go on, for example when the disk is full.
  static std::atomic<bool>& stop_wanted();
  /// The signal that asked to stop, or 0.
  static int signal_received();
  /// True once after each SIGUSR1.
  static bool take_status_request();
};

}  // namespace nexa::cli
