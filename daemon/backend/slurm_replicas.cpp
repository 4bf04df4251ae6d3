#include "daemon/backend/slurm_replicas.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/crypto/sack.hpp"
#include "base/text/values.hpp"
#include "daemon/backend/class_reports.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/events/event_sink.hpp"
#include "worker/node_replica.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// How long a node has to hand in what Slurm says has ended, and what has no result.
constexpr core::Duration patience_without_results = core::seconds(10);
constexpr core::Duration longest_pause = core::seconds(300);
/// Before Slurm is offered again what it has not taken: so long at least, and longer in a crowd.
constexpr core::Duration pause_after_refusal = core::seconds(10);
constexpr core::Duration pause_for_each = core::Duration{20'000};
/// Jobs that end before their replicas begin are not to blame on a node any more after so many.
constexpr std::uint32_t most_starts = 12;
/// Users can kill their replicas by signals. Whoever could do that without end would choose which
/// nodes compute a job. It is no reason to end it at once, since machines that are shut down kill
/// theirs, too.
constexpr std::uint32_t most_killed = 3;
/// How long a replica may wait for a reason that does not go away by itself.
constexpr core::Duration permanent_reason_timeout = core::seconds(30);
/// Slurm's word where the plugin has no node for a replica apart from the others of its job.
constexpr const char* without_nodes = "BeginTime";

/// Before a replica that came to nothing so often is submitted again.
core::Duration pause_after(std::uint32_t attempts) {
  if (attempts == 0) return {};
  return std::min(core::seconds(std::int64_t{1} << std::min(attempts - 1, 10U)), longest_pause);
}

core::ReplicaAttempt key_of(const JobRecord& job, const QueuedReplica& replica) {
  return {job.id, replica.replica, replica.attempt};
}

/// The `N` of `--array=…%N`; 0 if there is none.
std::int64_t throttle_of(const JobRecord& job) {
  const auto most =
      base::parse_integer(core::value_in_request(job.description.slurm.request, "throttle"));
  return most && job.batch_job ? *most : 0;
}

/// Tasks that wait for their replicas do not run as far as Slurm knows, so it would start them all.
bool is_throttled(const Cluster& cluster, const JobRecord& job) {
  std::int64_t room = throttle_of(job);
  if (room <= 0) return false;
  constexpr std::size_t random_digits = 32;  // a task that runs again adds one
  const std::string array = job.batch_job->submission.substr(0, random_digits);
  for (const auto& [id, other] : cluster.jobs()) {
    if (id == job.id) break;
    const bool is_sibling =
        other.batch_job && other.user == job.user && other.batch_job->submission.starts_with(array);
    if (is_sibling && !other.decided && --room == 0) return true;
  }
  return false;
}

/// A replica that has used up the time limit of sbatch is replaced only after another has finished
/// in time, which shows that its node was slow.
bool would_time_out_too(const JobRecord& job, const QueuedReplica& replica) {
  const auto timed_out = [](const ReplicaRecord& one) {
    return one.lost && (one.lost->how == "wall_limit" || one.lost->how == "timeout");
  };
  const auto finished = [](const ReplicaRecord& one) { return one.commitment.has_value(); };
  return job.batch_job && replica.replica.value > job.plan.rules.target_nresults &&
         std::any_of(job.replicas.begin(), job.replicas.end(), timed_out) &&
         std::none_of(job.replicas.begin(), job.replicas.end(), finished);
}

/// Whether Slurm's reason for a waiting job holds until an administrator changes a limit.
bool is_permanent(std::string_view reason) {
  return reason == "PartitionConfig" || reason == "PartitionNodeLimit" ||
         reason == "PartitionTimeLimit" || reason == "BadConstraints" ||
         reason == "MaxMemPerLimit" || reason.find("PerJob") != std::string_view::npos;
}

/// Whether its node has said that it was told to end, and nexad has not done that.
bool was_interrupted(const ReplicaRecord& replica) {
  return replica.lost && replica.lost->how == "cancelled" && !replica.stopped;
}

/// Those that wait, are on a node, or of which only Slurm can say who has ended them.
std::set<core::ReplicaAttempt> open_attempts(const Cluster& cluster) {
  std::set<core::ReplicaAttempt> keys;
  for (const auto& [id, job] : cluster.jobs()) {
    for (const QueuedReplica& replica : job.queued) keys.insert(key_of(job, replica));
    for (const ReplicaRecord& replica : job.replicas) {
      if (cluster.nodes()[replica.node.value].agent) continue;
      if (replica.phase == ReplicaPhase::on_node || (!job.decided && was_interrupted(replica))) {
        keys.insert({id, replica.replica, replica.attempt});
      }
    }
  }
  return keys;
}

/// Whether a node was there until the end, and still has what it could not hand in.
bool has_result(const SlurmJob& job) {
  if (job.how == "vanished" || job.how == "launch_failed") return true;
  const bool is_lost =
      job.exit_status == worker::exit_try_again || job.exit_status == worker::exit_killed;
  return (job.how == "completed" || job.how == "failed") && job.signal == 0 && !is_lost;
}

/// Whether somebody has killed a replica, or stopped it for good, on a node that is up.
bool was_killed(const SlurmJob& job, const ReplicaLost& lost) {
  if (job.how == "timeout" || job.how == "out_of_memory") return true;
  if (job.how != "completed" && job.how != "failed") return false;
  return job.signal != 0 || job.exit_status == worker::exit_killed || lost.how == "cancelled" ||
         lost.how == "executor_lost";
}

coordinator::ReplicaEnding ending_of(const std::string& how) {
  if (how == "timeout" || how == "deadline") return coordinator::ReplicaEnding::no_reply;
  if (how == "cancelled") return coordinator::ReplicaEnding::aborted;
  return coordinator::ReplicaEnding::node_lost;
}

}  // namespace

SlurmReplicas::SlurmReplicas(base::Poller& poller, EventSink& events, const Keys& keys,
                             const TaskBuilder& tasks)
    : events_(events),
      tasks_(tasks),
      gateway_(
          poller, events.cluster().setup().slurm->gateway,
          // Made once for each state folder, and public: see `base::NoteKey::id`.
          keys.coordinator().key().id(),
          {.known = [this](const std::vector<SlurmJob>& jobs) { compare(jobs); },
           .refused = [this](const core::ReplicaAttempt& key, const std::string& message,
                             bool may_pass) { refused(key, message, may_pass); },
           .changed = [this](const SlurmJob& job) { changed(job); },
           .open_batch_jobs =
               [this](const std::vector<std::uint32_t>& open) { batch_jobs_.compare(open); },
           .batch_job_ended = [this](std::uint32_t id,
                                     const std::string& user) { batch_jobs_.ended(id, user); },
           .node_changed = [this](const SlurmNode* before,
                                  const SlurmNode& node) { health_.node_changed(before, node); }}),
      batch_jobs_(events, gateway_) {}

Result<std::unique_ptr<SlurmReplicas>> SlurmReplicas::open(
    base::Poller& poller, EventSink& events, const Keys& keys, const TaskBuilder& tasks,
    LiveLogs& live_logs, std::function<void(base::FileDescriptor, std::uint32_t)> serve_user) {
  std::unique_ptr<SlurmReplicas> slurm(new SlurmReplicas(poller, events, keys, tasks));
  SlurmReplicas* const self = slurm.get();
  NodeHandlers handlers;
  handlers.key_of = [&keys](const std::string& node) -> Result<base::PublicKey> {
    const auto key = keys.of_node(node);
    if (!key) return key.error();
    return key->key();
  };
  handlers.offer_key = [self](const std::string& node, const base::PublicKey& key) {
    self->enrol(node, key);
  };
  handlers.class_reported = [&events](const std::string& node, const std::string& host_class) {
    if (const NodeRecord* const record = events.cluster().find_node(node))
      report_class(events, *record, host_class);
  };
  handlers.task_of = [self](const core::ReplicaAttempt& key, const std::string& node) {
    return self->start_on(key, node);
  };
  handlers.place_of = [self](const core::ReplicaAttempt& key, const std::string& node) {
    return self->place_of(key, node);
  };
  handlers.handed_in = [self](const core::ReplicaAttempt& key) { self->handed_in(key); };
  handlers.printed = [self, &live_logs](const core::ReplicaAttempt& key, const std::string& node,
                                        const protocol::PrintedLogs& printed) {
    return self->take_printed(live_logs, key, node, printed);
  };
  handlers.commit = [&events] { return events.commit(); };
  handlers.checks = &self->checks_;
  handlers.serve_user = std::move(serve_user);
  const formats::SlurmSettings& settings = *events.cluster().setup().slurm;
  NodeServer::Options options;
  options.address =
      settings.listen == "off" || !settings.encrypted_address().empty() ? "" : settings.listen;
  options.receiving = events.state().receiving();
  options.credentials = base::credentials_of(settings);
  auto nodes = NodeServer::open(std::move(options), poller, std::move(handlers));
  if (!nodes) return nodes.error();
  slurm->nodes_ = std::move(*nodes);
  return slurm;
}

// --- what nexad wants of Slurm

void SlurmReplicas::offer(const JobRecord& job, const QueuedReplica& replica) {
  const core::ReplicaAttempt key = key_of(job, replica);
  if (job.decided && !job.description.native.snapshot.empty()) {
    return refuse(key, "the snapshot of the job's directory is gone", true);
  }
  if (would_time_out_too(job, replica)) {
    const bool is_last = job.queued.front().replica == replica.replica &&
                         std::all_of(job.replicas.begin(), job.replicas.end(),
                                     [](const ReplicaRecord& one) { return one.has_failed(); });
    return is_last ? refuse(key, "the job reached its time limit", true) : offer_later(key);
  }
  if (is_throttled(events_.cluster(), job)) {
    throttled_.insert(key);
    return;
  }
  const auto submission = submission_of(events_.cluster(), gateway_.nodes(), job, replica);
  if (!submission && is_experiment(replica.purpose))
    return refuse(key, "no unused node is up", true);
  // As long as no node takes it, there is nothing that Slurm could do.
  if (!submission) return offer_later(key);
  gateway_.submit(*submission);
}

Result<void> SlurmReplicas::fit(core::JobDescription& job) const {
  return fit_to_nodes(events_.cluster(), gateway_.nodes(), job);
}

void SlurmReplicas::job_decided(const JobRecord& job) {
  killed_.erase(job.id);
  batch_jobs_.decided(job);
  health_.job_decided(job);
  if (throttle_of(job) == 0) return;
  for (const core::ReplicaAttempt& key : std::exchange(throttled_, {}))
    submit_at_[key] = events_.now();
}

void SlurmReplicas::offer_later(const core::ReplicaAttempt& key) {
  const core::Duration turn = pause_for_each * std::ssize(submit_at_);
  submit_at_[key] = events_.now() + std::max(pause_after_refusal, turn);
}

void SlurmReplicas::submit(const JobRecord& job, const QueuedReplica& replica) {
  batch_jobs_.watch(job);
  const core::Duration pause = pause_after(replica.attempt);
  if (pause > core::Duration{}) {
    submit_at_[key_of(job, replica)] = events_.now() + pause;
  } else {
    offer(job, replica);
  }
}

void SlurmReplicas::submit(const core::ReplicaAttempt& key) {
  if (const auto* queued = find_queued(key)) submit(*events_.cluster().find(key.job), *queued);
}

void SlurmReplicas::cancel(const core::ReplicaAttempt& key) {
  submit_at_.erase(key);
  refusals_.erase(key);
  throttled_.erase(key);
  gateway_.cancel(key);
}

void SlurmReplicas::advance(core::Time now) {
  gateway_.advance(now);
  order_.advance(now, jobs_);
  health_.advance(now, jobs_, checks_);
  checks_.advance(now);
  const auto take_due = [now](std::map<core::ReplicaAttempt, core::Time>& waiting) {
    std::vector<core::ReplicaAttempt> due;
    for (const auto& [key, time] : waiting) {
      if (time <= now) due.push_back(key);
    }
    for (const core::ReplicaAttempt& key : due) waiting.erase(key);
    return due;
  };
  for (const core::ReplicaAttempt& key : take_due(submit_at_)) {
    if (const auto* queued = find_queued(key)) offer(*events_.cluster().find(key.job), *queued);
  }
  for (const core::ReplicaAttempt& key : take_due(ask_anew_at_)) ask_anew(key);
  const core::Time excused = excused_until(events_.cluster().outages(), now);
  for (const core::ReplicaAttempt& key : take_due(give_up_at_)) {
    if (excused > now) give_up_at_[key] = excused;
    if (excused <= now) give_up(key);
  }
}

std::optional<core::Time> SlurmReplicas::next_event() const {
  std::optional<core::Time> next = gateway_.next_event();
  for (const auto time : {order_.next_event(), health_.next_event(), checks_.next_event()}) {
    if (time && (!next || *time < *next)) next = time;
  }
  for (const auto* waiting : {&submit_at_, &ask_anew_at_, &give_up_at_}) {
    for (const auto& [key, time] : *waiting) {
      if (!next || time < *next) next = time;
    }
  }
  return next;
}

const SlurmJob* SlurmReplicas::find(const core::ReplicaAttempt& key) const {
  const auto found = jobs_.find(key);
  return found == jobs_.end() ? nullptr : &found->second;
}

const QueuedReplica* SlurmReplicas::find_queued(const core::ReplicaAttempt& key) const {
  const JobRecord* job = events_.cluster().find(key.job);
  const QueuedReplica* queued = job == nullptr ? nullptr : job->find_queued(key.replica);
  return queued != nullptr && queued->attempt == key.attempt ? queued : nullptr;
}

const ReplicaRecord* SlurmReplicas::find_begun(const core::ReplicaAttempt& key) const {
  const JobRecord* job = events_.cluster().find(key.job);
  const ReplicaRecord* replica = job == nullptr ? nullptr : job->find(key.replica);
  if (replica == nullptr || events_.cluster().nodes()[replica->node.value].agent) return nullptr;
  return replica->attempt == key.attempt ? replica : nullptr;
}

// --- what Slurm says

void SlurmReplicas::compare(const std::vector<SlurmJob>& jobs) {
  std::map<core::ReplicaAttempt, SlurmJob> known;
  std::vector<SlurmJob> of_checks;
  for (const SlurmJob& job : jobs) {
    if (validator::checks::is_check(job.key.job)) {
      of_checks.push_back(job);
    } else {
      known.insert_or_assign(job.key, job);
    }
  }
  checks_.compare(of_checks);
  jobs_ = known;
  const std::set<core::ReplicaAttempt> wanted = open_attempts(events_.cluster());
  std::vector<core::ReplicaAttempt> unknown;
  for (const core::ReplicaAttempt& key : wanted) {
    if (!known.contains(key)) unknown.push_back(key);
  }
  gateway_.recall(unknown);
  for (const core::ReplicaAttempt& key : wanted) {
    if (const QueuedReplica* queued = find_queued(key)) {
      if (known.contains(key) || submit_at_.contains(key)) continue;
      submit(*events_.cluster().find(key.job), *queued);
    } else if (const ReplicaRecord* replica = find_begun(key)) {
      if (!known.contains(key)) give_up_at_.try_emplace(key, events_.now() + upload_timeout);
      if (replica->stopped) gateway_.cancel(key);
    }
  }
  for (const auto& [key, job] : known) {
    if (job.state == SlurmState::ended) {
      changed(job);
    } else if (!wanted.contains(key)) {
      // Who has handed in ends by itself. Cancelled, it would look as if its user had ended it.
      const ReplicaRecord* replica = find_begun(key);
      if (replica == nullptr || replica->stopped) gateway_.cancel(key);
    }
  }
}

void SlurmReplicas::changed(const SlurmJob& job) {
  if (validator::checks::is_check(job.key.job)) return checks_.changed(job);
  const SlurmJob* before = find(job.key);
  const bool was_open = before != nullptr && !is_over(*before);
  jobs_.insert_or_assign(job.key, job);
  refusals_.erase(job.key);
  if (job.state == SlurmState::pending && job.reason == without_nodes) {
    ask_anew_at_.try_emplace(job.key, events_.now() + longest_pause * (job.key.attempt + 1));
  }
  if (job.state == SlurmState::pending && is_permanent(job.reason)) {
    ask_anew_at_.try_emplace(job.key, events_.now() + permanent_reason_timeout);
  }
  if (!is_over(job)) return;
  const ReplicaRecord* replica = find_begun(job.key);
  const bool runs = replica != nullptr && replica->phase == ReplicaPhase::on_node;
  if (was_cancelled_by_person(job, was_open) && !events_.cluster().find(job.key.job)->decided) {
    // Whoever ends a job of Slurm wants it to end, and not another one in its place.
    static_cast<void>(events_.tell(JobWithdrawn{job.key.job, "scancel"}).has_value());
  } else if (find_queued(job.key) != nullptr) {
    ended_in_queue(job);
  }
  if (runs) {
    expect_hand_in(job);
  } else {
    if (was_open) look_for_killing(job.key);
    jobs_.erase(job.key);
  }
}

/// Slurm does not say who has cancelled a job, and nodes cancel what they cannot start. So only a
/// job counts that has waited, or the very launch that has got its task: after a crash, slurmctld
/// launches again what it had saved as waiting, and gives out numbers that are still in use.
bool SlurmReplicas::was_cancelled_by_person(const SlurmJob& job, bool was_open) const {
  if (job.how != "cancelled") return false;
  // In the history that a restore has lost, nexad itself may have cancelled it.
  if (events_.was_restored() && !was_open) return false;
  if (find_queued(job.key) != nullptr) return job.node.empty();
  const ReplicaRecord* replica = find_begun(job.key);
  if (replica == nullptr || replica->stopped || replica->launch != job.launch) return false;
  // Its node may have been the first to tell that it came to nothing.
  return replica->phase == ReplicaPhase::on_node || was_interrupted(*replica) ||
         (was_open && !replica->commitment);
}

/// Its node has not even asked for the task: the SPANK plugin is missing there, or the job could
/// not be started.
void SlurmReplicas::ended_in_queue(const SlurmJob& job) {
  const std::string where = job.node.empty() ? "" : " on node " + job.node;
  const std::string message = "Slurm's job " + std::to_string(job.id) + " ended" + where +
                              " before the replica began: " + job.how +
                              (job.reason.empty() ? "" : " (" + job.reason + ')');
  spdlog::warn("{}", message);
  refuse(job.key, message, job.key.attempt + 1 >= most_starts);
  if ((job.how == "failed" || job.how == "cancelled") && job.signal != 0) {
    count_killed(job.key.job);
  }
}

void SlurmReplicas::refuse(const core::ReplicaAttempt& key, const std::string& message,
                           bool for_good) {
  const ReplicaRefused fact{key.job, key.replica, key.attempt, for_good, message};
  static_cast<void>(events_.tell(fact).has_value());
}

/// Nodes that it was kept from when it was submitted may take it by now. If no node ever will, its
/// job hears of it.
void SlurmReplicas::ask_anew(const core::ReplicaAttempt& key) {
  const SlurmJob* job = find(key);
  if (job == nullptr || find_queued(key) == nullptr) return;
  if (is_permanent(job->reason)) {
    const std::string request = slurm_request_text(*events_.cluster().find(key.job));
    refuse(key, "Slurm would never start it (" + job->reason + "); " + request, true);
  } else if (job->reason == without_nodes) {
    refuse(key, "Slurm has found no node for it", false);
  } else {
    return;
  }
  // That is on the disk first, or after a crash this would pass for its user's scancel.
  if (events_.commit()) gateway_.cancel(key);
}

void SlurmReplicas::refused(const core::ReplicaAttempt& key, const std::string& message,
                            bool may_pass) {
  if (validator::checks::is_check(key.job)) return checks_.refused(key, message, may_pass);
  refusals_.erase(key);
  const bool is_wanted = find_queued(key) != nullptr;  // it may have been cancelled
  if (may_pass) {
    spdlog::info("Slurm temporarily rejected replica {}: {}", to_text(key), message);
    if (is_wanted) refusals_.emplace(key, message);
    return offer_later(key);
  }
  if (!is_wanted) return;
  spdlog::warn("Slurm can never run replica {}: {}", to_text(key), message);
  const std::string request = slurm_request_text(*events_.cluster().find(key.job));
  refuse(key, "Slurm says '" + message + "'; " + request, true);
}

std::string SlurmReplicas::pending_reason(const core::ReplicaAttempt& key) const {
  if (throttled_.contains(key)) return "waits for earlier tasks of its array";
  if (const auto refusal = refusals_.find(key); refusal != refusals_.end()) {
    return "waits until Slurm accepts it: " + refusal->second;
  }
  const SlurmJob* job = find(key);
  if (job == nullptr && events_.cluster().find(key.job)->description.offsite)
    return "waits for a node";
  std::string text = "waits in Slurm";
  if (job != nullptr && job->id != 0) text += " as job " + std::to_string(job->id);
  if (job != nullptr && !job->reason.empty()) text += ": " + job->reason;
  return text;
}

void SlurmReplicas::expect_hand_in(const SlurmJob& job) {
  const core::Duration time = has_result(job) ? upload_timeout : patience_without_results;
  const auto waiting = give_up_at_.try_emplace(job.key, core::Time::max()).first;
  waiting->second = std::min(waiting->second, events_.now() + time);
}

/// Of a replica that has ended, and of which Slurm has told how.
void SlurmReplicas::look_for_killing(const core::ReplicaAttempt& key) {
  const SlurmJob* job = find(key);
  const ReplicaRecord* replica = find_begun(key);
  if (job == nullptr || replica == nullptr || replica->stopped || !replica->lost) return;
  // A job that has failed by itself did so before it could be killed.
  const bool has_failed = replica->lost->ending == coordinator::ReplicaEnding::error;
  if (!has_failed && was_killed(*job, *replica->lost)) count_killed(key.job);
}

void SlurmReplicas::count_killed(core::JobId job) {
  if (events_.cluster().find(job)->decided || ++killed_[job] <= most_killed) return;
  const std::string why =
      "nexad, since " + std::to_string(killed_[job]) + " replicas were killed on nodes that are up";
  static_cast<void>(events_.tell(JobWithdrawn{job, why}).has_value());
}

void SlurmReplicas::give_up(const core::ReplicaAttempt& key) {
  const ReplicaRecord* replica = find_begun(key);
  if (replica == nullptr || replica->phase != ReplicaPhase::on_node) return;
  const SlurmJob* slurm = find(key);
  const std::string how = slurm == nullptr || slurm->how.empty() ? "vanished" : slurm->how;
  const auto ending = replica->stopped ? coordinator::ReplicaEnding::aborted : ending_of(how);
  static_cast<void>(events_
                        .tell(ReplicaLost{.job = key.job,
                                          .replica = key.replica,
                                          .ending = ending,
                                          .how = how,
                                          .message = "Slurm's job ended (" + how +
                                                     "), and the node uploaded no result",
                                          .exit_status = slurm == nullptr ? 0 : slurm->exit_status,
                                          .usage = {}})
                        .has_value());
  look_for_killing(key);
  jobs_.erase(key);
}

}  // namespace nexa::daemon
