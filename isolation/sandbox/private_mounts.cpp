#include "isolation/sandbox/private_mounts.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <string>

#include "base/os/posix_file.hpp"

namespace nexa::isolation {

bool enter_user_namespace(uid_t user, gid_t group, int further) {
  const std::string users = std::to_string(user) + ' ' + std::to_string(::geteuid()) + " 1";
  const std::string groups = std::to_string(group) + ' ' + std::to_string(::getegid()) + " 1";
  if (::unshare(CLONE_NEWUSER | further) != 0) return false;
  // The files of a process that may not be dumped belong to root.
  const int dumpable = ::prctl(PR_GET_DUMPABLE);
  if (dumpable == 0 && ::prctl(PR_SET_DUMPABLE, 1) != 0) return false;
  const auto write_map = [](const char* path, const std::string& text) {
    const base::FileDescriptor file(::open(path, O_WRONLY | O_CLOEXEC));
    return file.is_open() && ::write(file.get(), text.data(), text.size()) == std::ssize(text);
  };
  const bool is_done = write_map("/proc/self/setgroups", "deny") &&
                       write_map("/proc/self/uid_map", users) &&
                       write_map("/proc/self/gid_map", groups);
  const int reason = errno;
  if (dumpable == 0) ::prctl(PR_SET_DUMPABLE, 0);
  errno = reason;
  return is_done;
}

bool enter_private_mounts() {
  const uid_t user = ::geteuid();
  const bool is_apart = user == 0 ? ::unshare(CLONE_NEWNS) == 0
                                  : enter_user_namespace(user, ::getegid(), CLONE_NEWNS);
  return is_apart && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

// glibc has these calls and their flags only from 2.36.
int copy_mount(int directory, const char* path, bool with_submounts) {
  constexpr unsigned clone = 1;
  constexpr unsigned recursive = 0x8000;
  const unsigned flags =
      clone | O_CLOEXEC | (*path == '\0' ? AT_EMPTY_PATH : 0U) | (with_submounts ? recursive : 0U);
  return static_cast<int>(::syscall(SYS_open_tree, directory, path, flags));
}

bool attach_mount(int copy, const char* target) {
  constexpr unsigned from_empty_path = 4;
  return ::syscall(SYS_move_mount, copy, "", AT_FDCWD, target, from_empty_path) == 0;
}

}  // namespace nexa::isolation
