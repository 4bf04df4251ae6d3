#include "worker/rehearsal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/tree/output_tree.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/node_store.hpp"
#include "protocol/node_files.hpp"
#include "verify/runs/replica_notes.hpp"
#include "worker/rehearsed_replica.hpp"

namespace nexa::worker {
namespace {

using core::Result;
namespace judge = verify::judge;
namespace native = isolation::native;

std::string text_in(const std::string& folder, const char* name) {
  return base::read_file(folder + '/' + name, protocol::native_log_bytes).value_or(std::string());
}

Result<void> change_last_digit(const std::string& summary, const std::string& name) {
  const std::string path = std::filesystem::path(summary + '/' + name).lexically_normal();
  std::string text = native::is_within(path, summary) ? text_in(summary, name.c_str()) : "";
  const std::size_t digit = text.find_last_of("0123456789");
  if (digit == std::string::npos) {
    return core::make_error(core::ErrorCode::not_found,
                            "the script writes no small file '" + name + "' with a digit");
  }
  text[digit] = static_cast<char>(text[digit] ^ 1);
  return base::write_file(path, text);
}

class Director {
 public:
  /// `directory` is empty, and its name is that of the replicas' scratch directories.
  Director(const Rehearsal& rehearsal, std::string directory)
      : rehearsal_(rehearsal),
        directory_(std::move(directory)),
        scratch_(native::scratch_name({}, std::filesystem::path(directory_).filename(), 0, 0)) {}
  Director(const Director&) = delete;
  Director& operator=(const Director&) = delete;
  ~Director() {
    native::remove_tree(directory_);
    for (const char* const path : native::temporary_directories)
      ::rmdir(native::scratch_parent_in(path, scratch_).c_str());
  }

  Result<Rehearsed> run() {
    for (const char* const name : {"/input", "/judged"}) {
      if (auto made = base::make_folder(directory_ + name); !made) return made.error();
    }
    if (auto done = base::write_file(script_path(), rehearsal_.script); !done) return done.error();
    const verify::runs::ReplicaRules rules{directory_ + "/judged", rehearsal_.job.outputs,
                                           protocol::native_log_bytes, rehearsal_.script};
    Rehearsed found;
    std::vector<judge::Mode> modes;
    for (std::optional next = judge::Mode::record_job; next && !rehearsal_.must_stop();) {
      found.runs = runs_.size() + 1;
      auto failure = add_run(modes.emplace_back(*next));
      if (!failure) return failure.error();
      found.failure = std::move(*failure);
      if (found.failure) break;
      next = judge::Mode::record;
      if (runs_.size() == 1) continue;
      auto judgement = judge_replicas(runs_, rules);
      if (!judgement) return judgement.error();
      found.judgement = std::move(*judgement);
      found.judgement.conclusion = conclude(found.judgement, modes, true);
      next = found.judgement.conclusion.next;
    }
    return found;
  }

 private:
  [[nodiscard]] std::string script_path() const { return directory_ + "/input/script"; }

  [[nodiscard]] protocol::ReplicaTask task_of(std::uint32_t replica, judge::Mode mode) const {
    const core::JobNative& areas = rehearsal_.job.native;
    protocol::ReplicaTask task;
    task.node_name = fmt::format("rehearsal{}", replica);
    task.command = rehearsal_.job.command;
    task.inputs = {{.name = "script", .path = script_path(), .sha256 = {}, .executable = true}};
    task.limits = {.wall = std::chrono::years(1), .log_bytes = protocol::native_log_bytes};
    protocol::NativeTask& added = task.native.emplace();
    added.view = {.stage = areas.snapshot, .replica = replica, .directories = {areas.directory}};
    added.view.directories.append_range(areas.writable);
    added.compared = {rehearsal_.job.outputs};
    if (mode != judge::Mode::record_job) added.mode = mode;
    if (mode >= judge::Mode::shift) added.replayed = judge::reference + 1;
    return task;
  }

  Result<std::optional<protocol::ReplicaFailure>> add_run(judge::Mode mode) {
    rehearsal_.announce_run(mode);
    const protocol::ReplicaTask task = task_of(static_cast<std::uint32_t>(runs_.size() + 1), mode);
    const std::string folder = directory_ + '/' + task.node_name;
    if (auto made = base::make_folder(folder); !made) return made.error();
    const std::time_t begin = std::time(nullptr);
    auto failure = run_rehearsed_replica(task, folder, scratch_, rehearsal_.must_stop);
    if (!failure || *failure) return failure;
    runs_.push_back(
        {{.mode = mode,
          .hosts = {task.node_name},
          .ids = verify::runs::parse_replica_notes(text_in(folder, protocol::run_notes_file)).ids,
          .begin_s = begin,
          .end_s = std::time(nullptr),
          .log = text_in(folder, "stdout"),
          .errors = text_in(folder, "stderr")},
         folder + "/outputs"});
    if (runs_.size() > 1 || rehearsal_.faulty_file.empty()) return failure;
    const auto changed = change_last_digit(runs_[0].summary, rehearsal_.faulty_file);
    if (!changed) return changed.error();
    return failure;
  }

  const Rehearsal& rehearsal_;
  std::string directory_;
  std::string scratch_;
  std::vector<verify::runs::ReplicaRun> runs_;
};

}  // namespace

Result<Rehearsed> rehearse(const Rehearsal& rehearsal) {
  std::string directory = fmt::format("/var/tmp/{}-XXXXXX", native::stages_name);
  if (::mkdtemp(directory.data()) == nullptr) return base::system_error("create", directory, errno);
  return Director(rehearsal, directory).run();
}

}  // namespace nexa::worker
