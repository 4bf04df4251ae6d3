#include "worker/agent/machine_use.hpp"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

namespace nexa::worker {
namespace {

/// As `w` finds it: a terminal's access time is that of its last input.
core::Time last_terminal_input(const std::string& root) {
  core::Time last{};
  const auto look_at = [&](const std::string& path) {
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) return;
    last = std::max(last, core::Time{core::seconds(status.st_atim.tv_sec)});
  };
  std::error_code error;
  for (std::filesystem::directory_iterator at(root + "/dev/pts", error), end; !error && at != end;
       at.increment(error)) {
    if (at->path().filename() != "ptmx") look_at(at->path());
  }
  constexpr int consoles = 12;
  for (int number = 1; number <= consoles; ++number) {
    look_at(root + "/dev/tty" + std::to_string(number));
  }
  return last;
}

}  // namespace

UseSample sample_machine_use(const std::string& root) {
  std::string label;
  std::int64_t ticks = 0;
  std::ifstream(root + "/proc/stat") >> label >> ticks;
  rusage own{};
  ::getrusage(RUSAGE_SELF, &own);
  return {.time = core::Time{std::chrono::duration_cast<core::Duration>(
              std::chrono::system_clock::now().time_since_epoch())},
          .user_time = core::seconds(1) / ::sysconf(_SC_CLK_TCK) * ticks -
                       core::seconds(own.ru_utime.tv_sec) - core::Duration{own.ru_utime.tv_usec},
          .last_input = last_terminal_input(root)};
}

void MachineUse::add(const UseSample& sample, const IdleRule& rule) {
  const std::optional<UseSample> before = std::exchange(last_, sample);
  if (!before || sample.time < before->time) used_since_ = last_use_ = sample.time;
  is_active_ = before && (sample.last_input > before->last_input ||
                          (sample.user_time - before->user_time) * 1000 >
                              (sample.time - before->time) * std::int64_t{rule.load_millicores});
  if (is_active_ && is_idle_) used_since_ = sample.time;
  if (is_active_) last_use_ = sample.time;
  is_idle_ = !is_active_ && sample.time - last_use_ >= rule.after;
  is_reclaimed_ = is_active_ && sample.time - used_since_ >= rule.after;
}

}  // namespace nexa::worker
