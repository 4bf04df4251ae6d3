#include "isolation/sandbox/job_sandbox.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <utility>

#include "base/os/process_family.hpp"
#include "formats/job/software_rules.hpp"
#include "isolation/sandbox/gpu_arguments.hpp"
#include "isolation/sandbox/job_defaults.hpp"
#include "isolation/sandbox/job_etc.hpp"
#include "isolation/sandbox/job_log.hpp"
#include "isolation/sandbox/sandbox_arguments.hpp"
#include "isolation/sandbox/sandbox_process.hpp"
#include "isolation/sandbox/sandbox_support.hpp"
#include "isolation/sandbox/system_call_filter.hpp"
#include "isolation/sandbox/system_files.hpp"

namespace nexa::isolation {
namespace {

using core::Result;
using SteadyClock = std::chrono::steady_clock;

constexpr int arguments_fd = sandbox_first_free_fd;
constexpr int init_fd = sandbox_first_free_fd + 2;

void set_variable(std::vector<std::string>& words, const std::string& name,
                  const std::string& value) {
  words.insert(words.end(), {"--setenv", name, value});
}

std::string job_search_path(const JobStage& stage) {
  std::string path;
  for (const JobStage::Software& software : stage.software()) {
    std::error_code ignored;
    if (std::filesystem::is_directory(software.source + "/bin", ignored)) {
      path += software.path + "/bin:";
    }
  }
  return path + "/usr/local/bin:/usr/bin:/bin";
}

/// The node's own software, for a job without an image.
std::vector<std::string> node_software_arguments(const JobStage& stage) {
  std::vector<std::string> words = system_folder_arguments();
  words.insert(words.end(), {"--symlink", "/tmp", "/var/tmp"});
  for (const JobStage::Software& software : stage.software()) {
    // Installed programs refer to their files by either path.
    words.insert(words.end(), {"--ro-bind", software.source, software.real_path});
    if (software.path == software.real_path || formats::job::is_within(software.path, "/usr"))
      continue;
    words.insert(words.end(), {"--ro-bind", software.source, software.path});
  }
  return words;
}

/// All but the command itself. It goes through a file in memory, so that no other user of the
/// machine reads the job's environment from the list of processes.
std::vector<std::string> job_arguments(const JobRun& run, const JobStage& stage) {
  std::vector<std::string> words = isolation_arguments();
  const auto add = [&](const std::vector<std::string>& more) {
    words.insert(words.end(), more.begin(), more.end());
  };
  if (run.network) add({"--share-net"});
  add({"--as-pid-1", "--clearenv"});
  set_variable(words, "PATH", job_search_path(stage));
  for (const auto& [name, value] : default_job_environment()) set_variable(words, name, value);
  for (const auto& [name, value] : run.environment) set_variable(words, name, value);
  if (!run.root.empty()) add({"--ro-bind", stage.root(), "/"});
  add({"--proc", "/proc", "--dev", "/dev"});
  for (const std::string& device : run.devices) add({"--dev-bind", device, device});
  // There the libraries of GPUs look for what they are. Not every image has a place for it.
  const bool has_place = run.root.empty() || std::filesystem::is_directory(run.root + "/sys");
  if (!run.devices.empty() && has_place) {
    add({"--ro-bind", "/sys", "/sys"});
  } else if (has_place) {
    if (!run.root.empty()) add({"--tmpfs", "/sys"});
    for (const std::string& path : topology_directories()) add({"--ro-bind", path, path});
    if (!run.root.empty()) add({"--remount-ro", "/sys"});
  }
  for (const JobStage::Binding& binding : stage.bindings()) {
    add({binding.read_only ? "--ro-bind" : "--bind", binding.source, binding.inside});
  }
  if (run.root.empty()) add(node_software_arguments(stage));
  add(gpu_arguments(run, job_search_path(stage)));
  if (run.network) {
    add({"--ro-bind-try", "/etc/resolv.conf", "/etc/resolv.conf"});
    // An image that speaks TLS brings the certificates that it trusts.
    if (run.root.empty()) add({"--ro-bind-try", "/etc/ssl/certs", "/etc/ssl/certs"});
  }
  add({"--dir", "/input"});
  // What bubblewrap itself makes lies in memory and would otherwise be room without a limit.
  add({"--remount-ro", "/dev", "--remount-ro", "/", "--chdir", "/work"});
  return words;
}

/// A zero byte within a word would end it, and what is behind would be an option of bubblewrap.
Result<void> check_words(const JobRun& run) {
  std::vector<std::string> words = run.command;
  for (const auto& [name, value] : run.environment) words.insert(words.end(), {name, value});
  for (const StageInput& input : run.inputs) {
    words.insert(words.end(), {input.name, input.path});
    const std::string parts = '/' + input.name + '/';
    if (input.name.empty() || parts.find("//") != std::string::npos ||
        parts.find("/../") != std::string::npos || parts.find("/./") != std::string::npos) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "the input name '" + input.name + "' is not a relative path",
                              "the name is the input's path under /input");
    }
  }
  for (const std::string& word : words) {
    if (word.find('\0') == std::string::npos) continue;
    return core::make_error(
        core::ErrorCode::invalid_argument,
        "a job argument, environment variable or input path contains a NUL byte: '" +
            word.substr(0, word.find('\0')) + "…'",
        "NUL bytes cannot be passed to a program");
  }
  return {};
}

/// Bubblewrap's form: each word with a zero byte behind it.
std::string joined(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text.append(word).push_back('\0');
  return text;
}

core::Time wall_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return core::Time{std::chrono::duration_cast<core::Duration>(now)};
}

core::Duration duration_of(const timeval& time) {
  return core::seconds(time.tv_sec) + core::Duration{time.tv_usec};
}

/// A job that runs.
class JobWatch {
 public:
  JobWatch(SandboxProcess sandbox, const JobRun& run, const JobStage& stage, JobLog output,
           JobLog errors)
      : sandbox_(std::move(sandbox)),
        run_(run),
        stage_(stage),
        output_(std::move(output)),
        errors_(std::move(errors)),
        deadline_(SteadyClock::now() + longest_setup) {}

  /// Until all processes of the job have ended, by themselves or not.
  void watch() {
    polled_ = {{{sandbox_.output(), POLLIN, 0},
                {sandbox_.errors(), POLLIN, 0},
                {sandbox_.status(), POLLIN, 0},
                {run_.cancel_fd, POLLIN, 0}}};
    const auto is_open = [](const pollfd& each) { return each.fd >= 0; };
    while (std::any_of(polled_.begin(), polled_.end() - 1, is_open)) {
      const int ready = ::poll(polled_.data(), polled_.size(), milliseconds_to_wait());
      if (ready < 0 && errno != EINTR) break;
      if (ready > 0) take_what_came();
      if (SteadyClock::now() >= deadline_ && !pass_deadline()) break;
      look_at_memory();
    }
    const rusage used = sandbox_.wait();
    const auto ended = SteadyClock::now();
    output_.finish();
    errors_.finish();
    Usage& usage = outcome_.usage;
    const auto wall = std::chrono::duration_cast<core::Duration>(ended - began_);
    usage.wall_us = is_started_ ? static_cast<std::uint64_t>(wall.count()) : 0;
    usage.core_us = static_cast<std::uint64_t>(
        std::max(duration_of(used.ru_utime) + duration_of(used.ru_stime), core_time_of_killed_)
            .count());
    usage.memory_peak_kib =
        std::max(peak_bytes_ >> 10, static_cast<std::uint64_t>(std::max(0L, used.ru_maxrss)));
  }

  Result<SandboxedRun> result() {
    outcome_.output_bytes = output_.bytes();
    outcome_.error_bytes = errors_.bytes();
    outcome_.last_words = errors_.last_line();
    outcome_.error_tail = errors_.tail();
    // Bubblewrap says how a program ended only if it came to the point of becoming it. What went
    // wrong before is the node's fault, what goes wrong from then on the job's; nothing that the
    // job does can make one look as the other.
    const std::optional<int> code = sandbox_.exit_code();
    if (!is_killed_ && !code) {
      return sandbox_.not_started(errors_.tail(), "an input of the job",
                                  "root's jobs run as 'nobody': make the inputs world-readable, or "
                                  "run nexad as an unprivileged user");
    }
    if (code && !is_killed_) judge(*code);
    // Also after exit status 0, because the outputs may be incomplete.
    if (is_in_grace_ && outcome_.end != JobEnd::cancelled) outcome_.end = JobEnd::wall_limit;
    return std::move(outcome_);
  }

 private:
  static constexpr std::chrono::seconds longest_setup{60};
  static constexpr std::chrono::seconds longest_death{30};

  [[nodiscard]] int milliseconds_to_wait() const {
    auto next = deadline_;
    if (is_started_ && !is_killed_) next = std::min(next, next_look_);
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(next - SteadyClock::now()).count();
    constexpr long long longest = 60'000;
    return static_cast<int>(std::clamp<long long>(left + 1, 0, longest));
  }

  void take_what_came() {
    if (polled_[0].revents != 0 && !output_.read_from(polled_[0].fd)) polled_[0].fd = -1;
    if (polled_[1].revents != 0 && !errors_.read_from(polled_[1].fd)) polled_[1].fd = -1;
    if (polled_[2].revents != 0) hear_of_status();
    if (polled_[3].revents != 0) {
      polled_[3].fd = -1;
      kill(JobEnd::cancelled);
    }
  }

  /// The job's time begins when its sandbox has its limits: what is left then takes bubblewrap some
  /// milliseconds.
  void hear_of_status() {
    if (!sandbox_.read_status()) polled_[2].fd = -1;
    if (is_started_ || !sandbox_.is_started()) return;
    is_started_ = true;
    began_ = SteadyClock::now();
    outcome_.started = wall_clock();
    if (is_killed_) return;
    deadline_ = began_ + run_.limits.wall;
    plan_look(0);
  }

  /// False where nothing more is to be waited for.
  bool pass_deadline() {
    if (is_killed_ && is_monitor_killed_) return false;
    if (is_killed_ || !is_started_) {
      // Bubblewrap itself does not come to an end, or to the job's beginning.
      is_monitor_killed_ = true;
      sandbox_.kill(true);
      deadline_ = SteadyClock::now() + longest_death;
      return true;
    }
    if (std::exchange(is_in_grace_, true)) {
      kill(JobEnd::wall_limit);
    } else {
      base::terminate_descendants(sandbox_.first());
      deadline_ = SteadyClock::now() + grace_period(run_.limits.wall);
    }
    return true;
  }

  /// Memory can grow by some gigabytes per second and core, so the next look comes before it could
  /// have grown beyond the limit, but never after less than two milliseconds.
  void plan_look(std::uint64_t bytes) {
    const std::uint64_t left = run_.limits.memory_bytes - std::min(run_.limits.memory_bytes, bytes);
    static const auto cores =
        static_cast<std::uint64_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
    constexpr std::uint64_t bytes_per_ms = 4'000'000;
    const std::uint64_t wait = std::clamp<std::uint64_t>(left / (bytes_per_ms * cores), 2, 200);
    next_look_ = SteadyClock::now() + std::chrono::milliseconds(wait);
  }

  void look_at_memory() {
    if (!is_started_ || is_killed_ || SteadyClock::now() < next_look_) return;
    const std::uint64_t shared = stage_.shared_bytes();
    std::uint64_t bytes = base::memory_of_family(sandbox_.first(), false) + shared;
    if (bytes > run_.limits.memory_bytes) {
      bytes = base::memory_of_family(sandbox_.first(), true) + shared;
    }
    peak_bytes_ = std::max(peak_bytes_, bytes);
    if (bytes > run_.limits.memory_bytes) return kill(JobEnd::memory_limit);
    plan_look(bytes);
  }

  void kill(JobEnd why) {
    if (is_killed_) return;
    outcome_.end = why;
    is_killed_ = true;
    // Of processes that die with the first one, nobody says what they have used.
    if (sandbox_.first() > 0)
      core_time_of_killed_ = base::processor_time_of_family(sandbox_.first());
    // The kernel needs a moment for what has much memory; it is not waited for without end.
    deadline_ = SteadyClock::now() + longest_death;
    sandbox_.kill(false);
  }

  /// How a job ended that nobody killed from here.
  void judge(int status) {
    constexpr int signal_base = 128;
    if (status > signal_base && status < signal_base + NSIG) {
      outcome_.end = JobEnd::signalled;
      outcome_.status = status - signal_base;
    } else {
      outcome_.end = JobEnd::exited;
      outcome_.status = status;
    }
    outcome_.disk = disk_limit_reached(status);
    if (outcome_.disk != DiskFull::no) outcome_.end = JobEnd::disk_limit;
  }

  [[nodiscard]] DiskFull disk_limit_reached(int status) const {
    const DiskFull now = stage_.disk_full();
    // Many programs ignore failed writes. Their replicas would agree on a truncated output.
    if (status == 0) return now == DiskFull::bytes ? now : DiskFull::no;
    if (now != DiskFull::no) return now;
    // Others remove their partial files before they exit.
    const auto said = [this](const char* text) {
      return errors_.tail().find(text) != std::string::npos;
    };
    const bool is_file_too_long = outcome_.end == JobEnd::signalled && outcome_.status == SIGXFSZ;
    return is_file_too_long || said("No space left on device") || said("File too large") ||
                   said("File size limit exceeded")
               ? DiskFull::bytes
               : DiskFull::no;
  }

  SandboxProcess sandbox_;
  const JobRun& run_;
  const JobStage& stage_;
  JobLog output_;
  JobLog errors_;
  std::array<pollfd, 4> polled_{};
  SteadyClock::time_point deadline_;
  SteadyClock::time_point began_;
  SteadyClock::time_point next_look_;
  SandboxedRun outcome_;
  std::uint64_t peak_bytes_ = 0;
  core::Duration core_time_of_killed_{};
  bool is_started_ = false;
  bool is_in_grace_ = false;  ///< its time limit has passed, and it has got SIGTERM
  bool is_killed_ = false;
  bool is_monitor_killed_ = false;
};

ProcessLimits process_limits_of(const JobSandboxLimits& limits) {
  return {.cpu_s = limits.cpu_s,
          .address_bytes = ProcessLimits::none,
          // More than fits, so that a write beyond the limit leaves the disk full.
          .file_bytes = limits.disk_bytes + (std::uint64_t{64} << 10),
          .open_files = limits.open_files,
          .processes = rlim_t{limits.processes} + 1};  // for nexa-init
}

struct Prepared {
  std::optional<CachedEtc> etc;
  SteadyClock::time_point until;
};

Prepared& prepared_for_jobs() {
  static Prepared prepared;
  return prepared;
}

/// All jobs share it, since a copy would take a twentieth of the time of an empty job.
const base::FileDescriptor& init_file() {
  static base::FileDescriptor file;
  if (!file.is_open()) file = sealed_program(init_program);
  return file;
}

}  // namespace

void prepare_job_sandboxes(const std::string& cache) {
  Prepared& prepared = prepared_for_jobs();
  if (SteadyClock::now() < prepared.until) return;
  prepared.etc = CachedEtc::provide("/etc", cache);
  renew_sandbox_support();
  prepare_job_call_filter();
  init_file();
  prepared.until = SteadyClock::now() + std::chrono::seconds(1);
}

Result<JobResult> run_job_sandboxed(const JobRun& run) {
  const Prepared& prepared = prepared_for_jobs();
  if (auto done = check_words(run); !done) return done.error();
  auto output = JobLog::create(run.output_file, run.limits.log_bytes);
  if (!output) return std::move(output).error();
  auto errors = JobLog::create(run.error_file, run.limits.log_bytes);
  if (!errors) return std::move(errors).error();
  auto stage = JobStage::enter({.inputs = run.inputs,
                                .root = run.root,
                                .script = run.script,
                                .disk_bytes = run.limits.disk_bytes,
                                .files = run.limits.files,
                                .shared_bytes = run.limits.memory_bytes,
                                .network = run.network,
                                .used = run.used,
                                .software_config = run.root.empty(),
                                .software = run.software,
                                .secrets = run.secrets,
                                .cached_etc = prepared.etc ? prepared.etc->path() : std::string()});
  if (!stage) return std::move(stage).error();
  // What bubblewrap leaves behind is waited for by this process.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const std::string words = joined(job_arguments(run, *stage));
  const base::FileDescriptor arguments = memory_file(core::bytes_of(words));
  if (!arguments.is_open()) return base::system_error("create pipes for", "bwrap", errno);
  const auto filter = job_call_filter(run.network);
  if (!filter) return filter.error();
  const base::FileDescriptor& init = init_file();
  if (!init.is_open()) return base::system_error("create", "a program in memory", errno);
  SandboxLaunch launch{.arguments = {"--args", std::to_string(arguments_fd), "--"},
                       .readable = {},
                       .passed = {arguments.get(), filter->get(), init.get()},
                       .limits = process_limits_of(run.limits),
                       .groups = groups_of_devices(run.devices)};
  const std::vector<std::string> command = job_command(
      {run.command, run.script, run.outputs}, {.init = "/proc/self/fd/" + std::to_string(init_fd),
                                               .script = "/script",
                                               .pipe_library = pipe_library_path});
  launch.arguments.insert(launch.arguments.end(), command.begin(), command.end());
  for (const JobStage::Binding& binding : stage->bindings()) {
    launch.readable.push_back(binding.source);
  }
  auto sandbox = SandboxProcess::start(launch);
  if (!sandbox) return std::move(sandbox).error();
  JobWatch watch(std::move(*sandbox), run, *stage, std::move(*output), std::move(*errors));
  watch.watch();
  auto outcome = watch.result();
  if (!outcome) return std::move(outcome).error();
  return JobResult{.outcome = std::move(*outcome), .stage = std::move(*stage)};
}

}  // namespace nexa::isolation
