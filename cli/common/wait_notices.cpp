#include "cli/common/wait_notices.hpp"

#include <fmt/format.h>

#include "cli/common/answer.hpp"

namespace nexa::cli {

void WaitNotices::update(const std::string& subject, const std::string& reason) {
  const auto now = std::chrono::steady_clock::now();
  Notice& notice = notices_[subject];
  if (notice.reason != reason) notice = {reason, now + std::chrono::seconds(10)};
  if (reason.empty() || now < notice.due) return;
  notice.due = std::chrono::steady_clock::time_point::max();
  fmt::print(stderr, "nexa: {} {}\n", subject, shown(reason));
}

}  // namespace nexa::cli
