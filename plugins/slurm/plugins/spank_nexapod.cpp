// SPDX-License-Identifier: GPL-2.0-or-later

// Slurm's job of a replica has a script that is never run: on the node, this plugin turns the task
// into `nexad --node-replica CONFIG KEY NODE`, which is root's. A user who asks for that by setting
// NEXA_REPLICA has no job with the mark that only operators can give, and is refused.
//
// What Slurm sets up for the step holds for the program: container or cgroups, cores, memory,
// devices and signals. What it sets up later, as the user, does not: the limits of the submitter's
// shell (`--propagate`), VSizeFactor, and TaskProlog. The program has those of slurmd, and sets the
// ones of the replica by itself.
//
// `sbatch --nexa-…` leaves its options in the environment of the job, which is the user's own.
// There the script is not run, but `nexa slurm-job SCRIPT`, as the user: it has replicas run the
// script. `nexa slurm-step` does so for the program of srun, which inherits the options of salloc.
//
// The steps that a native replica starts with srun run in its view of the file systems.
//
// A job of `sbatch --nexa-check`, or one that the site draws, runs as it is beside an observer.
//
// All other jobs cost a look for five variables and one file, and an epilog that finds nothing to
// delete. Only the checks of options can stop them.

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

// What Slurm looks for in the plugin is declared here, and alone is visible.
#pragma GCC visibility push(default)
extern "C" {
#include <slurm/slurm.h>
#include <slurm/slurm_errno.h>
#include <slurm/spank.h>
extern const char plugin_name[];
extern const char plugin_type[];
extern const unsigned int plugin_version;
extern const unsigned int spank_plugin_version;
}
#pragma GCC visibility pop

#include "core/assert.hpp"
#include "core/bytes/hex.hpp"
#include "isolation/native/node_store.hpp"
#include "isolation/native/view.hpp"
#include "plugins/slurm/gateway/job_request_text.hpp"
#include "plugins/slurm/gateway/slurm_versions.hpp"
#include "plugins/slurm/guard.hpp"
#include "plugins/slurm/replica_mark.hpp"
#include "plugins/slurm/sbatch_words.hpp"
#include "plugins/slurm/spank/job_items.hpp"
#include "plugins/slurm/spank/observed_step.hpp"
#include "plugins/slurm/spank_options.hpp"
#include "plugins/slurm/spank_program.hpp"
#include "plugins/slurm/srun_arguments.hpp"
#include "plugins/slurm/step_view.hpp"

SPANK_PLUGIN(nexapod, 1)

namespace {

using nexa::core::Error;
using nexa::core::ErrorCode;
using nexa::core::make_error;
using nexa::core::Result;
using nexa::slurm::has_variable;
using nexa::slurm::is_step;
using nexa::slurm::job_variable;
using nexa::slurm::ReplicaAttempt;
using nexa::slurm::SpankSettings;
using nexa::slurm::user_of_job;
using nexa::slurm::with_record;
namespace native = nexa::isolation::native;

/// The replica that this slurmstepd is to run.
struct Replica {
  std::string key;
  std::string node;
  bool may_run = false;
  Error refusal;            ///< why it may not
  int output = -1;          ///< keeps what the program prints, for the log
  std::array<int, 2> go{};  ///< pipe: Slurm has put the task into its container
};

std::optional<Replica> replica;

/// The view of the native replica that this slurmstepd runs a step of, and why it cannot be
/// entered.
std::optional<nexa::slurm::StepView> step_view;
Result<void> view_entered;

std::optional<nexa::slurm::ObservedStep> observed;

/// Those of the program that has loaded this plugin. glibc passes them to constructors.
std::span<char*> program_arguments;
[[gnu::constructor]] void note_program_arguments(int count, char** arguments) {
  program_arguments = {arguments, static_cast<std::size_t>(count)};
}

/// What sbatch, srun or salloc was asked for, by the names of variables.
std::map<std::string, std::string> wishes;

constexpr const char* submission_mark = "SLURM_SPANK_NEXA_SUBMISSION";
constexpr const char* request_variable = "SLURM_SPANK_NEXA_REQUEST";

std::string line_of(const Error& error) {
  return error.hint.empty() ? error.message : error.message + "; " + error.hint;
}

Result<SpankSettings> settings_of(int count, char** words) {
  const std::vector<const char*> list(words, words + count);
  return nexa::slurm::parse_spank_settings(list);
}

/// The same, with files that exist and that only root can change.
Result<SpankSettings> settings_of_root(int count, char** words) {
  auto settings = settings_of(count, words);
  if (!settings) return settings;
  for (std::string* const file : {&settings->program, &settings->config}) {
    auto place = nexa::slurm::place_of_root(*file);
    if (!place) return place.error();
    *file = std::move(*place);
  }
  return settings;
}

void log_failure(const char* function, const char* reason) {
  slurm_error("nexapod: %s failed, and jobs continue without the plugin: %s", function, reason);
}

nexa::slurm::Guard guard(log_failure);

[[noreturn]] void throw_assertion(const char* condition, const char* why, const char* /*file*/,
                                  int /*line*/) {
  throw std::logic_error(std::string(condition) + " does not hold: " + why);
}

/// Asks slurmctld whether the job was made to run this replica, and now. Users can set any
/// environment, but no AdminComment; they can requeue a job, with the mark that it has.
Result<void> check_mark(std::uint32_t job, const ReplicaAttempt& key) {
  bool is_marked = false;
  bool is_first_run = false;
  const auto loaded = with_record(job, [&](const slurm_job_info_t& record) {
    if (record.admin_comment == nullptr) return;
    const auto mark = nexa::slurm::parse_replica_mark(record.admin_comment);
    is_marked = mark && mark->key == key;
    is_first_run = record.restart_cnt == 0;
  });
  if (!loaded) return loaded;
  if (!is_marked) {
    return make_error(ErrorCode::refused, "nexapod did not submit this job for " + to_text(key),
                      "unset NEXA_REPLICA, which is reserved for nexapod");
  }
  if (is_first_run) return {};
  return make_error(ErrorCode::refused, "the job of " + to_text(key) + " was requeued",
                    "an attempt runs once; nexapod submits a new job for the next attempt");
}

/// Everything that is to be known before the task is there.
Result<void> prepare(spank_t spank, const char* key_text, Replica& task) {
  const auto key = nexa::core::parse_replica_attempt(key_text);
  if (!key) {
    return make_error(ErrorCode::refused, "NEXA_REPLICA is not a valid replica ID",
                      "unset it; it is reserved for nexapod");
  }
  task.key = to_text(*key);
  std::uint32_t job = 0;
  if (spank_get_item(spank, S_JOB_ID, &job) != ESPANK_SUCCESS) {
    return make_error(ErrorCode::internal, "cannot get the job ID from Slurm");
  }
  if (Result<void> marked = check_mark(job, *key); !marked) return marked;
  // slurmstepd sets this in its own environment, where nothing is the user's.
  const char* const node = std::getenv("SLURMD_NODENAME");
  if (node == nullptr)
    return make_error(ErrorCode::internal, "SLURMD_NODENAME is not set in slurmstepd");
  task.node = node;
  task.output = ::memfd_create("nexapod", MFD_CLOEXEC);
  if (task.output >= 0) return {};
  return make_error(ErrorCode::io, "slurmstepd cannot open more files");
}

/// Waits until Slurm has done with the task what it does before a script starts. A task that ends
/// earlier is an error of the node to Slurm, which drains it. Whether that went well.
bool await_start(const std::array<int, 2>& go) noexcept {
  ::close(go[1]);
  char byte = 0;
  ssize_t got = 0;
  do {
    got = ::read(go[0], &byte, 1);
  } while (got < 0 && errno == EINTR);
  ::close(go[0]);
  // Then Slurm writes into a pipe of its own, and logs an error if nobody is there to read. When
  // it has, it closes that pipe, which ends this wait.
  constexpr int most_descriptors = 256;
  constexpr int longest_ms = 100;
  std::array<pollfd, most_descriptors> pipes{};
  nfds_t count = 0;
  for (int file = STDERR_FILENO + 1; file < most_descriptors; ++file) {
    struct stat about {};
    if (::fstat(file, &about) == 0 && S_ISFIFO(about.st_mode)) pipes[count++].fd = file;
  }
  ::poll(pipes.data(), count, longest_ms);
  return got == 1;
}

int check_option(int index, const char* value, int is_remote) {
  bool is_good = true;
  guard.run("check_option", [&] {
    if (is_remote != 0) return;  // it was checked where it was typed
    const auto& option = nexa::slurm::submit_options()[static_cast<std::size_t>(index)];
    const bool is_default = !option.implied.empty() && (value == nullptr || *value == '\0' ||
                                                        std::string_view(value) == "(null)");
    const std::string text = is_default         ? std::string(option.implied)
                             : value == nullptr ? ""
                                                : value;
    const Result<void> checked = option.check(text);
    if (checked) {
      wishes.insert_or_assign(nexa::slurm::variable_of(option), text);
      return;
    }
    is_good = false;
    slurm_error("--%s: %s", std::string(option.name).c_str(), line_of(checked.error()).c_str());
  });
  return is_good ? 0 : -1;
}

void register_options(spank_t spank) {
  int index = 0;
  for (const auto& option : nexa::slurm::submit_options()) {
    // Slurm copies the texts.
    std::string name(option.name);
    std::string argument(option.argument);
    std::string help(option.help);
    spank_option registered{name.data(), argument.data(),
                            help.data(), option.implied.empty() ? 1 : 2,
                            index++,     check_option};
    spank_option_register(spank, &registered);
  }
}

/// `nexa` lies beside `nexad`.
std::vector<std::string> nexa_command(int count, char** words, const char* verb) {
  const auto settings = settings_of(count, words);
  if (!settings) throw std::runtime_error(line_of(settings.error()));
  const std::string& nexad = settings->program;
  return {nexad.substr(0, nexad.rfind('/')) + "/nexa", verb};
}

/// Whether nexad says that it takes no job with these wishes; then the user hears why. Without an
/// answer the job is submitted, and asks when it starts.
bool is_refused_by_nexad(int count, char** words) {
  constexpr unsigned patience_s = 3;
  constexpr int impossible = 3;  // exit codes of `nexa`
  constexpr int refused = 4;
  std::vector<std::string> variables;
  for (const auto& [name, value] : wishes) variables.push_back("SLURM_SPANK_" + name + '=' + value);
  variables.push_back(std::string("SLURM_SPANK_NEXA_SUBMITTER=") + program_invocation_short_name);
  const auto ended = nexa::slurm::run_briefly(nexa_command(count, words, "slurm-check"),
                                              std::move(variables), patience_s);
  const bool is_refused = ended.exit_status == impossible || ended.exit_status == refused;
  if (!is_refused && ended.exit_status != 0) return false;
  for (const std::string& line : ended.lines) std::fprintf(stderr, "%s\n", line.c_str());
  return is_refused;
}

/// Whether the wishes leave the job as it is, with or without a check.
bool is_ordinary() {
  const auto check = wishes.find("NEXA_CHECK");
  if (check == wishes.end()) return false;
  const auto is_other = [](const auto& wish) {
    return wish.first != "NEXA_CHECK" && wish.first != "NEXA_SOCKET" &&
           !wish.first.starts_with("NEXA_SBATCH_");
  };
  return check->second != "no" || std::none_of(wishes.begin(), wishes.end(), is_other);
}

/// Into the environment of the job, or of the step, that is about to be asked for.
void pass_on_wishes(spank_t spank) {
  std::array<std::uint8_t, 16> random{};
  if (::getrandom(random.data(), random.size(), 0) != static_cast<ssize_t>(random.size())) {
    throw std::runtime_error("cannot read random bytes");
  }
  if (!is_ordinary())
    wishes.insert_or_assign(nexa::slurm::submission_variable, nexa::core::to_hex(random));
  // The job must find the same nexad, also with --export=NONE.
  if (const char* const socket = std::getenv("NEXA_SOCKET")) wishes["NEXA_SOCKET"] = socket;
  for (const auto& [variable, value] : wishes) {
    // srun gives the first to no task, but its own SLURM_… to all, whatever --export says.
    const bool is_set =
        spank_job_control_setenv(spank, variable.c_str(), value.c_str(), 1) == ESPANK_SUCCESS &&
        (spank_context() != S_CTX_LOCAL ||
         ::setenv(("SLURM_SPANK_" + variable).c_str(), value.c_str(), 1) == 0);
    if (!is_set) throw std::runtime_error("cannot set the job variable " + variable);
  }
}

/// The environment of a step says at most what its allocation has, and that of a script nothing
/// where it has all of its node, or memory by GPU.
void tell_memory_of_step(spank_t spank) {
  std::uint64_t mib = 0;
  if (spank_get_item(spank, S_STEP_ALLOC_MEM, &mib) != ESPANK_SUCCESS || mib == 0) return;
  spank_setenv(spank, "SLURM_MEM_PER_NODE", std::to_string(mib).c_str(), 1);
}

std::string scratch_of_job(spank_t spank, int count, char** words) {
  const auto settings = settings_of(count, words);
  const char* const node = std::getenv("SLURMD_NODENAME");
  std::uint32_t job = 0;
  uid_t user = 0;
  spank_get_item(spank, S_JOB_ID, &job);
  spank_get_item(spank, S_JOB_UID, &user);
  return native::scratch_name(settings ? settings->config : "", node == nullptr ? "" : node, job,
                              user);
}

void enter_view_of_replica(spank_t spank, int count, char** words) {
  const std::string text = job_variable(spank, native::view_variable);
  if (text.empty() || is_step(spank, SLURM_BATCH_SCRIPT) || is_step(spank, SLURM_EXTERN_CONT))
    return;
  view_entered = make_error(ErrorCode::refused, std::string(native::view_variable) + " is invalid");
  if (auto view = native::parse_view(text)) {
    step_view.emplace(std::move(*view), user_of_job(spank), scratch_of_job(spank, count, words));
    view_entered = step_view->enter();
    // The default is the site's TmpFS, which may be read-only in the view.
    spank_setenv(spank, "SLURM_PMIX_TMPDIR", "/tmp", 0);
  }
}

/// Tells a submitting job what it has requested, for its replicas.
void pass_on_request(spank_t spank) {
  std::uint32_t job = 0;
  if (!has_variable(spank, submission_mark) || !is_step(spank, SLURM_BATCH_SCRIPT) ||
      spank_get_item(spank, S_JOB_ID, &job) != ESPANK_SUCCESS) {
    return;
  }
  spank_unsetenv(spank, request_variable);
  const auto loaded = with_record(job, [&](const slurm_job_info_t& record) {
    spank_setenv(spank, request_variable, nexa::slurm::request_text(record).c_str(), 1);
  });
  if (!loaded) slurm_error("nexapod: %s", loaded.error().message.c_str());
}

void observe_if_wanted(spank_t spank, int count, char** words) {
  const auto given = settings_of(count, words);
  if (replica || step_view || !given || has_variable(spank, submission_mark) ||
      !nexa::slurm::is_to_observe(spank, given->config))
    return;
  const auto settings = settings_of_root(count, words);
  if (settings) observed = nexa::slurm::ObservedStep::start(spank, *settings);
}

/// Each replica would submit the job again, and nothing would verify it.
void refuse_job_of_replica() {
  if (spank_context() != S_CTX_ALLOCATOR || std::getenv(native::view_variable) == nullptr) return;
  slurm_error("nexapod: a replica cannot submit jobs; submit the next job with --dependency");
  std::exit(1);
}

/// The replica that a step is to run; nothing for any other step.
void find_replica(spank_t spank) {
  std::array<char, 40> key{};
  const spank_err_t got = spank_getenv(spank, "NEXA_REPLICA", key.data(), key.size());
  if (got != ESPANK_SUCCESS && got != ESPANK_NOSPACE) return;
  // Other steps are programs that the user starts beside it, as the user.
  if (!is_step(spank, SLURM_BATCH_SCRIPT)) return;
  std::array<int, 2> go{};
  if (::pipe2(go.data(), O_CLOEXEC) != 0) throw std::runtime_error("cannot create a pipe");
  replica.emplace();
  replica->go = go;
  const Result<void> prepared = prepare(spank, key.data(), *replica);
  replica->may_run = prepared.has_value();
  if (!prepared) replica->refusal = prepared.error();
}

}  // namespace

int slurm_spank_init(spank_t spank, int count, char** words) {
  guard.run("slurm_spank_init", [&] {
    nexa::core::set_assert_handler(throw_assertion);
    const spank_context_t context = spank_context();
    if (context == S_CTX_SLURMD) {
      const auto settings = settings_of_root(count, words);
      if (settings) return;
      slurm_error("nexapod: cannot run replicas on this node: %s",
                  line_of(settings.error()).c_str());
    }
    const char* const own_job = std::getenv(native::replica_job_variable);
    if (context == S_CTX_LOCAL && own_job != nullptr) {  // before srun reads its environment
      for (const char* name : {"SLURM_JOB_ID", "SLURM_JOBID"}) ::setenv(name, own_job, 1);
      nexa::slurm::adapt_to_replica(program_arguments, own_job);
    }
    const bool has_options =
        context == S_CTX_LOCAL || context == S_CTX_ALLOCATOR || context == S_CTX_REMOTE;
    if (!has_options) return;
    const auto settings = settings_of(count, words);
    if (settings && settings->has_options) register_options(spank);
  });
  return 0;
}

int slurm_spank_init_post_opt(spank_t spank, int count, char** words) {
  refuse_job_of_replica();
  bool is_passed_on = wishes.empty();
  guard.run("slurm_spank_init_post_opt", [&] {
    if (spank_context() == S_CTX_REMOTE) {
      find_replica(spank);
      pass_on_request(spank);
      enter_view_of_replica(spank, count, words);
      observe_if_wanted(spank, count, words);
    }
    if (wishes.empty()) return;
    if (is_ordinary() && std::string_view(program_invocation_short_name) != "sbatch") {
      is_passed_on = wishes["NEXA_CHECK"] == "no";
      if (!is_passed_on)
        slurm_error("--nexa-check: only batch jobs can be checked; submit this with sbatch");
      return;
    }
    if (std::string_view(program_invocation_short_name) == "sbatch") {
      for (const auto& [name, value] : sbatch_options(nexa::slurm::own_sbatch_sources())) {
        wishes.insert_or_assign("NEXA_SBATCH_" + name, value);
      }
    }
    const bool opts_out = is_ordinary() && wishes["NEXA_CHECK"] == "no";
    if (!opts_out && is_refused_by_nexad(count, words)) return;
    pass_on_wishes(spank);
    is_passed_on = true;
    if (std::string_view(program_invocation_short_name) != "salloc") return;
    slurm_info("nexapod: only jobs that srun and sbatch start from this shell are verified");
  });
  if (is_passed_on) return 0;
  // Slurm would submit the job all the same if the plugin is optional, and run it once.
  slurm_error("nexapod: the job was not submitted");
  std::exit(1);
}

int slurm_spank_user_init(spank_t /*spank*/, int /*count*/, char** /*words*/) {
  if (step_view) guard.run("slurm_spank_user_init", [] { step_view->leave(); });
  return 0;
}

int slurm_spank_exit(spank_t /*spank*/, int /*count*/, char** /*words*/) {
  if (step_view) guard.run("slurm_spank_exit", [] { step_view->finish(); });
  return 0;
}

int slurm_spank_task_init_privileged(spank_t spank, int count, char** words) {
  if (step_view && view_entered) {
    view_entered = make_error(ErrorCode::internal, "the plugin has failed");
    guard.run("slurm_spank_task_init_privileged",
              [] { view_entered = step_view->enter_in_task(); });
  }
  if (step_view && !view_entered) {
    guard.run("slurm_spank_task_init_privileged",
              [] { step_view->report(view_entered.error().message); });
  }
  if (observed)
    guard.run("slurm_spank_task_init_privileged", nexa::slurm::ObservedStep::isolate_task);
  // The signal of --signal is meant for the replicas' script, but may be due from the job's start.
  // slurmstepd unblocks it after this call.
  guard.run("slurm_spank_task_init_privileged", [&] {
    if (replica || !has_variable(spank, submission_mark)) return;
    if (const int warning = nexa::slurm::warning_signal_of(spank)) std::signal(warning, SIG_IGN);
  });
  if (!replica) return 0;
  // If Slurm has failed to start the task, it has said so.
  if (!await_start(replica->go)) ::_exit(nexa::slurm::not_run_status);
  guard.run("slurm_spank_task_init_privileged", [&] {
    const auto settings = settings_of_root(count, words);
    if (replica->may_run && settings) {
      char** environment = nullptr;
      spank_get_item(spank, S_JOB_ENV, &environment);
      const native::JobUser user = user_of_job(spank);
      const auto variable = [](const char* name, const std::string& value) {
        return name + ('=' + value);
      };
      std::vector<std::string> added{
          variable(native::uid_variable, std::to_string(user.uid)),
          variable(native::gid_variable, std::to_string(user.gid)),
          variable(native::task_prolog_variable, nexa::slurm::task_prolog()),
          variable(native::scratch_variable, scratch_of_job(spank, count, words))};
      // A job file exports no environment, and its srun must find Slurm.
      if (const char* const conf = std::getenv("SLURM_CONF")) {
        added.push_back(std::string(native::step_prefix) + variable("SLURM_CONF", conf));
      }
      nexa::slurm::become_program(
          {settings->program, "--node-replica", settings->config, replica->key, replica->node},
          replica->output, environment, added);
    }
    const Error& why = replica->may_run ? settings.error() : replica->refusal;
    slurm_error("nexapod: cannot run the replica: %s", line_of(why).c_str());
  });
  ::_exit(nexa::slurm::not_run_status);
}

int slurm_spank_task_post_fork(spank_t /*spank*/, int /*count*/, char** /*words*/) {
  if (!replica) return 0;
  // slurmstepd blocks SIGPIPE, and a task that has been killed needs no word.
  const char byte = 0;
  if (::write(replica->go[1], &byte, 1) != 1) slurm_debug("nexapod: the task has already exited");
  ::close(replica->go[0]);
  ::close(replica->go[1]);
  return 0;
}

/// Slurm has done all but the user's limits and TaskProlog, which are for what is not run here.
int slurm_spank_task_init(spank_t spank, int count, char** words) {
  if (!view_entered) {
    slurm_error("nexapod: cannot run a step of the replica: %s",
                line_of(view_entered.error()).c_str());
    ::_exit(nexa::slurm::not_run_status);
  }
  const std::string submitting =
      step_view ? job_variable(spank, native::submitting_job_variable) : "";
  for (const char* name : {"SLURM_JOB_ID", "SLURM_JOBID"}) {
    if (!submitting.empty()) spank_setenv(spank, name, submitting.c_str(), 1);
  }
  guard.run("slurm_spank_task_init", [&] {
    if (observed) observed->announce_task(spank);
    if (has_variable(spank, nexa::slurm::check_variable) && !has_variable(spank, submission_mark))
      nexa::slurm::hide_check_options(spank);
  });
  // The interactive step is the shell of salloc, where a site has it run on a node.
  if (!has_variable(spank, submission_mark) || is_step(spank, SLURM_INTERACTIVE_STEP)) return 0;
  const bool is_script = is_step(spank, SLURM_BATCH_SCRIPT);
  guard.run("slurm_spank_task_init", [&] {
    tell_memory_of_step(spank);
    int size = 0;
    char** script = nullptr;
    char** environment = nullptr;
    if (spank_get_item(spank, S_JOB_ARGV, &size, &script) != ESPANK_SUCCESS ||
        spank_get_item(spank, S_JOB_ENV, &environment) != ESPANK_SUCCESS) {
      throw std::runtime_error("cannot get the job script from Slurm");
    }
    auto command = nexa_command(count, words, is_script ? "slurm-job" : "slurm-step");
    command.insert(command.end(), script, script + size);
    nexa::slurm::replace_task(std::move(command), environment,
                              nexa::slurm::warning_signal_of(spank));
  });
  slurm_error("nexapod: not running the task, because it cannot be verified");
  ::_exit(nexa::slurm::not_run_status);
}

int slurm_spank_task_exit(spank_t spank, int /*count*/, char** /*words*/) {
  if (observed) guard.run("slurm_spank_task_exit", [&] { observed->announce_exit(spank); });
  if (!replica || replica->output < 0) return 0;
  guard.run("slurm_spank_task_exit", [&] {
    int status = 0;
    spank_get_item(spank, S_TASK_EXIT_STATUS, &status);
    const auto log = status == 0 ? slurm_info : slurm_error;
    for (const std::string& line : nexa::slurm::last_lines(replica->output)) {
      log("nexapod: replica %s: %s", replica->key.c_str(), line.c_str());
    }
  });
  return 0;
}

// Slurm runs epilogs without LD_PRELOAD, where a plugin that needs ASan's runtime cannot load.
#ifndef __SANITIZE_ADDRESS__
/// It must never fail: Slurm would drain the node.
int slurm_spank_job_epilog(spank_t spank, int count, char** words) {
  guard.run("slurm_spank_job_epilog",
            [&] { native::remove_scratch(scratch_of_job(spank, count, words)); });
  return 0;
}
#endif
