#include "cli/job/job_log.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "base/os/posix_file.hpp"
#include "cli/common/answer.hpp"

namespace nexa::cli {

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
