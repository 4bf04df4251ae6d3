#include "worker/native_replica.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <utility>

#include "io/job/output_patterns.hpp"
#include "io/native/file_list.hpp"
#include "io/native/snapshot.hpp"
#include "io/os/atomic_file.hpp"
#include "io/os/process_family.hpp"
#include "io/os/read_file.hpp"
#include "io/os/subprocess.hpp"
#include "io/text/plain_text.hpp"
#include "io/tree/tree_copy.hpp"
#include "worker/native_user.hpp"
#include "worker/replica_failure.hpp"

namespace nexa::worker {
namespace {

using core::Result;
namespace native = io::native;

constexpr const char* script_name = ".nexapod-script";

/// Lets a helper use a directory whose parents only root can enter.
std::string path_of(const io::FileDescriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

core::Duration duration_of(const timeval& time) {
  return core::seconds(time.tv_sec) + core::Duration{time.tv_usec};
}

class NativeReplica {
 public:
  NativeReplica(const protocol::ReplicaTask& task, const ReplicaFolder& folder, ReplicaJob job)
      : task_(task), view_(task.native->view), folder_(folder), job_(std::move(job)) {
    for (const std::string& directory : view_.directories)
      stages_.emplace_back(directory, view_.stage);
  }

  std::variant<io::SandboxedRun, protocol::ReplicaFailure> run(const std::string& outputs,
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

  std::variant<io::SandboxedRun, protocol::ReplicaFailure> run_and_collect(
      const std::string& outputs, int cancel_fd) {
    if (auto ready = prepare(); !ready) return failure_of_node(ready.error());
    auto outcome = run_script(cancel_fd);
    if (!outcome) return failure_of_node(outcome.error());
    fetch_logs(*outcome);
    if (outcome->end != io::JobEnd::exited || outcome->status != 0) return *outcome;
    const auto collected = collect(outputs);
    if (collected) return *outcome;
    protocol::ReplicaFailure failure = collected.error().code == core::ErrorCode::not_found
                                           ? failure_of_missing_output(collected.error().message)
                                           : failure_of_outputs(collected.error(), outputs);
    failure.usage = outcome->usage;
    return failure;
  }

  Result<void> prepare() {
    io::FileDescriptor inputs;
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
      return copy_inputs(path_of(inputs));
    });
  }

  Result<void> copy_inputs(const std::string& from) const {
    const std::string to = stage().input(view_.replica) + '/';
    for (const protocol::TaskInput& input : task_.inputs) {
      const std::string path = from + '/' + std::filesystem::path(input.path).filename().string();
      const native::FileEntry entry{.kind = native::FileKind::file,
                                    .mode = input.executable ? 0700U : 0600U};
      if (auto made = io::make_folder_of(to + input.name); !made) return made;
      if (auto done = native::copy_entry(path, to + input.name, entry); !done) return done;
    }
    if (task_.script.empty()) return {};
    const std::string first = task_.script.starts_with("#!") ? "" : "#!/bin/bash -eu\n";
    const auto written = io::write_file(to + script_name, first + task_.script);
    ::chmod((to + script_name).c_str(), S_IRWXU);
    return written;
  }

  /// In a child, which becomes the script. The logs and the environment lie in the stage, which the
  /// view hides, so they are opened through a descriptor from before.
  Result<void> become_script() {
    const io::FileDescriptor outside(::open("/", O_PATH | O_CLOEXEC));
    if (auto done = native::enter_view(view_, job_.user, job_.scratch, {}); !done) return done;
    if (auto done = become(job_.user); !done) return done;
    Variables exported;
    std::ifstream file(path_of(outside) + stage().environment());
    for (std::string line; std::getline(file, line, '\0');) {
      const std::size_t equals = line.find('=');
      exported[line.substr(0, equals)] = line.substr(equals + 1);
    }
    Variables variables = script_environment(std::move(exported), job_, task_);
    const std::string directory =
        view_.has_snapshot ? stage().directory() : native::empty_work_path;
    if (::chdir(directory.c_str()) != 0) return io::system_error("enter", directory, errno);
    const auto input = variables.extract(native::stdin_variable);
    const std::string input_path = input ? input.mapped() : "/dev/null";
    if (::dup2(::open(input_path.c_str(), O_RDONLY | O_CLOEXEC), STDIN_FILENO) < 0) {
      return io::system_error("read", input_path, errno);
    }
    for (const auto& [stream, number] : {std::pair("stdout", 1), {"stderr", 2}}) {
      const std::string log = stage().log(view_.replica, stream);
      const int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
      if (::dup2(::open((path_of(outside) + log).c_str(), flags, 0600), number) < 0) {
        return io::system_error("create", log, errno);
      }
    }
    apply_limits(variables);
    execute(variables);
  }

  [[noreturn]] void execute(const Variables& variables) const {
    std::vector<std::string> words = task_.command;
    if (words.empty()) words = {std::string(native::input_path) + '/' + script_name};
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    // NOLINTBEGIN(concurrency-mt-unsafe): this process has one thread.
    ::clearenv();
    for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    // NOLINTEND(concurrency-mt-unsafe)
    ::execvp(arguments.front(), arguments.data());
    io::write_all(STDERR_FILENO, io::system_error("run", words.front(), errno).message + '\n');
    ::_exit(127);
  }

  Result<io::SandboxedRun> run_script(int cancel_fd) {
    const io::FileDescriptor report(::memfd_create("nexapod", MFD_CLOEXEC));
    sigset_t ends;
    ::sigemptyset(&ends);
    ::sigaddset(&ends, SIGCHLD);
    ::pthread_sigmask(SIG_BLOCK, &ends, nullptr);
    const io::FileDescriptor child_ended(::signalfd(-1, &ends, SFD_CLOEXEC | SFD_NONBLOCK));
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    io::SandboxedRun outcome;
    outcome.started = core::Time{std::chrono::duration_cast<core::Duration>(
        std::chrono::system_clock::now().time_since_epoch())};
    const auto child = io::run_in_child("the script", [&] {
      io::write_all(report.get(), become_script().error().message);
      return 1;
    });
    if (!child) return child.error();
    wait_for(child->number(), {{{cancel_fd, POLLIN, 0}, {child_ended.get(), POLLIN, 0}}}, outcome);
    io::kill_descendants();
    rusage used{};
    ::getrusage(RUSAGE_CHILDREN, &used);
    outcome.usage.core_us = static_cast<std::uint64_t>(
        (duration_of(used.ru_utime) + duration_of(used.ru_stime)).count());
    outcome.usage.memory_peak_kib = static_cast<std::uint64_t>(used.ru_maxrss);
    const auto problem = io::read_file(path_of(report), std::size_t{1} << 16);
    if (!problem || problem->empty()) return outcome;
    return core::make_error(core::ErrorCode::unsupported, *problem);
  }

  /// `events`: a cancellation, and the end of any child. Slurm enforces the time limit of a job of
  /// sbatch, which may be none.
  void wait_for(pid_t script, std::array<pollfd, 2> events, io::SandboxedRun& outcome) const {
    constexpr core::Duration slurm_tolerance = core::seconds(120);
    const auto start = std::chrono::steady_clock::now();
    for (bool runs = true; runs;) {
      ::poll(events.data(), events.size(), 1000);
      signalfd_siginfo ignored{};
      while (::read(events[1].fd, &ignored, sizeof ignored) > 0) {
      }
      int status = 0;
      for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
        if (ended != script) continue;
        runs = false;
        outcome.end = WIFEXITED(status) ? io::JobEnd::exited : io::JobEnd::signalled;
        outcome.status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
      }
      const auto wall =
          std::chrono::duration_cast<core::Duration>(std::chrono::steady_clock::now() - start);
      outcome.usage.wall_us = static_cast<std::uint64_t>(wall.count());
      const core::Duration late = wall - task_.limits.wall;
      const bool was_signalled = !runs && outcome.end == io::JobEnd::signalled;
      const bool is_cancelled = ::poll(events.data(), 1, was_signalled ? 200 : 0) > 0;
      const bool is_at_limit =
          view_.has_snapshot ? is_cancelled && late > -slurm_tolerance / 4 && late < slurm_tolerance
                             : runs && late > core::Duration{};
      if (!is_at_limit && !is_cancelled) continue;
      outcome.end = is_at_limit ? io::JobEnd::wall_limit : io::JobEnd::cancelled;
      return;
    }
  }

  /// The beginning of each log goes to nexad, and the end of the errors into the failure.
  void fetch_logs(io::SandboxedRun& outcome) const {
    for (const char* const stream : {"stdout", "stderr"}) {
      const io::FileDescriptor to(
          ::open(folder_.file(stream).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
      static_cast<void>(run_as(job_.user, [&] {
                          const std::string log = stage().log(view_.replica, stream);
                          const io::FileDescriptor from(
                              ::open(log.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
                          ::sendfile(to.get(), from.get(), nullptr, task_.limits.log_bytes);
                          return Result<void>();
                        }).has_value());
    }
    constexpr std::size_t tail_bytes = 4096;
    constexpr std::size_t longest_line = 200;
    const auto errors = io::read_file(folder_.file("stderr"), task_.limits.log_bytes);
    if (!errors) return;
    outcome.error_tail = errors->substr(errors->size() - std::min(errors->size(), tail_bytes));
    std::string tail = outcome.error_tail;
    tail.erase(tail.find_last_not_of(" \t\r\n") + 1);
    outcome.last_words = io::plain_line(tail.substr(tail.rfind('\n') + 1, longest_line));
  }

  Result<void> collect(const std::string& outputs) const {
    if (auto made = io::make_folder(outputs); !made) return made;
    const io::FileDescriptor to(::open(outputs.c_str(), O_RDONLY | O_CLOEXEC));
    if (::fchown(to.get(), job_.user.uid, job_.user.gid) != 0) {
      return io::system_error("hand over", outputs, errno);
    }
    return run_as(job_.user, [&]() -> Result<void> {
      if (view_.has_snapshot) {
        return native::summarize_changes(stages_, view_.replica, task_.native->compared,
                                         path_of(to));
      }
      return copy_declared(path_of(to));
    });
  }

  Result<void> copy_declared(const std::string& to) const {
    const std::string work = stage().work(view_.replica);
    std::vector<std::string> paths;
    for (const protocol::TaskOutput& output : task_.outputs) {
      const auto found = io::job::is_glob(output.path) ? io::job::expand_glob(work, output.path)
                                                       : std::vector{output.path};
      if (!found) return found.error();
      paths.insert(paths.end(), found->begin(), found->end());
    }
    std::sort(paths.begin(), paths.end());
    paths.erase(std::unique(paths.begin(), paths.end()), paths.end());
    // `copy_tree` creates its target, which the user can do only below `to`.
    const std::string copy = to + '/' + std::string(native::stages_name);
    const auto copied = io::copy_tree(
        work, copy, paths, {.bytes = task_.limits.disk_bytes, .entries = task_.limits.files});
    if (!copied) return copied.error();
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(copy, error)) {
      if (!error) std::filesystem::rename(entry, to / entry.path().filename(), error);
    }
    if (!error) std::filesystem::remove(copy, error);
    return error ? io::system_error("move", copy, error.value()) : Result<void>();
  }

  const protocol::ReplicaTask& task_;
  const native::View& view_;
  const ReplicaFolder& folder_;
  ReplicaJob job_;
  std::vector<native::Stage> stages_;
};

}  // namespace

std::variant<io::SandboxedRun, protocol::ReplicaFailure> run_native_replica(
    const protocol::ReplicaTask& task, const ReplicaFolder& folder, const std::string& outputs,
    int cancel_fd) {
  auto job = this_replica_job();
  if (!job) return failure_of_node(job.error());
  return NativeReplica(task, folder, std::move(*job)).run(outputs, cancel_fd);
}

}  // namespace nexa::worker
