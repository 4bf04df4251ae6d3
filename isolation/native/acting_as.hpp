#pragma once

#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "isolation/native/view.hpp"

namespace nexa::isolation::native {

/// Gives this thread alone the user's file privileges. It may still mount.
class ActingAs {
 public:
  explicit ActingAs(const JobUser& user)
      : groups_(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0))) {
    const int count = ::getgroups(static_cast<int>(groups_.size()), groups_.data());
    groups_.resize(static_cast<std::size_t>(std::max(count, 0)));
    // glibc's setgroups() would change all threads.
    const bool has_groups = ::syscall(SYS_setgroups, user.groups.size(), user.groups.data()) == 0;
    ::setfsgid(user.gid);
    ::setfsuid(user.uid);
    is_user_ = has_groups && static_cast<uid_t>(::setfsuid(user.uid)) == user.uid;
  }
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;
  ~ActingAs() {
    ::setfsuid(::geteuid());
    ::setfsgid(::getegid());
    ::syscall(SYS_setgroups, groups_.size(), groups_.data());
  }
  [[nodiscard]] bool is_user() const { return is_user_; }

 private:
  std::vector<gid_t> groups_;
  bool is_user_ = false;
};

}  // namespace nexa::isolation::native
