#include "cli/slurm/slurm_delivery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include "cli/job/job_outputs.hpp"
#include "cli/slurm/slurm_snapshot.hpp"
#include "io/native/delivery.hpp"
#include "io/native/file_list.hpp"
#include "io/os/posix_file.hpp"
#include "io/text/words.hpp"

namespace nexa::cli {
namespace {

using core::Result;
using io::native::Stage;

std::uint32_t number_of_replica(const Answered& replica) {
  return static_cast<std::uint32_t>(number_in(replica, "replica").value_or(0));
}

/// Returns whether the log mentions a write that the replica's view has refused.
bool print_log(const std::string& path, std::FILE* stream) {
  constexpr std::size_t overlap = 32;
  std::ifstream log(path, std::ios::binary);
  std::string chunk(std::size_t{1} << 20, '\0');
  std::string seen;
  bool was_refused = false;
  while (log.read(chunk.data(), std::ssize(chunk)).gcount() > 0) {
    const std::string text = chunk.substr(0, static_cast<std::size_t>(log.gcount()));
    io::print(text, stream);
    seen = seen.substr(seen.size() - std::min(seen.size(), overlap)) + text;
    for (const char* words : {"ead-only file system", "Device or resource busy"}) {
      was_refused = was_refused || seen.find(words) != std::string::npos;
    }
  }
  std::fflush(stream);
  return was_refused;
}

std::string print_logs(const Stage& stage, std::uint32_t replica) {
  const bool in_output = print_log(stage.log(replica, "stdout"), stdout);
  const bool in_errors = print_log(stage.log(replica, "stderr"), stderr);
  if (!in_output && !in_errors) return {};
  return "warning: a write was refused. Replicas see other directories, and large files and "
         "subdirectories of the working directory, read-only; '--nexa-writable=PATH' lets the job "
         "change PATH\n";
}

Result<std::string> deliver_verified(const std::vector<Stage>& stages, std::uint32_t replica,
                                     const SlurmJob& job) {
  std::string notes;
  for (const Stage& stage : stages) {
    const auto conflicts = io::native::deliver_changes(stage, replica, ".nexapod-" + job.name());
    if (!conflicts) {
      core::Error error = conflicts.error();
      error.hint = "the files that were not delivered are in " + stage.work(replica);
      return error;
    }
    for (const io::native::Conflict& conflict : *conflicts) {
      notes += fmt::format("warning: '{}' changed while the job ran; {}\n", shown(conflict.path),
                           conflict.kept_as.empty()
                               ? "it was not deleted"
                               : "the job's version is '" + shown(conflict.kept_as) + "'");
    }
  }
  return notes;
}

Result<std::string> keep_unverified(const std::vector<Stage>& stages, const Answered& verdict,
                                    const SlurmJob& job) {
  const std::string kept = free_folder("nexapod-unverified-" + job.name());
  bool has_any = false;
  for (const Answered& row : rows_in(verdict, "replicas")) {
    const std::uint32_t replica = number_of_replica(row);
    const std::string name = fmt::format("{}/replica-{}", kept, replica);
    for (const Stage& stage : stages) {
      const auto count = io::native::keep_changes(stage, replica, stage.directory() + '/' + name);
      if (!count) return count.error();
      has_any = has_any || *count != 0;
    }
    for (const char* stream : {"stdout", "stderr"}) {
      const std::string log = stages.front().log(replica, stream);
      const std::string to = stages.front().directory() + '/' + name + '.' + stream;
      if (io::native::entry_at(log).bytes == 0) continue;
      if (auto made = io::make_folder_of(to); !made) return made.error();
      if (std::rename(log.c_str(), to.c_str()) != 0) return io::system_error("write", to, errno);
      has_any = true;
    }
  }
  if (!has_any) return std::string();
  return fmt::format("the UNVERIFIED files and logs of all replicas are in {}/{}\n", kept,
                     stages.size() > 1 ? " of each writable directory" : "");
}

/// The first one with a result, or else the first one that has left a log; 0 if there is none.
std::uint32_t replica_with_log(const Stage& stage, const Answered& verdict) {
  std::uint32_t chosen = 0;
  for (const Answered& row : rows_in(verdict, "replicas")) {
    const std::uint32_t replica = number_of_replica(row);
    if (!text_in(row, "digest").empty()) return replica;
    std::error_code ignored;
    if (chosen == 0 && std::filesystem::exists(stage.log(replica, "stdout"), ignored))
      chosen = replica;
  }
  return chosen;
}

}  // namespace

Result<std::string> deliver_native_job(const core::JobNative& native, const Answered& verdict,
                                       const SlurmJob& job) {
  const std::vector<Stage> stages = stages_of(native);
  if (io::native::entry_at(stages.front().path()).kind == io::native::FileKind::deleted) {
    return core::make_error(
        core::ErrorCode::conflict,
        "the job's files were delivered before, or '" + stages.front().path() + "' was deleted",
        "submit the script again to run it again");
  }
  const auto canonical = static_cast<std::uint32_t>(number_in(verdict, "canonical").value_or(0));
  const std::uint32_t replica =
      canonical != 0 ? canonical : replica_with_log(stages.front(), verdict);
  std::string notes = print_logs(stages.front(), replica);
  if (canonical == 0 && replica != 0) {
    notes = fmt::format("the log above is from replica {} and is UNVERIFIED\n", replica) + notes;
  }
  const auto more = canonical != 0 ? deliver_verified(stages, canonical, job)
                                   : keep_unverified(stages, verdict, job);
  if (!more) return more;
  remove_stages(native);
  return notes + *more;
}

}  // namespace nexa::cli
