#include "cli/slurm/slurm_result.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/words.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/job/class_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_log.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/verdict_report.hpp"
#include "cli/slurm/slurm_delivery.hpp"
#include "cli/slurm/slurm_snapshot.hpp"
#include "formats/job/job_file.hpp"
#include "isolation/native/live_log.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::cli {
namespace {

using core::Result;
namespace fs = std::filesystem;

/// Lines in the job's output file are marked as nexapod's, except those that are to be pasted.
void print_notes(const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) continue;
    fmt::print(stderr, "{}{}\n", line.starts_with("#SBATCH") ? "" : "nexapod: ", line);
  }
}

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
  if (failure) return base::system_error("write the output", to.string(), failure.value());
  return {};
}

/// The verified outputs; or of a job without a verdict only what `replica` printed.
Result<void> bring_outputs(protocol::Client& client, std::uint32_t number, const SlurmJob& job,
                           std::uint32_t replica) {
  constexpr std::size_t most_printed = std::size_t{1} << 30;
  // Whole files appear, whatever happens to this node meanwhile.
  std::string folder = ".nexapod-" + job.name();
  if (job.step) folder += '.' + std::to_string(*job.step);
  std::error_code ignored;
  fs::remove_all(folder, ignored);
  const auto written = write_outputs(client, number, folder, replica);
  if (!written) return written.error();
  for (const std::string& name : written->names) {
    if (job.wish("OUTPUT").empty() && name == printed_output) {
      const auto printed = base::read_file(folder + '/' + name, most_printed);
      if (!printed) return printed.error();
      base::print(*printed);
      std::fflush(stdout);
    } else if (replica == 0) {
      if (auto done = put_in_place(fs::path(folder) / name, name); !done) return done;
    }
  }
  fs::remove_all(folder, ignored);
  if (replica == 0) print_notes(listing_warning(written->listing));
  return {};
}

/// The first replica that left outputs; 0 if none did.
std::uint32_t first_with_outputs(const Answered& verdict) {
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (text_in(replica, "digest").empty()) continue;
    return static_cast<std::uint32_t>(number_in(replica, "replica").value_or(0));
  }
  return 0;
}

/// Each text with the stream that it belongs on.
using ReplicaLogs = std::vector<std::pair<std::string, std::FILE*>>;

Result<ReplicaLogs> fetch_logs(protocol::Client& client, std::uint32_t number) {
  ReplicaLogs logs;
  const auto replica = replica_to_show(client, number);
  if (!replica && replica.error().code == core::ErrorCode::unreachable) return replica.error();
  if (!replica) return logs;  // it was cancelled before one ran
  for (const auto& [stream, file] : {std::pair("stdout", stdout), std::pair("stderr", stderr)}) {
    auto text = read_job_log(client, number, *replica, stream);
    if (!text && text.error().code == core::ErrorCode::conflict) {  // they were purged
      return ReplicaLogs{{"nexapod: " + text.error().message + '\n', stderr}};
    }
    if (!text) return text.error();
    logs.emplace_back(std::move(*text), file);
  }
  return logs;
}

/// Of a sandboxed job: its files and logs.
Result<DeliveryReport> deliver_from_nexad(protocol::Client& client, std::uint32_t number,
                                          const Answered& verdict, const SlurmJob& job) {
  const auto logs = fetch_logs(client, number);
  if (!logs) return logs.error();
  const bool is_accepted = text_in(verdict, "outcome") == "accepted";
  const std::uint32_t unverified = is_accepted ? 0 : first_with_outputs(verdict);
  // Without named outputs, what the script printed is an output and not in the log.
  if (is_accepted || (unverified != 0 && job.wish("OUTPUT").empty())) {
    if (auto done = bring_outputs(client, number, job, unverified); !done) return done.error();
  }
  for (const auto& [text, file] : *logs) {
    base::print(text, file);
    std::fflush(file);
  }
  if (unverified == 0) return DeliveryReport{};
  return DeliveryReport{
      fmt::format("the log above is from replica {} and is UNVERIFIED\n", unverified)};
}

}  // namespace

void erase_requeue_notes(const SlurmJob& job) {
  if (job.step || job.shares_log()) return;
  constexpr std::streamoff tail_bytes = 1024;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file("/proc/self/fd/2", ignored)) return;
  std::ifstream log("/proc/self/fd/2", std::ios::ate);
  log.seekg(std::max<std::streamoff>(log.tellg() - tail_bytes, 0));
  std::optional<std::streamoff> start;
  std::streamoff at = log.tellg();
  for (std::string line; std::getline(log, line); at += std::ssize(line) + 1) {
    const bool is_own =
        line.starts_with("nexapod: ") && line.find(waiting_note) != std::string::npos;
    if (is_own) start = at;
    if (!is_own && line.find("DUE TO JOB REQUEUE") == std::string::npos) start.reset();
  }
  if (start)
    std::filesystem::resize_file("/proc/self/fd/2", static_cast<std::uintmax_t>(*start), ignored);
}

Result<core::JobDescription> submitted_description(protocol::Client& client, std::uint32_t number) {
  const auto shown_job = client.call("job.show", Answered{{"job", number}});
  if (!shown_job) return shown_job.error();
  return formats::parse_job_json(member(shown_job->result, "description").dump(), "the job");
}

int exit_status_of(const Answered& verdict) {
  if (text_in(verdict, "outcome") == "accepted") return exit_done;
  std::optional<std::int64_t> common;
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (text_in(member(replica, "failure"), "how") != "exit_status") continue;
    const std::string purpose = text_in(replica, "purpose");
    if (purpose == "tie_break" || purpose == "experiment") continue;
    const auto status = number_in(replica, "exit_status");
    if (common && status != common) return exit_failed;
    common = status;
  }
  return static_cast<int>(common.value_or(exit_failed));
}

Result<JobEnding> bring_result(protocol::Client& client, std::uint32_t number,
                               const SlurmJob& job) {
  const auto verdict = client.call("job.verdict", Answered{{"job", number}});
  if (!verdict) return verdict.error();
  const auto description = submitted_description(client, number);
  if (!description) return description.error();
  const bool is_native = !description->native.snapshot.empty();
  if (is_native)
    isolation::native::erase_live_log(stages_of(description->native).front(), own_log_files(job));
  erase_requeue_notes(job);
  const auto delivery = is_native ? deliver_native_job(*description, verdict->result, job)
                                  : deliver_from_nexad(client, number, verdict->result, job);
  if (!delivery) return delivery.error();
  if (!delivery->outdated.empty()) return JobEnding{.outdated = delivery->outdated};
  print_notes(delivery->notes);
  const SubmittedBy form = job.step ? SubmittedBy::srun : SubmittedBy::sbatch;
  if (needs_a_change(verdict->result)) print_notes(diagnosis_text(verdict->result, form));
  print_notes(host_class_text(verdict->result, form));
  print_notes((is_native ? "" : replica_outputs_text(verdict->result)) +
              unverified_text(verdict->result) + warnings_text(verdict->result));
  const auto assurance = verify::assurance_in(verdict->result);
  if (assurance && assurance->level == core::AssuranceLevel::node_record) {
    print_notes(verify::assurance_text(*assurance) + "; --nexa-redundancy=2 demands one\n");
  }
  std::string line = verdict_line(verdict->result);
  line.pop_back();
  fmt::print(stderr, "nexapod: {}; cost {}\n", line, cost_cell(verdict->result));
  const int status = exit_status_of(verdict->result);
  return JobEnding{status == exit_done && !delivery->is_complete ? exit_failed : status};
}

}  // namespace nexa::cli
