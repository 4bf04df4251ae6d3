#pragma once

#include <sys/types.h>

namespace nexa::isolation {

/// Moves this single-threaded process into a new user namespace, in which its user and group have
/// these numbers, and into the `further` namespaces. False with errno.
bool enter_user_namespace(uid_t user, gid_t group, int further = 0);

/// Moves this single-threaded process into a mount namespace of its own, from which no mount
/// propagates. Unless it is root, it also enters a user namespace, with the same user and group.
/// False with errno.
bool enter_private_mounts();

/// A descriptor of a detached copy of the mount at `path`, or at `directory` if that is empty; -1
/// with errno.
int copy_mount(int directory, const char* path, bool with_submounts);

/// Mounts such a copy. False with errno.
bool attach_mount(int copy, const char* target);

}  // namespace nexa::isolation
