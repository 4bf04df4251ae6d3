#include "worker/checks/check_replica.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include <chrono>
#include <ctime>
#include <functional>
#include "base/os/read_file.hpp"
#include "base/text/json_members.hpp"
#include "base/text/plain_text.hpp"
#include "base/text/strict_json.hpp"
#include "base/text/values.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/landlock.hpp"
#include "isolation/native/monitor/viewed_path.hpp"
#include "isolation/native/mount_pins.hpp"
#include "isolation/native/node_store.hpp"
#include "isolation/native/refusal.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/doubts.hpp"
#include "isolation/observe/past_view.hpp"
#include "isolation/observe/survey.hpp"
#include "protocol/blob_transfer.hpp"
#include "protocol/observed_job_json.hpp"
#include "worker/cancellation.hpp"
#include "worker/checks/check_delivery.hpp"
#include "worker/checks/check_experiment.hpp"
#include "worker/checks/check_findings.hpp"
#include "worker/checks/check_stage.hpp"
#include "worker/checks/check_store.hpp"
#include "worker/checks/job_facts.hpp"
#include "worker/checks/user_key.hpp"
#include "worker/native_companion.hpp"
#include "worker/node_replica.hpp"

namespace nexa::worker::checks {
namespace {

namespace native = isolation::native;
using validator::checks::Obstacle;

constexpr std::size_t largest_trace = std::size_t{256} << 20;
/// The script starts again when it needs another view, as for a write that was not observed.
constexpr int most_check_runs = 12;

nlohmann::ordered_json header_of(Obstacle obstacle, const std::string& reason) {
  protocol::CheckReport report;
  report.finding.obstacle = obstacle;
  report.reason = base::plain_line(reason.substr(0, 1000));
  auto header = nlohmann::ordered_json::object();
  base::JsonRecord(header).object("report",
                                  [&](base::JsonRecord& json) { check_fields(json, report); });
  return header;
}

/// The user reaches these directories of the spool only through descriptors.
base::FileDescriptor open_for_user(const std::string& directory, const native::JobUser& user) {
  base::FileDescriptor opened(::open(directory.c_str(), O_RDONLY | O_CLOEXEC));
  if (::fchown(opened.get(), user.uid, user.gid) != 0) opened.reset(-1);
  return opened;
}

/// `records` are those of `Refusal`s.
void add_needs(const std::string& records, ViewNeeds& needs) {
  using Kind = native::Refusal::Kind;
  std::istringstream stream(records);
  for (std::string record; std::getline(stream, record, '\0') && !record.empty();) {
    const auto kind = static_cast<Kind>(record.front());
    if (kind == Kind::write) needs.further.push_back(record.substr(1));
    if (kind == Kind::new_directory) needs.further.push_back(record.substr(1) + "/.");
    if (kind == Kind::job_scratch) needs.job_scratch.push_back(record.substr(1));
    if (kind == Kind::container) needs.mounts = true;
  }
}

class CheckReplica {
 public:
  CheckReplica(const Node& node, const core::ReplicaAttempt& key, const Parcel& parcel,
               const protocol::CheckTask& task, const observe::JobTrace& trace, ReplicaJob job)
      : node_(node),
        key_(key),
        task_(task),
        trace_(trace),
        job_(std::move(job)),
        inputs_(open_for_user(parcel.work(), trace.launch.user)),
        outputs_(open_for_user(parcel.blobs(), trace.launch.user)),
        blobs_(native::descriptor_path(inputs_)) {
    // The Slurm job of a sampled one may belong to the site.
    job_.user = trace.launch.user;
  }

  /// The request that uploads the report; null if Slurm has ended the replica.
  nlohmann::ordered_json run() {
    if (key_.replica.value == protocol::notice_replica) {
      as_user([this] { tell_user(check_inputs()); });
      return header_of(Obstacle::none, "");
    }
    pin_mounts();
    const auto changed = ask_as(job_.user, [this]() -> core::Result<std::string> {
      return observe::changed_input(trace_, blobs_, node_.link.caches,
                                    native::owner_of_scratch(job_.scratch).job);
    });
    if (changed && !changed->empty()) {
      return header_of(Obstacle::input_changed,
                       '\'' + *changed + "' has changed since the job read it");
    }
    const auto store = make_store(trace_, job_, node_.link.check_copies, "check-" + to_text(key_),
                                  task_.job.nodes.size() == 1);
    if (!store) return header_of(Obstacle::view, store.error().message);
    view_ = {.stage = {},
             .replica = key_.replica.value,
             .has_snapshot = true,
             .directories = {},
             .store = *store};
    const auto header = run_in_view();
    as_user([this] { native::remove_store(view_.store); });
    native::remove_scratch(job_.scratch);
    if (cancellation_.within({})) return nullptr;
    return header ? *header : header_of(Obstacle::view, header.error().message);
  }

  [[nodiscard]] core::Duration ran() const { return ran_; }

 private:
  void as_user(const std::function<void()>& work) const {
    static_cast<void>(run_as(job_.user, [&] {
                        work();
                        return core::Result<void>();
                      }).has_value());
  }

  [[nodiscard]] CheckInputs check_inputs() const {
    return {task_, trace_, blobs_, node_.link.caches, ran_};
  }

  /// Mounts what the job's record names.
  void pin_mounts() {
    const native::ActingAs acting(job_.user);
    std::set<std::string> directories = trace_.written_directories;
    directories.insert(trace_.launch.directory);
    for (const auto& [directory, clock] : trace_.survey.clocks) directories.insert(directory);
    observe::for_each_access(blobs_.find(trace_.inputs), [&](const observe::Access& input) {
      directories.insert(observe::parent_of(input.path));
    });
    for (const std::string& directory : directories) pins_.add(directory);
  }

  [[nodiscard]] protocol::ReplicaTask script_task() const {
    protocol::ReplicaTask task;
    task.node_name = node_.name;
    task.command = trace_.launch.arguments;
    task.command.insert(task.command.begin(), script_in_view());
    task.limits.wall = task_.time_limit;
    task.native.emplace().view = view_;
    for (const char* const name :
         {"SLURM_JOB_USER", "SLURM_JOB_UID", "SLURM_JOB_GID", "SLURM_JOB_ACCOUNT", "SLURM_JOB_QOS",
          "SLURM_RESTART_COUNT", "SLURM_PRIO_PROCESS"}) {
      if (const auto own = trace_.launch.variables.find(name); own != trace_.launch.variables.end())
        task.environment.emplace_back(*own);
    }
    return task;
  }

  core::Result<nlohmann::ordered_json> run_in_view() {
    ViewNeeds needs;
    needs.mounts = trace_.ran_container();
    for (int number = 1;; ++number) {
      view_.stage = "check-" + std::to_string(number);
      view_.directories.clear();
      const auto text = ask_as(job_.user, [&]() -> core::Result<std::string> {
        const auto view = prepare_check(view_, trace_, blobs_, job_.scratch, needs);
        const auto ready =
            view ? prepare_experiment(check_inputs(), *view, job_.node_names(node_.name))
                 : view.error();
        return ready ? core::Result<std::string>(to_text(*view)) : ready.error();
      });
      if (!text) return text.error();
      const auto view = native::parse_view(*text);
      if (!view)
        return core::make_error(core::ErrorCode::refused, "the name of a directory has a tab");
      view_.directories = view->directories;
      const protocol::ReplicaTask task = script_task();
      const NativeRun run{task, job_, view_, ran_, !needs.mounts && native::has_landlock()};
      const auto outcome = run_native_script(run, cancellation_.descriptor());
      if (!outcome) return outcome.error();
      ran_ = core::Duration{static_cast<std::int64_t>(outcome->usage.wall_us)};
      // Slurm signals all processes of a job, and this one may be the last.
      constexpr int signalled = 128;
      const int status =
          outcome->status + (outcome->end == isolation::JobEnd::exited ? 0 : signalled);
      if (cancellation_.within(std::chrono::milliseconds(status >= signalled ? 200 : 0)))
        return nlohmann::ordered_json();
      const auto unmet =
          ask_as(job_.user, [&] { return unmet_needs(run, needs, number < most_check_runs); });
      if (!unmet) return unmet.error();
      if (unmet->empty()) return judge(status, outcome->started);
      add_needs(*unmet, needs);
    }
  }

  /// As the user. Empty if the run can be judged. Otherwise it clears the way for another run, and
  /// returns the records of `Refusal`s.
  [[nodiscard]] core::Result<std::string> unmet_needs(const NativeRun& run, const ViewNeeds& needs,
                                                      bool may_restart) const {
    using Kind = native::Refusal::Kind;
    const auto refused = [](std::string why) {
      return core::make_error(core::ErrorCode::refused, std::move(why));
    };
    std::string records;
    if (const auto refusal = native::first_refusal(view_.main_stage(), view_.replica)) {
      if (refusal->kind == Kind::other || (!may_restart && !refusal->text.starts_with('/')))
        return refused(refusal->text);
      if (!may_restart) {
        return refused("the replica writes to '" + refusal->text +
                       "', and to many other places; name them with --nexa-writable");
      }
      records = static_cast<char>(refusal->kind) + refusal->text + '\0';
    }
    constexpr std::size_t most_record_bytes = 100'000;
    std::set<std::string> directories;
    // False if a further run is not allowed, or would not have a copy of the path either.
    const auto copy_in_next_run = [&](const std::string& path) {
      if (!may_restart || std::count(needs.further.begin(), needs.further.end(), path) != 0)
        return false;
      if (records.size() < most_record_bytes && directories.insert(observe::parent_of(path)).second)
        records += static_cast<char>(Kind::write) + path + '\0';
      return true;
    };
    for (const std::string& path : observe::possible_results(view_, trace_)) {
      if (!copy_in_next_run(path)) {
        return refused("the replica may have taken its result from '" + path +
                       "', which has changed since the job started");
      }
    }
    for (const std::string& path : observe::vanished_inputs(view_, trace_, blobs_)) {
      if (!copy_in_next_run(path))
        return refused("'" + path + "' has been deleted since the job started");
    }
    if (records.empty()) return records;
    if (auto abandoned = task_.job.has_steps ? abandon_run(run) : core::Result<void>(); !abandoned)
      return abandoned.error();
    for (const std::string& directory : view_.directories)
      native::remove_tree(view_.stage_of(directory).path());
    return records;
  }

  [[nodiscard]] core::Result<nlohmann::ordered_json> judge(int exit_status,
                                                           core::Time started) const {
    EndedReplica own{.result = {.exit_status = exit_status, .files = {}, .hosts = names_of_host()}};
    own.result.begin_s = started.time_since_epoch() / core::seconds(1);
    own.result.end_s = std::time(nullptr);
    for (const std::string& name : job_.node_names(node_.name)) own.result.hosts.push_back(name);
    const auto text = ask_as(job_.user, [&]() -> core::Result<std::string> {
      own.notes =
          finish_experiment(check_inputs(), view_, job_.node_names(node_.name), own.readings);
      own.notes.ids.insert(
          base::parse_integer(native::owner_of_scratch(job_.scratch).job).value_or(-1));
      const auto header = judge_replica(check_inputs(), view_, own,
                                        observe::BlobDirectory(native::descriptor_path(outputs_)));
      if (!header) return header.error();
      return header->dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
    });
    auto header = text ? base::parse_strict_json(*text, "the report") : text.error();
    if (header) (*header)["report"]["ran_us"] = ran_.count();
    return header;
  }

  const Node& node_;
  core::ReplicaAttempt key_;
  const protocol::CheckTask& task_;
  const observe::JobTrace& trace_;
  ReplicaJob job_;
  base::FileDescriptor inputs_;
  base::FileDescriptor outputs_;
  observe::BlobDirectory blobs_;
  Cancellation cancellation_;
  native::MountPins pins_;
  native::View view_;
  core::Duration ran_{};
};

/// False if Slurm has ended the replica.
core::Result<bool> fill_parcel(const Node& node, const core::ReplicaAttempt& key,
                               const Parcel& parcel, const protocol::CheckTask& task) {
  auto job = this_replica_job();
  const auto bytes =
      job ? base::read_file(observe::BlobDirectory(parcel.work()).find(task.job.trace),
                            largest_trace)
          : job.error();
  auto trace = bytes ? observe::parse_trace(*bytes) : bytes.error();
  // A notice needs no variables.
  if (const auto unsealed = trace ? unseal_variables(*trace) : core::Result<void>();
      !unsealed && key.replica.value != protocol::notice_replica)
    trace = unsealed.error();
  nlohmann::ordered_json header =
      trace ? nullptr
            : header_of(Obstacle::not_kept,
                        "the record of the job cannot be read: " + trace.error().message);
  std::string statement;
  if (trace) {
    trace->survey = observe::read_survey(observe::BlobDirectory(parcel.work()).find(trace->inputs));
    CheckReplica replica(node, key, parcel, task, *trace, std::move(*job));
    header = replica.run();
    if (header.is_null()) return false;
    // The delivery service has no privileges beyond root's own files.
    std::vector<std::string> files = protocol::blobs_in(parcel.blobs());
    files.push_back(parcel.blobs());
    for (const std::string& file : files) {
      if (::lchown(file.c_str(), 0, 0) != 0) return base::system_error("take over", file, errno);
    }
    const std::string file =
        observe::BlobDirectory(parcel.blobs()).find(base::text_in(header["report"], "result"));
    const auto result =
        observe::parse_run_result(base::read_file(file, largest_trace).value_or(std::string()));
    if (result) {
      statement = statement_of(task.job, trace->launch, *result,
                               {.job = {}, .replica = key.replica.value, .attempt = key.attempt},
                               replica.ran());
    }
  }
  header["replica"] = to_text(key);
  if (auto sealed = parcel.seal(header, statement); !sealed) return sealed.error();
  return true;
}

}  // namespace

int run_check_replica(const Node& node, const core::ReplicaAttempt& replica) {
  std::signal(SIGCHLD, SIG_DFL);
  const auto parcel = Parcel::take(node.link.spool, to_text(replica));
  if (!parcel) say(parcel.error());
  if (!parcel || !*parcel) return exit_try_again;
  CheckDelivery delivery(node);
  const auto task = patiently(longest_without_nexad,
                              [&] { return delivery.fetch_task(replica, (*parcel)->work()); });
  const auto filled = task ? fill_parcel(node, replica, **parcel, *task) : task.error();
  if (!filled) say(filled.error());
  if (!filled || !*filled) {
    (*parcel)->remove();
    return filled ? exit_killed : exit_try_again;
  }
  const auto uploaded =
      patiently(std::chrono::seconds(10), [&] { return delivery.upload(**parcel); });
  if (!uploaded) say(uploaded.error());
  return 0;
}

}  // namespace nexa::worker::checks
