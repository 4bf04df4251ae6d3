#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::base {

/// Whoever answers requests, several at the same time.
class Workforce {
 public:
  struct Answer {
    std::uint64_t id = 0;
    std::string text;     ///< what was answered
    std::string problem;  ///< why nothing was, for a person
  };

  Workforce() = default;
  Workforce(const Workforce&) = delete;
  Workforce& operator=(const Workforce&) = delete;
  virtual ~Workforce() = default;

  /// How many requests can be made now.
  [[nodiscard]] virtual std::size_t idle() const = 0;
  /// Makes a request of up to some 100 KB; somebody must be idle. Errors: `io`.
  virtual core::Result<void> ask(std::uint64_t id, const std::string& request) = 0;
  /// What was answered meanwhile, after waiting for so long at most.
  virtual std::vector<Answer> wait(std::chrono::microseconds most) = 0;
};

}  // namespace nexa::base
