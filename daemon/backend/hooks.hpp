#pragma once

#include <string>
#include <vector>

#include "base/os/subprocess.hpp"
#include "core/time.hpp"

namespace nexa::daemon {

/// Runs an administrator's notification programs without waiting for them. Failures are logged.
class Hooks {
 public:
  void start(const std::vector<std::string>& words, core::Time now);
  /// Reaps those that have ended, and kills those that have run for a minute.
  void collect(core::Time now);
  [[nodiscard]] bool is_running() const { return !running_.empty(); }

 private:
  struct Running {
    base::Subprocess process;
    std::string program;
    core::Time deadline{};
  };

  std::vector<Running> running_;
};

}  // namespace nexa::daemon
