#include "worker/checks/observer.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <ctime>
#include <optional>
#include <utility>

#include <array>
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/monitor/system_calls.hpp"
#include "isolation/native/script_text.hpp"
#include "isolation/native/warning_signal.hpp"
#include "isolation/observe/end_state.hpp"
#include "isolation/observe/exec_gate.hpp"
#include "isolation/observe/file_watcher.hpp"
#include "isolation/observe/observer_process.hpp"
#include "protocol/observed_job_json.hpp"
#include "worker/checks/check_delivery.hpp"
#include "worker/checks/job_facts.hpp"
#include "worker/checks/job_recording.hpp"
#include "worker/checks/step_reports.hpp"
#include "worker/checks/used_files.hpp"
#include "worker/checks/user_key.hpp"

namespace nexa::worker::checks {
namespace {

namespace native = isolation::native;
using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;
using validator::checks::Obstacle;

constexpr std::size_t most_access_bytes = std::size_t{256} << 20;

/// One request beyond the budget may wait for an automounter or a busy server.
constexpr seconds slow_storage(18);

/// The clock that the times of local files follow.
std::int64_t file_time_ns() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

class JobObserver {
 public:
  JobObserver(const Node& node, const PluginMessage& task, std::optional<PluginMessage> record)
      : node_(node),
        script_(task.arguments.empty()
                    ? ""
                    : base::read_file(task.arguments.front(), 4 * native::largest_script_bytes)
                          .value_or(std::string())),
        job_(job_of_task(task, node.name, script_)),
        record_(std::move(record)),
        signal_(task.variable(native::signal_variable)) {
    trace_.launch = launch_of(task);
  }

  void run(PluginMessage task) {
    std::optional<PluginMessage> exit;
    if (const auto started = start(task, exit); !started) {
      gate_.reset();
      if (exit) await_records(milliseconds(200));
      check_ending();
      give_up(Obstacle::not_observed, started.error().message);
      task.answer();
    }
    const auto began = steady_clock::now();
    if (!exit) exit = follow();
    surveyor_.stop(trace_);
    job_.ran = std::chrono::duration_cast<core::Duration>(steady_clock::now() - began);
    trace_.ended_ns = file_time_ns();
    job_.ended = core::Duration{trace_.ended_ns / 1000};
    if (!exit) give_up(Obstacle::interrupted, "its step ended abruptly");
    if (exit) finish(*exit);
    report(exit);
  }

 private:
  /// The first obstacle counts.
  void give_up(Obstacle obstacle, const std::string& reason) {
    watcher_.reset();
    steps_.reset();
    if (job_.obstacle != Obstacle::none) return;
    job_.obstacle = obstacle;
    job_.reason = base::plain_line(reason.substr(0, 1000));
  }

  [[nodiscard]] std::string accesses() const { return parcel_->work() + "/accesses"; }

  /// Records the state in which the script starts, after TaskProlog. The task waits meanwhile.
  core::Result<void> start(PluginMessage& task, std::optional<PluginMessage>& exit) {
    if (auto ready = prepare(); !ready) return ready;
    if (asks_for_replay(task)) recording_.emplace(trace_.launch, node_.name);
    const std::string address = std::to_string(job_.slurm_job) + ' ' + steps_->address();
    const seconds budget(trace_.launch.writable.empty() ? 2 : 30);
    const bool has_prolog = !task.text("task_prolog").empty();
    const auto failure = [](const char* why) { return core::make_error(core::ErrorCode::io, why); };

    if (auto gate = observe::ExecGate::create(trace_.launch.script)) {
      gate_.emplace(std::move(*gate));
      if (!task.answer(address)) return failure("the job started before its observer did");
      if (!await_script(exit)) return failure("its script did not start");
      gate_->limit_wait(budget + slow_storage);
      if (!read_environment(task) && has_prolog)
        return failure("the kernel does not show its environment after TaskProlog");
    } else if (has_prolog) {
      return gate.error();
    } else {
      task.ask_to_wait(budget + slow_storage);
    }
    if (auto recorded = record_start(task, budget); !recorded) return recorded;
    if (gate_ ? gate_->open() : task.answer(address)) return {};
    return failure("the job started before its files were listed");
  }

  core::Result<void> prepare() {
    auto parcel = Parcel::take(node_.link.spool, job_.token);
    if (!parcel) return parcel.error();
    parcel_ = std::move(*parcel);
    if (!parcel_ || observe::room_in(parcel_->path()) == 0)
      return core::make_error(core::ErrorCode::io, "the spool of node " + node_.name + " is full");
    steps_.emplace(job_.token, trace_.launch.user);
    accesses_.reset(::open(accesses().c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    return native::probe_call_filter();
  }

  bool await_script(std::optional<PluginMessage>& exit) {
    std::array<pollfd, 2> ready{{{gate_->descriptor(), POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}}};
    while (::poll(ready.data(), ready.size(), -1) > 0 && ready[0].revents == 0) {
      if (!take_message(exit) || exit) return false;
    }
    return ready[0].revents != 0;
  }

  bool read_environment(const PluginMessage& task) {
    auto variables = observe::ExecGate::environment_of(static_cast<pid_t>(task.number("pid")));
    if (!variables) return false;
    // Slurm has applied and removed these by now.
    for (const auto& variable : trace_.launch.variables) {
      if (variable.first.starts_with("SLURM_RLIMIT_")) variables->insert(variable);
    }
    trace_.launch.variables = std::move(*variables);
    return true;
  }

  core::Result<void> record_start(const PluginMessage& task, seconds budget) {
    const observe::Launch& launch = trace_.launch;
    trace_.started_ns = file_time_ns();
    auto begin = steady_clock::now();
    {
      const native::ActingAs acting(launch.user);
      surveyor_.start(trace_);
      begin = steady_clock::now();
      observe::list_start(trace_, begin + budget / 2);
    }
    // After the survey, which mounts the automounted directories that the job names.
    auto watcher = observe::FileWatcher::create(
        {launch.directory, launch.variable("TMPDIR"), task.text("spool")});
    if (!watcher) return watcher.error();
    if (auto watched = watcher->watch(static_cast<pid_t>(task.number("pid"))); !watched)
      return watched;
    watcher_ = std::move(*watcher);
    // Slurm has opened it before the watcher began.
    if (!launch.input.empty()) store(to_record(observe::Access{.path = launch.input}));
    const std::string pool =
        CheckDelivery::pool_in(node_.link.spool) + '/' + std::to_string(job_.uid);
    const bool has_pool = job_.array_job != 0 &&
                          base::make_folder(CheckDelivery::pool_in(node_.link.spool)) &&
                          base::make_folder(pool);
    kept_.emplace(parcel_->work(), has_pool ? pool : "");
    // A slow listing must not take all the time for copies.
    kept_->keep(trace_, std::max(begin + budget, steady_clock::now() + budget / 2));
    return {};
  }

  void store(const std::string& records) {
    access_bytes_ += records.size();
    if (access_bytes_ > most_access_bytes)
      give_up(Obstacle::not_observed, "it used too many files");
    if (!base::write_all(accesses_.get(), records))
      give_up(Obstacle::not_observed, "the spool of node " + node_.name + " is full");
  }

  /// False at the end of the step.
  bool take_message(std::optional<PluginMessage>& exit) {
    std::optional<PluginMessage> message = PluginMessage::receive();
    if (!message) return false;
    const observe::Message kind = message->kind;
    (kind == observe::Message::exit     ? exit
     : kind == observe::Message::record ? record_
                                        : end_record_) = std::move(message);
    return true;
  }

  /// Until the script has exited.
  std::optional<PluginMessage> follow() {
    std::optional<PluginMessage> exit;
    while (!exit) {
      std::vector<pollfd> ready = watcher_ ? watcher_->descriptors() : std::vector<pollfd>();
      const std::ptrdiff_t own = std::ssize(ready);
      for (const pollfd& step : steps_ ? steps_->descriptors() : std::vector<pollfd>())
        ready.push_back(step);
      ready.push_back({STDIN_FILENO, POLLIN, 0});
      ::poll(ready.data(), ready.size(), -1);
      if (watcher_) store(watcher_->collect(ready));
      if (steps_ && std::any_of(ready.begin() + own, ready.end() - 1,
                                [](const pollfd& one) { return one.revents != 0; }))
        store(steps_->collect());
      if (ready.back().revents != 0 && !take_message(exit)) break;
    }
    return exit;
  }

  void await_records(milliseconds longest) {
    const auto end = steady_clock::now() + longest;
    std::optional<PluginMessage> ignored;
    for (pollfd control{STDIN_FILENO, POLLIN, 0}; !(record_ && end_record_);) {
      const auto left = std::chrono::ceil<milliseconds>(end - steady_clock::now()).count();
      if (left <= 0 || ::poll(&control, 1, static_cast<int>(left)) <= 0 || !take_message(ignored))
        return;
    }
  }

  /// Until Slurm's time limit; zero if that is not known.
  [[nodiscard]] seconds time_left() const {
    const auto& record =
        end_record_ && end_record_->text("state") == "running" ? end_record_ : record_;
    return seconds(
        record ? std::max<std::int64_t>(record->number("end_time") - std::time(nullptr), 0) : 0);
  }

  void check_ending() {
    const auto& record = record_ ? record_ : end_record_;
    const std::string state = end_record_ ? end_record_->text("state") : "running";
    if (record && !record->text("unsupported").empty())
      give_up(Obstacle::unsupported, "no replica can repeat " + record->text("unsupported"));
    const bool is_requeued =
        record_ && end_record_ && end_record_->number("restart") != record_->number("restart");
    if (is_requeued || (state != "running" && state != "ended"))
      give_up(Obstacle::interrupted, "it " + (is_requeued ? "was requeued" : state));
  }

  /// The job stays in Slurm while its files are hashed, since its successor may change them.
  void finish(PluginMessage& exit) {
    await_records(milliseconds(200));
    check_ending();
    const int status = static_cast<int>(exit.number("status"));
    if (WIFSIGNALED(status)) {
      give_up(Obstacle::interrupted,
              "its script was killed by signal " + std::to_string(WTERMSIG(status)));
    }
    trace_.result.exit_status = WEXITSTATUS(status);
    job_.exit_status = static_cast<std::uint32_t>(trace_.result.exit_status);
    if (watcher_) store(watcher_->finish());
    if (steps_) store(steps_->finish());
    std::optional<observe::EndState> end;
    const observe::BlobDirectory blobs(parcel_ ? parcel_->blobs() : "");
    if (job_.obstacle == Obstacle::none) {
      const seconds wanted =
          std::clamp(std::chrono::duration_cast<seconds>(job_.ran) / 20, seconds(10), seconds(300));
      const seconds hold = std::clamp(time_left() - seconds(5), seconds(0), wanted);
      exit.ask_to_wait(hold);
      end.emplace(trace_, accesses(), blobs, node_.link.caches);
      end->record_result(surveyor_, steady_clock::now() + std::max(hold, seconds(2)));
    }
    if (const auto key = end ? provide_user_key(trace_) : core::Result<void>(); !key)
      give_up(Obstacle::not_observed, "no key protects its environment: " + key.error().message);
    if (recording_ && job_.obstacle == Obstacle::none) recording_->store(trace_, blobs);
    recording_.reset();
    // Otherwise the job waits for the record and one attempt to upload it, within `hold`.
    if (!observe::ends_with_job()) exit.answer();
    watcher_.reset();  // this takes the kernel some milliseconds
    await_records(seconds(observe::ends_with_job() ? 1 : 120));
    check_ending();
    if (end && job_.obstacle == Obstacle::none) complete(*end, blobs);
  }

  void complete(observe::EndState& end, const observe::BlobDirectory& blobs) {
    if (end.has_overflowed())
      return give_up(Obstacle::not_observed, "it wrote or listed too many files");
    if (const auto stored = end.store_inputs(*kept_); !stored)
      return give_up(Obstacle::not_observed, stored.error().message);
    job_.program = main_program(end.programs());
    if (!end.lost_input().empty()) {
      return give_up(Obstacle::not_kept,
                     "it changed '" + end.lost_input() +
                         "', whose earlier content was not kept; name it with --nexa-writable");
    }
    job_.has_steps = trace_.programs.contains("srun");
    job_.asks_slurm = trace_.programs.contains("squeue") || trace_.programs.contains("scontrol") ||
                      script_.find("SLURM_JOB_END_TIME") != std::string::npos;
    const auto warning = native::parse_warning_signal(signal_);
    const bool may_be_warned = warning || script_.find("--signal") != std::string::npos;
    if (may_be_warned &&
        time_left() < (warning ? warning->before : core::seconds(3600)) + core::seconds(90))
      trace_.doubt = "the job may have got the signal of '--signal'";
    trace_.script = blobs.add_text(script_).value_or(std::string());
  }

  void report(std::optional<PluginMessage>& exit) {
    const auto& record = record_ ? record_ : end_record_;
    if (record) add_record(job_, *record);
    if (!record) give_up(Obstacle::not_observed, "slurmctld has not sent the job's request");
    if (job_.obstacle == Obstacle::none) store_trace();
    const bool has_trace = job_.obstacle == Obstacle::none;
    if (parcel_ && !has_trace) {
      native::remove_tree(parcel_->blobs());
    }
    const bool is_sealed =
        parcel_ && parcel_->seal(header(), has_trace ? statement_of(job_, trace_.launch,
                                                                    trace_.result, {}, job_.ran)
                                                     : "");
    if (!is_sealed) give_up(Obstacle::not_observed, "the spool of node " + node_.name + " is full");
    if (parcel_ && !is_sealed) parcel_->remove();
    CheckDelivery delivery(node_);
    // Then the delivery service takes over.
    static_cast<void>(patiently(longest_without_nexad, [&] {
                        auto sent = is_sealed ? delivery.upload(*parcel_)
                                              : delivery.upload_without_files(header());
                        if (exit) exit->answer();
                        return sent;
                      }).has_value());
    delivery.prune();
  }

  void store_trace() {
    trace_.shares_log = !core::value_in_request(job_.wishes.request, "shared_log").empty();
    trace_.is_parallel = may_run_in_parallel(trace_, script_);
    trace_.result.begin_s = trace_.started_ns / 1'000'000'000;
    trace_.result.end_s = trace_.ended_ns / 1'000'000'000;
    trace_.result.hosts = job_.nodes;
    for (const std::string& name : names_of_host()) trace_.result.hosts.push_back(name);
    job_.files =
        observed_files(trace_, observe::BlobDirectory(parcel_->blobs()), node_.link.caches);
    seal_variables(trace_);
    auto stored = observe::BlobDirectory(parcel_->blobs()).add_text(to_bytes(trace_));
    if (!stored || trace_.script.empty())
      return give_up(Obstacle::not_observed, "the spool of node " + node_.name + " is full");
    job_.trace = std::move(*stored);
  }

  [[nodiscard]] nlohmann::ordered_json header() {
    auto json = nlohmann::ordered_json::object();
    base::JsonRecord(json).object("job",
                                  [this](base::JsonRecord& job) { check_fields(job, job_); });
    return json;
  }

  const Node& node_;
  std::string script_;
  protocol::ObservedJob job_;
  std::optional<PluginMessage> record_;
  std::optional<PluginMessage> end_record_;
  std::string signal_;
  observe::JobTrace trace_;
  std::optional<Parcel> parcel_;
  std::optional<observe::ExecGate> gate_;
  observe::Surveyor surveyor_;
  std::optional<observe::KeptFiles> kept_;
  std::optional<observe::FileWatcher> watcher_;
  std::optional<StepReports> steps_;
  std::optional<JobRecording> recording_;
  base::FileDescriptor accesses_;
  std::size_t access_bytes_ = 0;
};

}  // namespace

int run_observer(const std::string& config, const std::string& name) {
  observe::leave_job_cgroups();
  std::signal(SIGPIPE, SIG_IGN);
  // A step may have hundreds of tasks, and a job as many steps.
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  std::optional<PluginMessage> record;
  std::optional<PluginMessage> message;
  while ((message = PluginMessage::receive()) && message->kind == observe::Message::record)
    record = std::move(message);
  if (!message || message->kind != observe::Message::task) return 0;
  if (message->number("step") != 0) {
    observe_step(std::move(*message));
    return 0;
  }
  const auto node = Node::open(config, name);
  if (!node) return 1;
  JobObserver observer(*node, *message, std::move(record));
  observer.run(std::move(*message));
  return 0;
}

}  // namespace nexa::worker::checks
