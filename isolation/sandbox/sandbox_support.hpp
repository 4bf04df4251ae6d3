#pragma once

#include <string>

namespace nexa::isolation {

/// What the kernel and bubblewrap offer for sandboxes.
struct SandboxSupport {
  std::string bwrap;  ///< its path; empty if it is not installed
  /// Without them, seccomp denies sockets.
  bool has_network_namespaces = true;
  /// Bubblewrap 0.8 or newer. Otherwise seccomp denies new user namespaces, and the size of a
  /// checker's `/tmp` is limited by a mount of our own.
  bool has_recent_bwrap = true;
  /// The kernel setting that forbids sandboxes and how to change it; empty if none is known.
  std::string obstacle;
};

/// Reads the kernel's settings below `proc`.
SandboxSupport find_sandbox_support(const std::string& bwrap, const std::string& proc);

/// This machine's. The first call must come before the process enters a user namespace, which hides
/// the limits of the outer one.
const SandboxSupport& sandbox_support();
/// Looks again. Not for a process with threads.
void renew_sandbox_support();

/// The hint for an error with which the kernel or bubblewrap refused a sandbox.
std::string sandbox_hint(const SandboxSupport& support, const std::string& error);

}  // namespace nexa::isolation
