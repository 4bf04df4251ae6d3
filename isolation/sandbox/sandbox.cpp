#include "isolation/sandbox/sandbox.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <utility>

#include "base/os/process_family.hpp"
#include "isolation/sandbox/sandbox_arguments.hpp"
#include "isolation/sandbox/sandbox_process.hpp"
#include "isolation/sandbox/sandbox_support.hpp"
#include "isolation/sandbox/system_call_filter.hpp"

namespace nexa::isolation {

namespace {

using core::Error;
using core::Result;
using Clock = std::chrono::steady_clock;

Error not_executable(const std::string& reason) {
  return sandbox_unsupported(
      "cannot execute the program" + reason,
      "it must be a binary for this architecture, or a script that starts with "
      "#! and the path of an interpreter under /usr");
}

/// What is neither a script nor a program would be taken for a script of the shell.
bool looks_executable(core::Bytes program) {
  const auto starts_with = [&](std::string_view mark) {
    return program.size() >= mark.size() && std::equal(mark.begin(), mark.end(), program.begin());
  };
  return starts_with("#!") || starts_with("\x7f\x45LF");
}

/// Watches a sandbox whose program says little.
class Watch {
 public:
  Watch(SandboxProcess sandbox, const SandboxRun& run, Clock::time_point deadline)
      : sandbox_(std::move(sandbox)),
        limits_(run.limits),
        take_output_(run.take_output),
        deadline_(deadline) {}

  /// Reads what the program says until all of its processes have ended, by themselves or not.
  void run() {
    std::array<pollfd, 3> polled{{{sandbox_.output(), POLLIN, 0},
                                  {sandbox_.errors(), POLLIN, 0},
                                  {sandbox_.status(), POLLIN, 0}}};
    while (std::any_of(polled.begin(), polled.end(), [](const pollfd& p) { return p.fd >= 0; })) {
      const auto left =
          std::chrono::duration_cast<std::chrono::milliseconds>(deadline_ - Clock::now()).count();
      const auto wait = static_cast<int>(std::clamp<long long>(left + 1, 0, between_looks.count()));
      const int ready = ::poll(polled.data(), polled.size(), wait);
      if (ready < 0 && errno != EINTR) break;
      if (Clock::now() >= deadline_) {
        if (killed_) break;
        kill(SandboxEnd::wall_limit);
      }
      look_at_memory();
      if (ready <= 0) continue;
      if (polled[0].revents != 0 && !read_some(polled[0].fd, outcome_.output)) polled[0].fd = -1;
      if (polled[1].revents != 0 && !read_some(polled[1].fd, outcome_.errors)) polled[1].fd = -1;
      if (polled[2].revents != 0 && !sandbox_.read_status()) polled[2].fd = -1;
    }
    sandbox_.wait();
  }

  Result<SandboxOutcome> result() {
    if (killed_) return std::move(outcome_);
    const auto code = sandbox_.exit_code();
    if (!sandbox_.is_started() || !code || outcome_.errors.starts_with("bwrap: ")) {
      return sandbox_.not_started(outcome_.errors, "the results",
                                  "root's checkers run as 'nobody': make the results "
                                  "world-readable, or compare them as an unprivileged user");
    }
    if ((*code == 126 || *code == 127) && outcome_.errors.starts_with(sandbox_launcher)) {
      return not_executable(": " + outcome_.errors.substr(0, outcome_.errors.find('\n')));
    }
    outcome_.exit_code = *code;
    return std::move(outcome_);
  }

 private:
  static constexpr std::chrono::milliseconds between_looks{50};

  void look_at_memory() {
    if (killed_ || !sandbox_.is_started() || Clock::now() < next_look_) return;
    next_look_ = Clock::now() + between_looks;
    const std::uint64_t most = limits_.memory_bytes;
    if (base::memory_of_family(sandbox_.first(), false) > most &&
        base::memory_of_family(sandbox_.first(), true) > most) {
      kill(SandboxEnd::memory_limit);
    }
  }

  bool read_some(int fd, std::string& text) {
    std::array<char, 16384> buffer{};
    const ssize_t count = ::read(fd, buffer.data(), buffer.size());
    if (count < 0 && (errno == EINTR || errno == EAGAIN)) return true;
    if (count <= 0) return false;
    if (take_output_) {
      pass_on({buffer.data(), static_cast<std::size_t>(count)}, &text == &outcome_.output);
      return true;
    }
    const std::size_t most = limits_.output_bytes;
    const std::size_t room = most - std::min<std::size_t>(most, text.size());
    text.append(buffer.data(), std::min(room, static_cast<std::size_t>(count)));
    if (room < static_cast<std::size_t>(count)) kill(SandboxEnd::output_limit);
    return true;
  }

  /// Of the standard error only the end is kept.
  void pass_on(std::string_view bytes, bool is_output) {
    constexpr std::size_t kept_errors = 4096;
    passed_ += bytes.size();
    if (passed_ > limits_.output_bytes) return kill(SandboxEnd::output_limit);
    if (is_output) return take_output_(bytes);
    outcome_.errors += bytes;
    outcome_.errors.erase(0,
                          outcome_.errors.size() - std::min(outcome_.errors.size(), kept_errors));
  }

  void kill(SandboxEnd reason) {
    if (killed_) return;
    outcome_.end = reason;
    killed_ = true;
    // The kernel needs a moment for what has much memory; it is not waited for without end.
    deadline_ = Clock::now() + std::chrono::seconds(10);
    sandbox_.kill(true);
  }

  SandboxProcess sandbox_;
  const SandboxLimits& limits_;
  const std::function<void(std::string_view)>& take_output_;
  std::uint64_t passed_ = 0;
  Clock::time_point deadline_;
  Clock::time_point next_look_;
  SandboxOutcome outcome_;
  bool killed_ = false;
};

}  // namespace

Result<SandboxOutcome> run_sandboxed(const SandboxRun& run) {
  if (!looks_executable(run.program)) return not_executable({});
  const base::FileDescriptor program = memory_file(run.program);
  if (!program.is_open()) return base::system_error("create pipes for", "bwrap", errno);
  const auto filter = checker_call_filter();
  if (!filter) return filter.error();
  SandboxLaunch launch{.arguments = sandbox_arguments(run),
                       .readable = {},
                       .passed = {program.get(), filter->get()},
                       .limits = {.cpu_s = run.limits.cpu_s,
                                  .address_bytes = run.limits.memory_bytes,
                                  .file_bytes = run.limits.disk_bytes,
                                  .open_files = run.limits.open_files,
                                  .processes = run.limits.processes}};
  if (!sandbox_support().has_recent_bwrap) launch.spare_tmpfs_bytes = run.limits.disk_bytes;
  for (const SandboxInput& input : run.inputs) launch.readable.push_back(input.path);
  const Clock::time_point deadline = Clock::now() + run.limits.wall;
  auto sandbox = SandboxProcess::start(launch);
  if (!sandbox) return std::move(sandbox).error();
  Watch watch(std::move(*sandbox), run, deadline);
  watch.run();
  return watch.result();
}

}  // namespace nexa::isolation
