#pragma once

#include <chrono>
#include <ctime>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"

namespace nexa::isolation {

/// What the descendants of this process do after a job's command has ended.
class RemainingWork {
 public:
  static constexpr timespec between_looks{.tv_sec = 0, .tv_nsec = 10'000'000};
  static constexpr std::chrono::seconds period{3};

  /// Each output is `+PATH` if it is compared, and otherwise `-PATH`.
  explicit RemainingWork(std::span<char*> outputs);

  /// Takes a look. False after a period in which they have mostly slept, and have changed no
  /// compared output.
  bool goes_on();

  /// Kills them, and says so. False if an output may be incomplete, or a command has not run.
  bool stop();

  /// After they have ended. At a time limit, this line tells the user why the job still ran.
  void report_wait() const;

 private:
  [[nodiscard]] bool is_compared(const std::string& path) const;
  [[nodiscard]] std::optional<std::string> changed_output() const;

  std::vector<core::JobOutput> outputs_;
  std::chrono::system_clock::time_point period_start_ = std::chrono::system_clock::now();
  int looks_ = 0;
  int busy_looks_ = 0;
  std::string awaited_;  ///< their names, once they have worked for a period
};

}  // namespace nexa::isolation
