#pragma once

#include <chrono>
#include <map>
#include <string>

namespace nexa::cli {

/// Prints on standard error why a command waits, once the reason has lasted for 10 seconds.
class WaitNotices {
 public:
  /// The line is `subject` followed by `reason`. An empty reason means that nothing is in the way.
  void update(const std::string& subject, const std::string& reason);

 private:
  struct Notice {
    std::string reason;
    std::chrono::steady_clock::time_point due;
  };
  std::map<std::string, Notice> notices_;
};

}  // namespace nexa::cli
