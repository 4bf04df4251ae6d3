#include "worker/native_script.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/portable.hpp"
#include "base/os/process_family.hpp"
#include "base/os/read_file.hpp"
#include "base/os/subprocess.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/landlock.hpp"
#include "isolation/native/live_log.hpp"
#include "isolation/native/monitor/monitor.hpp"
#include "isolation/native/monitor/viewed_path.hpp"
#include "isolation/native/mount_pins.hpp"
#include "isolation/native/records.hpp"
#include "isolation/readings/recording.hpp"
#include "isolation/sandbox/job_defaults.hpp"
#include "isolation/sandbox/private_mounts.hpp"
#include "worker/native_companion.hpp"
#include "worker/output_paths.hpp"
#include "worker/task_prolog.hpp"

namespace nexa::worker {
namespace {

using core::Result;
namespace native = isolation::native;

core::Duration duration_of(const timeval& time) {
  return core::seconds(time.tv_sec) + core::Duration{time.tv_usec};
}

class NativeScript {
 public:
  explicit NativeScript(const NativeRun& run) : run_(run), stage_(run.view.main_stage()) {}

  Result<isolation::SandboxedRun> run_script(int cancel_fd) {
    native::MountPins pins;
    {
      const native::ActingAs acting(run_.job.user);
      pins.add(run_.view);
      job_scratch_ = native::read_records(stage_.job_scratch(run_.view.replica));
    }
    const base::FileDescriptor report(::memfd_create("nexapod", MFD_CLOEXEC));
    sigset_t ends;
    ::sigemptyset(&ends);
    ::sigaddset(&ends, SIGCHLD);
    ::pthread_sigmask(SIG_BLOCK, &ends, nullptr);
    const base::FileDescriptor child_ended(::signalfd(-1, &ends, SFD_CLOEXEC | SFD_NONBLOCK));
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    isolation::SandboxedRun outcome;
    outcome.started = core::Time{std::chrono::duration_cast<core::Duration>(
        std::chrono::system_clock::now().time_since_epoch())};
    const auto child = base::run_in_child("the script", [&] {
      base::write_all(report.get(), become_script().error().message);
      return 1;
    });
    if (!child) return child.error();
    const base::FileDescriptor ended(::eventfd(0, EFD_CLOEXEC));
    const auto companion = base::run_in_child("a helper of the replica", [&] {
      if (!run_.view.has_snapshot || !become(run_.job.user)) return 1;
      accompany_script(run_, child->number(), ended.get());
      return 0;
    });
    if (companion) {
      wait_for(child->number(), {{{cancel_fd, POLLIN, 0}, {child_ended.get(), POLLIN, 0}}},
               outcome);
      ::eventfd_write(ended.get(), 1);
      companion->wait();
    }
    base::kill_descendants();
    if (!companion) return companion.error();
    rusage used{};
    ::getrusage(RUSAGE_CHILDREN, &used);
    outcome.usage.core_us = static_cast<std::uint64_t>(
        (duration_of(used.ru_utime) + duration_of(used.ru_stime)).count());
    outcome.usage.memory_peak_kib = static_cast<std::uint64_t>(used.ru_maxrss);
    const auto problem = base::read_file(native::descriptor_path(report), std::size_t{1} << 16);
    if (!problem || problem->empty()) return outcome;
    return core::make_error(core::ErrorCode::unsupported, *problem);
  }

 private:
  /// A job file declares its outputs, so its replicas need no monitor.
  [[nodiscard]] Result<void> enter_view(const std::string& outside) const {
    const ReplicaJob& job = run_.job;
    if (!run_.view.has_snapshot) return native::enter_view(run_.view, job.user, job.scratch, {});
    auto monitor = native::Monitor::start(run_.view, job.user);
    if (!monitor) return monitor.error();
    if (auto done = native::enter_view(run_.view, job.user, job.scratch, {}); !done) return done;
    if (run_.uses_landlock) {
      std::vector<std::string> writable{"/dev", "/proc", "/sys",
                                        outside + stage_.replica(run_.view.replica)};
      for (const char* const path : native::temporary_directories) writable.emplace_back(path);
      for (const auto* paths : {&run_.view.directories, &job_scratch_})
        writable.insert(writable.end(), paths->begin(), paths->end());
      const native::ActingAs acting(job.user);
      if (auto done = native::restrict_writes(writable); !done) return done;
    }
    return monitor->attach(run_.uses_landlock);
  }

  /// In a child, which becomes the script. The logs and the environment lie in the stage, which the
  /// view hides, so they are opened through a descriptor from before.
  Result<void> become_script() {
    const base::FileDescriptor outside(::open("/", O_PATH | O_CLOEXEC));
    const std::string root = native::descriptor_path(outside);
    if (auto done = enter_view(root); !done) return done;
    if (auto done = become(run_.job.user); !done) return done;
    Variables exported = read_variables(root + stage_.environment());
    // A script that reads its output file expects its errors there too.
    const bool joins_logs =
        exported[native::log_variables[0]] == exported[native::log_variables[1]] &&
        ::access((root + stage_.named_log("stdout")).c_str(), F_OK) == 0;
    Variables variables = environment_from(std::move(exported));
    const std::string wrappers = std::string(native::input_path) + native::wrappers_name;
    if (variables.contains("PATH") && ::access(wrappers.c_str(), X_OK) == 0) {
      variables["PATH"].insert(0, wrappers + ':');
    }
    variables[native::view_variable] = to_text(run_.view);
    const auto recorded = variables.extract(native::directory_variable);
    const std::string directory = run_.view.is_check() && recorded ? recorded.mapped()
                                  : run_.view.has_snapshot         ? stage_.directory()
                                                                   : native::empty_work_path;
    if (::chdir(directory.c_str()) != 0) return base::system_error("enter", directory, errno);
    const auto input = variables.extract(native::stdin_variable);
    const std::string input_path = input ? input.mapped() : "/dev/null";
    if (::dup2(::open(input_path.c_str(), O_RDONLY | O_CLOEXEC), STDIN_FILENO) < 0) {
      return base::system_error("read", input_path, errno);
    }
    for (const auto& [stream, number] : {std::pair("stdout", 1), {"stderr", 2}}) {
      const std::string log = stage_.log(run_.view.replica, joins_logs ? "stdout" : stream);
      const int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
      if (::dup2(::open((root + log).c_str(), flags, 0600), number) < 0) {
        return base::system_error("create", log, errno);
      }
    }
    // A replica that cannot start must not count as a result.
    if (run_.view.is_check() && ::access(run_.task.command.front().c_str(), X_OK) != 0)
      return base::system_error("run a script in", run_.view.store, errno);
    if (const auto& shown = run_.job.shown_as;
        shown && !isolation::enter_user_namespace(shown->uid, shown->gid))
      return base::system_error("create", "a user namespace", errno);
    apply_limits(variables);
    execute(variables);
  }

  [[nodiscard]] Variables environment_from(Variables exported) const {
    apply_task_prolog(run_.prolog_output, exported);
    const std::string temporary = exported["TMPDIR"];
    Variables variables = script_environment(std::move(exported), run_.job, run_.task);
    std::error_code ignored;
    if (run_.view.has_snapshot &&
        run_.view.has_copy_of(std::filesystem::canonical(temporary, ignored).native()))
      variables["TMPDIR"] = temporary;
    for (const std::string& directory : job_scratch_) {
      if (native::is_within(temporary, directory) && ::access(temporary.c_str(), W_OK) == 0)
        variables["TMPDIR"] = temporary;
    }
    if (run_.task.native && run_.task.native->mode) {
      variables["LD_PRELOAD"] = isolation::readings::with_library(
          variables["LD_PRELOAD"],
          isolation::readings::directory_beside(std::string(native::input_path) + '/'));
    }
    return variables;
  }

  [[noreturn]] void execute(const Variables& variables) const {
    std::vector<std::string> words = run_.task.command;
    if (words.empty() || !run_.view.has_snapshot) {
      words =
          isolation::job_command({run_.task.command, run_.task.script, declared_outputs(run_.task)},
                                 native_paths_in(native::input_path));
    }
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    set_environment(variables);
    sigset_t none;
    ::sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    base::close_from(STDERR_FILENO + 1);  // they lead out of the view
    ::execvp(arguments.front(), arguments.data());
    base::write_all(STDERR_FILENO, base::system_error("run", words.front(), errno).message + '\n');
    ::_exit(127);
  }

  /// `events`: a cancellation, and the end of any child. Slurm enforces the time limit of a job of
  /// sbatch, which may be none.
  void wait_for(pid_t script, std::array<pollfd, 2> events,
                isolation::SandboxedRun& outcome) const {
    constexpr core::Duration slurm_tolerance = core::seconds(120);
    const auto start = std::chrono::steady_clock::now() - run_.used;
    for (bool runs = true; runs;) {
      ::poll(events.data(), events.size(), 1000);
      signalfd_siginfo ignored{};
      while (::read(events[1].fd, &ignored, sizeof ignored) > 0) {
      }
      int status = 0;
      for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
        if (ended != script) continue;
        runs = false;
        outcome.end = WIFEXITED(status) ? isolation::JobEnd::exited : isolation::JobEnd::signalled;
        outcome.status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
      }
      const auto wall =
          std::chrono::duration_cast<core::Duration>(std::chrono::steady_clock::now() - start);
      outcome.usage.wall_us = static_cast<std::uint64_t>(wall.count());
      const core::Duration late = wall - run_.task.limits.wall;
      const bool was_signalled = !runs && outcome.end == isolation::JobEnd::signalled;
      const bool is_cancelled = ::poll(events.data(), 1, was_signalled ? 200 : 0) > 0;
      const bool is_at_limit =
          run_.view.has_snapshot
              ? is_cancelled && late > -slurm_tolerance / 4 && late < slurm_tolerance
              : runs && late > core::Duration{};
      if (!is_at_limit && !is_cancelled) continue;
      outcome.end = is_at_limit ? isolation::JobEnd::wall_limit : isolation::JobEnd::cancelled;
      return;
    }
  }

  const NativeRun& run_;
  native::Stage stage_;
  std::vector<std::string> job_scratch_;
};

}  // namespace

Result<isolation::SandboxedRun> run_native_script(const NativeRun& run, int cancel_fd) {
  return NativeScript(run).run_script(cancel_fd);
}

}  // namespace nexa::worker
