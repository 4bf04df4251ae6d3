#include "worker/native_replica.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "base/tree/packed_directory.hpp"
#include "base/tree/tree_copy.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/native/live_log.hpp"
#include "isolation/native/monitor/large_inputs.hpp"
#include "isolation/native/monitor/viewed_path.hpp"
#include "isolation/native/mount_table.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/script_text.hpp"
#include "isolation/native/snapshot.hpp"
#include "isolation/observe/scratch_results.hpp"
#include "isolation/sandbox/job_defaults.hpp"
#include "isolation/sandbox/job_log.hpp"
#include "protocol/node_files.hpp"
#include "worker/native_companion.hpp"
#include "worker/native_queries.hpp"
#include "worker/native_script.hpp"
#include "worker/native_user.hpp"
#include "worker/output_paths.hpp"
#include "worker/replica_failure.hpp"
#include "worker/replica_recording.hpp"
#include "worker/task_prolog.hpp"

namespace nexa::worker {
namespace {

using core::Result;
namespace native = isolation::native;

/// How often a script starts again because it writes to a further directory.
constexpr int most_captures = 16;

class NativeReplica {
 public:
  NativeReplica(const protocol::ReplicaTask& task, const ReplicaFolder& folder, ReplicaJob job)
      : task_(task),
        view_(task.native->view),
        folder_(folder),
        job_(std::move(job)),
        stages_(native::stages_of(view_)),
        declared_(stages_.size()) {}

  std::variant<isolation::SandboxedRun, protocol::ReplicaFailure> run(const std::string& outputs,
                                                                      int cancel_fd) {
    auto ending = run_and_collect(outputs, cancel_fd);
    native::remove_scratch(job_.scratch);
    if (view_.has_snapshot) return ending;
    static_cast<void>(run_as(job_.user, [this] {
                        native::remove_tree(stage().replica(view_.replica));
                        if (::rmdir(stage().path().c_str()) == 0) {
                          ::rmdir(std::filesystem::path(stage().path()).parent_path().c_str());
                        }
                        return Result<void>();
                      }).has_value());
    return ending;
  }

 private:
  [[nodiscard]] const native::Stage& stage() const { return stages_.front(); }

  std::variant<isolation::SandboxedRun, protocol::ReplicaFailure> run_and_collect(
      const std::string& outputs, int cancel_fd) {
    const auto outcome = run_in_sufficient_view(cancel_fd);
    if (!outcome) return failure_of_node(outcome.error());
    if (!refusal_.empty()) {
      return protocol::ReplicaFailure{.how = protocol::FailedHow::output_refused,
                                      .exit_status = 0,
                                      .message = base::plain_line(refusal_),
                                      .hint = {},
                                      .usage = outcome->usage};
    }
    if (outcome->end != isolation::JobEnd::exited || outcome->status != 0) return *outcome;
    if (view_.has_snapshot) fetch_notes();
    const auto collected = collect(outputs);
    if (collected) return *outcome;
    protocol::ReplicaFailure failure = collected.error().code == core::ErrorCode::not_found
                                           ? failure_of_missing_output(collected.error().message)
                                           : failure_of_outputs(collected.error(), outputs);
    failure.usage = outcome->usage;
    return failure;
  }

  /// Runs the script again after each refused write whose directory can be captured.
  Result<isolation::SandboxedRun> run_in_sufficient_view(int cancel_fd) {
    const auto start = std::chrono::steady_clock::now();
    const auto current_run = [&] {
      const auto used = std::chrono::steady_clock::now() - start;
      return NativeRun{
          task_,
          job_,
          view_,
          view_.has_snapshot ? std::chrono::duration_cast<core::Duration>(used) : core::Duration{},
          false,
          prolog_output_};
    };
    if (view_.has_snapshot && !job_.task_prolog.empty()) {
      auto output = ask_as(job_.user, [this] { return run_task_prolog(job_, task_); });
      if (!output) return output.error();
      prolog_output_ = std::move(*output);
      job_scratch_ = scratch_of_task_prolog(prolog_output_);
    }
    if (view_.has_snapshot && job_scratch_.empty()) {
      const auto wider = ask_as(job_.user, [this] { return view_with_tmpdir(); });
      if (!wider) return wider.error();
      adopt(*wider);
    }
    for (int captures = 0;; ++captures) {
      if (auto ready = prepare(); !ready) return ready.error();
      auto outcome = run_native_script(current_run(), cancel_fd);
      if (!outcome) return outcome;
      const bool may_restart =
          captures < most_captures && outcome->end != isolation::JobEnd::cancelled;
      const auto wider =
          view_.has_snapshot
              ? ask_as(job_.user, [&] { return finish_run(current_run(), may_restart); })
              : std::string();
      if (!wider && wider.error().code != core::ErrorCode::refused) return wider.error();
      if (!wider) refusal_ = wider.error().message;
      if (wider && wider->starts_with('/')) {
        job_scratch_.push_back(*wider);
        continue;
      }
      if (!adopt(wider.value_or(std::string()))) {
        fetch_logs(*outcome);
        return outcome;
      }
      restarted_after_ = current_run().used;
    }
  }

  /// False if the text is no view.
  bool adopt(const std::string& text) {
    const auto view = native::parse_view(text);
    if (!view) return false;
    view_.directories = view->directories;
    stages_ = native::stages_of(view_);
    return true;
  }

  /// As the user. What a script leaves in a TMPDIR of the user's outlasts a plain job.
  [[nodiscard]] Result<std::string> view_with_tmpdir() const {
    const std::string path = isolation::observe::lasting_tmpdir(
        stage().directory(), read_variables(stage().environment())["TMPDIR"]);
    if (path.empty() || view_.has_copy_of(path) ||
        native::is_on_own_disk(path, stage().directory()))
      return std::string();
    const auto wider =
        native::capture_directory(view_, declared_, {native::Refusal::Kind::write, path + "/."});
    if (!wider) return wider.error();
    return to_text(*wider);
  }

  /// As the user. Returns the text of the view or the path of a `JobScratch` for another run, or
  /// nothing if the script has met no `Refusal`. Errors: `refused`.
  [[nodiscard]] Result<std::string> finish_run(const NativeRun& run, bool may_restart) const {
    unlink_own_logs(view_);
    note_job_scratch();
    if (std::string input = native::LargeInputs(view_).changed_while_read(); !input.empty()) {
      native::record_refusal(stage(), view_.replica,
                             {native::Refusal::Kind::changed_input, std::move(input)});
    }
    const auto refusal = native::first_refusal(stage(), view_.replica);
    if (!refusal) {
      native::release_unchanged(view_, declared_);
      return std::string();
    }
    const auto refused = [](std::string why) {
      return core::make_error(core::ErrorCode::refused, std::move(why));
    };
    if (refusal->kind == native::Refusal::Kind::other) return refused(refusal->text);
    if (refusal->kind == native::Refusal::Kind::changed_input) {
      return refused("'" + refusal->text +
                     "' was changed or deleted while the job ran; leave it unchanged, or have it "
                     "copied with " +
                     native::writable_option(refusal->text));
    }
    if (refusal->kind == native::Refusal::Kind::job_scratch) {
      if (!may_restart)
        return refused("the job needs the scratch directory '" + refusal->text + "'");
      if (auto abandoned = abandon_run(run); !abandoned) return abandoned.error();
      return refusal->text;
    }
    const std::string directory = native::directory_to_capture(*refusal);
    const std::string what =
        "the job writes to '" + refusal->text + "', outside its private copies";
    if (directory != refusal->text && !native::can_stage_in(directory)) {
      return refused(what + "; write to a directory of your own, and name it with --nexa-writable");
    }
    const std::string remedy = "; add " + native::writable_option(directory);
    // The next run takes at least as long as this one.
    const bool has_time = 2 * run.used - restarted_after_ < time_limit_of(run);
    if (!may_restart || !has_time) return refused(what + remedy);
    const auto abandoned = abandon_run(run);
    const auto wider =
        abandoned ? native::capture_directory(view_, declared_, *refusal) : abandoned.error();
    if (!wider) return refused(what + " (" + wider.error().message + ')' + remedy);
    for (const native::Stage& one : stages_) native::remove_tree(one.replica(view_.replica));
    return to_text(*wider);
  }

  [[nodiscard]] std::string submitting_job() const {
    return read_variables(stage().environment())["SLURM_JOB_ID"];
  }

  /// As the user. The site decides how long such files stay.
  void note_job_scratch() const {
    for (const std::string& path : job_scratch_) {
      const std::string own =
          native::with_job_id(path, submitting_job(), native::owner_of_scratch(job_.scratch).job);
      const native::FileList left = native::list_files(own).value_or(native::FileList());
      const auto is_file = [](const auto& one) {
        return one.second.kind == native::FileKind::file;
      };
      if (std::none_of(left.begin(), left.end(), is_file)) continue;
      native::append_record(stage().notes(view_.replica),
                            "the files that the job left in '" + path +
                                "' are not verified, and lie below '" + own + "' on " +
                                task_.node_name + " until the site deletes them");
    }
  }

  /// As the user: what the monitors on all nodes and the delivery need to know.
  [[nodiscard]] Result<void> write_records() const {
    const std::uint32_t replica = view_.replica;
    // NFS clients would cache the absence of the file.
    bool is_written = native::append_record(stage().refusals(replica), "");
    for (const std::string& pattern : task_.native->compared.caches) {
      is_written = is_written && native::append_record(stage().caches(replica), pattern);
    }
    native::record_job_scratch(view_, submitting_job(), job_.scratch, job_scratch_);
    std::string captured;
    for (std::size_t i = declared_; i < stages_.size(); ++i) {
      const std::string& directory = stages_[i].directory();
      is_written = is_written && native::append_record(stage().captured(replica), directory);
      captured += (captured.empty() ? "" : ",") + directory;
    }
    if (!is_written) return base::system_error("write to", stage().replica(replica), errno);
    if (restarted_after_ != core::Duration{} && !captured.empty()) {
      native::append_record(
          stage().notes(replica),
          "the replicas started the script again after " +
              std::to_string(restarted_after_ / core::seconds(1)) +
              " s, because it writes to further directories; to avoid that, add " +
              native::writable_option(captured));
    }
    if (auto done = native::copy_earlier_logs(stage(), replica); !done) return done;
    link_own_logs(view_);
    return {};
  }

  Result<void> prepare() {
    base::FileDescriptor inputs;
    if (!task_.inputs.empty()) {
      const std::string directory = std::filesystem::path(task_.inputs.front().path).parent_path();
      ::chmod(directory.c_str(), S_IRWXU | S_IXOTH | S_IXGRP);
      inputs.reset(::open(directory.c_str(), O_PATH | O_CLOEXEC));
    }
    return run_as(job_.user, [&]() -> Result<void> {
      for (const native::Stage& one : stages_) {
        const std::string needed = view_.has_snapshot ? one.snapshot() : one.directory();
        if (native::entry_at(needed).kind != native::FileKind::directory) {
          return core::make_error(core::ErrorCode::refused,
                                  "the node cannot find '" + needed +
                                      "'; submit the job from a file system that all nodes share");
        }
        if (auto done = native::prepare_replica(one, view_.replica, view_.has_snapshot); !done) {
          return done;
        }
      }
      if (view_.has_snapshot) {
        if (auto done = write_records(); !done) return done;
      }
      if (auto done = copy_inputs(native::descriptor_path(inputs)); !done) return done;
      if (auto done = prepare_recording(view_, *task_.native, job_.node_names(task_.node_name));
          !done)
        return done;
      return view_.has_snapshot ? provide_wrappers() : Result<void>();
    });
  }

  /// Only where they are needed, since they change `PATH`.
  [[nodiscard]] Result<void> provide_wrappers() const {
    const std::string input = stage().input(view_.replica);
    const auto script = base::read_file(input + "/script", native::largest_script_bytes);
    if (!script || !native::asks_about_jobs(*script)) return {};
    return write_query_wrappers(input + native::wrappers_name);
  }

  Result<void> copy_inputs(const std::string& from) const {
    const std::string to = stage().input(view_.replica) + '/';
    for (const protocol::TaskInput& input : task_.inputs) {
      const std::string path = from + '/' + std::filesystem::path(input.path).filename().string();
      const native::FileEntry entry{.kind = native::FileKind::file,
                                    .mode = input.executable ? 0700U : 0600U};
      if (auto made = base::make_folder_of(to + input.name); !made) return made;
      auto done = input.packed ? base::unpack_directory(path, to + input.name)
                               : native::copy_entry(path, to + input.name, entry);
      if (!done) return done;
    }
    if (view_.has_snapshot && task_.script.empty()) return {};  // a job of sbatch
    const isolation::JobPaths paths = native_paths_in(to);
    for (const auto& [path, bytes] : {std::pair(paths.init, isolation::init_program),
                                      {paths.pipe_library, isolation::pipe_library},
                                      {paths.script, task_.script}}) {
      if (auto done = base::write_file(path, bytes); !done) return done;
      ::chmod(path.c_str(), S_IRWXU);
    }
    return {};
  }

  /// Each log goes to nexad, and the end of the errors into the failure.
  void fetch_logs(isolation::SandboxedRun& outcome) const {
    for (const char* const stream : {"stdout", "stderr"}) {
      const base::FileDescriptor to(
          ::open(folder_.file(stream).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
      static_cast<void>(run_as(job_.user, [&] {
                          const std::string log = stage().log(view_.replica, stream);
                          const base::FileDescriptor from(
                              ::open(log.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
                          isolation::copy_log(from.get(), to.get(), task_.limits.log_bytes);
                          return Result<void>();
                        }).has_value());
    }
    constexpr std::size_t tail_bytes = 4096;
    constexpr std::size_t longest_line = 200;
    const auto errors = base::read_file(folder_.file("stderr"), task_.limits.log_bytes);
    if (!errors) return;
    outcome.error_tail = errors->substr(errors->size() - std::min(errors->size(), tail_bytes));
    std::string tail = outcome.error_tail;
    tail.erase(tail.find_last_not_of(" \t\r\n") + 1);
    tail.erase(0, tail.rfind('\n') + 1);
    outcome.last_words =
        base::plain_line(tail.substr(0, longest_line)) + (tail.size() > longest_line ? "…" : "");
  }

  void fetch_notes() const {
    const base::FileDescriptor to(::open(folder_.file(protocol::run_notes_file).c_str(),
                                         O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    static_cast<void>(run_as(job_.user, [&] {
                        base::write_all(to.get(), finish_recording(view_, *task_.native,
                                                                   job_.node_names(task_.node_name),
                                                                   job_.scratch));
                        return Result<void>();
                      }).has_value());
  }

  Result<void> collect(const std::string& outputs) const {
    if (auto made = base::make_folder(outputs); !made) return made;
    const base::FileDescriptor to(::open(outputs.c_str(), O_RDONLY | O_CLOEXEC));
    if (::fchown(to.get(), job_.user.uid, job_.user.gid) != 0) {
      return base::system_error("hand over", outputs, errno);
    }
    return run_as(job_.user, [&]() -> Result<void> {
      if (view_.has_snapshot) {
        const auto stages =
            native::with_captured(native::stages_of(task_.native->view), view_.replica);
        return native::summarize_changes(stages, view_.replica, task_.native->compared,
                                         native::descriptor_path(to));
      }
      return copy_declared(native::descriptor_path(to));
    });
  }

  Result<void> copy_declared(const std::string& to) const {
    const std::string work = stage().work(view_.replica);
    std::vector<std::string> paths;
    for (const protocol::TaskOutput& output : task_.outputs) {
      const auto found = paths_of_output(task_, output, work);
      if (!found) return found.error();
      paths.insert(paths.end(), found->begin(), found->end());
    }
    std::sort(paths.begin(), paths.end());
    paths.erase(std::unique(paths.begin(), paths.end()), paths.end());
    // `copy_tree` creates its target, which the user can do only below `to`.
    const std::string copy = to + '/' + std::string(native::stages_name);
    const auto copied = base::copy_tree(
        work, copy, paths, {.bytes = task_.limits.disk_bytes, .entries = task_.limits.files});
    if (!copied) return copied.error();
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(copy, error)) {
      if (!error) std::filesystem::rename(entry, to / entry.path().filename(), error);
    }
    if (!error) std::filesystem::remove(copy, error);
    return error ? base::system_error("move", copy, error.value()) : Result<void>();
  }

  const protocol::ReplicaTask& task_;
  native::View view_;
  const ReplicaFolder& folder_;
  ReplicaJob job_;
  std::vector<native::Stage> stages_;
  std::size_t declared_;  ///< the stages after so many are captured ones
  core::Duration restarted_after_{};
  std::string prolog_output_;
  std::vector<std::string> job_scratch_;
  std::string refusal_;  ///< why the job cannot run as a replica; empty if it can
};

}  // namespace

std::variant<isolation::SandboxedRun, protocol::ReplicaFailure> run_native_replica(
    const protocol::ReplicaTask& task, const ReplicaFolder& folder, const std::string& outputs,
    int cancel_fd, ReplicaJob job) {
  return NativeReplica(task, folder, std::move(job)).run(outputs, cancel_fd);
}

}  // namespace nexa::worker
