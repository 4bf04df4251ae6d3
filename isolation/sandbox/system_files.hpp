#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/result.hpp"

// What the distribution's programs need outside /usr. These are allowlists: /etc and /var also hold
// the credentials of services, and some of those are readable by every user.

namespace nexa::isolation {

/// The configuration of language runtimes, libraries and tools that exists in `etc`, as paths
/// relative to it, sorted.
std::vector<std::string> software_config_in(const std::string& etc);

/// Mounts a directory on another one. False if that is not possible.
using MountDirectory = std::function<bool(const std::string& from, const std::string& to)>;

/// Copies `software_config_in(etc)` into the existing directory `target`. Leaves out whatever is
/// not readable by every user, even if the caller can read it. Links below the entries stay links.
/// A directory with nothing to leave out is offered to `mount` first, which is faster.
/// Errors: `io` if `target` cannot be written.
core::Result<void> copy_software_config(const std::string& etc, const std::string& target,
                                        const MountDirectory& mount);

/// The existing directories below /var that packages generate and their programs read: font caches,
/// TeX formats, package databases of compilers.
std::vector<std::string> software_data_directories();

/// The existing directories below /sys that describe processors and memory.
std::vector<std::string> topology_directories();

}  // namespace nexa::isolation
