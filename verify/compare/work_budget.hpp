#pragma once

#include <cstdint>
#include <ctime>

namespace nexa::verify::compare {

/// Limits the processor time of work whose cost a submitter controls, such as matching patterns.
/// Processor time does not depend on the load of the machine.
class WorkBudget {
 public:
  explicit WorkBudget(std::uint64_t seconds)
      : end_(std::clock() + static_cast<std::clock_t>(seconds) * CLOCKS_PER_SEC) {}

  /// Accounts for `bytes` of input. False once the time is used up.
  bool spend(std::uint64_t bytes) {
    constexpr std::uint64_t bytes_between_checks = 64 << 10;
    unchecked_ += bytes;
    if (unchecked_ >= bytes_between_checks) {
      unchecked_ = 0;
      used_up_ = std::clock() >= end_;
    }
    return !used_up_;
  }
  [[nodiscard]] bool is_used_up() const { return used_up_; }

 private:
  std::clock_t end_;
  std::uint64_t unchecked_ = 0;
  bool used_up_ = false;
};

}  // namespace nexa::verify::compare
