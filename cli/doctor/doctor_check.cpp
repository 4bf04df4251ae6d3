#include "cli/doctor/doctor_check.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <exception>
#include <optional>
#include <string_view>
#include <utility>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"

namespace nexa::cli {
namespace {

/// The process of a check, and the pipe into which it writes what it has found.
struct Looking {
  std::optional<base::Subprocess> process;
  base::FileDescriptor pipe;
};

/// The finding as text: its health as a digit, what was found, a zero byte, what to do.
std::string packed(const Finding& finding) {
  return static_cast<char>('0' + static_cast<int>(finding.health)) + finding.found + '\0' +
         finding.mend;
}

Finding unpacked(const std::string& text) {
  const std::size_t zero = text.find('\0');
  if (zero == std::string::npos) return {Health::problem, "the test exited without a result", ""};
  return {static_cast<Health>(text[0] - '0'), text.substr(1, zero - 1), text.substr(zero + 1)};
}

int look_and_report(const Check& check, int pipe) {
  Finding finding;
  try {
    finding = check.look();
  } catch (const std::exception& error) {
    finding = {Health::problem, std::string("the test failed: ") + error.what(), ""};
  }
  base::write_all(pipe, packed(finding));
  return 0;
}

Looking start(const Check& check) {
  Looking looking;
  std::array<int, 2> ends{-1, -1};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return looking;
  looking.pipe.reset(ends[0]);
  const base::FileDescriptor theirs(ends[1]);
  auto process =
      base::run_in_child("a check", [&] { return look_and_report(check, theirs.get()); });
  if (process) looking.process = std::move(*process);
  return looking;
}

/// Whether the pipe has something to read, or has ended, in time.
bool is_ready(int pipe, std::chrono::steady_clock::time_point until) {
  while (true) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now())
            .count();
    pollfd polled{pipe, POLLIN, 0};
    const int ready = ::poll(&polled, 1, static_cast<int>(std::max<long long>(left, 0)));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

Finding result_of(const Looking& looking, std::chrono::steady_clock::time_point until) {
  if (!looking.process) return {Health::problem, "cannot start a process for the test", ""};
  std::string text;
  std::array<char, 4096> buffer{};
  while (is_ready(looking.pipe.get(), until)) {
    const ssize_t count = ::read(looking.pipe.get(), buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) {
      looking.process->wait();
      return unpacked(text);
    }
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  looking.process->signal(SIGKILL);
  // One that waits for a disk does not even end now, and is left alone.
  static_cast<void>(looking.process->try_wait());
  return {Health::problem, "the test timed out", ""};
}

}  // namespace

const char* to_string(Health health) {
  constexpr std::array<const char*, 4> names{"ok", "warning", "problem", "skipped"};
  return names.at(static_cast<std::size_t>(health));
}

Finding problem_of(const core::Error& error) {
  return {Health::problem, error.message, error.hint};
}

std::vector<Finding> run_checks(const std::vector<Check>& checks, core::Duration longest) {
  const auto until = std::chrono::steady_clock::now() + longest;
  std::vector<Looking> started;
  for (const Check& check : checks) started.push_back(start(check));
  std::vector<Finding> findings;
  for (const Looking& looking : started) findings.push_back(result_of(looking, until));
  return findings;
}

}  // namespace nexa::cli
