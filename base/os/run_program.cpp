#include "base/os/run_program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"

namespace nexa::base {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;
using Clock = std::chrono::steady_clock;

constexpr std::size_t most_errors = std::size_t{1} << 20;

struct Pipe {
  FileDescriptor ours;
  FileDescriptor theirs;

  bool open() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return false;
    ours.reset(ends[0]);
    theirs.reset(ends[1]);
    return true;
  }
};

/// Appends what can be read; false at the end.
bool read_some(int fd, std::string& text) {
  std::array<char, 4096> buffer{};
  const ssize_t count = ::read(fd, buffer.data(), buffer.size());
  if (count < 0) return errno == EINTR || errno == EAGAIN;
  text.append(buffer.data(), static_cast<std::size_t>(count));
  return count > 0;
}

std::string last_line(std::string_view text) {
  const std::size_t end = text.find_last_not_of("\n\r ");
  if (end == std::string_view::npos) return "no error output";
  text = text.substr(0, end + 1);
  const std::size_t start = text.rfind('\n');
  return std::string(start == std::string_view::npos ? text : text.substr(start + 1));
}

/// A program that runs, and what it has said.
class Running {
 public:
  Running(const ProgramRun& run, const Subprocess& process) : run_(run), process_(process) {}

  /// Until it has closed what it prints to; why it was killed before.
  std::optional<Error> watch(int output, int errors) {
    const auto deadline = Clock::now() + run_.longest;
    std::array<pollfd, 3> polled{
        {{output, POLLIN, 0}, {errors, POLLIN, 0}, {run_.cancel_fd, POLLIN, 0}}};
    while (polled[0].fd >= 0 || polled[1].fd >= 0) {
      const auto left =
          std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
      if (left <= 0) return error(ErrorCode::limit_exceeded, "timed out");
      constexpr long long longest = 60'000;
      ::poll(polled.data(), polled.size(), static_cast<int>(std::min<long long>(left, longest)));
      if (polled[2].revents != 0) return error(ErrorCode::io, "was stopped");
      if (polled[0].revents != 0 && !read_some(output, output_)) polled[0].fd = -1;
      if (polled[1].revents != 0 && !read_some(errors, errors_)) polled[1].fd = -1;
      if (output_.size() > run_.most_output)
        return error(ErrorCode::limit_exceeded, "exceeded the output limit");
      if (errors_.size() > most_errors) errors_.erase(0, most_errors / 2);
    }
    return std::nullopt;
  }

  void kill() const { ::kill(-process_.number(), SIGKILL); }

  Result<std::string> result() {
    if (const int status = process_.wait(); status != 0 && status != Subprocess::status_lost) {
      return error(ErrorCode::io, "failed: " + last_line(errors_));
    }
    output_.erase(output_.find_last_not_of('\n') + 1);
    return std::move(output_);
  }

 private:
  [[nodiscard]] Error error(ErrorCode code, const std::string& what) const {
    return core::make_error(code, "'" + run_.words.front() + "' " + what);
  }

  const ProgramRun& run_;
  const Subprocess& process_;
  std::string output_;
  std::string errors_;
};

}  // namespace

Result<std::string> run_program(const ProgramRun& run) {
  Pipe output;
  Pipe errors;
  if (!output.open() || !errors.open()) {
    return system_error("create pipes for", run.words.front(), errno);
  }
  const auto process = Subprocess::spawn({.arguments = run.words,
                                          .output = output.theirs.get(),
                                          .errors = errors.theirs.get(),
                                          .directory = run.folder});
  if (!process) return process.error();
  output.theirs.reset(-1);
  errors.theirs.reset(-1);
  Running running(run, *process);
  const auto stopped = running.watch(output.ours.get(), errors.ours.get());
  if (stopped) running.kill();
  auto result = running.result();
  if (stopped) return *stopped;
  return result;
}

bool is_program(const std::string& path) {
  struct stat about {};
  return ::stat(path.c_str(), &about) == 0 && S_ISREG(about.st_mode) &&
         ::access(path.c_str(), X_OK) == 0;
}

std::string find_in_path(const std::string& name, PathFolders folders) {
  const char* const path = std::getenv("PATH");
  std::string_view rest = path == nullptr ? "/usr/bin:/bin" : path;
  while (true) {
    const std::size_t end = rest.find(':');
    const std::string folder(rest.substr(0, end));
    const bool counts = folders == PathFolders::all ? !folder.empty() : folder.starts_with('/');
    std::string file = folder + '/' + name;
    if (counts && is_program(file)) return file;
    if (end == std::string_view::npos) return {};
    rest.remove_prefix(end + 1);
  }
}

}  // namespace nexa::base
