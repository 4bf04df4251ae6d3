#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::base {

struct SubprocessOptions {
  std::vector<std::string> arguments;  ///< the first is looked up in PATH
  int output = STDERR_FILENO;
  int errors = STDERR_FILENO;
  int passed_fd = -1;       ///< becomes `Subprocess::passed_as`
  std::string directory{};  ///< empty: that of this process
};

/// A process. Without a `handle`, do not signal it after waiting for it: its PID may be reused.
class Subprocess {
 public:
  /// The descriptor that a program finds `passed_fd` at.
  static constexpr int passed_as = 3;
  /// The result of `wait` if the system has discarded the status, as when SIGCHLD is ignored.
  static constexpr int status_lost = 256;

  /// Starts a program in a new session, with no input and default signal handling. The result has
  /// no `handle`, so this also works on kernels without pidfds. Errors: `not_found`, `io`.
  static core::Result<Subprocess> spawn(const SubprocessOptions& options);

  /// Starts a program in a session of its own, with nothing as its input, and with this process's
  /// standard error for what it prints. It gets `passed_fd`, and goes on when this process ends.
  /// Errors: `io`.
  static core::Result<Subprocess> start(const std::vector<std::string>& arguments, int passed_fd);
  /// A child of this process that another one has started for it. Errors: `io`.
  static core::Result<Subprocess> adopt(pid_t number);
  /// A process that is no child. Errors: `not_found` if there is none, `io`.
  static core::Result<Subprocess> find(pid_t number);

  /// Readable once it has ended.
  [[nodiscard]] int handle() const { return handle_.get(); }
  [[nodiscard]] pid_t number() const { return number_; }
  void signal(int number) const;
  /// Takes the end of an own child out of the system's table: its exit status, or -N where signal N
  /// killed it; 0 of a process that is no child.
  [[nodiscard]] int reap() const;
  /// Like `reap`, but nothing while the child runs.
  [[nodiscard]] std::optional<int> try_wait() const { return wait_with(true); }
  /// Blocks until the child has ended.
  int wait() const { return wait_with(false).value_or(status_lost); }
  /// Ends an own child, and waits for its end.
  void kill() const;

 private:
  Subprocess(pid_t number, FileDescriptor handle, bool is_child)
      : number_(number), handle_(std::move(handle)), is_child_(is_child) {}

  friend core::Result<Subprocess> run_in_child(const std::string& what,
                                               const std::function<int()>& work);
  [[nodiscard]] std::optional<int> wait_with(bool returns_at_once) const;

  pid_t number_;
  FileDescriptor handle_;
  bool is_child_;
};

/// Forks. The child exits with the result of `work`, without running destructors; an exception
/// aborts it. The result has no `handle`. `what` names the child in the error. Errors: `io`.
core::Result<Subprocess> run_in_child(const std::string& what, const std::function<int()>& work);

}  // namespace nexa::base
