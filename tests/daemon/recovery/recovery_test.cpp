// nexad's logic in a seeded simulation, with honest agents that sleep, fill their disks and lose
// connections or leave, and with crashes, stalls, full disks, wrong clocks, lost responses,
// restores and takeovers. $NEXA_SEEDS=FIRST,COUNT chooses other seeds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <set>

#include "base/os/read_only_storage.hpp"
#include "base/tree/live_copy.hpp"
#include "core/rng.hpp"
#include "daemon/store/state_identity.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/cluster_samples.hpp"
#include "tests/daemon/recovery/simulated_agent.hpp"
#include "tests/daemon/recovery/simulated_client.hpp"

namespace nexa::daemon::recovery {
namespace {

namespace fs = std::filesystem;

constexpr core::Duration turn = core::seconds(5);
constexpr core::Credits welcome_credits = core::Credits::whole(100'000);

/// What clients were told.
struct Acknowledged {
  std::map<core::JobId, std::string> jobs;
  std::set<std::string> payees;  ///< of one credit each
};

/// The agent had no room for the replica, or slept so often that it overran the time limit.
bool is_own_loss(const ReplicaRecord& replica) {
  return replica.lost && !replica.lost->may_repeat &&
         (replica.lost->how == "returned" || replica.lost->how == "cancelled");
}

using Counts = std::map<std::string, std::uint64_t>;

class World {
 public:
  World(std::uint64_t seed, Counts& counts) : seed_(seed), counts_(counts) {
    const std::array rules{
        "{trusted_tier: hpc}",
        "{policy: arbitrated, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}",
        "{policy: arbitrated, min_quorum: 2, trusted_tier: hpc, delay_bound: 15m}"};
    validation_ = rules.at(seed % rules.size());
    clock_.has_ntp = below(2) == 0;
    for (std::uint64_t count = 3 + below(4); agents_.size() < count;) {
      agents_.push_back(
          {.name = 'a' + std::to_string(agents_.size()), .ignores_nonces = below(4) == 0});
    }
  }

  void run() {
    const std::uint64_t turns = 100 + below(200);
    for (std::uint64_t count = 0; count < turns && !::testing::Test::HasFailure(); ++count) {
      if (below(12) == 0) trouble_agent();
      if (nexad_ && below(25) == 0) trouble_nexad();
      if (nexad_ && below(50) == 0) trouble_machine();
      step(true);
    }
    // The faults end.
    for (SimulatedAgent& agent : agents_) {
      if (agent.asleep_until != core::never)
        agent.asleep_until = agent.cut_off_until = agent.full_until = now_;
    }
    // A job that has failed on all agents but one that has left waits for it, or for new ones.
    const auto has_left = [](const SimulatedAgent& one) { return one.asleep_until == core::never; };
    if (std::ranges::any_of(agents_, has_left)) {
      for (const char* const name : {"new0", "new1"}) agents_.push_back({.name = name});
    }
    no_room_until_ = wrong_clock_until_ = now_;
    stop(core::seconds(1));
    for (int count = 0;
         count < 2000 && !(nexad_ && open_jobs() == 0) && !::testing::Test::HasFailure(); ++count)
      step(false);
    if (!::testing::Test::HasFailure()) check_dates();
    if (!::testing::Test::HasFailure()) check_finality();
    if (!::testing::Test::HasFailure()) check_end();
  }

 private:
  std::uint64_t below(std::uint64_t bound) {
    return core::random_below({seed_, core::RandomStream::test, draws_++}, bound);
  }
  /// Mostly seconds or minutes, sometimes hours.
  core::Duration a_while() {
    return core::seconds(static_cast<std::int64_t>(1 + below(std::uint64_t{20} << below(10))));
  }
  [[nodiscard]] std::string state() const { return scratch_.file("state"); }

  // --- faults

  void trouble_agent() {
    SimulatedAgent& agent = agents_[below(agents_.size())];
    if (agent.asleep_until == core::never) return;
    if (below(10) == 0) {
      ++counts_["departures"];
      agent.asleep_until = core::never;
      return;
    }
    const std::array troubles{&agent.asleep_until, &agent.cut_off_until, &agent.full_until};
    *troubles.at(below(troubles.size())) = now_ + a_while();
  }

  void trouble_nexad() {
    const std::uint64_t what = below(8);
    if (what == 0) crash("crashes");
    if (what == 1) nexad_->disk.fail_after(static_cast<std::uint32_t>(below(12)));
    if (what == 2) freeze();
    if (what == 3 && !nexad_->events->close_segment()) crash("full disks");
    if (what == 4) {
      nexad_->events->snapshot_before_stop();
      stop(a_while());
    }
    if (what >= 5) backup_&& below(3) != 0 ? restore() : back_up();
  }

  void trouble_machine() {
    const std::uint64_t what = below(3);
    if (what == 0) {
      ++counts_["wrong clocks"];
      clock_.error = (below(2) == 0 ? 1 : -1) * core::seconds(std::int64_t{7200} << below(14));
      wrong_clock_until_ = now_ + a_while();
    } else if (what == 1) {
      ++counts_["shortages"];
      no_room_until_ = now_ + a_while();
    } else {
      ++counts_["stalls"];
      pass(a_while());
      for (SimulatedAgent& agent : agents_) agent.idle_since = now_;
    }
  }

  void stop(core::Duration down) {
    nexad_.reset();
    pass(down);
    if (below(2) == 0) clock_.reboot();
  }

  void crash(const char* kind) {
    ++counts_[kind];
    nexad_->disk.lose_power([this](std::uint64_t bound) { return below(bound); });
    stop(a_while());
  }

  /// The leader stalls with an event in hand, and keeps its files open.
  void freeze() {
    ++counts_["takeovers"];
    static_cast<void>(
        nexad_->events->tell(CreditGranted{"ghost", core::Credits::whole(1), "root"}).has_value());
    frozen_ = std::move(nexad_);
    pass(core::seconds(15));
    is_successor_ = true;
  }

  void thaw() {
    EXPECT_FALSE(frozen_->settle()) << "a former leader has acknowledged an event";
    EXPECT_FALSE(frozen_->events->commit_ledger());
    frozen_.reset();
  }

  void back_up() {
    if (!nexad_->events->commit_ledger()) return crash("full disks");
    fs::remove_all(scratch_.file("backup"));
    base::CopiedFiles count;
    ASSERT_TRUE(base::copy_live_tree(state(), scratch_.file("backup"), count));
    backup_ = acknowledged_;
  }

  void restore() {
    ++counts_["restores"];
    frozen_.reset();
    stop(a_while());
    fs::remove_all(state());
    base::CopiedFiles count;
    ASSERT_TRUE(base::copy_live_tree(scratch_.file("backup"), state(), count));
    acknowledged_ = *backup_;
    if (below(4) != 0) {
      // The first restore is on a new host.
      if (!std::exchange(was_restored_, true)) fs::remove_all(scratch_.file("nexad-marks"));
      std::ofstream(state() + "/identity") << identity_of_backup;
      return;
    }
    // As when a snapshot of the file system is rolled back.
    ASSERT_TRUE(record_identity(base::posix_storage(), StateFolder::open(state()).value()));
    was_restored_ = true;
  }

  // --- time

  void pass(core::Duration time) {
    now_ += time;
    if (now_ >= wrong_clock_until_) clock_.error = {};
    for (SimulatedAgent& agent : agents_) {
      agent.run_for(time, now_);
      if (!nexad_ || now_ - time < no_room_until_) agent.idle_since = now_;
    }
  }

  void start(bool has_faults) {
    ++term_;
    nexad_ = std::make_unique<SimulatedNexad>(clock_, no_room_until_, term_);
    if (has_faults && below(8) == 0) nexad_->disk.fail_after(static_cast<std::uint32_t>(below(40)));
    const auto opened = nexad_->open(state(), validation_, is_successor_);
    if (opened) {
      check_revocation();
      return check_acknowledged();
    }
    ASSERT_TRUE(nexad_->disk.has_failed())
        << opened.error().where.file << ": " << opened.error().message;
    crash("failed starts");
  }

  void step(bool has_faults) {
    pass(turn);
    if (!nexad_) start(has_faults);
    if (!nexad_ || ::testing::Test::HasFailure()) return;
    if (frozen_ && below(10) == 0) thaw();
    nexad_->events->watch().look();
    confirm_restore();
    if (has_faults && !is_revoked_ && backup_) revoke();
    Acknowledged asked;
    std::vector<SimulatedAgent*> callers;
    for (SimulatedAgent& agent : agents_) {
      if (nexad_->cluster().find_node(agent.name) == nullptr) join(agent);
      if (agent.call(*nexad_, now_)) callers.push_back(&agent);
    }
    if (has_faults) serve_clients(asked);
    repeat_transfer(asked);
    if (!nexad_->settle()) return crash("full disks");
    for (SimulatedAgent* const agent : callers) agent->follow(*nexad_);
    if (has_token("stolen")) is_revoked_ = is_revoked_ || token("stolen").revoked;
    for (const auto& [id, name] : asked.jobs) {
      EXPECT_TRUE(ever_issued_.insert(id).second) << "job ID " << id.value << " is reused";
    }
    acknowledged_.jobs.merge(asked.jobs);
    if (!asked.payees.empty() && has_faults && below(3) == 0) {
      ++counts_["lost responses"];
    } else if (!asked.payees.empty()) {
      acknowledged_.payees.merge(asked.payees);
      unanswered_payee_.clear();
    }
    check_token();
    check_no_penalty();
    check_no_idle_agent();
  }

  [[nodiscard]] bool has_token(const char* id) const {
    return nexad_->cluster().tokens().contains(id);
  }
  [[nodiscard]] const TokenRecord& token(const char* id) const {
    return nexad_->cluster().tokens().at(id);
  }

  void revoke() {
    if (!has_token("stolen")) return;
    ASSERT_TRUE(nexad_->events->tell(TokenRevoked{"stolen", "root"}));
  }

  /// As an administrator does it.
  void confirm_restore() {
    if (!has_token("stolen") && !is_revoked_) {
      ASSERT_TRUE(nexad_->events->tell(TokenCreated{"stolen", {}}));
    }
    const auto is_suspended = [](const NodeRecord& node) {
      return node.agent && node.agent->is_suspended;
    };
    if (std::ranges::none_of(nexad_->cluster().nodes(), is_suspended)) return;
    ++counts_["confirmations"];
    if (is_revoked_) revoke();
    ASSERT_TRUE(nexad_->events->tell(RestoreConfirmed{"root"}));
  }

  /// A revocation that was acknowledged is never undone in silence.
  void check_revocation() {
    if (!is_revoked_ || !has_token("stolen")) return;
    ASSERT_TRUE(token("stolen").revoked || token("stolen").is_suspended);
  }

  void join(const SimulatedAgent& agent) {
    AgentJoined fact;
    fact.node.name = fact.node.owner = agent.name;
    fact.node.tier = "cpu";
    fact.offer.cores = 2;
    fact.offer.memory_kib = std::uint64_t{8} << 20U;
    fact.offer.stake = nexad_->cluster().least_stake(fact.offer);
    ASSERT_TRUE(nexad_->events->tell(fact));
  }

  void serve_clients(Acknowledged& asked) {
    if (below(8) == 0) {
      core::JobDescription job = small_job("job-" + std::to_string(draws_));
      job.offsite = true;
      job.time_limit = core::seconds(static_cast<std::int64_t>(20 + below(400)));
      const core::JobId id = nexad_->cluster().next_job();
      const auto done = nexad_->events->tell(
          JobAsked{.job = id, .user = 'u' + std::to_string(below(3)), .description = job});
      ASSERT_TRUE(done) << done.error().message;
      asked.jobs[id] = job.name;
    }
    if (unanswered_payee_.empty() && below(20) == 0)
      unanswered_payee_ = "payee-" + std::to_string(draws_);
  }

  /// Until its response arrives.
  void repeat_transfer(Acknowledged& asked) {
    if (unanswered_payee_.empty()) return;
    if (transfer_once(*nexad_, unanswered_payee_)) {
      asked.payees.insert(unanswered_payee_);
      return;
    }
    // A crash has torn the call's events, so nexad cannot tell.
    ++counts_["torn calls"];
    const auto paid = account("user:" + std::exchange(unanswered_payee_, {}));
    const core::Credits once = welcome_credits + core::Credits::whole(1);
    ASSERT_TRUE(!paid || paid->credits_posted == static_cast<ledger::Amount>(once.micro()));
  }

  // --- what must hold

  [[nodiscard]] std::size_t open_jobs() const {
    const auto& jobs = nexad_->cluster().jobs();
    return static_cast<std::size_t>(std::count_if(jobs.begin(), jobs.end(), [](const auto& job) {
      return !job.second.decided || job.second.has_open_replica();
    }));
  }

  [[nodiscard]] std::optional<ledger::Account> account(const std::string& name) const {
    const ledger::Ledger& books = nexad_->cluster().ledger();
    const auto id = books.names().find(name);
    return id ? std::optional(books.account(*id)) : std::nullopt;
  }

  void check_acknowledged() {
    for (const auto& [id, name] : acknowledged_.jobs) {
      const JobRecord* const job = nexad_->cluster().find(id);
      ASSERT_TRUE(job != nullptr && job->description.name == name)
          << "job " << id.value << " is lost";
    }
    for (const std::string& payee : acknowledged_.payees) {
      const auto paid = account("user:" + payee);
      const core::Credits once = welcome_credits + core::Credits::whole(1);
      ASSERT_TRUE(paid && paid->credits_posted == static_cast<ledger::Amount>(once.micro()))
          << payee;
    }
    ASSERT_FALSE(account("user:ghost")) << "a former leader has changed the state";
  }

  /// The token outlasts the simulation, unless a wrong clock is believed.
  void check_token() {
    EventSink& events = *nexad_->events;
    if (!nexad_->cluster().tokens().contains("token")) {
      TokenRecord token;
      token.expires = events.now() + core::seconds(std::int64_t{20} * 86'400);
      ASSERT_TRUE(events.tell(TokenCreated{"token", token}));
    }
    ASSERT_GT(nexad_->cluster().tokens().at("token").expires, events.now());
  }

  void check_dates() {
    EventSink& events = *nexad_->events;
    const Calendar& calendar = nexad_->cluster().calendar();
    if (calendar.is_doubted()) {
      ASSERT_FALSE(clock_.has_ntp);
      ASSERT_TRUE(events.tell(events.clock().confirm(ClockSource::administrator, true)));
    }
    EXPECT_LE(std::chrono::abs(events.date() - now_), core::seconds(1));
    nexad_->cluster().for_each_job([&](const JobRecord& job) {
      EXPECT_LE(calendar.date_of(job.submitted), now_ + core::seconds(1)) << job.id.value;
      EXPECT_GE(calendar.date_of(job.submitted), SimulatedClock().now) << job.id.value;
    });
    ASSERT_TRUE(events.commit());
  }

  /// Also the jobs of agents that have left.
  void check_finality() {
    nexad_.reset();
    pass(core::seconds(std::int64_t{32} * 86'400));
    start(false);
    nexad_->events->snapshot_before_stop();
    for (const auto& [id, job] : nexad_->cluster().jobs())
      EXPECT_TRUE(job.control && !job.decided) << "job " << id.value << " is live";
    EXPECT_EQ(nexad_->cluster().paged_jobs().size(), 0U);
  }

  /// Honest nodes are never penalized.
  void check_no_penalty() {
    for (const NodeRecord& node : nexad_->cluster().nodes()) {
      ASSERT_FALSE(node.quarantine) << node.node.name << ": " << to_text(node.quarantine->why);
      const auto standing = nexad_->cluster().coordinator().validator().standing(node.id);
      ASSERT_EQ(standing->invalid + standing->errors.total, 0U) << node.node.name;
    }
    const auto slashed = account("slash:pool");
    ASSERT_TRUE(!slashed || slashed->credits_posted == 0);
  }

  /// No job waits needlessly, by what the agents really do. The bound is the wait for a drawn
  /// partner, and a heartbeat.
  void check_no_idle_agent() {
    constexpr core::Duration longest_wait = core::seconds(300) + 6 * turn;
    for (const auto& [id, job] : nexad_->cluster().jobs()) {
      if (job.decided || job.control || job.has_open_replica()) continue;
      core::Time waits_since = job.submitted;
      for (const ReplicaRecord& replica : job.replicas)
        waits_since = std::max(waits_since, *replica.left);
      waits_since += now_ - nexad_->events->now();
      for (const SimulatedAgent& agent : agents_) {
        const NodeRecord& node = *nexad_->cluster().find_node(agent.name);
        const bool has_had_it =
            std::any_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& one) {
              return one.node == node.id && (one.digest || is_own_loss(one));
            });
        ASSERT_TRUE(has_had_it || now_ - std::max(waits_since, agent.idle_since) <= longest_wait)
            << "job " << id.value << " waits beside " << agent.name << ": " << history_of(job);
      }
    }
  }

  [[nodiscard]] std::string history_of(const JobRecord& job) const {
    std::string text;
    for (const ReplicaRecord& replica : job.replicas) {
      text += fmt::format("{} {}; ", nexad_->cluster().nodes()[replica.node.value].node.name,
                          replica.lost     ? replica.lost->how
                          : replica.digest ? "result"
                                           : "open");
    }
    const auto why = nexad_->cluster().coordinator().explain(job.id, nexad_->events->now());
    return text + (why ? scheduler::to_text(*why, now_) : "");
  }

  void check_end() {
    nexad_->cluster().for_each_job([this](const JobRecord& job) {
      ASSERT_TRUE(job.decided) << "job " << job.id.value << " does not end: " << history_of(job);
      if (job.control) return;
      const bool is_accepted = job.phase() == JobPhase::accepted;
      ++counts_[is_accepted ? "accepted jobs" : "failed jobs"];
      EXPECT_TRUE(is_accepted || job.replicas.size() >= job.plan.rules.max_total_results ||
                  std::any_of(job.replicas.begin(), job.replicas.end(), is_own_loss))
          << history_of(job);
      EXPECT_TRUE(!is_accepted || job.decided->digest == base::sha256(job.description.name));
    });
    check_acknowledged();
    nexad_->cluster().check();  // the ledger balances
    ASSERT_TRUE(nexad_->events->commit_ledger());
    // From the first event, through all segments, and against the ledger's file.
    const auto whole =
        StateStore::open(base::read_only_storage(), StateFolder::open(state()).value(),
                         {.read_only = true, .use_snapshot = false});
    ASSERT_TRUE(whole) << whole.error().message;
    EXPECT_EQ((*whole)->cluster()->decisions(), nexad_->cluster().decisions());
    EXPECT_EQ((*whole)->ledger().recovery().entries, nexad_->cluster().entries());
  }

  std::uint64_t seed_;
  Counts& counts_;
  std::uint64_t draws_ = 0;
  base::testing::Scratch scratch_;
  std::string validation_;
  SimulatedClock clock_;
  core::Time& now_ = clock_.now;
  core::Time wrong_clock_until_{};
  core::Time no_room_until_{};
  std::string unanswered_payee_;
  std::uint64_t term_ = 0;
  bool is_successor_ = false;
  std::vector<SimulatedAgent> agents_;
  std::unique_ptr<SimulatedNexad> nexad_;
  std::unique_ptr<SimulatedNexad> frozen_;
  Acknowledged acknowledged_;
  std::optional<Acknowledged> backup_;
  std::set<core::JobId> ever_issued_;
  bool was_restored_ = false;
  bool is_revoked_ = false;  ///< the token "stolen"
};

TEST(Recovery, NothingIsLostAndNobodyIsPenalized) {
  const char* const chosen = std::getenv("NEXA_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  const std::string seeds = chosen == nullptr ? "1,20" : chosen;
  const std::uint64_t first = std::stoull(seeds);
  const std::uint64_t count = std::stoull(seeds.substr(seeds.find(',') + 1));
  Counts counts;
  for (std::uint64_t seed = first; seed < first + count && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    World(seed, counts).run();
  }
  for (const auto& [name, value] : counts) fmt::print("{} {}\n", value, name);
  if (chosen != nullptr) return;
  for (const char* const fault :
       {"crashes", "full disks", "restores", "takeovers", "wrong clocks", "shortages", "stalls",
        "lost responses", "departures", "confirmations"})
    EXPECT_GT(counts[fault], 3U) << fault;
  EXPECT_GT(counts["accepted jobs"], 200U);
}

}  // namespace
}  // namespace nexa::daemon::recovery
