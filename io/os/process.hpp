#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "core/result.hpp"
#include "io/os/posix_file.hpp"

namespace nexa::io {

/// A process by a handle, which never means another one that got its number later.
class Process {
 public:
  /// The descriptor that a program finds `passed_fd` at.
  static constexpr int passed_as = 3;

  /// Starts a program in a session of its own, with nothing as its input, and with this process's
  /// standard error for what it prints. It gets `passed_fd`, and goes on when this process ends.
  /// Errors: `io`.
  static core::Result<Process> start(const std::vector<std::string>& arguments, int passed_fd);
  /// A child of this process that another one has started for it. Errors: `io`.
  static core::Result<Process> adopt(pid_t number);
  /// A process that is no child. Errors: `not_found` if there is none, `io`.
  static core::Result<Process> find(pid_t number);

  /// Readable once it has ended.
  [[nodiscard]] int handle() const { return handle_.get(); }
  [[nodiscard]] pid_t number() const { return number_; }
  void signal(int number) const;
  /// Takes the end of an own child out of the system's table: its exit status, or -N where signal N
  /// killed it; 0 of a process that is no child.
  [[nodiscard]] int reap() const;
  /// Ends an own child, and waits for its end.
  void kill() const;

 private:
  Process(pid_t number, FileDescriptor handle, bool is_child)
      : number_(number), handle_(std::move(handle)), is_child_(is_child) {}

  pid_t number_;
  FileDescriptor handle_;
  bool is_child_;
};

}  // namespace nexa::io
