#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "coordinator/paymaster.hpp"
#include "coordinator/replica_use.hpp"
#include "coordinator/verdict_notes.hpp"
#include "core/containers/prefetch.hpp"
#include "core/model/coordinator.hpp"
#include "core/model/platform.hpp"
#include "core/model/workload.hpp"
#include "ledger/accounts/ledger.hpp"
#include "simulator/credits/journals.hpp"
#include "simulator/credits/switched_bank.hpp"
#include "simulator/model/population.hpp"
#include "simulator/model/provider_economics.hpp"
#include "simulator/model/requesters.hpp"
#include "simulator/model/validation_setup.hpp"
#include "simulator/results/credit_figures.hpp"
#include "simulator/results/ledger_recorder.hpp"
#include "simulator/results/validation_statistics.hpp"

namespace nexa::simulator {

/// Who a node number stands for, as far as money goes.
struct NodeOwnership {
  core::NodeId machine;  ///< by which the platform and the providers know it
  bool trusted = false;
  core::OwnerId owner{};
};

/// The money of a simulated cluster: the ledger, what users have, what jobs cost, what providers
/// earn and reckon. Users without a budget are granted what they lack when they submit.
///
/// The workload, platform and requesters must outlive it.
class Books {
 public:
  /// `setup` has credits. `results` is told of accounts and transfers, `journal` of all entries,
  /// among them what the validator decides (`VerdictNotes`). `published`, which shows entries to
  /// outsiders, is told of those that are there without a journal too. All three may be null.
  Books(const ValidationSetup& setup, const core::Platform& platform,
        const core::Workload& workload, const Requesters& requesters, std::uint64_t seed,
        ResultSink* results, ledger::Journal* journal, ledger::Journal* published = nullptr);

  enum class Admission : std::uint8_t {
    paid,
    refused,  ///< nobody can pay its worst case
    no_bank,  ///< to be asked again when the bank is back
  };
  /// `most_replicas` bounds the replicas that may ever be started, `tiers` says where.
  Admission submit(core::JobId job, validator::ProgramId program, std::uint32_t most_replicas,
                   core::TierMask tiers, core::Time now);

  /// The requester of a job contests its verdict; false if it is too late, or the bond too high.
  bool dispute(core::JobId job, core::Time now);
  [[nodiscard]] core::Duration dispute_window() const { return setup_.dispute_window; }

  /// A node that may register; numbers have no gaps.
  void add_node(core::NodeId node, const NodeOwnership& ownership);
  /// Whether a machine's provider takes part from the beginning.
  [[nodiscard]] bool takes_part_at_first(core::NodeId machine) const;
  /// The node has registered. Its provider locks the stake, and may have to pay the fee of an
  /// identity.
  void node_joined(core::NodeId node, bool pays_fee, core::Time now);
  [[nodiscard]] bool has_joined(core::NodeId node) const { return nodes_[node.value].joined; }
  /// The provider goes, and takes the stake that is not locked.
  void node_left(core::NodeId node, core::Time now);

  /// Whether a node must answer for each replica with a part of its stake, and can for one more.
  [[nodiscard]] bool locks_stakes() const { return setup_.stake_per_replica.micro() > 0; }
  [[nodiscard]] bool can_answer_for_more(core::NodeId node, bool reuses_stake) const;

  /// See `coordinator::PriceRange`.
  [[nodiscard]] core::Credits listed_price(const core::NodeSpec& spec) const;
  [[nodiscard]] std::uint32_t paid_ppm(const core::NodeSpec& spec) const;

  /// What computing a replica has cost its providers, or would have.
  struct Effort {
    core::Duration core_time{};
    bool computed = true;
  };
  /// A replica has left its nodes. Returns what `Paymaster::replica_ended` does.
  bool replica_ended(core::JobId job, core::ReplicaId replica, core::NodeId first_node,
                     coordinator::ReplicaUse use, Effort effort, core::Time now);
  /// What verdicts have awarded to a replica, if results are recorded. It is then forgotten.
  core::Credits take_reward(core::JobId job, core::ReplicaId replica);
  /// A result of the node was compared with another.
  void result_checked(core::NodeId node);

  /// What the coordinator has decided. Replicas that come back must be stopped.
  std::span<const coordinator::RefusedStart> take(
      std::span<const coordinator::CoordinatorCommand> commands,
      const validator::Validator& validator, core::Time now);

  /// Vesting, expiry, and what waited for the bank.
  void advance(core::Time now);
  /// See `SimulationOptions::sweep_threshold`. Must precede the first job.
  void set_thresholds(std::size_t sweep, std::size_t packing);
  /// In a large run, adds final jobs and settled transfers to the figures, and forgets them.
  void save_memory(const Population& population, std::span<const core::RequesterGroup> groups,
                   core::Time now);
  /// Nothing will be decided any more: ends the record of what was, if the bank is there.
  void close(core::Time now);
  [[nodiscard]] bool bank_is_up() const { return bank_.is_up(); }
  /// When the bank goes or comes next.
  [[nodiscard]] core::Time next_bank_change(core::Time now) const;

  // Providers; only with an economy.
  [[nodiscard]] bool has_economy() const { return providers_.has_value(); }
  [[nodiscard]] const ProviderRecord& record_of(core::NodeId machine) const {
    return providers_->record_of(machine);
  }
  /// What they do now. `is_opportunist` is by machine.
  std::vector<ProviderMove> review(const std::vector<bool>& is_opportunist);
  void note_move(ProviderStep step);

  void note_rating_refused() { ++figures_.ratings_refused; }

  /// Whether nothing went wrong in the bookkeeping itself, with a recount of the ledger. For tests.
  void check() const;

  /// The figures of the run, which ends then. `groups` are those of the requesters.
  [[nodiscard]] CreditFigures summarise(const Population& population,
                                        std::span<const core::RequesterGroup> groups,
                                        const ValidationFigures& validation, core::Time end);

  [[nodiscard]] const ledger::Ledger& ledger() const { return ledger_; }
  [[nodiscard]] const coordinator::Paymaster& paymaster() const { return paymaster_; }
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  struct Machine {
    core::NodeId name;  ///< its latest number
    std::uint32_t cores = 0;
    bool present = false;
    core::Time since{};            ///< when it came, if it is present
    core::Duration was_present{};  ///< before
    core::Duration computed{};     ///< core time of work that it really did
    core::Credits earned{};        ///< this and the next two are known at the end
    core::Credits withheld{};
    core::Credits slashed{};
    core::Credits fees{};
  };
  struct NodeMoney {
    core::NodeId machine;
    core::OwnerId owner;
    bool trusted = false;
    bool joined = false;
    ledger::Amount staked = 0;
    ledger::Amount taken_home = 0;
  };

  [[nodiscard]] ledger::JobTerms terms_of(core::JobId job, std::uint32_t most_replicas,
                                          core::TierMask tiers, ledger::AccountId user) const;
  [[nodiscard]] ledger::AccountId user_account(std::uint32_t user, core::Time now);
  /// Brings what somebody has of their own into the ledger.
  void mint(ledger::AccountId to, ledger::Amount amount, core::Time now);
  void move(ledger::AccountId from, ledger::AccountId to, ledger::Amount amount,
            ledger::Reason reason, core::Time now);
  void lock_stake(core::NodeId node, ledger::Amount amount, core::Time now);
  /// Replaces what a conviction took, as nexad does at the end of a quarantine.
  void restore_stake(core::NodeId node, core::Time now);
  [[nodiscard]] ledger::Amount free_stake(core::NodeId node) const;
  /// Slashed of the node's stake so far.
  [[nodiscard]] ledger::Amount lost_stake(core::NodeId node) const;
  [[nodiscard]] std::vector<coordinator::OwnerCores> cores_by_owner(
      const coordinator::ReplicaUse& use, std::span<const ledger::Partner> partners) const;
  [[nodiscard]] std::vector<ledger::Partner> partners_in(
      std::span<const scheduler::NodeShare> shares) const;
  void pay_provider(const ledger::Payment& payment);
  /// Brings what a provider knows of its withheld pay up to date.
  void note_withheld(core::NodeId machine);
  /// The name of whoever has paid for a job, as it stands in `MoneyFlow`.
  [[nodiscard]] std::string_view payer_of(core::JobId job,
                                          std::span<const core::RequesterGroup> groups) const;
  void prefetch_payees(core::JobId job) const;
  void sum_job(const ledger::JobRecord& job, const Population& population,
               std::span<const core::RequesterGroup> groups);
  void drop_final_jobs(const Population& population, std::span<const core::RequesterGroup> groups,
                       core::Time now);
  /// What was paid for copies of arbiters beside the escrows of jobs, as it stands in the ledger.
  void sum_arbitrations(const Population& population, std::span<const core::RequesterGroup> groups);
  /// How much more than the group's honest nodes the attacker is paid for the same work.
  [[nodiscard]] std::int64_t attackers_markup_ppm(const core::NodeGroup& group) const;
  void find_honest_return(const Population& population, std::span<const core::Credits> profits);
  void compare_attacker(const Population& population, std::span<const core::Credits> profits);
  void sum_behaviours(const Population& population, core::Time end);

  /// Tells the providers of what they are paid.
  class Till final : public ledger::PaymentSink {
   public:
    explicit Till(Books& books) : books_(books) {}
    void paid(const ledger::Payment& payment) override { books_.pay_provider(payment); }

   private:
    Books& books_;
  };

  CreditSetup setup_;
  core::CoordinatorFaults faults_;
  bool vests_by_word_;
  validator::RuleSet rule_set_;
  const core::Platform& platform_;
  const core::Workload& workload_;
  const Requesters& requesters_;

  ledger::Ledger ledger_;
  std::optional<LedgerRecorder> recorder_;
  std::optional<coordinator::VerdictNotes> notes_;  ///< where there is a journal
  Journals journals_;
  SwitchedBank bank_{ledger_};
  std::map<ledger::ReplicaKey, ledger::Amount> rewards_;
  Till till_{*this};
  coordinator::Paymaster paymaster_;
  ledger::AccountId mint_{};
  ledger::AccountId platform_fee_{};
  std::map<std::uint32_t, ledger::AccountId> users_;
  std::optional<Providers> providers_;
  std::vector<Machine> machines_;
  std::vector<NodeMoney> nodes_;   ///< by node number
  std::uint32_t widest_node_ = 1;  ///< cores
  std::uint64_t moves_ = 0;
  std::map<ledger::ReplicaKey, std::vector<ledger::Partner>> partners_;  ///< of running replicas
  std::uint32_t stakings_ = 0;
  CreditFigures figures_;

  std::size_t sweep_threshold_ = SIZE_MAX;
  std::size_t sweep_at_ = 0;    ///< jobs with a record
  std::size_t compact_at_ = 0;  ///< records of the ledger
  std::vector<ledger::AccountId> finished_escrows_;
};

}  // namespace nexa::simulator
