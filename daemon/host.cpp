#include "daemon/host.hpp"

#include <spdlog/spdlog.h>
#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "core/assert.hpp"
#include "daemon/backend/class_reports.hpp"
#include "daemon/backend/local_backend.hpp"
#include "daemon/backend/slurm_replicas.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/state_check.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// The ledger's file may lag behind the facts, from which it can be made again, by this.
constexpr core::Duration ledger_lag = core::Duration{200'000};

Result<core::Digest> random_secret() {
  core::Digest secret;
  const auto wanted = static_cast<ssize_t>(secret.bytes.size());
  if (::getrandom(secret.bytes.data(), secret.bytes.size(), 0) == wanted) return secret;
  return base::system_error("read", "random bytes", errno);
}

}  // namespace

Host::Host(const HostOptions& options, base::Poller& poller, StateFolder state,
           std::unique_ptr<StateStore> store, base::ContentCache cache,
           base::NoteSigner coordinator_key, base::NoteSigner ledger_key)
    : is_private_(options.is_private),
      state_(std::move(state)),
      cache_(std::move(cache)),
      coordinator_key_(std::move(coordinator_key)),
      ledger_key_(std::move(ledger_key)),
      store_(std::move(store)),
      cluster_(store_->cluster()),
      executors_(poller, state_, options.program) {
  executors_.on_result_examined([this](const core::ReplicaAttempt& key,
                                       const Result<Examined>& result) { examined(key, result); });
}

Result<std::unique_ptr<Host>> Host::open(const HostOptions& options, base::Poller& poller) {
  auto state = StateFolder::open(options.state);
  if (!state) return state.error();
  auto cache = base::ContentCache::open(state->cache());
  if (!cache) return cache.error();
  base::Diagnostics diagnostics;
  const auto setup = formats::decode_cluster(options.setup, options.setup_file,
                                             tier::default_catalog(), diagnostics);
  if (!setup) return setup.error();
  auto store = StateStore::open(base::posix_storage(), *state, {});
  if (!store) return store.error();
  if (const Cluster* const known = (*store)->cluster()) {
    if (const auto keys = check_keys(*state, *known); !keys) {
      if (!options.replace_lost_keys) return keys.error();
      spdlog::warn("{}; creating new ones", keys.error().message);
    }
    if (auto fits = known->accepts(options.setup); !fits) return fits.error();
  }
  auto coordinator = state->key("coordinator.key", coordinator_name(setup->name));
  if (!coordinator) return coordinator.error();
  auto log = state->key("ledger.key", setup->name);
  if (!log) return log.error();
  std::unique_ptr<Host> host(new Host(options, poller, std::move(*state), std::move(*store),
                                      std::move(*cache), std::move(*coordinator), std::move(*log)));
  if (auto done = host->recover(options, poller); !done) return done.error();
  return host;
}

Result<void> Host::recover(const HostOptions& options, base::Poller& poller) {
  const auto& fault = store_->snapshot_fault();
  if (fault) {
    spdlog::warn("{}: {}; the state was rebuilt from the event log", fault->where.file,
                 fault->message);
  }
  if (!store_->log().is_of_current_format()) {
    spdlog::info("migrating the event log to the current format");
    if (auto done = store_->migrate(); !done) return done;
  }
  const bool has_replayed = store_->events_to_replay() > 0;
  clock_.emplace(cluster_ ? cluster_->time() + core::Duration{1} : core::Time{});
  if (!cluster_) {
    if (auto done = found(options.setup); !done) return done;
  } else {
    if (options.setup != cluster_->setup_text()) {
      if (auto done = tell(SetupChanged{options.setup}); !done) return done;
    }
    if (auto done = follow_rule_set(); !done) return done;
    if (auto done = tell(Restarted{options.version}); !done) return done;
  }
  if (auto made = make_node_keys(); !made) return made;
  report_own_class(*this);
  if (has_replayed) {
    if (auto done = snapshot(); !done) return done;
    static_cast<void>(tell(Woke{}).has_value());
  }
  pending_.clear();  // what is to be done follows from how things stand
  if (auto done = commit(); !done) return done;
  if (auto opened = open_backend(options, poller); !opened) return opened;
  return resume_replicas();
}

Result<void> Host::open_backend(const HostOptions& options, base::Poller& poller) {
  agents_ = std::make_unique<AgentBackend>(*this);
  if (!cluster_->setup().slurm) {
    backend_ = std::make_unique<LocalBackend>(*this, executors_);
    return {};
  }
  auto slurm = SlurmReplicas::open(poller, *this, options.serve_user);
  if (!slurm) return slurm.error();
  backend_ = std::move(*slurm);
  return {};
}

Result<void> Host::found(const formats::ClusterText& setup) {
  const auto secret = random_secret();
  if (!secret) return secret.error();
  base::Diagnostics diagnostics;
  const auto file =
      formats::decode_cluster(setup, "cluster.yaml", tier::default_catalog(), diagnostics);
  if (!file) return file.error();
  const Founded fact{.setup = setup,
                     .secret = *secret,
                     .rules = file->validation.config().rule_set,
                     .isolation = file->slurm ? core::Isolation::native : core::Isolation::sandbox};
  if (auto done = store_->found(fact, clock_->now()); !done) return done;
  cluster_ = store_->cluster();
  return {};
}

Result<void> Host::follow_rule_set() {
  const validator::RuleSet wanted = cluster_->setup().validation.config().rule_set;
  if (wanted == cluster_->rules()) return {};
  spdlog::info("the rule set changes from '{}' to '{}'; earlier decisions stand",
               name_of(cluster_->rules()), name_of(wanted));
  return tell(RulesChanged{wanted});
}

Result<void> Host::make_node_keys() {
  if (cluster_->setup().slurm) {
    node_keys_ = cluster_->setup().slurm->keys;
    return {};
  }
  for (const NodeRecord& node : cluster_->nodes()) {
    if (node.agent) continue;
    const std::string& name = node.node.name;
    const auto key = state_.key("nodes/" + name + ".key", node_name(cluster_->setup().name, name));
    if (!key) return key.error();
    node_keys_.insert_or_assign(name, key->key());
  }
  return {};
}

Result<base::NoteKey> Host::node_note_key(const std::string& node) const {
  const auto key = node_keys_.find(node);
  if (key != node_keys_.end()) return key->second;
  const NodeRecord* const record = cluster_->find_node(node);
  // What an agent has uploaded before its key was revoked is still verified.
  if (record != nullptr && !record->enrolled_key.empty() && (!record->removed || record->agent)) {
    return base::NoteKey::parse(record->enrolled_key);
  }
  return core::make_error(core::ErrorCode::not_found, "unknown node '" + node + '\'');
}

Result<void> Host::resume_replicas() {
  // Collected first, since what is told about one may change the records of others.
  std::vector<core::ReplicaAttempt> on_node;
  std::vector<core::ReplicaAttempt> queued;
  for (const auto& [id, job] : cluster_->jobs()) {
    for (const QueuedReplica& replica : job.queued) {
      queued.push_back({id, replica.replica, replica.attempt});
    }
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.phase == ReplicaPhase::on_node) {
        on_node.push_back({id, replica.replica, replica.attempt});
      }
      if (replica.phase != ReplicaPhase::ended) to_reveal_.insert(id);
    }
  }
  for (const core::ReplicaAttempt& key : on_node) {
    // Its node may have a result already.
    Backend& backend = backend_of(*cluster_->find(key.job)->find(key.replica));
    if (backend.is_remote()) open_at_[key.job] = now() + Backend::upload_timeout;
    backend.resume(key);
  }
  for (const core::ReplicaAttempt& key : queued) agents_->place(key);
  agents_->remove_stale_uploads();
  return commit();
}

// --- facts

core::Time Host::next_time() const {
  return std::max(clock_->now(), cluster_->time() + core::Duration{1});
}

Result<void> Host::tell(const ClusterFact& fact) {
  auto answer = store_->apply(fact, next_time());
  const auto effects = cluster_->effects();
  pending_.insert(pending_.end(), effects.begin(), effects.end());
  note(fact);
  return answer;
}

/// Which job a fact is about, if any.
void Host::note(const ClusterFact& fact) {
  std::visit(
      [this](const auto& it) {
        if constexpr (requires { it.job; }) {
          changed_.insert(it.job);
          to_reveal_.insert(it.job);
        }
      },
      fact);
}

Result<void> Host::commit() {
  // Deeds bring further facts, such as that an executor could not be started.
  while (true) {
    const bool had_facts = store_->log().has_uncommitted();
    const core::Time began = now();
    if (auto done = store_->commit_events(); !done) return done;
    if (had_facts) commit_times_.add(now() - began);
    for (const core::ReplicaAttempt& key : std::exchange(to_unqueue_, {})) backend_->cancel(key);
    if (had_facts && !ledger_due_) ledger_due_ = now() + ledger_lag;
    delete_what_is_purged();
    const std::vector<ClusterEffect> effects = std::exchange(pending_, {});
    for (const ClusterEffect& effect : effects) {
      std::visit([this](const auto& alternative) { perform(alternative); }, effect);
    }
    for (const core::JobId job : std::exchange(to_reveal_, {})) reveal_if_closed(job);
    if (!store_->log().has_uncommitted() && pending_.empty()) break;
  }
  for (const core::JobId job : std::exchange(changed_, {})) {
    if (job_changed_) job_changed_(job);
  }
  return {};
}

Result<void> Host::commit_ledger() {
  ledger_due_.reset();
  return store_->commit_ledger();
}

Result<void> Host::commit_ledger_if_due() {
  if (!ledger_due_ || *ledger_due_ > now()) return {};
  return commit_ledger();
}

void Host::delete_what_is_purged() {
  const std::set<core::JobId> jobs = store_->take_purges();
  if (jobs.empty()) return;
  const NeededFiles needed(*cluster_);
  for (const core::JobId id : jobs) {
    const JobRecord* const job = cluster_->find(id);
    if (job == nullptr) continue;
    if (const auto done = delete_purged_files(state_, *job, needed); !done) {
      spdlog::warn("job {} was not purged completely: {}", id.value, done.error().message);
    }
  }
}

Result<void> Host::snapshot() {
  auto taken = store_->take_snapshot(next_time());
  if (!taken) return taken.error();
  pending_.insert(pending_.end(), cluster_->effects().begin(), cluster_->effects().end());
  delete_what_is_purged();  // a later start will not replay the events that ask for it
  if (const auto saved = store_->save(std::move(*taken)); !saved) {
    spdlog::warn("no snapshot was written, so the next start replays more events: {}: {}",
                 saved.error().where.file, saved.error().message);
  }
  return {};
}

Result<void> Host::snapshot_if_due() {
  if (!store_->is_snapshot_due(now())) return {};
  if (auto done = snapshot(); !done) return done;
  // The rebuilt engine must take a step before it can explain why a job waits.
  static_cast<void>(tell(Woke{}).has_value());
  return commit();
}

void Host::snapshot_before_stop() {
  // What follows from its event is found by the next start, as after a crash.
  if (const auto done = snapshot(); !done) {
    spdlog::warn("no snapshot was written: {}", done.error().message);
  }
}

Result<void> Host::change_setup(const formats::ClusterText& setup) {
  if (auto done = tell(SetupChanged{setup}); !done) return done;
  if (auto done = follow_rule_set(); !done) return done;
  return make_node_keys();
}

Result<journal::SignedCheckpoint> Host::sign_ledger() {
  if (auto done = commit(); !done) return done.error();
  if (auto done = commit_ledger(); !done) return done.error();
  if (last_signed_ && last_signed_->checkpoint.tree.size == committed_entries())
    return *last_signed_;
  auto checkpoint = store_->ledger().sign_checkpoint(ledger_key_, now());
  if (checkpoint) last_signed_ = *checkpoint;
  return checkpoint;
}

void Host::advance() {
  cluster_->release_final_jobs();
  const core::Time time = now();
  const auto wakeup = cluster_->next_wakeup();
  if (wakeup && *wakeup <= time) static_cast<void>(tell(Woke{}).has_value());
  backend_->advance(time);
  agents_->advance(time);
  for (auto* const waiting : {&examine_again_, &open_at_}) {
    std::erase_if(*waiting, [&](const auto& due) {
      if (due.second > time) return false;
      to_reveal_.insert(due.first);
      return true;
    });
  }
}

std::optional<core::Duration> Host::until_next_event() const {
  std::optional<core::Time> next = cluster_->next_wakeup();
  const auto consider = [&](std::optional<core::Time> time) {
    if (time && (!next || *time < *next)) next = time;
  };
  consider(backend_->next_event());
  consider(agents_->next_event());
  consider(ledger_due_);
  for (const auto* const waiting : {&examine_again_, &open_at_}) {
    for (const auto& [job, time] : *waiting) consider(time);
  }
  if (!next) return std::nullopt;
  return std::max(*next - now(), core::Duration{});
}

}  // namespace nexa::daemon
