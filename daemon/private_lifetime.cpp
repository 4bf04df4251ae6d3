#include "daemon/private_lifetime.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <thread>

#include "base/os/subprocess.hpp"
#include "protocol/private_locks.hpp"

namespace nexa::daemon {

core::Result<void> stop_when_unused(const std::string& state) {
  // Executors outlive nexad, and must not keep its lock.
  ::fcntl(base::Subprocess::passed_as, F_SETFD, FD_CLOEXEC);
  const std::string path = protocol::users_lock_of(state);
  // It stays open until the process exits.
  const int users = ::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
  if (users < 0) return base::system_error("open", path, errno);
  // The thread inherits this mask, so that signals stay with the event loop.
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &before);
  std::thread([users] {
    while (::flock(users, LOCK_EX) != 0 && errno == EINTR) {
    }
    ::kill(::getpid(), SIGTERM);
  }).detach();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return {};
}

}  // namespace nexa::daemon
