#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "base/os/workforce.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Processes that answer requests, each one at a time. They share the memory that there was when
/// they began, and what crashes one of them costs its request alone: another takes its place.
class WorkerProcesses final : public Workforce {
 public:
  /// Runs in a worker.
  using Handler = std::function<std::string(std::string_view request)>;

  /// `handler` must outlive this. No threads may run when this is made or a worker ends.
  WorkerProcesses(std::size_t count, const Handler& handler);
  /// Ends all of them, whatever they do.
  ~WorkerProcesses() override;

  /// Starts all of them now, not when they are needed. Errors: `io`.
  core::Result<void> start_all();
  /// Sends a signal to those that work on a request.
  void signal_busy(int number) const;

  [[nodiscard]] std::size_t idle() const override;
  core::Result<void> ask(std::uint64_t id, const std::string& request) override;
  std::vector<Answer> wait(std::chrono::microseconds most) override;

 private:
  struct Worker {
    std::optional<Subprocess> process;
    FileDescriptor socket;
    std::optional<std::uint64_t> busy_with;
  };

  core::Result<void> start(Worker& worker);
  void serve(int socket) const;

  const Handler& handler_;
  std::vector<Worker> workers_;
};

}  // namespace nexa::base
