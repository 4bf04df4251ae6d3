// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/spank/observed_step.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <functional>
#include <iterator>
#include <vector>

#include <span>
#include <string_view>
#include "base/os/descriptor_message.hpp"
#include "base/os/portable.hpp"
#include "isolation/native/mount_table.hpp"
#include "isolation/observe/observer_process.hpp"
#include "isolation/readings/recording.hpp"
#include "plugins/slurm/gateway/job_request_text.hpp"
#include "validator/checks/sampling.hpp"

namespace nexa::slurm {
namespace {

namespace observe = isolation::observe;

std::string record_of(const char* name, const std::string& value) {
  return name + ('=' + value) + '\0';
}
std::string record_of(const char* name, const char* value) {
  return record_of(name, std::string(value == nullptr ? "" : value));
}
std::string record_of(const char* name, std::int64_t value) {
  return record_of(name, std::to_string(value));
}

std::string text_of_file(const char* path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::uint32_t number_of_variable(spank_t spank, const char* name) {
  return static_cast<std::uint32_t>(std::strtoul(job_variable(spank, name).c_str(), nullptr, 10));
}

bool is_drawn(spank_t spank, const std::string& config) {
  // nexad may have been removed since it wrote the terms.
  constexpr std::time_t longest_valid_s = std::time_t{7} * 86'400;
  const char* const node = std::getenv("SLURMD_NODENAME");
  const std::string file = observe::sampling_terms_file(config, node == nullptr ? "" : node);
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0 || status.st_uid != 0 ||
      std::time(nullptr) - status.st_mtime > longest_valid_s)
    return false;
  const validator::checks::SamplingTerms terms =
      validator::checks::parse_sampling_terms(text_of_file(file.c_str()));
  std::uint64_t ticket = 0;
  if (::getrandom(&ticket, sizeof ticket, GRND_NONBLOCK) != sizeof ticket) return false;
  ticket %= validator::checks::whole_ppm;
  int count = 0;
  char** words = nullptr;
  if (ticket >= terms.policy.share_ppm || job_variable(spank, "NEXA_CHECK") == "no" ||
      spank_get_item(spank, S_JOB_ARGV, &count, &words) != ESPANK_SUCCESS || count == 0)
    return false;
  const std::string partition = job_variable(spank, "SLURM_JOB_PARTITION");
  const std::string account = job_variable(spank, "SLURM_JOB_ACCOUNT");
  const uid_t user = user_of_job(spank).uid;
  const std::uint32_t nodes = number_of_variable(spank, "SLURM_JOB_NUM_NODES");
  return ticket <
         terms.chance_ppm({.user = user,
                           .family = validator::checks::family_of(user, text_of_file(words[0])),
                           .partition = partition,
                           .account = account,
                           .nodes = nodes,
                           .cores = validator::checks::sum_of_counts(
                               job_variable(spank, "SLURM_JOB_CPUS_PER_NODE"))});
}

/// Runs `work` in a process that is no descendant of slurmstepd, and has only `kept` open, as its
/// standard input.
void run_detached(int kept, const std::function<void()>& work) {
  const pid_t child = ::fork();
  if (child == 0) {
    if (::setsid() < 0 || ::fork() != 0 || ::dup2(kept, STDIN_FILENO) < 0) ::_exit(0);
    base::close_from(STDOUT_FILENO);
    const int nothing = ::open("/dev/null", O_WRONLY);
    try {
      if (nothing == STDOUT_FILENO && ::dup2(nothing, STDERR_FILENO) >= 0) work();
    } catch (...) {  // it must not reach the code of slurmstepd
      ::_exit(1);
    }
    ::_exit(0);
  }
  while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
}

const char* state_text(const slurm_job_info_t& job) {
  switch (job.job_state & JOB_STATE_BASE) {
    case JOB_RUNNING:
    case JOB_SUSPENDED:
      return "running";
    case JOB_COMPLETE:
    case JOB_FAILED:
      return "ended";
    case JOB_PENDING:
      return "was requeued";
    case JOB_TIMEOUT:
      return "reached its time limit";
    case JOB_OOM:
      return "ran out of memory";
    case JOB_CANCELLED:
      return "was cancelled";
    default:
      return "was ended by Slurm";
  }
}

std::string records_of(const slurm_job_info_t& job) {
  const auto is_set = [](const char* text) { return text != nullptr && *text != '\0'; };
  const char* const unsupported = job.het_job_id != 0        ? "a heterogeneous job"
                                  : is_set(job.burst_buffer) ? "a job with a burst buffer"
                                  : is_set(job.container)    ? "a job with '--container'"
                                                             : "";
  const bool is_task = job.array_job_id != 0 && job.array_task_id != NO_VAL;
  return record_of("request", request_text(job)) + record_of("partition", job.partition) +
         record_of("account", job.account) + record_of("qos", job.qos) +
         record_of("constraint", job.features) + record_of("exclude", job.exc_nodes) +
         record_of("licenses", job.licenses) + record_of("nodes", job.nodes) +
         record_of("mail_user", job.mail_type == 0 ? "" : job.mail_user) +
         record_of("end_time", job.end_time) + record_of("state", state_text(job)) +
         record_of("restart", job.restart_cnt) +
         record_of("array_job", is_task ? job.array_job_id : 0) +
         record_of("array_task", is_task ? job.array_task_id : 0) +
         record_of("unsupported", unsupported);
}

/// `reply` is -1 for a message without an answer.
bool send_message(int control, observe::Message kind, const std::string& records, int reply) {
  const base::FileDescriptor content(::memfd_create("nexapod", MFD_CLOEXEC));
  const std::array files{content.get(), reply};
  return base::write_all(content.get(), records) &&
         base::send_descriptors(control, static_cast<char>(kind),
                                std::span(files).first(reply < 0 ? 1 : 2));
}

/// Under `--nexa-check=replay`, the observer puts the library beside the script.
void preload_recorder(spank_t spank, const std::string& script) {
  namespace readings = isolation::readings;
  const std::string directory = readings::directory_beside(script);
  if (::access((directory + '/' + readings::library_name).c_str(), X_OK) != 0) return;
  const std::string list = readings::with_library(job_variable(spank, "LD_PRELOAD"), directory);
  spank_setenv(spank, "LD_PRELOAD", list.c_str(), 1);
}

}  // namespace

bool is_to_observe(spank_t spank, const std::string& config) {
  if (is_step(spank, SLURM_BATCH_SCRIPT)) {
    const std::string wish = job_variable(spank, check_variable);
    return wish.empty() ? is_drawn(spank, config) : wish != "no";
  }
  std::uint32_t job = 0;
  spank_get_item(spank, S_JOB_ID, &job);
  return !is_step(spank, SLURM_EXTERN_CONT) &&
         job_variable(spank, observe::observer_variable).starts_with(std::to_string(job) + ' ');
}

void hide_check_options(spank_t spank) {
  char** environment = nullptr;
  if (spank_get_item(spank, S_JOB_ENV, &environment) != ESPANK_SUCCESS) return;
  std::vector<std::string> names;
  for (; *environment != nullptr; ++environment) {
    const std::string_view variable = *environment;
    const std::string_view name = variable.substr(0, variable.find('='));
    if (name.starts_with("SLURM_SPANK_NEXA_") ||
        name.find("SPANK_OPTION_nexapod") != std::string_view::npos)
      names.emplace_back(name);
  }
  for (const std::string& name : names) spank_unsetenv(spank, name.c_str());
}

std::optional<ObservedStep> ObservedStep::start(spank_t spank, const SpankSettings& settings) {
  const char* const node = std::getenv("SLURMD_NODENAME");
  std::uint32_t job = 0;
  std::array<int, 2> ends{};
  if (node == nullptr || spank_get_item(spank, S_JOB_ID, &job) != ESPANK_SUCCESS ||
      ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::nullopt;
  ObservedStep step(base::FileDescriptor{ends[0]}, job, is_step(spank, SLURM_BATCH_SCRIPT));
  const base::FileDescriptor theirs(ends[1]);
  const timeval patience{1, 0};
  ::setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  run_detached(theirs.get(), [&] {
    const char* const settings_file = std::getenv("SLURM_CONF");
    std::array<std::string, 3> variables{
        "PATH=/usr/sbin:/usr/bin:/sbin:/bin", std::string("SLURMD_NODENAME=") + node,
        std::string("SLURM_CONF=") + (settings_file == nullptr ? "" : settings_file)};
    const std::array<char*, 4> environment{variables[0].data(), variables[1].data(),
                                           variables[2].data(), nullptr};
    if (::chdir("/") == 0)
      replace_task({settings.program, "--node-observe", settings.config, node}, environment.data());
  });
  if (step.is_script_) step.send_record(observe::Message::record);
  return step;
}

/// The job does not wait for slurmctld.
void ObservedStep::send_record(observe::Message kind) const {
  run_detached(control_.get(), [&] {
    constexpr unsigned longest_s = 110;
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    std::signal(SIGALRM, SIG_DFL);
    ::alarm(longest_s);
    // Otherwise a slow slurmctld makes slurmstepd write an error to the job's output.
    observe::leave_job_cgroups();
    static_cast<void>(with_record(job_, [&](const slurm_job_info_t& job) {
                        send_message(STDIN_FILENO, kind, records_of(job), -1);
                      }).has_value());
  });
}

void ObservedStep::isolate_task() {
  // A copy of such a mount would never get what the automounter mounts.
  const std::vector<isolation::native::MountEntry> mounts =
      isolation::native::read_mount_table("self");
  const auto is_private_automount = [](const auto& mount) {
    return mount.type == "autofs" && !mount.receives_mounts;
  };
  if (std::none_of(mounts.begin(), mounts.end(), is_private_automount)) ::unshare(CLONE_NEWNS);
}

std::optional<std::string> ObservedStep::ask(observe::Message kind,
                                             const std::string& records) const {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::nullopt;
  const base::FileDescriptor own(ends[0]);
  if (const base::FileDescriptor theirs(ends[1]);
      !send_message(control_.get(), kind, records, theirs.get()))
    return std::nullopt;
  constexpr int longest_wait_ms = 300'000;
  int patience_ms = is_script_ ? 5000 : 2000;
  pollfd answer{own.get(), POLLIN, 0};
  for (int answers = 0; answers < 2 && ::poll(&answer, 1, patience_ms) > 0; ++answers) {
    std::array<char, 256> text{};
    if (::recv(own.get(), text.data(), text.size() - 1, 0) <= 0) break;
    if (std::string_view(text.data()).starts_with(observe::done_answer))
      return text.data() + observe::done_answer.size();
    patience_ms = static_cast<int>(std::clamp<long>(
        std::strtol(text.data() + observe::wait_answer.size(), nullptr, 10), 0, longest_wait_ms));
  }
  return std::nullopt;
}

void ObservedStep::announce_task(spank_t spank) const {
  const isolation::native::JobUser user = user_of_job(spank);
  std::string groups;
  for (const gid_t group : user.groups) groups += std::to_string(group) + ' ';
  std::string records = record_of("pid", ::getpid()) + record_of("job", job_) +
                        record_of("step", is_script_ ? 0 : 1) + record_of("uid", user.uid) +
                        record_of("gid", user.gid) + record_of("groups", groups) +
                        record_of("spool", spool_) + record_of("task_prolog", task_prolog());
  int count = 0;
  char** words = nullptr;
  char** environment = nullptr;
  if (spank_get_item(spank, S_JOB_ARGV, &count, &words) != ESPANK_SUCCESS ||
      spank_get_item(spank, S_JOB_ENV, &environment) != ESPANK_SUCCESS)
    return;
  for (int i = 0; i < count; ++i) records += record_of("argument", words[i]);
  for (; *environment != nullptr; ++environment) records += record_of("variable", *environment);
  const auto address = ask(observe::Message::task, records);
  if (!is_script_ || !address || address->empty()) return;
  spank_setenv(spank, observe::observer_variable, address->c_str(), 1);
  if (count > 0) preload_recorder(spank, words[0]);
}

void ObservedStep::announce_exit(spank_t spank) {
  int status = 0;
  spank_get_item(spank, S_TASK_EXIT_STATUS, &status);
  if (is_script_) send_record(observe::Message::end_record);
  // The other tasks of a step do not wait for an observer that hangs.
  if (!ask(observe::Message::exit, record_of("status", status))) control_.reset(-1);
}

}  // namespace nexa::slurm
