#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "coordinator/coordinator.hpp"
#include "coordinator/formula_warnings.hpp"
#include "coordinator/job_pager.hpp"
#include "coordinator/paymaster.hpp"
#include "coordinator/verdict_notes.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"
#include "core/storage/stored.hpp"
#include "daemon/state/arrays.hpp"
#include "daemon/state/billing.hpp"
#include "daemon/state/checks.hpp"
#include "daemon/state/cluster_effect.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/entry_index.hpp"
#include "daemon/state/handovers.hpp"
#include "daemon/state/held_jobs.hpp"
#include "daemon/state/job_ids.hpp"
#include "daemon/state/node_record.hpp"
#include "daemon/state/screening.hpp"
#include "daemon/state/stored_jobs.hpp"
#include "daemon/state/tier_table.hpp"
#include "daemon/state/tokens.hpp"
#include "daemon/state/treasury.hpp"
#include "formats/config/cluster_file.hpp"
#include "ledger/accounts/ledger.hpp"
#include "ledger/accounts/ledger_bank.hpp"
#include "ledger/contracts/money_id.hpp"
#include "tier/rate_book.hpp"

namespace nexa::daemon {

/// The state of a cluster that runs real jobs: the coordinator, its paymaster, the ledger, nodes
/// and jobs. A function of its facts, which its host keeps in a journal (`FactLog`): it reads no
/// clock and touches no file. One fact, then its effects, at times that increase.
///
/// A fact costs some 10 µs, plus time for each replica of its job. See `Compaction` for memory.
class Cluster {
 public:
  /// `journal` is told of all entries of the ledger, which begins empty; null: nobody is. It must
  /// outlive the cluster, as must `history`; without one, all jobs stay in memory. Errors: those
  /// of reading the file, as the first of `diagnostics`.
  static core::Result<std::unique_ptr<Cluster>> found(const Founded& fact, core::Time now,
                                                      ledger::Journal* journal,
                                                      JobHistory* history = nullptr);
  /// A cluster that goes on as the one that gave `bytes` does. `journal` receives the later
  /// entries. Errors: those of `core::Serializer::read`.
  static core::Result<std::unique_ptr<Cluster>> restore(std::string_view bytes,
                                                        ledger::Journal* journal,
                                                        JobHistory* history);
  /// The live state. The last event must be `Compacted`.
  [[nodiscard]] std::string save() const;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster();

  /// Takes a fact, and decides. An error means that it changed nothing that anybody will notice,
  /// and is the answer to who asked; such facts are recorded as well. Errors: `not_found` for a
  /// job, node or account; `conflict`; `refused` for want of money; those of `plan_job`.
  core::Result<void> apply(const ClusterFact& fact, core::Time now);
  /// What followed from the last fact.
  [[nodiscard]] std::span<const ClusterEffect> effects() const { return effects_; }
  /// Jobs of which, if they are purged, more files can be deleted since the last fact.
  [[nodiscard]] std::span<const core::JobId> purges() const { return purges_; }
  /// When a `Woke` is due; nothing: at no time that is known.
  [[nodiscard]] std::optional<core::Time> next_wakeup() const;

  [[nodiscard]] core::Digest identity() const;  ///< shared only by the copies of this cluster
  [[nodiscard]] core::JobId next_job() const { return job_ids_.next(); }
  [[nodiscard]] const JobIds& job_ids() const { return job_ids_; }
  /// Whether the cluster can go on with other files. Errors: `unsupported` with what differs and
  /// must not; those of reading them.
  [[nodiscard]] core::Result<void> accepts(const formats::ClusterText& setup) const;

  /// In memory or stored. The record is valid until `Compacted` or `release_final_jobs`.
  [[nodiscard]] const JobRecord* find(core::JobId job) const;
  void release_final_jobs() const { stored_.release(); }
  [[nodiscard]] const JobHistory* history() const { return stored_.history(); }
  /// By ID. Reads the whole history.
  void for_each_job(const std::function<void(const JobRecord&)>& visit) const;
  /// Whether a replica of the job runs or may still be started, for a dispute or an audit.
  [[nodiscard]] bool may_run_again(const JobRecord& job) const;
  /// Final jobs whose credits are still in memory, because their dispute windows are open.
  [[nodiscard]] std::size_t vesting_jobs() const { return vesting_.size(); }
  /// Stored jobs whose verdicts or credits can still change.
  [[nodiscard]] const coordinator::PagedIndex& paged_jobs() const { return pager_.index(); }
  /// Whether the job is stored, and nothing about it can change any more.
  [[nodiscard]] bool is_closed(core::JobId job) const;
  /// Nothing for a job for which no credits were held.
  [[nodiscard]] std::optional<ledger::JobTotals> totals_of(core::JobId job) const;
  /// Of all users.
  [[nodiscard]] std::vector<core::JobId> final_jobs_asked_with(std::uint32_t batch_job) const;
  /// The jobs that a user has asked for with his job `batch_job` of Slurm, the oldest first.
  [[nodiscard]] std::vector<core::JobId> asked_with(const std::string& user,
                                                    std::uint32_t batch_job) const;
  /// Those in memory: the open ones, and some that are decided.
  [[nodiscard]] const std::map<core::JobId, JobRecord>& jobs() const { return jobs_; }
  /// The smallest stake with which an agent may make this offer.
  [[nodiscard]] core::Credits least_stake(const protocol::AgentOffer& offer) const;
  [[nodiscard]] core::Result<void> check_joining(const AgentJoined& fact, core::Time now) const;
  [[nodiscard]] std::span<const NodeRecord> nodes() const { return nodes_; }
  [[nodiscard]] const NodeRecord* find_node(std::string_view name) const;
  [[nodiscard]] const auto& gpu_types() const { return gpu_types_; }
  [[nodiscard]] const ControlState& controls() const { return controls_; }
  [[nodiscard]] const Arrays& arrays() const { return arrays_; }
  [[nodiscard]] const HeldJobs& held() const { return held_; }
  [[nodiscard]] const CheckState& checks() const { return checks_; }
  [[nodiscard]] const BillingState& billing() const { return billing_; }
  [[nodiscard]] const std::map<std::string, TokenRecord>& tokens() const { return tokens_.by_id; }
  [[nodiscard]] const Treasury& treasury() const { return treasury_; }
  /// All times of the cluster are event times. This gives their dates.
  [[nodiscard]] const Calendar& calendar() const { return calendar_; }
  [[nodiscard]] const Outages& outages() const { return outages_; }
  [[nodiscard]] const AnsweredCalls& answered_calls() const { return answered_calls_; }
  /// Since the policies were loaded.
  [[nodiscard]] std::vector<coordinator::FormulaWarning> formula_warnings() const;
  /// The terms on which a job would be paid for now.
  [[nodiscard]] ledger::JobTerms terms_of(const JobPlan& plan, core::JobId id) const;
  /// What the price policy charges for one core hour on a tier.
  [[nodiscard]] core::Credits rate_of(const std::string& tier) const;
  /// What a replica's use costs: by its job's terms, or by today's once those are forgotten.
  [[nodiscard]] ledger::Amount price_of(const JobRecord& job,
                                        const ledger::ReplicaReport& use) const;
  /// The tier of an agent that has passed no timed control job.
  [[nodiscard]] const std::string& base_tier() const;
  /// Counts the events that change the rows of stored jobs: purges, revisions and dates.
  [[nodiscard]] std::uint64_t purge_count() const { return purge_count_ + calendar_.corrections(); }
  /// Empty for a number that no user has.
  [[nodiscard]] std::string submitter_name(core::UserId user) const;
  /// The last one of each job.
  [[nodiscard]] const std::map<core::JobId, DisputeRecord>& disputes() const { return disputes_; }
  [[nodiscard]] const formats::ClusterFile& setup() const { return setup_; }
  /// The rule set in effect. It changes only by `RulesChanged`, whatever `setup` asks for.
  [[nodiscard]] validator::RuleSet rules() const { return rules_; }
  [[nodiscard]] auto features() const { return validator::RuleFeatures(rules_); }
  /// Of a job from sbatch or srun that does not choose.
  [[nodiscard]] core::Isolation isolation() const;
  [[nodiscard]] const formats::ClusterText& setup_text() const { return setup_text_; }
  /// Keys that nodes of a Slurm cluster had before, by their names: what they signed stays.
  [[nodiscard]] const auto& former_keys() const { return former_keys_; }
  [[nodiscard]] const TierTable& tiers() const { return tiers_; }
  [[nodiscard]] const tier::RateBook& rates() const { return rates_; }
  [[nodiscard]] const ledger::Ledger& ledger() const { return ledger_; }
  [[nodiscard]] const coordinator::Coordinator& coordinator() const { return *coordinator_; }
  [[nodiscard]] const coordinator::Paymaster& paymaster() const { return *paymaster_; }
  [[nodiscard]] std::uint64_t decisions() const { return decisions_.value(); }  ///< their hash
  [[nodiscard]] std::uint64_t entries() const { return entries_.count(); }      ///< of the ledger
  /// The places in the ledger of the entries that are about a job, in their order.
  [[nodiscard]] std::vector<JobEntry> entries_of(core::JobId job) const;
  [[nodiscard]] core::Time time() const { return time_; }
  /// What somebody who has never submitted a job will be given.
  [[nodiscard]] bool is_welcome(const std::string& user) const;

  /// Checks every invariant by a recount. For tests and after a recovery.
  void check() const;

 private:
  template <class>
  friend struct core::Stored;

  Cluster(const Founded& fact, ledger::Journal* journal, JobHistory* history);
  /// Decodes `setup_text_`, and creates an empty coordinator, paymaster and ledger for it.
  core::Result<void> create_parts_from_text();

  class Dispatch;
  core::Result<void> on(const Founded& fact, core::Time now);
  core::Result<void> on(const SetupChanged& fact, core::Time now);
  core::Result<void> on(const RulesChanged& fact, core::Time now);
  core::Result<void> on(const Restarted& fact, core::Time now);
  core::Result<void> on(const JobAsked& fact, core::Time now);
  core::Result<void> on(const JobWithdrawn& fact, core::Time now);
  core::Result<void> on(const ReplicaCommitted& fact, core::Time now);
  core::Result<void> on(const ResultRevealed& fact, core::Time now);
  core::Result<void> on(const ReplicaLost& fact, core::Time now);
  core::Result<void> on(const ReplicaRetried& fact, core::Time now);
  core::Result<void> on(const ReplicaPlaced& fact, core::Time now);
  core::Result<void> on(const ReplicaRefused& fact, core::Time now);
  core::Result<void> on(const NodeDrained& fact, core::Time now);
  core::Result<void> on(const ControlAsked& fact, core::Time now);
  core::Result<void> on(const ScreeningAsked& fact, core::Time now);
  core::Result<void> on(const PardonGranted& fact, core::Time now);
  core::Result<void> on(const NodeFenced& fact, core::Time now);
  core::Result<void> on(const NodeEnrolled& fact, core::Time now);
  core::Result<void> on(const ArrayDefined& fact, core::Time now);
  core::Result<void> on(const InputsStaged& fact, core::Time now);
  core::Result<void> on(const CreditGranted& fact, core::Time now);
  core::Result<void> on(const CreditTransferred& fact, core::Time now);
  core::Result<void> on(const DisputeOpened& fact, core::Time now);
  core::Result<void> on(const JobPurged& fact, core::Time now);
  core::Result<void> on(const RecordsExpired& fact, core::Time now);
  core::Result<void> on(const AgentJoined& fact, core::Time now);
  core::Result<void> on(const AgentOffered& fact, core::Time now);
  core::Result<void> on(const AgentSeen& fact, core::Time now);
  core::Result<void> on(const AgentPaused& fact, core::Time now);
  core::Result<void> on(const AgentRevoked& fact, core::Time now);
  core::Result<void> on(const AgentPaidOut& fact, core::Time now);
  core::Result<void> on(const ReplicaTicked& fact, core::Time now);
  core::Result<void> on(const JobAssigned& fact, core::Time now);
  core::Result<void> on(const JobRated& fact, core::Time now);
  core::Result<void> on(const HostClassReported& fact, core::Time now);
  core::Result<void> on(const NodesRanked& fact, core::Time now);
  core::Result<void> on(const ClockSet& fact, core::Time now);
  core::Result<void> on(const StorageChanged& fact, core::Time now);
  core::Result<void> on(const Stalled& fact, core::Time now);
  CheckState::Surroundings around_checks(core::Time now);

  void on(const scheduler::StartReplica& start, core::Time now);
  void on(const scheduler::CancelReplica& cancel, core::Time now);
  void on(const coordinator::PlaceReplica& place, core::Time now);
  void on(const coordinator::WithdrawReplica& withdraw, core::Time now);
  void on(const validator::Verdict& verdict, core::Time now);
  void on(const validator::VerdictRevised& revised, core::Time now);
  void on(const validator::Quarantine& quarantine, core::Time now);
  void on(const validator::Release& release, core::Time now);
  void on(const validator::DisputeDecided& decided, core::Time now);
  void on(const validator::ControlWanted& wanted, core::Time now);
  void on(const validator::NodeAssessed& assessed, core::Time now);
  template <class Other>
  void on(const Other& /*command*/, core::Time /*now*/) {}

  void advance(core::Time now);
  void step(core::Time now);
  bool take_commands(core::Time now);
  void give_up_overdue(core::Time now);
  void move_deadline(JobRecord& job, core::Duration shift);
  /// nexad could take no results until now.
  core::Result<void> excuse_replicas(bool is_restored, core::Time now);

  class NodeChanges;
  core::Result<void> join(const core::VirtualNode& node, core::Time now,
                          const std::optional<AgentRecord>& agent = std::nullopt);
  core::Result<core::NodeSpec> spec_of(const core::VirtualNode& node, const AgentOffer* offer);
  /// The rates or the rule set have changed.
  void follow_prices(core::Time now);
  void tell_availability(const NodeRecord& node, core::Time now);
  void follow_host_class(NodeRecord& node, const std::string& former, core::Time now);
  void note_reputation(core::NodeId node);
  /// Whether a node's availability has changed.
  bool watch_stakes(core::Time now);
  [[nodiscard]] core::Credits missing_stake(const NodeRecord& node) const;
  /// The owner of a node pledges what the cluster's file says, as far as it is not there.
  core::Result<void> put_up_stake(const NodeRecord& node, core::Time now,
                                  ledger::Reason reason = ledger::Reason::grant);
  [[nodiscard]] bool can_answer_for_more(core::NodeId node) const;

  // Agents.
  core::Result<NodeRecord*> agent_named(const std::string& name);
  [[nodiscard]] core::Result<void> check_offer(const std::string& owner, const AgentOffer& offer,
                                               core::Credits staked) const;
  core::Result<void> stake_from_owner(const NodeRecord& node, core::Time now);
  bool follow_changing_nodes(core::Time now);
  void judge_tier(const JobRecord& job, core::Time now);

  // Jobs.
  core::Result<void> release(JobRecord& job, core::Time now);
  core::Result<void> end_hold(JobRecord& job, bool is_staged, core::Time now);
  bool release_funded(core::Time now);
  void release_dependents(core::JobId job, core::Time now);
  void follow_verdict(const JobRecord& job, core::Time now);
  void end_held(JobRecord& job, validator::Outcome outcome, std::string reason, core::Time now);
  void leave_node(JobRecord& job, ReplicaRecord& replica, coordinator::ReplicaEnding ending,
                  const ReplicaUsage& usage, core::Time now);
  void fail(JobRecord& job, ReplicaRecord& replica, validator::FailureKind how, core::Time now);
  void note_states(JobRecord& job, std::span<const validator::ReplicaVerdict> replicas);
  [[nodiscard]] validator::ValidatorConfig validation_of(const formats::ClusterFile& setup) const;
  core::Result<ReplicaRecord*> open_replica(core::JobId job, core::ReplicaId replica);
  [[nodiscard]] std::string nonce_of(core::JobId job, const ReplicaRecord& replica) const;
  void note_reading(const JobRecord& job, core::Time now);
  /// Cancels a control job whose replica has ended badly for a reason that need not be the node's.
  bool excuses_control(JobRecord& job, const ReplicaRecord& replica, core::Time now);

  class Compaction;
  void page_in(core::JobId id);
  void page_in_jobs_of(core::NodeId node);
  [[nodiscard]] const FinalJob* find_final(core::JobId id) const;

  core::Result<ledger::AccountId> welcome(const std::string& user, core::Time now);
  [[nodiscard]] core::UserId user_number(const std::string& user);

  formats::ClusterFile setup_;
  formats::ClusterText setup_text_;
  std::multimap<std::string, base::NoteKey> former_keys_;
  core::Digest secret_;
  validator::RuleSet rules_;
  core::Isolation first_isolation_;
  TierTable tiers_;
  EntryIndex entries_;
  ledger::Ledger ledger_;
  ledger::LedgerBank bank_{ledger_};
  Treasury treasury_{ledger_, bank_};
  std::optional<coordinator::VerdictNotes> notes_;
  std::shared_ptr<const ledger::PricePolicy> price_;
  std::shared_ptr<ledger::RewardPolicy> reward_;
  std::unique_ptr<coordinator::Coordinator> coordinator_;
  std::unique_ptr<coordinator::Paymaster> paymaster_;

  std::vector<NodeRecord> nodes_;
  std::map<std::string, core::OwnerId> owners_;
  std::map<std::string, core::SiteId> sites_;
  std::map<std::string, core::RackId> racks_;
  std::map<std::string, core::HostClassId> host_classes_;
  std::map<std::string, core::GpuTypeId> gpu_types_;
  std::map<std::string, core::UserId> users_;

  std::map<core::JobId, JobRecord> jobs_;
  std::set<core::JobId> vesting_;  ///< final jobs whose credits may still move
  StoredJobs stored_;
  coordinator::JobPager pager_;
  FollowedTiers followed_{0, tiers_, {}};
  std::map<std::pair<std::string, std::uint32_t>, std::vector<core::JobId>> batch_jobs_;
  HeldJobs held_;
  std::set<std::pair<core::Time, core::JobId>> deadlines_;
  std::map<core::JobId, DisputeRecord> disputes_;
  ControlState controls_;
  BillingState billing_;
  CheckState checks_;
  Tokens tokens_;
  Arrays arrays_;
  std::set<core::NodeId> changing_agents_;  ///< and changing nodes of the site
  tier::RateBook rates_;
  Handovers handovers_;
  Calendar calendar_;
  Outages outages_;
  AnsweredCalls answered_calls_;
  std::uint64_t purge_count_ = 0;
  JobIds job_ids_;
  std::uint64_t epoch_ = 0;  ///< see `Restarted`
  std::uint32_t stakings_ = 0;
  core::Time next_epoch_{};
  core::Time time_{};
  core::StreamHash decisions_;
  std::vector<ClusterEffect> effects_;
  std::vector<core::JobId> purges_;
  std::vector<std::pair<core::JobId, core::ReplicaId>> refused_;
  std::vector<core::JobId> newly_decided_;
};

}  // namespace nexa::daemon
