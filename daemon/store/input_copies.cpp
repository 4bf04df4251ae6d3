#include "daemon/store/input_copies.hpp"
#include "base/os/posix_file.hpp"
#include "daemon/store/input_room.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <utility>

namespace nexa::daemon {
namespace {

using core::Digest;
using core::ErrorCode;
using core::make_error;
using core::Result;

constexpr unsigned copying_threads = 4;
constexpr std::uint64_t largest_input = std::uint64_t{64} << 30;
constexpr std::chrono::seconds longest_wait_at_end{2};

/// Whether so many bytes more leave enough free beside them.
Result<void> check_disk(const std::string& folder, std::uint64_t bytes) {
  struct statvfs found {};
  if (::statvfs(folder.c_str(), &found) != 0) {
    return base::system_error("get the free space of", folder, errno);
  }
  const std::uint64_t free = std::uint64_t{found.f_bavail} * found.f_frsize;
  const std::uint64_t kept = bytes_kept_from_inputs(std::uint64_t{found.f_blocks} * found.f_frsize);
  if (free >= kept && free - kept >= bytes) return {};
  return make_error(
      ErrorCode::limit_exceeded,
      "not enough disk space on nexad's machine for this input: " + std::to_string(free >> 20) +
          " MiB are free, of which " + std::to_string(kept >> 20) + " MiB are reserved",
      "use a smaller input, or ask an administrator to free disk space");
}

}  // namespace

InputCopies::InputCopies(std::unique_ptr<base::Workers> workers, base::ContentCache cache)
    : workers_(std::move(workers)), cache_(std::move(cache)) {}

Result<std::unique_ptr<InputCopies>> InputCopies::create(base::Poller& poller,
                                                         base::ContentCache cache) {
  auto workers = base::Workers::create(poller, copying_threads);
  if (!workers) return workers.error();
  return std::unique_ptr<InputCopies>(new InputCopies(std::move(*workers), std::move(cache)));
}

InputCopies::~InputCopies() {
  progress_->stopping = true;
  const auto end = std::chrono::steady_clock::now() + longest_wait_at_end;
  while (progress_->running > 0 && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  // A thread that hangs in the kernel cannot be joined. It touches nothing that is gone by then,
  // and ends with the process.
  if (progress_->running > 0) static_cast<void>(workers_.release());
}

void InputCopies::add(const std::string& user, base::FileDescriptor from, Completion completion) {
  const auto [queue, is_first] = waiting_.try_emplace(user);
  queue->second.push_back({.from = std::move(from), .completion = std::move(completion)});
  if (is_first) start_next(user);
}

void InputCopies::start_next(const std::string& user) {
  const auto queue = waiting_.find(user);
  if (queue->second.empty()) {
    waiting_.erase(queue);
    return;
  }
  struct Running {
    Copy copy;
    std::optional<Result<Digest>> digest;
  };
  const auto running =
      std::make_shared<Running>(Running{std::move(queue->second.front()), std::nullopt});
  queue->second.pop_front();
  const auto work = [running, cache = cache_, progress = progress_] {
    ++progress->running;
    const auto may_go_on = [&](std::uint64_t bytes) -> Result<void> {
      if (progress->stopping) return make_error(ErrorCode::unreachable, "nexad is shutting down");
      return check_disk(cache.folder(), bytes);
    };
    running->digest = cache.add(running->copy.from, largest_input, {}, may_go_on);
    // Closing may hang just as reading.
    running->copy.from.reset(-1);
    --progress->running;
  };
  workers_->run(work, [this, user, running] {
    running->copy.completion(*running->digest);
    start_next(user);
  });
}

}  // namespace nexa::daemon
