// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/step_view.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

namespace nexa::slurm {
namespace {

namespace fs = std::filesystem;

constexpr const char* own_namespace = "/proc/thread-self/ns/mnt";

ino_t namespace_id() {
  struct stat status {};
  return ::stat(own_namespace, &status) == 0 ? status.st_ino : 0;
}

/// SlurmdSpoolDir, where the MPI plugins keep their files. slurmstepd listens on a socket there.
std::string spool_directory() {
  constexpr int most_descriptors = 256;
  for (int file = 0; file < most_descriptors; ++file) {
    sockaddr_un address{};
    socklen_t size = sizeof address - 1;
    const bool is_named = ::getsockname(file, reinterpret_cast<sockaddr*>(&address), &size) == 0 &&
                          address.sun_family == AF_UNIX && address.sun_path[0] == '/';
    int listens = 0;
    size = sizeof listens;
    if (is_named && ::getsockopt(file, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) == 0 &&
        listens) {
      std::error_code ignored;
      return fs::canonical(fs::path(address.sun_path).parent_path(), ignored);
    }
  }
  return {};
}

}  // namespace

StepView::StepView(io::native::View view, io::native::JobUser user, std::string scratch)
    : view_(std::move(view)),
      user_(std::move(user)),
      scratch_(std::move(scratch)),
      spool_(spool_directory()) {}

core::Result<void> StepView::enter() {
  outside_.reset(::open(own_namespace, O_RDONLY | O_CLOEXEC));
  if (!outside_.is_open()) return io::system_error("open", own_namespace, errno);
  auto entered = io::native::enter_view(view_, user_, scratch_, spool_);
  inside_ = namespace_id();
  if (!entered) leave();
  return entered;
}

void StepView::leave() {
  if (!outside_.is_open()) return;
  std::error_code ignored;
  const fs::path directory = fs::current_path(ignored);
  // setns() refuses a thread that shares its root with the threads that it has started since.
  if (::unshare(CLONE_FS) == 0) ::setns(outside_.get(), CLONE_NEWNS);
  fs::current_path(directory, ignored);
  outside_.reset(-1);
}

core::Result<void> StepView::ensure_in_task() {
  if (namespace_id() == inside_) return {};
  std::error_code ignored;
  const fs::path directory = fs::current_path(ignored);
  auto entered = io::native::enter_view(view_, user_, scratch_, spool_);
  fs::current_path(directory, ignored);
  return entered;
}

}  // namespace nexa::slurm
