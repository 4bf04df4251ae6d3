#include "worker/native_companion.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/run_program.hpp"
#include "base/text/values.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/live_log.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/refusal.hpp"
#include "isolation/native/warning_signal.hpp"

namespace nexa::worker {
namespace {

namespace native = isolation::native;

std::array<std::string, 2> output_files_of(const native::Stage& stage) {
  Variables exported = read_variables(stage.environment());
  return {exported[native::log_variables[0]], exported[native::log_variables[1]]};
}

/// Runs a shell script with Slurm's commands. `$0` is the ID of the replica's Slurm job.
core::Result<std::string> run_slurm_commands(const NativeRun& run, const std::string& script) {
  Variables exported = read_variables(run.view.main_stage().environment());
  Variables own = run.job.variables;
  std::vector<std::string> words{"env", "PATH=" + exported["PATH"] + ":/usr/bin:/bin"};
  if (own.contains("SLURM_CONF")) words.push_back("SLURM_CONF=" + own["SLURM_CONF"]);
  words.insert(words.end(), {"/bin/sh", "-c", script, own["SLURM_JOB_ID"]});
  return base::run_program({.words = words, .folder = {}, .longest = core::seconds(120)});
}

void send_warning(const NativeRun& run, const native::WarningSignal& warning, pid_t script) {
  const native::Stage stage = run.view.main_stage();
  native::append_record(stage.notes(run.view.replica),
                        "the signal of '--signal' was sent; replicas that stop at different points "
                        "do not agree");
  if (warning.is_for_script) {
    ::kill(script, warning.number);
    return;
  }
  const auto sent =
      run_slurm_commands(run, "scancel --signal=" + std::to_string(warning.number) + " \"$0\"");
  if (sent) return;
  native::record_refusal(stage, run.view.replica,
                         {native::Refusal::Kind::other,
                          "cannot send the signal of '--signal': " + sent.error().message});
}

/// Each log of the replica, and where its copy of the working directory has the job's file for it.
std::vector<std::pair<std::string, std::string>> own_log_links(const native::View& view) {
  const native::Stage stage = view.main_stage();
  const std::array<std::string, 2> files = output_files_of(stage);
  std::vector<std::pair<std::string, std::string>> links;
  for (std::size_t i = 0; i < (files[0] == files[1] ? 1U : 2U); ++i) {
    if (!native::is_within(files.at(i), stage.directory())) continue;
    links.emplace_back(stage.log(view.replica, i == 0 ? "stdout" : "stderr"),
                       stage.work(view.replica) + files.at(i).substr(stage.directory().size()));
  }
  return links;
}

/// Becomes readable when a program has read the replica's standard output. Closed if that has all
/// that the job's output file would have.
base::FileDescriptor watch_incomplete_log(const native::Stage& stage, std::uint32_t replica) {
  const std::array<std::string, 2> files = output_files_of(stage);
  if (files[0] != files[1] || ::access(stage.named_log("stdout").c_str(), F_OK) == 0) return {};
  base::FileDescriptor events(::inotify_init1(IN_CLOEXEC));
  ::inotify_add_watch(events.get(), stage.log(replica, "stdout").c_str(), IN_CLOSE_NOWRITE);
  return events;
}

bool is_nearly_full(const std::string& path) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(path, error);
  return !error && space.available < 2 * base::bytes_kept_free(space.capacity);
}

}  // namespace

core::Duration time_limit_of(const NativeRun& run) {
  Variables exported = read_variables(run.view.main_stage().environment());
  const auto minutes = base::parse_integer(
      core::value_in_request(exported["SLURM_SPANK_NEXA_REQUEST"], "time_limit"));
  constexpr std::int64_t year_min = std::int64_t{365} * 24 * 60;
  return minutes && *minutes >= year_min ? core::seconds(60 * year_min) : run.task.limits.wall;
}

void accompany_script(const NativeRun& run, pid_t script, int end_fd) {
  // Each look costs the file server a few requests, and most refusals come early.
  constexpr int longest_pause_ms = 2000;
  const native::Stage stage = run.view.main_stage();
  const base::FileDescriptor log_reads = watch_incomplete_log(stage, run.view.replica);
  native::LiveLog log(stage, run.view.replica, output_files_of(stage));
  auto warning =
      native::parse_warning_signal(read_variables(stage.environment())[native::signal_variable]);
  const auto start = std::chrono::steady_clock::now() - run.used;
  const core::Duration limit = time_limit_of(run);
  pollfd end{end_fd, POLLIN, 0};
  for (int pause_ms = 50; ::poll(&end, 1, pause_ms) <= 0;
       pause_ms = std::min(pause_ms + pause_ms / 8, longest_pause_ms)) {
    if (native::first_refusal(stage, run.view.replica)) ::kill(script, SIGKILL);
    if (run.view.is_check() && is_nearly_full(stage.path())) {
      native::record_refusal(
          stage, run.view.replica,
          {native::Refusal::Kind::other, "the disk for its copies is nearly full"});
    }
    log.update();
    if (warning && std::chrono::steady_clock::now() >= start + warning->delay(limit)) {
      send_warning(run, *warning, script);
      warning.reset();
    }
  }
  log.update();
  pollfd reads{log_reads.get(), POLLIN, 0};
  if (::poll(&reads, 1, 0) > 0 &&
      native::entry_at(stage.log(run.view.replica, "stderr")).bytes != 0) {
    native::append_record(stage.notes(run.view.replica),
                          "warning: a program read the job's output file, which lacked the "
                          "standard error; 'exec 2>&1' at the top of the script puts it there");
  }
}

core::Result<void> abandon_run(const NativeRun& run) {
  if (run.job.variables.empty()) return {};
  // Without --ctld, slurmstepd starts its watch for unkillable steps. Before Slurm 25.05.1 that
  // drains the node if the step ends at the same moment, as these steps often do.
  const auto ended = run_slurm_commands(run, R"(
    while all=$(squeue --noheader --steps --jobs="$0" --format=%i) || exit; do
      steps=$(echo "$all" | grep '\.[0-9]') || exit 0
      scancel --ctld --signal=KILL $steps
      sleep 1
    done)");
  if (!ended) return ended.error();
  const native::Stage stage = run.view.main_stage();
  if (native::live_replica(stage) == run.view.replica) {
    native::erase_live_log(stage, output_files_of(stage));
  }
  return {};
}

void link_own_logs(const native::View& view) {
  for (const auto& [log, name] : own_log_links(view)) {
    const base::FileDescriptor created(::open(log.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    std::error_code ignored;  // the log's directory may be beyond the snapshot
    std::filesystem::create_hard_link(log, name, ignored);
  }
}

void unlink_own_logs(const native::View& view) {
  const native::Stage stage = view.main_stage();
  const std::string work = stage.work(view.replica);
  for (const auto& [log, name] : own_log_links(view)) {
    const std::uint64_t inode = native::entry_at(log).inode;
    if (native::entry_at(name).inode == inode) {
      ::unlink(name.c_str());
      continue;
    }
    for (const auto& [moved, entry] : native::list_files(work).value_or(native::FileList())) {
      if (entry.inode != inode || ::unlink((work + '/' + moved).c_str()) != 0) continue;
      native::append_record(stage.moved_logs(view.replica),
                            name.substr(work.size() + 1) + '\0' + moved);
    }
  }
}

}  // namespace nexa::worker
