#pragma once

#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "isolation/native/view.hpp"

namespace nexa::isolation::native {

inline std::vector<gid_t> current_groups() {
  std::vector<gid_t> groups(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0)));
  const int count = ::getgroups(static_cast<int>(groups.size()), groups.data());
  groups.resize(static_cast<std::size_t>(std::max(count, 0)));
  return groups;
}

/// For this thread alone, unlike glibc's setgroups(). The root of a user namespace can only keep
/// its groups.
inline bool take_groups(const std::vector<gid_t>& groups) {
  return ::syscall(SYS_setgroups, groups.size(), groups.data()) == 0 || current_groups() == groups;
}

/// Gives this thread alone the user's file privileges. It may still mount.
class ActingAs {
 public:
  explicit ActingAs(const JobUser& user) : groups_(current_groups()) {
    const bool has_groups = take_groups(user.groups);
    ::setfsgid(user.gid);
    ::setfsuid(user.uid);
    is_user_ = has_groups && static_cast<uid_t>(::setfsuid(user.uid)) == user.uid;
  }
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;
  ~ActingAs() {
    ::setfsuid(::geteuid());
    ::setfsgid(::getegid());
    take_groups(groups_);
  }
  [[nodiscard]] bool is_user() const { return is_user_; }

 private:
  std::vector<gid_t> groups_;
  bool is_user_ = false;
};

}  // namespace nexa::isolation::native
