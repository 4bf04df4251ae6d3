#pragma once

#include <string>

// The files in a private nexad's state directory by which commands share it. All are locked with
// flock, so the kernel releases those of a process that is killed.

namespace nexa::protocol {

/// Each command holds it shared while it uses the nexad. Whoever gets it exclusively has seen the
/// last user go, and stops the nexad; new users wait until then.
inline std::string users_lock_of(const std::string& state) {
  return state + "/users.lock";
}

/// The nexad holds it until it has exited. It inherits it from the command that starts it, as
/// `base::Subprocess::passed_as`.
inline std::string daemon_lock_of(const std::string& state) {
  return state + "/run.lock";
}

/// A command holds it while it starts or joins the nexad, and edits the cluster file.
inline std::string joining_lock_of(const std::string& state) {
  return state + "/join.lock";
}

}  // namespace nexa::protocol
