#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace nexa::daemon {

/// The processes that have sent one agent's heartbeats. After a restart the old process is gone for
/// good, so one that returns shows that two are running, as on a cloned machine.
class ProcessHistory {
 public:
  /// `process` is empty for an agent up to release 0.3.0.
  void note(const std::string& process, core::Time now) {
    constexpr std::size_t most_processes = 8;
    if (process.empty() || (!processes_.empty() && processes_.back() == process)) return;
    // One return may be a request that was delayed in the network.
    if (std::erase(processes_, process) != 0) {
      if (now - returned_ < memory) shared_ = now;
      returned_ = now;
    }
    if (processes_.size() == most_processes) processes_.erase(processes_.begin());
    processes_.push_back(process);
  }
  [[nodiscard]] bool is_shared(core::Time now) const { return now - shared_ < memory; }

 private:
  static constexpr core::Duration memory = core::seconds(600);

  std::vector<std::string> processes_;  ///< the latest last
  core::Time returned_{};
  core::Time shared_{};
};

}  // namespace nexa::daemon
