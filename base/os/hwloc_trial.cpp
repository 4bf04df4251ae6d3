#include "base/os/hwloc_trial.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/os/subprocess.hpp"

namespace nexa::base {

namespace {

constexpr unsigned time_limit_s = 20;
constexpr int passed_code = 0;
constexpr int failed_code = 42;  // sanitizers and abort handlers use other codes

/// An unhandled exception ends the child as well, which the parent sees as a crash.
int try_silently(const std::function<bool()>& work) {
  const int null_device = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (null_device >= 0) {
    dup2(null_device, STDOUT_FILENO);
    dup2(null_device, STDERR_FILENO);
  }
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  for (const int number : {SIGSEGV, SIGBUS, SIGABRT, SIGALRM, SIGFPE}) signal(number, SIG_DFL);
  alarm(time_limit_s);
  return work() ? passed_code : failed_code;
}

}  // namespace

Trial try_in_child(const std::function<bool()>& work) {
  const auto child = run_in_child("a trial", [&work] { return try_silently(work); });
  const int status = child ? child->wait() : Subprocess::status_lost;
  if (status == Subprocess::status_lost) return Trial::impossible;
  if (status == passed_code) return Trial::passed;
  if (status == failed_code) return Trial::failed;
  return status == -SIGALRM ? Trial::timed_out : Trial::crashed;
}

}  // namespace nexa::base
