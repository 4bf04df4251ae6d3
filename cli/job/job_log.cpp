#include "cli/job/job_log.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/text/base64.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/job/job_wait.hpp"

namespace nexa::cli {
namespace {

class LogFollower {
 public:
  LogFollower(std::uint32_t job, std::uint32_t replica, const char* stream, bool is_quiet)
      : job_(job), named_(replica), replica_(replica), stream_(stream), is_quiet_(is_quiet) {}

  /// False after the end.
  core::Result<bool> print_more(protocol::Client& client) {
    const auto answer = client.call(
        "job.tail",
        {{"job", job_}, {"replica", replica_}, {"stream", stream_}, {"offset", offset_}});
    if (!answer) return answer.error();
    const Answered& part = answer->result;
    if (const auto replica = number_in(part, "replica")) {
      const std::string source = fmt::format("replica {} on {}", *replica, cell(part, "node"));
      const std::int64_t attempt = number_in(part, "attempt").value_or(0);
      // The job has ended with the replica that was abandoned.
      if (source == source_ && replica_ == 0) return false;
      if (source != source_ || attempt != attempt_) {
        note(fmt::format("job {}: following {}; its log is UNVERIFIED", job_, source));
        source_ = source;
        attempt_ = attempt;
        replica_ = *replica;
        run_ = 0;
        if (std::exchange(offset_, 0) != 0) return true;
      }
      const std::int64_t run = number_in(part, "run").value_or(run_);
      if (const std::int64_t before = std::exchange(run_, run); before != 0 && before != run) {
        note(source_ + " has started again");
        offset_ = 0;
        return true;
      }
    }
    const auto bytes =
        base::from_base64(text_in(part, "data")).value_or(std::vector<std::uint8_t>{});
    const std::int64_t start = number_in(part, "offset").value_or(offset_);
    if (start > offset_) note(fmt::format("{} bytes are no longer kept", start - offset_));
    offset_ = start + std::ssize(bytes);
    base::print(std::string(bytes.begin(), bytes.end()));
    if (!bytes.empty()) is_within_line_ = bytes.back() != '\n';
    std::fflush(stdout);
    if (!flag_in(part, "ended")) {
      if (bytes.empty()) std::this_thread::sleep_for(std::chrono::milliseconds(300));
      return true;
    }
    if (source_.empty()) note(fmt::format("job {} has no log: no replica ran", job_));
    if (!part.contains("abandoned")) return false;
    note(source_ + " has not finished: " + cell(part, "abandoned"));
    replica_ = offset_ = 0;
    return named_ == 0;
  }

 private:
  /// What follows does not continue the last line.
  void note(const std::string& text) {
    if (std::exchange(is_within_line_, false)) base::print("\n");
    std::fflush(stdout);
    if (!is_quiet_) base::print_note("note", text);
  }

  std::uint32_t job_;
  std::uint32_t named_;
  std::int64_t replica_;
  std::int64_t attempt_ = 0;
  std::int64_t run_ = 0;
  std::int64_t offset_ = 0;
  std::string source_;
  const char* stream_;
  bool is_quiet_;
  bool is_within_line_ = false;
};

}  // namespace

int follow_job_log(protocol::Client& client, std::uint32_t job, std::uint32_t replica,
                   const char* stream, const std::string& socket, const GlobalOptions& options) {
  using Clock = std::chrono::steady_clock;
  LogFollower follower(job, replica, stream, options.quiet);
  core::Result<bool> goes_on = true;
  for (auto heard = Clock::now(); goes_on && *goes_on; heard = Clock::now()) {
    goes_on = follower.print_more(client);
    for (bool is_first = true; !goes_on && goes_on.error().code == core::ErrorCode::unreachable &&
                               Clock::now() - heard < longest_outage;
         is_first = false) {
      if (is_first && !options.quiet) base::print_note("note", "nexad is down; waiting for it");
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
      auto again = connect_client(socket);
      if (!again) continue;
      client = *std::move(again);
      goes_on = follower.print_more(client);
    }
  }
  return goes_on ? exit_done : report_call_error(goes_on.error(), options);
}

core::Result<std::uint32_t> replica_to_show(protocol::Client& client, std::uint32_t job) {
  const auto verdict = client.call("job.verdict", Answered{{"job", job}});
  if (!verdict) return verdict.error();
  const auto canonical = number_in(verdict->result, "canonical").value_or(0);
  if (canonical > 0) return static_cast<std::uint32_t>(canonical);
  const Answered replicas = rows_in(verdict->result, "replicas");
  if (replicas.empty()) {
    return core::make_error(core::ErrorCode::not_found,
                            fmt::format("job {} has no log: no replica ran", job));
  }
  for (const Answered& replica : replicas) {
    if (text_in(replica, "digest").empty()) continue;
    return static_cast<std::uint32_t>(number_in(replica, "replica").value_or(1));
  }
  return static_cast<std::uint32_t>(number_in(replicas.front(), "replica").value_or(1));
}

core::Result<std::string> read_job_log(protocol::Client& client, std::uint32_t job,
                                       std::uint32_t replica, const char* stream) {
  const auto answer =
      client.call("job.log", Answered{{"job", job}, {"replica", replica}, {"stream", stream}});
  if (!answer) return answer.error();
  if (!answer->descriptor.is_open()) {
    return core::make_error(core::ErrorCode::corrupt, "invalid response from nexad: missing log");
  }
  std::string text;
  std::string buffer(std::size_t{64} << 10, '\0');
  while (true) {
    const ssize_t count = ::pread(answer->descriptor.get(), buffer.data(), buffer.size(),
                                  static_cast<off_t>(text.size()));
    if (count == 0) return text;
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", "the log", errno);
    text.append(buffer, 0, static_cast<std::size_t>(count));
  }
}

}  // namespace nexa::cli
