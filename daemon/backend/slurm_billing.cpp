#include "daemon/backend/slurm_billing.hpp"

#include <spdlog/spdlog.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace nexa::daemon {

namespace {

using core::Result;

/// slurmctld queues its records while slurmdbd is down, so they can arrive late.
constexpr core::Duration query_overlap = core::seconds(900);
constexpr core::Duration review_interval = core::seconds(3600);
/// After a long outage, a query covers no more than this of new time.
constexpr core::Duration longest_advance = core::seconds(86'400);
constexpr std::size_t jobs_per_event = 500;

constexpr std::array<const char*, 3> when_empty_words{"warn", "hold", "qos"};

std::int64_t whole_seconds(core::Time time) {
  return time.time_since_epoch() / core::seconds(1);
}

}  // namespace

SlurmBilling::~SlurmBilling() {
  if (cancel_.is_open()) ::eventfd_write(cancel_.get(), 1);
}

const formats::BillingSettings* SlurmBilling::settings() const {
  const auto& slurm = events_.cluster().setup().slurm;
  return slurm && slurm->billing ? &*slurm->billing : nullptr;
}

std::optional<core::Duration> SlurmBilling::until_next_event() const {
  const bool has_work = settings() != nullptr || !events_.cluster().billing().accounts.empty();
  if (running_ != 0 || !has_work) return std::nullopt;
  return std::max(next_poll_ - events_.now(), core::Duration{});
}

void SlurmBilling::run(Task task, std::function<void()> then) {
  if (!thread_) {
    auto created = base::Workers::create(poller_, 1);
    if (!created) return spdlog::error("billing: {}", created.error().message);
    thread_ = std::move(*created);
    cancel_.reset(::eventfd(0, EFD_CLOEXEC));
  }
  ++running_;
  const auto outcome = std::make_shared<Result<void>>();
  thread_->run([outcome, task = std::move(task),
                slurm = SlurmAccounting(cancel_.get())] { *outcome = task(slurm); },
               [this, outcome, then = std::move(then)] {
                 --running_;
                 if (*outcome) return then();
                 const std::string& message = outcome->error().message;
                 if (is_polling_) poll_error_ = message;
                 if (std::exchange(last_error_, message) != message) {
                   spdlog::warn("billing: {}", message);
                 }
               });
}

void SlurmBilling::advance() {
  const core::Time now = events_.now();
  hooks_.collect(now);
  const core::Duration interval =
      settings() == nullptr ? formats::BillingSettings{}.interval : settings()->interval;
  next_poll_ = std::min(next_poll_, now + interval);  // the file may have changed
  const bool is_doubted = events_.cluster().calendar().is_doubted();
  if (is_doubted || read_until_ > events_.date()) read_until_ = {};
  const bool begins =
      settings() != nullptr && !is_doubted && events_.cluster().billing().since == core::Time{};
  if (begins) {
    static_cast<void>(events_.tell(SlurmJobsBilled{{}, events_.date()}).has_value());
    spdlog::info("billing Slurm jobs that end from now on");
  }
  if (running_ != 0 || now < next_poll_) return;
  next_poll_ = now + interval;
  if (settings() == nullptr || is_doubted) return restrict_accounts();
  poll();
}

core::Time SlurmBilling::read_until() const {
  return std::max(events_.cluster().billing().until, read_until_);
}

void SlurmBilling::poll() {
  const BillingState& state = events_.cluster().billing();
  const core::Time known = read_until();
  const core::Time until = std::min(events_.date(), known + longest_advance);
  const bool is_review = events_.now() >= next_review_;
  if (next_review_ == core::Time{})
    run([](const SlurmAccounting& slurm) { return slurm.check_associations(); });
  const std::int64_t from_s =
      is_review ? state.horizon_s()
                : std::max(state.horizon_s(), whole_seconds(known - query_overlap));
  const auto jobs = std::make_shared<std::vector<SlurmUsage>>();
  is_polling_ = true;
  run(
      [=, user = events_.cluster().setup().controls.user,
       has_samples = !events_.cluster().checks().records().empty()](
          const SlurmAccounting& slurm) -> Result<void> {
        auto ended = slurm.ended_jobs(from_s - 1, whole_seconds(until) + 1, user, has_samples);
        if (!ended) return ended.error();
        *jobs = std::move(*ended);
        return {};
      },
      [this, jobs, until, is_review] {
        is_polling_ = false;
        poll_error_.clear();
        // The clock may have jumped, or been corrected, during the query.
        if (events_.cluster().calendar().is_doubted() || until > events_.date()) return;
        if (is_review) next_review_ = events_.now() + review_interval;
        book(std::move(*jobs), until);
        restrict_accounts();
      });
}

void SlurmBilling::book(std::vector<SlurmUsage> jobs, core::Time until) {
  const BillingState& state = events_.cluster().billing();
  if (settings() == nullptr) return;
  read_until_ = until;
  std::erase_if(jobs, [&](const SlurmUsage& job) { return !state.is_new(job); });
  if (jobs.empty() && until - state.until < review_interval) return;
  std::size_t next = 0;
  do {
    const std::size_t count = std::min(jobs.size() - next, jobs_per_event);
    const auto first = jobs.begin() + static_cast<std::ptrdiff_t>(next);
    next += count;
    // Only the last event moves the mark, so a crash in between repeats the query.
    const SlurmJobsBilled fact{{first, first + static_cast<std::ptrdiff_t>(count)},
                               next == jobs.size() ? until : state.until};
    if (const auto done = events_.tell(fact); !done)
      spdlog::error("billing: {}", done.error().message);
  } while (next < jobs.size());
}

void SlurmBilling::restrict_accounts() {
  const Cluster& cluster = events_.cluster();
  std::vector<std::string> demoted;
  for (const auto& [name, billed] : cluster.billing().accounts) {
    const ledger::Account& sums =
        cluster.ledger().account(cluster.ledger().names().find(name).value());
    const bool is_empty = sums.balance().magnitude == 0 && sums.debits_posted != 0;
    std::string action;
    if (settings() != nullptr && is_empty) {
      // A limit on the account `root` would stop the whole cluster.
      const bool is_limitable =
          base::is_name(billed.slurm_account) && billed.slurm_account != "root";
      action =
          when_empty_words.at(is_limitable ? static_cast<std::size_t>(settings()->when_empty) : 0);
    }
    if (action == "hold" && AccountLimits::parse(billed.previous_limit).node_minutes.empty()) {
      record_hold(name, billed);
    } else if (action != billed.restriction) {
      change_restriction(name, billed, action);
    } else if (action == "hold" && !held_.contains(name)) {
      run(
          [account = billed.slurm_account](const SlurmAccounting& slurm) {
            return slurm.set_limits(account, {"0", "0"});
          },
          [this, account = name] {
            held_.insert(account);
            run([](const SlurmAccounting& slurm) { return slurm.check_holds(); });
          });
    }
    if (action == "qos") demoted.push_back(billed.slurm_account);
  }
  if (demoted.empty()) return;
  run([demoted, qos = settings()->qos](const SlurmAccounting& slurm) {
    return slurm.move_pending_jobs(demoted, qos);
  });
}

/// The old limits are recorded before a hold is set, and forgotten after they are restored. So no
/// crash can lose them.
void SlurmBilling::record_hold(const std::string& account, const BilledAccount& billed) {
  const auto limits = std::make_shared<AccountLimits>();
  run(
      [name = billed.slurm_account, limits,
       recorded = billed.previous_limit](const SlurmAccounting& slurm) -> Result<void> {
        const auto current = slurm.limits_of(name);
        if (!current) return current.error();
        *limits = *current;
        if (*limits == AccountLimits{"0", "0"}) {
          spdlog::warn(
              "account {} is on hold already, as after a restore; its earlier limits are unknown, "
              "and it will get none",
              name);
          *limits = {"-1", "-1"};
        }
        if (!recorded.empty()) limits->jobs = recorded;  // an earlier release has set it to 0
        return {};
      },
      [this, account, limits] {
        record({account, "hold", limits->text()});
        next_poll_ = {};
      });
}

void SlurmBilling::change_restriction(const std::string& account, const BilledAccount& billed,
                                      const std::string& action) {
  if (billed.restriction != "hold") return record({account, action, {}});
  held_.erase(account);
  run(
      [name = billed.slurm_account, before = AccountLimits::parse(billed.previous_limit)](
          const SlurmAccounting& slurm) -> Result<void> {
        auto limits = slurm.limits_of(name);
        if (!limits) return limits.error();
        if (limits->jobs == "0") limits->jobs = before.jobs;
        if (limits->node_minutes == "0" && !before.node_minutes.empty())
          limits->node_minutes = before.node_minutes;
        return slurm.set_limits(name, *limits);
      },
      [this, account, action] {
        record({account, action, {}});
      });
}

void SlurmBilling::record(const AccountRestricted& fact) {
  if (!events_.tell(fact) || !events_.commit()) return;
  if (fact.action.empty()) {
    spdlog::info("account {} is no longer restricted", fact.account);
  } else {
    spdlog::warn("account {} has no credits left ({})", fact.account, fact.action);
  }
  if (settings() == nullptr || settings()->notify.empty()) return;
  hooks_.start({settings()->notify, fact.account, fact.action.empty() ? "restored" : fact.action},
               events_.now());
}

}  // namespace nexa::daemon
