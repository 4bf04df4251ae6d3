#include "isolation/sandbox/init/remaining_work.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <set>
#include <system_error>

#include "base/os/process_family.hpp"
#include "formats/job/output_patterns.hpp"
#include "isolation/sandbox/pipes/background_command.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::system_clock;

std::string names_of(const std::vector<base::Descendant>& processes) {
  std::set<std::string> names;
  for (const base::Descendant& process : processes) names.insert(process.name);
  names.erase(pipes::helper_name);
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

/// A process may sleep now and write later, but a daemon says that nobody should wait for it. A
/// loop that was killed leaves its `sleep` behind.
bool has_more_to_run(const base::Descendant& process) {
  return !process.is_detached && process.name != pipes::helper_name && process.name != "sleep";
}

/// Unlike the modification time, no program can set it.
bool has_changed_since(const fs::path& path, Clock::time_point start) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 &&
         std::chrono::seconds(status.st_ctim.tv_sec) +
                 std::chrono::nanoseconds(status.st_ctim.tv_nsec) >
             start.time_since_epoch();
}

}  // namespace

RemainingWork::RemainingWork(std::span<char*> outputs) {
  for (const char* const word : outputs)
    outputs_.push_back({.path = word + 1, .compare = *word == '+'});
}

bool RemainingWork::goes_on() {
  const bool is_busy = base::has_busy_descendant();
  ++looks_;
  busy_looks_ += is_busy ? 1 : 0;
  if (Clock::now() - period_start_ < period) return true;
  // A monitor wakes up now and then.
  if (busy_looks_ * 4 < looks_ && !changed_output()) return is_busy;
  if (awaited_.empty()) {
    awaited_ = names_of(base::descendants());
    ::dprintf(STDERR_FILENO, "waiting for background processes: %s\n", awaited_.c_str());
  }
  period_start_ = Clock::now();
  looks_ = busy_looks_ = 0;
  return true;
}

bool RemainingWork::stop() {
  const std::vector<base::Descendant> processes = base::descendants();
  base::kill_descendants();
  std::optional<std::string> unfinished = changed_output();
  std::error_code ignored;
  const fs::path work = fs::current_path(ignored);
  for (const base::Descendant& process : processes) {
    for (const fs::path file : process.written_files) {
      if (const std::string name = file.lexically_relative(work); is_compared(name))
        unfinished = name;
    }
  }
  if (unfinished) {
    ::dprintf(STDERR_FILENO,
              "the output '%s' was still being written in the background (%s): wait for that "
              "command, or kill it\n",
              unfinished->c_str(), names_of(processes).c_str());
    return false;
  }
  const bool is_cut_short = std::ranges::any_of(processes, has_more_to_run);
  ::dprintf(STDERR_FILENO,
            is_cut_short
                ? "background commands had not finished (%s): wait for them, or kill them\n"
                : "killed idle background processes: %s\n",
            names_of(processes).c_str());
  return !is_cut_short;
}

void RemainingWork::report_wait() const {
  if (!awaited_.empty())
    ::dprintf(STDERR_FILENO, "waited for background processes: %s\n", awaited_.c_str());
}

bool RemainingWork::is_compared(const std::string& path) const {
  const auto output = formats::job::output_for(outputs_, path);
  return output && outputs_[output->index].compare;
}

std::optional<std::string> RemainingWork::changed_output() const {
  std::error_code error;
  fs::recursive_directory_iterator entry(".", fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    const std::string name = entry->path().lexically_normal();
    if (has_changed_since(name, period_start_) && is_compared(name)) return name;
  }
  return std::nullopt;
}

}  // namespace nexa::isolation
