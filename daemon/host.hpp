#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/crypto/note_key.hpp"
#include "base/os/poller.hpp"
#include "base/tree/content_cache.hpp"
#include "core/result.hpp"
#include "daemon/backend/agent_backend.hpp"
#include "daemon/backend/backend.hpp"
#include "daemon/backend/executors.hpp"
#include "daemon/histogram.hpp"
#include "daemon/host_clock.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/state_folder.hpp"
#include "daemon/store/state_store.hpp"

namespace nexa::daemon {

struct HostOptions {
  std::string state;  ///< folder
  formats::ClusterText setup;
  std::string setup_file;  ///< name of the cluster's file, for messages
  std::string program;     ///< that runs executors: nexad itself
  std::string version;
  bool is_private = false;  ///< started by `nexa run`, for its user alone
  bool replace_lost_keys = false;
  /// Takes the connection of a user who calls from another machine of a Slurm cluster.
  std::function<void(base::FileDescriptor, std::uint32_t)> serve_user{};
};

/// A cluster on this machine: facts come in, are decided on by `Cluster`, put on disk, and only
/// then followed by deeds.
///
/// One thread. `tell` applies a fact; `commit` makes all facts since the last one safe with one
/// write to the disk, and then starts and stops what followed from them. Nobody may be told the
/// outcome of a fact before the commit.
class Host {
 public:
  /// Opens or founds the cluster of a state folder, restores its state, and finds what ran before
  /// this process. `poller` must outlive the host. Errors: `conflict` where another daemon has the
  /// folder; `corrupt` for a journal that makes other decisions than it says, or other entries of
  /// the ledger; `unsupported` for files that `Cluster::accepts` not; those of the parts.
  static core::Result<std::unique_ptr<Host>> open(const HostOptions& options, base::Poller& poller);

  [[nodiscard]] const Cluster& cluster() const { return *cluster_; }
  [[nodiscard]] bool is_private() const { return is_private_; }
  [[nodiscard]] const HistoryFile& history() const { return store_->history(); }
  [[nodiscard]] const StateFolder& state() const { return state_; }
  [[nodiscard]] const base::ContentCache& cache() const { return cache_; }
  [[nodiscard]] const base::NoteSigner& coordinator_key() const { return coordinator_key_; }
  [[nodiscard]] const base::NoteSigner& ledger_key() const { return ledger_key_; }
  /// The public key of a node. Errors: `not_found`.
  [[nodiscard]] core::Result<base::NoteKey> node_note_key(const std::string& node) const;
  [[nodiscard]] core::Time now() const { return clock_->now(); }
  [[nodiscard]] core::Duration clock_was_behind() const { return clock_->was_behind(); }

  /// The answer of `Cluster::apply`.
  core::Result<void> tell(const ClusterFact& fact);
  /// Errors mean that nothing that was told since the last commit may be believed, and that the
  /// process has to end.
  core::Result<void> commit();
  /// Makes the ledger's file what the facts make of it.
  core::Result<void> commit_ledger();
  /// The same, some time after the first fact that it does not know of.
  core::Result<void> commit_ledger_if_due();
  /// Commits, and writes a snapshot if one is due. If it cannot be saved, that is only logged.
  core::Result<void> snapshot_if_due();
  /// Before a stop, so that the next start, perhaps of another release, has nothing to replay.
  void snapshot_before_stop();
  /// Goes on by other files, which `Cluster::accepts`.
  core::Result<void> change_setup(const formats::ClusterText& setup);
  /// Signs the ledger as it is. Errors: those of `journal::LedgerJournal::sign_checkpoint`.
  core::Result<journal::SignedCheckpoint> sign_ledger();
  /// How many entries the ledger's file has.
  [[nodiscard]] std::uint64_t committed_entries() const {
    return store_->ledger().committed_entries();
  }
  /// How long it has taken to make events durable, and jobs to get their verdicts.
  [[nodiscard]] const Histogram& commit_times() const { return commit_times_; }
  [[nodiscard]] const Histogram& verdict_times() const { return verdict_times_; }

  /// Is told of each job whose record has changed, after the commit.
  void on_job_changed(std::function<void(core::JobId)> handler) {
    job_changed_ = std::move(handler);
  }

  /// Where a replica has left what it left.
  [[nodiscard]] std::string folder_of(const JobRecord& job, const ReplicaRecord& replica) const;

  [[nodiscard]] Backend& backend() const { return *backend_; }
  [[nodiscard]] AgentBackend& agents() const { return *agents_; }
  /// Takes a replica out of Slurm's queue once the event that gave it to an agent is durable.
  void unqueue_after_commit(const core::ReplicaAttempt& key) { to_unqueue_.push_back(key); }
  /// What a node needs to know to run a replica.
  [[nodiscard]] protocol::ReplicaTask task_of(const JobRecord& job,
                                              const ReplicaRecord& replica) const;
  /// A replica has left what it left in its folder.
  void replica_ended(const core::ReplicaAttempt& key);

  /// What is due.
  void advance();
  /// When something is.
  [[nodiscard]] std::optional<core::Duration> until_next_event() const;

 private:
  Host(const HostOptions& options, base::Poller& poller, StateFolder state,
       std::unique_ptr<StateStore> store, base::ContentCache cache,
       base::NoteSigner coordinator_key, base::NoteSigner ledger_key);

  core::Result<void> recover(const HostOptions& options, base::Poller& poller);
  core::Result<void> open_backend(const HostOptions& options, base::Poller& poller);
  core::Result<void> found(const formats::ClusterText& setup);
  core::Result<void> follow_rule_set();
  core::Result<void> make_node_keys();
  core::Result<void> resume_replicas();
  void note(const ClusterFact& fact);
  core::Result<void> snapshot();
  void delete_what_is_purged();
  core::Time next_time() const;

  [[nodiscard]] Backend& backend_of(const ReplicaRecord& replica) const;
  void perform(const StartExecutor& effect);
  void perform(const StopExecutor& effect);
  void perform(const QueueReplica& effect);
  void perform(const UnqueueReplica& effect);
  void perform(const JobWasDecided& effect);
  void perform(const VerdictWasRevised& effect);
  [[nodiscard]] std::string source_of_copies(const JobRecord& job,
                                             const ReplicaRecord& replica) const;

  void reveal_if_closed(core::JobId job);
  void examine(const JobRecord& job, const ReplicaRecord& replica);
  [[nodiscard]] core::Result<Examination> examination_of(const JobRecord& job,
                                                         const ReplicaRecord& replica) const;
  void examined(const core::ReplicaAttempt& key, const core::Result<Examined>& result);

  bool is_private_;
  StateFolder state_;
  base::ContentCache cache_;
  base::NoteSigner coordinator_key_;
  base::NoteSigner ledger_key_;
  std::map<std::string, base::NoteKey> node_keys_;
  std::unique_ptr<StateStore> store_;
  const Cluster* cluster_;  ///< of the store
  std::optional<HostClock> clock_;
  Executors executors_;
  std::unique_ptr<Backend> backend_;
  std::unique_ptr<AgentBackend> agents_;
  std::vector<core::ReplicaAttempt> to_unqueue_;
  std::optional<journal::SignedCheckpoint> last_signed_;
  Histogram commit_times_{{0.001, 0.004, 0.016, 0.064, 0.25, 1, 4}};
  Histogram verdict_times_{{1, 10, 60, 600, 3600, 21'600, 86'400}};
  std::vector<ClusterEffect> pending_;
  std::set<core::JobId> changed_;
  std::set<core::JobId> to_reveal_;
  std::set<core::JobId> examining_;
  std::map<core::JobId, core::Time> open_at_;  ///< results, though other replicas compute
  std::map<core::JobId, core::Time> examine_again_;
  std::map<core::JobId, int> examinations_failed_;  ///< in a row
  std::optional<core::Time> ledger_due_;
  std::function<void(core::JobId)> job_changed_;
};

}  // namespace nexa::daemon
