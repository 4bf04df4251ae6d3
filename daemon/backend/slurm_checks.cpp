#include "daemon/backend/slurm_checks.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "daemon/backend/backend.hpp"
#include "daemon/backend/check_submission.hpp"
#include "protocol/key_names.hpp"

namespace nexa::daemon {
namespace {

using validator::checks::Obstacle;

constexpr core::Duration between_check_passes = std::chrono::milliseconds(200);
constexpr core::Duration between_sweeps = core::seconds(3600);

/// The user, or nobody for the site, and the partition.
std::pair<std::string, std::string> queue_of(const CheckRecord& check) {
  return {check.job.is_drawn() ? "" : check.job.user, check.job.wishes.partition};
}

core::Time earliest_start(const CheckReplica& replica) {
  return replica.since + (replica.attempt == 0 ? core::Duration{}
                                               : core::seconds(std::int64_t{1} << replica.attempt));
}

}  // namespace

void SlurmChecks::pass_soon(core::Time time) {
  next_pass_ = earlier(next_pass_, time);
}

void SlurmChecks::follow(core::JobId id) {
  terms_.reset();
  waiting_.erase(id);
  const CheckRecord* const check = checks().find(id);
  for (auto at = submitted_.lower_bound({id, core::ReplicaId{0}, 0});
       at != submitted_.end() && at->first.job == id;) {
    const bool is_wanted = checks().find(at->first) != nullptr;
    // One that has reported ends by itself.
    if (!is_wanted && !at->second.has_reported && !is_over(at->second.job))
      gateway_.cancel(at->first);
    at = is_wanted ? std::next(at) : submitted_.erase(at);
  }
  if (check != nullptr && !check->is_open()) {
    kept_.keep(*check, events_.cluster().setup().checks);
    files_.remove_blobs(check->job);
  }
  if (check != nullptr && check->wanted && !submitted_.contains(check->key()))
    waiting_[id] = earliest_start(*check->wanted);
  pass_soon(events_.now() + (waiting_.size() > validator::checks::most_queued ? between_check_passes
                                                                              : core::Duration{}));
}

void SlurmChecks::advance(core::Time now) {
  if (!next_pass_ || now < *next_pass_) return;
  next_pass_.reset();
  const bool is_due = now >= next_sweep_;
  if (is_due) next_sweep_ = now + between_sweeps;
  if (is_due && !events_.cluster().calendar().is_doubted()) {
    kept_.trim(events_.cluster().setup().checks);
    files_.sweep(
        [this](const std::string& token) {
          const CheckRecord* const check = checks().find(token);
          return check != nullptr && check->is_open();
        },
        events_.cluster().calendar().date_of(now - events_.cluster().setup().checks.keep));
  }
  if (!checks().records().empty()) pass_soon(next_sweep_);
  std::vector<SlurmJob> overdue;
  const Outages& outages = events_.cluster().outages();
  for (auto& [key, one] : submitted_) {
    if (one.give_up <= now) one.give_up = Backend::excused_until(outages, now);
    if (one.give_up <= now) overdue.push_back(one.job);
    if (one.give_up <= now) one.give_up = core::never;
    if (one.give_up != core::never) pass_soon(one.give_up);
  }
  for (const SlurmJob& job : overdue) give_up(job);
  if (waiting_.empty()) return;
  if (!knows_slurm_ || gateway_.nodes().by_name.empty() || outages.is_paused())
    return pass_soon(now + core::seconds(1));
  // A replica must be on disk before Slurm has it.
  if (events_.commit()) submit_waiting(now);
}

void SlurmChecks::submit_waiting(core::Time now) {
  std::map<std::pair<std::string, std::string>, std::size_t> queued;
  for (const auto& [key, one] : submitted_) {
    const CheckRecord* const check = checks().find(key);
    if (check != nullptr && one.job.state == SlurmState::pending && key.replica.value == 1)
      ++queued[queue_of(*check)];
  }
  std::vector<std::tuple<std::uint64_t, core::JobId>> ready;
  for (const auto& [id, start] : waiting_) {
    const CheckRecord* const check = checks().find(id);
    if (start > now) pass_soon(start);
    if (start > now || check == nullptr || !check->wanted) continue;
    ready.emplace_back(check->job.is_drawn()
                           ? checks().history().rank(check->job.family, check->nodes.front())
                           : 0,
                       id);
  }
  std::sort(ready.begin(), ready.end());
  for (const auto& [rank, id] : ready) {
    const CheckRecord& check = *checks().find(id);
    // A check that has found a difference goes on at once.
    if (!check.wanted || (check.wanted->number == 1 && !check.repeat &&
                          queued[queue_of(check)]++ >= validator::checks::most_queued))
      continue;
    waiting_.erase(id);
    if (check.wants_chosen_nodes() && !kept_.provide(check)) {
      end(check.key(), Obstacle::not_kept, "the record of the job has been deleted", false);
      continue;
    }
    const auto submission = submission_of(events_.cluster(), gateway_.nodes(), check);
    if (!submission) {
      end(check.key(), Obstacle::no_node, submission.error().message, false);
      continue;
    }
    submitted_[check.key()].job.key = check.key();
    gateway_.submit(*submission);
  }
}

void SlurmChecks::end(const core::ReplicaAttempt& key, Obstacle obstacle, const std::string& reason,
                      bool may_retry) {
  if (checks().find(key) == nullptr) return;
  const protocol::CheckReport report{.finding = {.obstacle = obstacle},
                                     .may_retry = may_retry,
                                     .reason = reason.substr(0, 1000),
                                     .result = {}};
  static_cast<void>(events_.tell(CheckReplicaEnded{key, report}).has_value());
}

std::string SlurmChecks::pending_reason(const CheckRecord& check) const {
  const std::string replica = "replica " + std::to_string(check.wanted->number);
  const auto found = submitted_.find(check.key());
  if (found == submitted_.end() || found->second.job.id == 0)
    return replica + " waits to be submitted";
  const SlurmJob& job = found->second.job;
  if (job.state != SlurmState::pending)
    return fmt::format("{} runs on {} as Slurm job {}", replica, job.node, job.id);
  return fmt::format("{} waits in Slurm as job {}{}", replica, job.id,
                     job.reason.empty() ? "" : ": " + job.reason);
}

void SlurmChecks::stop_waiting_for_drained_nodes() {
  std::vector<core::ReplicaAttempt> stranded;
  for (const auto& [id, check] : checks().records()) {
    if (check.seeks_cause() && check.wanted->nodes.empty() &&
        drained_node_of(check, events_.cluster().nodes()) != nullptr)
      stranded.push_back(check.key());
  }
  for (const core::ReplicaAttempt& key : stranded)
    end(key, Obstacle::no_node, "nexad has drained the job's node", false);
}

std::set<core::NodeId> SlurmChecks::waiting_retests() const {
  std::set<core::NodeId> nodes;
  for (const auto& [key, one] : submitted_) {
    const CheckRecord* const check = checks().find(key);
    if (check != nullptr && check->wants_chosen_nodes() && check->repeat->is_retest() &&
        one.job.id != 0 && one.job.state == SlurmState::pending)
      nodes.insert(check->repeat->nodes.front());
  }
  return nodes;
}

std::vector<std::string> SlurmChecks::unknown_partitions() const {
  if (gateway_.nodes().by_name.empty()) return {};
  std::vector<std::string> names = events_.cluster().setup().checks.partitions;
  for (const auto& [name, node] : gateway_.nodes().by_name) {
    for (const std::string& partition : node.partitions) std::erase(names, partition);
  }
  return names;
}

// --- what Slurm says

void SlurmChecks::compare(const std::vector<SlurmJob>& jobs) {
  knows_slurm_ = true;
  submitted_.clear();
  waiting_.clear();
  for (const SlurmJob& job : jobs) {
    if (checks().find(job.key) != nullptr) changed(job);
    if (checks().find(job.key) == nullptr && job.state != SlurmState::ended)
      gateway_.cancel(job.key);
  }
  for (const auto& [id, check] : checks().records()) {
    if (!check.wanted || submitted_.contains(check.key())) continue;
    if (check.wanted->nodes.empty()) {
      waiting_[id] = earliest_start(*check.wanted);
    } else {
      changed({.key = check.key(),
               .state = SlurmState::ended,
               .node = {},
               .reason = {},
               .account = {},
               .how = "vanished"});
    }
  }
  pass_soon(events_.now());
}

bool SlurmChecks::is_in_the_way(const SlurmJob& job) const {
  for (const std::string& name :
       job.later_jobs_in.empty() ? std::set<std::string>() : names_in(job.node)) {
    const SlurmNode* const node = gateway_.nodes().find(name);
    if (node != nullptr && std::find_first_of(node->partitions.begin(), node->partitions.end(),
                                              job.later_jobs_in.begin(),
                                              job.later_jobs_in.end()) != node->partitions.end())
      return true;
  }
  return false;
}

void SlurmChecks::changed(const SlurmJob& job) {
  const CheckRecord* const check = checks().find(job.key);
  if (check == nullptr) return;
  Submitted& one = submitted_[job.key];
  one.job = job;
  if (!waiting_.empty() && job.state != SlurmState::pending)
    pass_soon(events_.now() + between_check_passes);
  if (job.state == SlurmState::running && is_in_the_way(job))
    return end(job.key, Obstacle::no_node, "its replicas made way for other jobs", true);
  if (!is_over(job)) return;
  // Its node may still have the report.
  const bool may_report =
      !check->wanted->nodes.empty() && (job.how == "completed" || job.how == "vanished");
  one.give_up = std::min(one.give_up,
                         events_.now() + (may_report ? Backend::upload_timeout : core::Duration{}));
  pass_soon(one.give_up);
}

void SlurmChecks::give_up(const SlurmJob& job) {
  const std::string replica = "Slurm job " + std::to_string(job.id) + ", its replica, ";
  if (job.how == "cancelled")
    return end(job.key, Obstacle::cancelled, replica + "was cancelled", false);
  const bool would_recur = job.how == "timeout" || job.how == "out_of_memory";
  end(job.key, Obstacle::replica_failed, replica + "ended without a report (" + job.how + ')',
      !would_recur);
}

void SlurmChecks::refused(const core::ReplicaAttempt& key, const std::string& message,
                          bool may_pass) {
  submitted_.erase(key);
  if (checks().find(key) == nullptr) return;
  if (!may_pass) return end(key, Obstacle::no_node, "Slurm refuses a replica: " + message, false);
  pass_soon(waiting_[key.job] = events_.now() + core::seconds(30));
}

// --- what nodes ask

nlohmann::ordered_json SlurmChecks::terms_of(const std::string& name) {
  constexpr std::size_t polls_per_second = 10;
  const Cluster& cluster = events_.cluster();
  const formats::ClusterFile& setup = cluster.setup();
  const NodeRecord* const node = cluster.find_node(name);
  std::string text;
  if (setup.checks.share_ppm != 0 && node != nullptr) {
    if (!terms_) terms_ = checks().history().terms(setup.checks);
    terms_->policy = static_cast<const validator::checks::SamplingPolicy&>(setup.checks);
    terms_->policy.share_ppm =
        checks().history().share_ppm(setup.checks, node->id, setup.nodes.size());
    text = to_text(*terms_);
  }
  return {{"node", "https://" + protocol::node_name(setup.name, name)},
          {"build_type", "https://" + setup.name + "/check/v1"},
          {"terms", text},
          {"poll_s",
           std::max<std::size_t>(text.empty() ? 60 : 5, setup.nodes.size() / polls_per_second)}};
}

core::Result<protocol::CheckTask> SlurmChecks::start_on(const core::ReplicaAttempt& key,
                                                        const std::string& name) {
  const auto refuse = [&] {
    return core::make_error(core::ErrorCode::refused,
                            "replica " + to_text(key) + " is not expected on node " + name);
  };
  const CheckRecord* const check = checks().find(key);
  const NodeRecord* const node = events_.cluster().find_node(name);
  if (check == nullptr || node == nullptr) return refuse();
  const auto found = submitted_.find(key);
  const SlurmJob* const job = found == submitted_.end() ? nullptr : &found->second.job;
  if (auto given = gateway_.check_given_to(key, job, name); !given) return given.error();
  std::set<std::string> others = names_in(found->second.job.node);
  others.erase(name);
  if (key.replica.value != protocol::notice_replica &&
      !may_share_class(check->job, *node, events_.cluster().nodes()[check->nodes.front().value])) {
    end(key, Obstacle::no_node, "the nodes that Slurm chose were of another host class", true);
    return refuse();
  }
  CheckReplicaPlaced placed{key, {name}};
  placed.nodes.insert(placed.nodes.end(), others.begin(), others.end());
  if (auto told = check->wanted->nodes.empty() ? events_.tell(placed) : core::Result<void>(); !told)
    return told.error();
  std::vector<std::string> notes;
  for (const CheckReplica& replica : check->replicas) {
    if (!replica.report.notes.empty()) notes.push_back(replica.report.notes);
  }
  return protocol::CheckTask{
      .job = check->job,
      .first_result = check->replicas.empty() ? "" : check->replicas.front().report.result,
      .notice = fmt::format("the check of job {0} says '{1}': {2}; see 'nexa check {0}'",
                            check->job.slurm_name(), name_of(check->outcome), check->reason),
      .time_limit = core::seconds(60) * replica_minutes(check->job),
      .is_on_own_nodes = check->wanted->is_on_own_nodes,
      .notes = std::move(notes)};
}

std::optional<protocol::ObservedJob> SlurmChecks::job_of(const CheckUpload& upload,
                                                         const std::string& name) {
  if (upload.job) {
    return upload.job->nodes.front() == name && checks().find(upload.job->token) == nullptr
               ? upload.job
               : std::nullopt;
  }
  const CheckRecord* const check = checks().find(upload.replica);
  if (check == nullptr || check->wanted->nodes.empty() ||
      events_.cluster().nodes()[check->wanted->nodes.front().value].node.name != name)
    return std::nullopt;
  return check->job;
}

void SlurmChecks::take(CheckUpload upload) {
  if (upload.job) {
    static_cast<void>(events_.tell(CheckObserved{std::move(*upload.job)}).has_value());
    return;
  }
  if (const auto found = submitted_.find(upload.replica); found != submitted_.end())
    found->second.has_reported = true;
  if (!events_.tell(CheckReplicaEnded{upload.replica, std::move(upload.report)})) return;
  const CheckRecord& check = *checks().find(upload.replica.job);
  if (check.outcome == validator::checks::Outcome::wrong &&
      upload.replica.replica.value != protocol::notice_replica) {
    spdlog::warn("Slurm job {} on node {} is wrong; see 'nexa check {}'", check.job.slurm_name(),
                 check.job.nodes.front(), check.job.slurm_name());
  }
}

}  // namespace nexa::daemon
