#include "cli/slurm_result.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/exit_code.hpp"
#include "cli/job_log.hpp"
#include "cli/job_outputs.hpp"
#include "cli/verdict_report.hpp"
#include "io/posix_file.hpp"
#include "io/read_file.hpp"

namespace nexa::cli {
namespace {

using core::Result;
namespace fs = std::filesystem;

/// Moves a file or link. Where it goes may lie on another disk, by a link of the user's.
Result<void> put_in_place(const fs::path& from, const fs::path& to) {
  std::error_code failure;
  if (to.has_parent_path()) fs::create_directories(to.parent_path(), failure);
  if (!failure) fs::rename(from, to, failure);
  if (failure == std::errc::cross_device_link) {
    failure.clear();
    fs::remove(to, failure);
    if (!failure) fs::copy(from, to, fs::copy_options::copy_symlinks, failure);
  }
  if (failure) return io::system_error("write the output", to.string(), failure.value());
  return {};
}

Result<void> bring_outputs(daemon::Client& client, std::uint32_t number, const SlurmJob& job) {
  constexpr std::size_t most_printed = std::size_t{1} << 30;
  // Whole files appear, whatever happens to this node meanwhile.
  std::string folder = ".nexapod-" + job.name();
  if (job.step) folder += '.' + std::to_string(*job.step);
  std::error_code ignored;
  fs::remove_all(folder, ignored);
  const auto written = write_outputs(client, number, folder);
  if (!written) return written.error();
  if (job.wish("OUTPUT").empty()) {
    const auto printed = io::read_file(folder + '/' + printed_output, most_printed);
    if (!printed) return printed.error();
    std::fwrite(printed->data(), 1, printed->size(), stdout);
  } else {
    for (const std::string& name : written->names) {
      if (auto done = put_in_place(fs::path(folder) / name, name); !done) return done;
    }
  }
  fs::remove_all(folder, ignored);
  return {};
}

/// Each text with the stream that it belongs on.
using ReplicaLogs = std::vector<std::pair<std::string, std::FILE*>>;

Result<ReplicaLogs> fetch_logs(daemon::Client& client, std::uint32_t number) {
  ReplicaLogs logs;
  const auto replica = replica_to_show(client, number);
  if (!replica && replica.error().code == core::ErrorCode::unreachable) return replica.error();
  if (!replica) return logs;  // it was cancelled before one ran
  for (const auto& [stream, file] : {std::pair("stdout", stdout), std::pair("stderr", stderr)}) {
    auto text = read_job_log(client, number, *replica, stream);
    if (!text) return text.error();
    logs.emplace_back(std::move(*text), file);
  }
  return logs;
}

}  // namespace

int exit_status_of(const Answered& verdict) {
  if (text_in(verdict, "outcome") == "accepted") return exit_done;
  std::optional<std::int64_t> common;
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (text_in(member(replica, "failure"), "how") != "exit_status") continue;
    const auto status = number_in(replica, "exit_status");
    if (common && status != common) return exit_failed;
    common = status;
  }
  return static_cast<int>(common.value_or(exit_failed));
}

Result<int> bring_result(daemon::Client& client, std::uint32_t number, const SlurmJob& job) {
  const auto verdict = client.call("job.verdict", Answered{{"job", number}});
  if (!verdict) return verdict.error();
  const auto logs = fetch_logs(client, number);
  if (!logs) return logs.error();
  if (text_in(verdict->result, "outcome") == "accepted") {
    if (auto done = bring_outputs(client, number, job); !done) return done.error();
  }
  for (const auto& [text, file] : *logs) {
    std::fwrite(text.data(), 1, text.size(), file);
    std::fflush(file);
  }
  std::string line = verdict_line(verdict->result);
  line.pop_back();
  fmt::print(stderr, "nexapod: {}; cost {}\n", line, cost_cell(verdict->result));
  return exit_status_of(verdict->result);
}

}  // namespace nexa::cli
