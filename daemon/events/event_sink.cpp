#include "daemon/events/event_sink.hpp"

#include <spdlog/spdlog.h>
#include <sys/random.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <utility>

#include "daemon/events/earlier_secrets.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/restore.hpp"
#include "daemon/store/state_identity.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// The ledger's file may lag behind the facts, from which it can be made again, by this.
constexpr core::Duration ledger_lag = core::Duration{200'000};

/// Those segments may have come back from an archive, with their secrets.
bool was_rebuilt_from_earlier_format(const StateStore& store) {
  if (store.events_to_replay() != store.log().facts()) return false;
  const auto closed = store.closed_segments();
  return closed && !std::ranges::all_of(*closed, &LogSegment::has_checksums);
}

Result<core::Digest> random_secret() {
  core::Digest secret;
  const auto wanted = static_cast<ssize_t>(secret.bytes.size());
  if (::getrandom(secret.bytes.data(), secret.bytes.size(), 0) == wanted) return secret;
  return base::system_error("read", "random bytes", errno);
}

}  // namespace

EventSink::EventSink(StateFolder state, std::unique_ptr<StateStore> store, Options options)
    : options_(std::move(options)),
      state_(std::move(state)),
      store_(std::move(store)),
      cluster_(store_->cluster()) {}

Result<void> EventSink::begin_recovery(const formats::ClusterText& setup,
                                       const std::string& version) {
  const auto& fault = store_->snapshot_fault();
  if (fault) {
    spdlog::warn("{}: {}; the state was rebuilt from the event log", fault->where.file,
                 fault->message);
  }
  // Only `nexa run` uses its state, and no node remembers anything of it.
  if (cluster_ != nullptr && !is_private()) {
    mark_.emplace(state_, *cluster_);
    was_restored_ = daemon::was_restored(state_) || mark_->is_ahead_of(*cluster_);
  }
  const bool is_of_earlier_format = !store_->log().is_of_current_format();
  if (is_of_earlier_format) spdlog::info("continuing the event log in the current format");
  if (is_of_earlier_format || was_rebuilt_from_earlier_format(*store_)) {
    if (auto done = base::replace_file(base::posix_storage(), state_.upgrade_mark(), ""); !done)
      return done;
  }
  if (options_.is_successor || is_of_earlier_format) {
    if (auto done = store_->close_segment(); !done) return done;
  }
  has_replayed_ = store_->events_to_replay() > 0;
  // Nobody would confirm the clock for `nexa run`, where only retention could do harm.
  const bool trusts_clock = is_private() && !(cluster_ && cluster_->setup().retention.is_set());
  clock_.emplace(*options_.clock, *store_, trusts_clock ? "" : state_.clock_mark());
  if (!cluster_) {
    if (auto done = found(setup); !done) return done;
    if (!is_private()) mark_.emplace(state_, *cluster_);
  } else {
    // First, since any other event would let the deadlines of the outage expire.
    if (auto done = record_restart(version); !done) return done;
    if (setup != cluster_->setup_text()) {
      if (auto done = tell(SetupChanged{setup}); !done) return done;
    }
    if (auto done = follow_rule_set(); !done) return done;
  }
  start_watching();
  return {};
}

bool EventSink::is_upgrading() const {
  return ::access(state_.upgrade_mark().c_str(), F_OK) == 0;
}

void EventSink::start_watching() {
  // The user of `nexa run` would rather see a job fail than wait.
  if (!options_.measure_disk && !is_private())
    options_.measure_disk = [this] { return disk_space_of(state_.path()); };
  watch_.emplace(*cluster_, *clock_, options_.measure_disk,
                 [this](const ClusterFact& fact) { static_cast<void>(tell(fact).has_value()); });
  watch_->look();
}

Result<void> EventSink::record_restart(const std::string& version) {
  // Two restores of one backup may begin at the same event time, but not at the same date.
  const core::Time latest = std::max(next_time(), options_.clock->wall().date);
  Restarted fact{.version = version,
                 .epoch = static_cast<std::uint64_t>(latest.time_since_epoch().count())};
  fact.upgrades = is_upgrading();
  if (was_restored_) {
    fact.skipped_jobs = job_ids_to_skip(*cluster_, latest, mark_->last_job());
    fact.suspends = true;
    spdlog::warn(
        "the state was restored or copied; running replicas start again, and job IDs continue at "
        "{}",
        cluster_->next_job().value + fact.skipped_jobs);
    for (const std::string& line : review_after_restore(*cluster_, now())) spdlog::warn("{}", line);
    delete_lost_replicas(state_, *cluster_);
  }
  return tell(fact);
}

Result<void> EventSink::end_recovery() {
  if (is_upgrading()) {
    auto done = conceal_earlier_secrets(*this);
    if (done) store_->drop_replaced_records();
    if (done) done = snapshot_now();
    if (done) {
      ::unlink(state_.upgrade_mark().c_str());
    } else {
      spdlog::error("the variables of earlier jobs stay in the state until the next start: {}: {}",
                    done.error().where.file, done.error().message);
      damage().unreadable_record.reset();
    }
    concerned_.clear();
  } else if (has_replayed_) {
    // A takeover should not wait for it. Without any snapshot, a kill would repeat the long replay.
    const bool in_background = options_.writes_in_background && store_->writer().covered() != 0;
    if (auto done = compact(true, in_background); !done) return done;
    static_cast<void>(tell(Woke{}).has_value());
  }
  pending_.clear();
  if (auto done = commit(); !done) return done;
  return is_private() ? Result<void>() : store_->record_identity();
}

Result<void> EventSink::found(const formats::ClusterText& setup) {
  const auto secret = options_.secret ? *options_.secret : random_secret();
  if (!secret) return secret.error();
  base::Diagnostics diagnostics;
  const auto file =
      formats::decode_cluster(setup, "cluster.yaml", tier::default_catalog(), diagnostics);
  if (!file) return file.error();
  const Founded fact{.setup = setup,
                     .secret = *secret,
                     .rules = file->validation.config().rule_set,
                     .isolation = file->slurm ? core::Isolation::native : core::Isolation::sandbox};
  if (auto done = store_->found(fact, now()); !done) return done;
  cluster_ = store_->cluster();
  return {};
}

Result<void> EventSink::follow_rule_set() {
  const validator::RuleSet wanted = cluster_->setup().validation.config().rule_set;
  if (wanted == cluster_->rules()) return {};
  spdlog::info("the rule set changes from '{}' to '{}'; earlier decisions stand",
               name_of(cluster_->rules()), name_of(wanted));
  return tell(RulesChanged{wanted});
}

core::Time EventSink::next_time() const {
  return std::max(now(), cluster_->time() + core::Duration{1});
}

Result<void> EventSink::tell(const ClusterFact& fact) {
  if (watch_) watch_->note_activity();
  auto answer = store_->apply(fact, next_time());
  const auto effects = cluster_->effects();
  pending_.insert(pending_.end(), effects.begin(), effects.end());
  note(fact);
  if (mark_ &&
      (std::holds_alternative<TokenRevoked>(fact) || std::holds_alternative<AgentRevoked>(fact)))
    mark_->note_revocation(cluster_->time());
  return answer;
}

/// Which job a fact is about, if any.
void EventSink::note(const ClusterFact& fact) {
  // A node that gets a damaged input ends in one of these ways.
  if (const auto* const lost = std::get_if<ReplicaLost>(&fact);
      lost != nullptr && (lost->ending == coordinator::ReplicaEnding::node_lost ||
                          lost->how == to_text(protocol::FailedHow::unavailable)))
    damage().suspect({StoredPart::job, lost->job});
  std::visit(
      [this](const auto& it) {
        if constexpr (requires { it.job; }) {
          changed_.insert(it.job);
          concerned_.insert(it.job);
        }
      },
      fact);
}

void EventSink::note(const ClusterEffect& effect) {
  if (std::holds_alternative<StopExecutor>(effect) ||
      std::holds_alternative<UnqueueReplica>(effect) ||
      std::holds_alternative<CheckChanged>(effect))
    return;
  const core::JobId id = std::visit([](const auto& it) { return it.job; }, effect);
  changed_.insert(id);
  if (std::holds_alternative<JobWasDecided>(effect)) {
    const JobRecord& job = *cluster_->find(id);
    if (!job.control) verdict_times_.add(job.decided->time - job.submitted);
  } else if (std::holds_alternative<VerdictWasRevised>(effect)) {
    const JobRecord& job = *cluster_->find(id);
    if (!job.revisions.back().canonical_changed) return;
    spdlog::warn("job {} of {}: the accepted result was wrong and has been replaced", id.value,
                 job.user);
  }
}

Result<void> EventSink::commit() {
  // Side effects send further events, such as that an executor could not be started.
  while (true) {
    const bool had_facts = store_->log().has_uncommitted();
    const core::Time began = now();
    if (auto done = store_->commit_events(); !done) return done;
    if (mark_) mark_->record(*cluster_);
    if (had_facts) commit_times_.add(now() - began);
    if (had_facts && !ledger_due_) ledger_due_ = now() + ledger_lag;
    delete_what_is_purged();
    const std::vector<ClusterEffect> effects = std::exchange(pending_, {});
    for (const ClusterEffect& effect : effects) note(effect);
    if (after_commit_) after_commit_(effects, std::exchange(concerned_, {}));
    if (!store_->log().has_uncommitted() && pending_.empty()) break;
  }
  for (const core::JobId job : std::exchange(changed_, {})) {
    if (job_changed_) job_changed_(job);
  }
  return {};
}

Result<void> EventSink::commit_ledger() {
  ledger_due_.reset();
  return store_->commit_ledger();
}

Result<void> EventSink::commit_ledger_if_due() {
  if (!ledger_due_ || *ledger_due_ > now()) return {};
  return commit_ledger();
}

void EventSink::delete_what_is_purged() {
  if (is_holding_files()) return;
  const std::set<core::JobId> jobs = store_->take_purges();
  if (jobs.empty()) return;
  const NeededFiles needed(*cluster_);
  for (const core::JobId id : jobs) {
    const JobRecord* const job = cluster_->find(id);
    if (job == nullptr && cluster_->job_ids().contains(id)) continue;
    auto done = job != nullptr ? delete_purged_environment(state_, *cluster_, *job)
                               : delete_files_of_job(state_, id);
    if (done && job != nullptr)
      done = delete_purged_files(state_, *job, needed, cluster_->calendar());
    if (done) continue;
    spdlog::warn("job {} was not purged completely: {}", id.value, done.error().message);
    undeleted_.insert(id);
  }
}

ReplicaFiles EventSink::files_of(const JobRecord& job, const ReplicaRecord& replica) const {
  return {state_, job, replica, readers_, store_->damage()};
}

void EventSink::finish_writing() {
  if (const auto saved = store_->finish_writing(); !saved) {
    spdlog::warn("no snapshot was written, so the next start replays more events: {}: {}",
                 saved.error().where.file, saved.error().message);
  }
}

Result<void> EventSink::compact(bool with_snapshot, bool in_background) {
  finish_writing();
  watch_->note_activity();
  if (auto done = store_->compact(next_time()); !done) return done;
  pending_.insert(pending_.end(), cluster_->effects().begin(), cluster_->effects().end());
  // A later start will not replay the events that ask for it.
  if (with_snapshot) store_->purge_again(std::exchange(undeleted_, {}));
  delete_what_is_purged();
  store_->begin_writing(with_snapshot, in_background);
  if (!in_background) finish_writing();
  return {};
}

Result<void> EventSink::snapshot_if_due() {
  if (store_->writer().is_busy()) return {};
  finish_writing();
  const bool with_snapshot = store_->is_snapshot_due(now());
  if (is_holding_files() || (!with_snapshot && !store_->is_compaction_due())) return {};
  if (auto done = compact(with_snapshot, options_.writes_in_background); !done) return done;
  return step_after_compaction();
}

Result<void> EventSink::close_segment() {
  auto done = commit();
  if (done) done = store_->close_segment();
  if (done && !is_private()) done = store_->record_identity();
  return done ? snapshot_now() : done;
}

Result<void> EventSink::snapshot_now() {
  if (auto done = compact(true, false); !done) return done;
  return step_after_compaction();
}

/// The rebuilt engine must take a step before it can explain why a job waits.
Result<void> EventSink::step_after_compaction() {
  static_cast<void>(tell(Woke{}).has_value());
  return commit();
}

void EventSink::snapshot_before_stop() {
  is_backup_running_ = {};
  // What follows from its event is found by the next start, as after a crash.
  if (const auto done = compact(true, false); !done) {
    spdlog::warn("no snapshot was written: {}", done.error().message);
  }
}

Result<void> EventSink::change_setup(const formats::ClusterText& setup) {
  if (auto done = tell(SetupChanged{setup}); !done) return done;
  return follow_rule_set();
}

Result<journal::SignedCheckpoint> EventSink::sign_ledger(const base::NoteSigner& key) {
  if (auto done = commit(); !done) return done.error();
  if (auto done = commit_ledger(); !done) return done.error();
  if (last_signed_ && last_signed_->checkpoint.tree.size == committed_entries())
    return *last_signed_;
  auto checkpoint = store_->ledger().sign_checkpoint(key, now());
  if (checkpoint) last_signed_ = *checkpoint;
  return checkpoint;
}

void EventSink::advance() {
  watch_->look();
  cluster_->release_final_jobs();
  const auto wakeup = cluster_->next_wakeup();
  if (wakeup && *wakeup <= now()) static_cast<void>(tell(Woke{}).has_value());
}

std::optional<core::Time> EventSink::next_event() const {
  return earlier(earlier(cluster_->next_wakeup(), ledger_due_), watch_->next_look());
}

}  // namespace nexa::daemon
