#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/time.hpp"

namespace nexa::worker {

/// When an agent considers its machine idle.
struct IdleRule {
  core::Duration after{};               ///< without use; zero: it takes work at any time
  std::uint32_t load_millicores = 500;  ///< of processes that are not niced; more is use
  friend bool operator==(const IdleRule&, const IdleRule&) = default;
};

struct UseSample {
  core::Time time{};
  core::Duration user_time{};  ///< of all processes that are not niced, without this one
  core::Time last_input{};     ///< on any terminal
};

/// Replicas are niced, so they do not count. `root` is the file system with /proc and /dev.
UseSample sample_machine_use(const std::string& root = {});

/// Follows the samples of a machine. It counts as in use at first.
class MachineUse {
 public:
  void add(const UseSample& sample, const IdleRule& rule);

  [[nodiscard]] bool is_idle() const { return is_idle_; }
  /// Whether the last sample has shown use.
  [[nodiscard]] bool is_active() const { return is_active_; }
  /// Whether use has gone on for as long as the rule demands idleness.
  [[nodiscard]] bool is_reclaimed() const { return is_reclaimed_; }

 private:
  std::optional<UseSample> last_;
  core::Time used_since_{};
  core::Time last_use_{};
  bool is_idle_ = false;
  bool is_active_ = false;
  bool is_reclaimed_ = false;
};

}  // namespace nexa::worker
