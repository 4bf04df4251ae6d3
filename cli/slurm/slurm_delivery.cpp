#include "cli/slurm/slurm_delivery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/text/words.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/slurm/slurm_failed_job.hpp"
#include "cli/slurm/slurm_rerun.hpp"
#include "cli/slurm/slurm_snapshot.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/delivery.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/live_log.hpp"
#include "isolation/native/records.hpp"

namespace nexa::cli {
namespace {

using core::Result;
using isolation::native::Stage;

std::uint32_t number_of_replica(const Answered& replica) {
  return static_cast<std::uint32_t>(number_in(replica, "replica").value_or(0));
}

/// Returns the replica's notes.
std::string print_logs(const Stage& stage, std::uint32_t replica) {
  std::string chunk(std::size_t{1} << 20, '\0');
  for (const auto& [name, stream] : {std::pair("stdout", stdout), {"stderr", stderr}}) {
    std::ifstream log(stage.log(replica, name), std::ios::binary);
    log.seekg(static_cast<std::streamoff>(isolation::native::start_of_log(stage, replica, name)));
    while (log.read(chunk.data(), std::ssize(chunk)).gcount() > 0) {
      base::print(chunk.substr(0, static_cast<std::size_t>(log.gcount())), stream);
    }
    std::fflush(stream);
  }
  const std::vector<std::string> records = isolation::native::read_records(stage.notes(replica));
  std::string notes;
  for (const std::string& note : std::set(records.begin(), records.end()))
    notes += shown(note) + '\n';
  return notes;
}

template <class Names>
std::string first_names(const Names& names) {
  constexpr std::size_t most_names = 20;
  std::string text;
  std::size_t count = 0;
  for (const std::string& name : names) {
    if (count++ == most_names) return text + fmt::format(" and {} more", names.size() - most_names);
    text += (text.empty() ? "" : ", ") + shown(name);
  }
  return text;
}

std::string delivery_notes(const Stage& stage, const isolation::native::Delivered& delivered) {
  std::string notes;
  for (const auto& [verb, names] :
       {std::pair("replaced", &delivered.replaced), {"deleted", &delivered.deleted}}) {
    if (names->empty()) continue;
    notes += fmt::format("{} in {}: {}\n", verb, shown(stage.directory()), first_names(*names));
  }
  if (!notes.empty()) {
    notes += fmt::format("the earlier content is kept for {} days in {}/\n",
                         isolation::native::backup_time.count(), shown(stage.backup()));
  }
  return notes;
}

std::string conflict_note(const isolation::native::Conflict& conflict, bool fails_job) {
  const bool is_same = conflict.kept_as == conflict.path;
  if (is_same && !fails_job) return {};
  return fmt::format("{}: '{}' changed while the job ran; {}\n", fails_job ? "error" : "warning",
                     shown(conflict.path),
                     is_same ? "the job made the same change, so an update may be lost. If every "
                               "job writes the same content, name the file in --nexa-ignore, which "
                               "leaves it uncompared"
                     : conflict.kept_as.empty()
                         ? "it was not deleted"
                         : "the job's version is '" + shown(conflict.kept_as) + "'" +
                               (fails_job ? ". If any version will do, name the file in "
                                            "--nexa-ignore, which leaves it uncompared"
                                          : ""));
}

/// If some files differ, only the new ones among the others: a part of the replacements and
/// deletions could destroy the last consistent checkpoint.
Result<isolation::native::FileList> changes_to_deliver(const Stage& first, const Stage& stage,
                                                       std::uint32_t replica,
                                                       const std::set<std::string>& differing) {
  auto changes = isolation::native::read_list(stage.changes(replica));
  if (!changes && changes.error().code == core::ErrorCode::not_found) {
    return core::make_error(
        core::ErrorCode::io,
        "the job left files in '" + stage.directory() +
            "', which its nodes do not share; copy results back, and delete the rest");
  }
  if (!changes) return changes;
  std::erase_if(*changes, [&](const auto& change) {
    const std::string& name = change.first;
    return !differing.empty() &&
           (differing.contains(isolation::native::result_name(first, stage, name)) ||
            isolation::native::entry_at(stage.directory() + '/' + name).kind !=
                isolation::native::FileKind::deleted);
  });
  const auto checked = isolation::native::check_unmodified(stage, replica, *changes);
  return checked ? changes : checked.error();
}

/// Renames the job's output files as its script did. This process goes on writing to them.
std::string move_logs(const Stage& stage, std::uint32_t replica) {
  const std::vector<std::string> names = isolation::native::read_records(stage.moved_logs(replica));
  std::string notes;
  for (std::size_t i = 0; i + 1 < names.size(); i += 2) {
    const std::string to = stage.directory() + '/' + names[i + 1];
    if (isolation::native::rename_to_new(stage.directory() + '/' + names[i], to)) continue;
    notes += "warning: " + base::system_error("move this log to", shown(to), errno).message + '\n';
  }
  return notes;
}

Result<DeliveryReport> deliver_replica(const core::JobDescription& description,
                                       std::uint32_t replica,
                                       const std::set<std::string>& differing,
                                       const SlurmJob& job) {
  const std::vector<Stage> stages =
      isolation::native::with_captured(stages_of(description.native), replica);
  const auto undelivered = [&](core::Error error) {
    std::vector<std::string> copies;
    for (const Stage& stage : stages) {
      isolation::native::append_record(stage.undelivered(), "");
      copies.push_back(stage.work(replica));
    }
    error.hint = "the files that were not delivered are in " + first_names(copies);
    return error;
  };
  std::vector<isolation::native::FileList> changes;
  for (const Stage& stage : stages) {
    auto list = changes_to_deliver(stages.front(), stage, replica, differing);
    if (!list) return undelivered(list.error());
    changes.push_back(std::move(*list));
  }
  const auto rules =
      isolation::native::delivery_rules(stages.front(), replica, ".nexapod-" + job.name());
  const auto delivered = isolation::native::deliver_changes(stages, replica, changes, rules);
  if (!delivered) return undelivered(delivered.error());
  DeliveryReport report;
  for (std::size_t i = stages.size(); i-- > 0;) {
    report.notes += delivery_notes(stages[i], (*delivered)[i]);
    for (const isolation::native::Conflict& conflict : (*delivered)[i].conflicts) {
      const std::string name = isolation::native::result_name(
          stages.front(), stages[i], conflict.path.substr(stages[i].directory().size() + 1));
      const bool fails_job =
          isolation::native::comparing_rule(description.outputs, name) != nullptr;
      report.notes += conflict_note(conflict, fails_job);
      report.is_complete = report.is_complete && !fails_job;
    }
  }
  report.notes += move_logs(stages.front(), replica);
  return report;
}

std::string failed_alike_note(const FailedAlike& alike) {
  const std::string pair =
      fmt::format("replicas {} and {} ended alike", alike.replica, alike.other);
  if (alike.differing.empty()) return pair + " with the same files, which were delivered\n";
  return pair + ", but differ in " + first_names(alike.differing) +
         "; only their other new files were delivered ('--nexa-ignore' delivers files without "
         "comparison)\n";
}

/// The files of the replica `delivered` are copied, and the others moved.
Result<std::string> keep_unverified(const std::vector<Stage>& declared, const Answered& verdict,
                                    std::uint32_t delivered, const SlurmJob& job) {
  const std::string kept =
      free_folder(std::string(isolation::native::unverified_prefix) + job.name());
  bool has_any = false;
  bool is_spread = false;
  for (const Answered& row : rows_in(verdict, "replicas")) {
    const std::uint32_t replica = number_of_replica(row);
    const std::string name = fmt::format("{}/replica-{}", kept, replica);
    const std::vector<Stage> stages = isolation::native::with_captured(declared, replica);
    for (const Stage& stage : stages) {
      const auto count = isolation::native::keep_changes(
          stage, replica, stage.directory() + '/' + name, replica == delivered);
      // A replica that the verdict has cancelled may still be deleting files.
      if (!count && count.error().code == core::ErrorCode::not_found) continue;
      if (!count) return count.error();
      is_spread = is_spread || (*count != 0 && &stage != &stages.front());
      has_any = has_any || *count != 0;
    }
    for (const char* stream : {"stdout", "stderr"}) {
      const std::string log = stages.front().log(replica, stream);
      const std::string to = stages.front().directory() + '/' + name + '.' + stream;
      if (isolation::native::entry_at(log).bytes == 0) continue;
      if (auto made = base::make_folder_of(to); !made) return made.error();
      if (std::rename(log.c_str(), to.c_str()) != 0) return base::system_error("write", to, errno);
      has_any = true;
    }
  }
  if (!has_any) return std::string();
  return fmt::format("the UNVERIFIED files and logs of all replicas are in {}/{}\n", kept,
                     is_spread ? " of each directory that the job wrote to" : "");
}

/// Before a job runs again: a result from an input that has changed since cannot be repeated.
Result<void> keep_earlier_result(const std::vector<Stage>& stages, const Answered& verdict,
                                 const SlurmJob& job) {
  const auto has_result = [](const Answered& row) { return !text_in(row, "digest").empty(); };
  if (std::ranges::none_of(rows_in(verdict, "replicas"), has_result)) return {};
  auto note = keep_unverified(stages, verdict, 0, job);
  if (!note) return note.error();
  if (note->empty()) return {};
  note->pop_back();
  isolation::native::append_record(stages.front().reruns(), "from an earlier run, " + *note);
  return {};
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

Result<DeliveryReport> deliver_native_job(const core::JobDescription& description,
                                          const Answered& verdict, const SlurmJob& job) {
  const std::vector<Stage> stages = stages_of(description.native);
  if (isolation::native::entry_at(stages.front().path()).kind ==
      isolation::native::FileKind::deleted) {
    return core::make_error(
        core::ErrorCode::conflict,
        "the job's files were delivered before, or '" + stages.front().path() + "' was deleted",
        "submit the script again to run it again");
  }
  auto canonical = static_cast<std::uint32_t>(number_in(verdict, "canonical").value_or(0));
  const FailedAlike alike = compare_failed_replicas(description, verdict);
  const auto locks = isolation::native::lock_for_delivery(
      isolation::native::with_captured(stages, canonical != 0 ? canonical : alike.replica));
  Result<std::string> outdated = std::string();
  if (!job.step && canonical != 0) {
    outdated = reason_to_rerun(description, canonical, job);
  } else if (!job.step && alike.replica == 0) {
    outdated = reason_to_retry(stages.front(), verdict);
  }
  if (!outdated) return outdated.error();
  if (!outdated->empty() && job.run < most_runs) {
    if (canonical == 0) {
      if (auto kept = keep_earlier_result(stages, verdict, job); !kept) return kept.error();
    }
    return DeliveryReport{.outdated = *outdated};
  }
  if (!outdated->empty()) canonical = 0;
  const std::uint32_t delivered = canonical != 0 ? canonical : alike.replica;
  const std::uint32_t replica =
      delivered != 0 ? delivered : replica_with_log(stages.front(), verdict);
  std::string notes = print_logs(stages.front(), replica);
  if (canonical == 0 && replica != 0) {
    notes = fmt::format("the log above is from replica {} and is UNVERIFIED\n", replica) + notes;
  }
  for (const std::string& note : isolation::native::read_records(stages.front().reruns())) {
    notes += note + '\n';
  }
  const auto kept =
      canonical != 0 ? std::string() : keep_unverified(stages, verdict, delivered, job);
  if (!kept) return kept.error();
  auto report = delivered != 0 ? deliver_replica(description, delivered, alike.differing, job)
                               : DeliveryReport{};
  if (!report) return report;
  remove_stages(description.native);
  if (alike.replica != 0) notes += failed_alike_note(alike);
  if (!outdated->empty()) {
    report->is_complete = false;
    notes += fmt::format(
        "error: nothing was delivered after {} runs, because {}; run such jobs one after another, "
        "with '--dependency=singleton' or '--array=…%1'\n",
        job.run, *outdated);
  }
  report->notes = notes + report->notes + *kept;
  return report;
}

}  // namespace nexa::cli
