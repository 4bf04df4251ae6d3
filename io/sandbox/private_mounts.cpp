#include "io/sandbox/private_mounts.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <string>

#include "io/os/posix_file.hpp"

namespace nexa::io {
namespace {

/// The user and group of this process keep their numbers in its new user namespace.
bool map_own_user(uid_t user, gid_t group) {
  // The files of a process that may not be dumped belong to root.
  const int dumpable = ::prctl(PR_GET_DUMPABLE);
  if (dumpable == 0 && ::prctl(PR_SET_DUMPABLE, 1) != 0) return false;
  const std::string users = std::to_string(user);
  const std::string groups = std::to_string(group);
  const auto write_map = [](const char* path, const std::string& text) {
    const FileDescriptor file(::open(path, O_WRONLY | O_CLOEXEC));
    return file.is_open() && ::write(file.get(), text.data(), text.size()) == std::ssize(text);
  };
  const bool is_done = write_map("/proc/self/setgroups", "deny") &&
                       write_map("/proc/self/uid_map", users + ' ' + users + " 1") &&
                       write_map("/proc/self/gid_map", groups + ' ' + groups + " 1");
  const int reason = errno;
  if (dumpable == 0) ::prctl(PR_SET_DUMPABLE, 0);
  errno = reason;
  return is_done;
}

}  // namespace

bool enter_private_mounts() {
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  if (::unshare(user == 0 ? CLONE_NEWNS : CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
  if (user != 0 && !map_own_user(user, group)) return false;
  return ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

}  // namespace nexa::io
