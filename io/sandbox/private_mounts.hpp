#pragma once

namespace nexa::io {

/// Moves this single-threaded process into a mount namespace of its own, from which no mount
/// propagates. Unless it is root, it also enters a user namespace, with the same user and group.
/// False with errno.
bool enter_private_mounts();

}  // namespace nexa::io
