// The life of jobs in a cluster: asked for, held for others, withdrawn, given up; and their money.

#include <algorithm>
#include <utility>

#include "coordinator/price_terms.hpp"
#include "core/assert.hpp"
#include "daemon/state/admission.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/job_family.hpp"

namespace nexa::daemon {

using core::Result;
using ledger::AccountId;

// --- money

Result<void> Cluster::on(const CreditGranted& fact, core::Time now) {
  const auto account = welcome(fact.user, now);
  if (!account) return account.error();
  if (auto done =
          treasury_.move(treasury_.mint(), *account, fact.amount, ledger::Reason::grant, now);
      !done)
    return done;
  return billing_.repay_debt(account_of_holder(fact.user), treasury_, now);
}

Result<void> Cluster::on(const CreditTransferred& fact, core::Time now) {
  const auto from = welcome(fact.from, now);
  if (!from) return from.error();
  const auto to = welcome(fact.to, now);
  if (!to) return to.error();
  if (bank_.available(*from) < static_cast<ledger::Amount>(fact.amount.micro())) {
    return core::make_error(core::ErrorCode::refused, fact.from + " has insufficient credits",
                            "'nexa credit balance' shows the available credits");
  }
  if (auto done = treasury_.move(*from, *to, fact.amount, ledger::Reason::grant, now); !done)
    return done;
  return billing_.repay_debt(account_of_holder(fact.to), treasury_, now);
}

Result<void> Cluster::on(const DisputeOpened& fact, core::Time now) {
  const JobRecord* job = find(fact.job);
  if (job == nullptr) {
    return core::make_error(core::ErrorCode::not_found,
                            "job " + std::to_string(fact.job.value) + " not found");
  }
  if (!job->decided || job->decided->outcome != validator::Outcome::accepted) {
    return core::make_error(core::ErrorCode::conflict, "there is no verdict to dispute",
                            "only a verdict that accepted a result can be disputed");
  }
  if (!job->description.native.snapshot.empty()) {
    return core::make_error(core::ErrorCode::conflict,
                            "the snapshot of this job's directory is gone, so it cannot run again",
                            "submit the script again, with a higher --nexa-redundancy");
  }
  if (is_closed(fact.job)) {
    return core::make_error(core::ErrorCode::conflict,
                            "job " + std::to_string(fact.job.value) + " can no longer be disputed",
                            "its dispute window has closed");
  }
  const auto account = welcome(fact.by, now);
  if (!account) return account.error();
  if (auto done = paymaster_->dispute(fact.job, *account, now); !done) return done;
  coordinator_->tell(validator::VerdictDisputed{fact.job}, now);
  disputes_[fact.job] = {.by = fact.by, .opened = now};
  return {};
}

void Cluster::on(const validator::DisputeDecided& decided, core::Time /*now*/) {
  DisputeRecord& dispute = disputes_[decided.job];
  dispute.decided = true;
  dispute.upheld = decided.upheld;
}

// --- jobs

Result<void> Cluster::on(const JobAsked& fact, core::Time now) {
  auto planned = plan_job(*this, without_values(fact.description, fact.handling), fact.user,
                          fact.handling.may_await_credits ? 0 : 1);
  if (!planned) return planned.error();
  NEXA_ASSERT(fact.job == next_job(), "jobs are numbered in the order in which they are asked for");
  job_ids_.last = fact.job.value;
  JobRecord& job = jobs_[fact.job];
  job.id = fact.job;
  job.user = fact.user;
  job.description = fact.description;
  job.plan = std::move(*planned);
  if (!fact.allows_strict_quorum) job.plan.rules.strict_quorum = false;
  job.array_first = fact.array_first;
  job.array_index = fact.array_index;
  job.batch_job = fact.batch_job;
  job.handling = fact.handling;
  job.provider = fact.description.provider;
  if (job.batch_job) batch_jobs_[{job.user, job.batch_job->id}].push_back(job.id);
  job.submitted = now;
  if (!job.description.deadline_after) job.deadline_shift = -calendar_.confirmed_offset();
  const std::optional<core::Time> deadline = job.deadline();
  if (deadline) deadlines_.emplace(*deadline, job.id);
  for (const core::JobDependency& dependency : job.description.after) {
    const JobRecord* earlier = find(core::JobId{dependency.job});
    for (const JobRevised& revised : earlier->revisions)
      job.replaced_sources += revised.canonical_changed ? 1 : 0;
    if (earlier->phase() == JobPhase::accepted) continue;
    job.held = true;
    held_.await_job(earlier->id, job.id);
  }
  auto released = job.held ? Result<void>() : end_hold(job, false, now);
  if (released) {
    arrays_.add(*this, job, fact.steps);
  } else {
    // Nothing of it was booked; it is as if it had never been asked for, but for its number.
    if (deadline) deadlines_.erase({*deadline, fact.job});
    jobs_.erase(fact.job);
  }
  return released;
}

Result<void> Cluster::on(const ArrayDefined& fact, core::Time /*now*/) {
  if (auto done = arrays_.define(*this, fact); !done) return done;
  for (const ArrayTask& task : arrays_.by_id.at(fact.array).tasks) {
    if (paged_jobs().contains(task.job) &&
        stored_.require(task.job).record.array_index != task.index)
      page_in(task.job);
    if (const auto live = jobs_.find(task.job); live != jobs_.end())
      live->second.array_index = task.index;
  }
  return {};
}

Result<void> Cluster::on(const InputsStaged& fact, core::Time now) {
  if (!held_.unstaged().contains(fact.job))
    return core::make_error(core::ErrorCode::conflict, "the job does not wait for its inputs");
  JobRecord& job = jobs_.at(fact.job);
  held_.remove(job);
  job.omitted_inputs = fact.omitted;
  job.input_problem = fact.problem;
  if (auto released = end_hold(job, true, now); !released) {
    end_held(job, validator::Outcome::failed, released.error().message, now);
  }
  return {};
}

/// The jobs that it comes after are accepted.
Result<void> Cluster::end_hold(JobRecord& job, bool is_staged, core::Time now) {
  if (job.handling.awaits_staging && !is_staged) {
    held_.await_staging(job.id);
  } else if (job.handling.may_await_credits) {
    held_.await_credits(job);
  } else {
    return release(job, now);
  }
  job.held = true;
  return {};
}

bool Cluster::release_funded(core::Time now) {
  return held_.offer_unfunded([&](core::JobId id) {
    JobRecord& job = jobs_.at(id);
    if (available_credits(*this, job.user, job.description.money.sponsor) <
        maximum_cost(job.description, job.plan))
      return false;
    const auto released = release(job, now);
    // Prices may have risen, and a sponsor has limits. An error with a pointer is the job's own.
    if (!released && released.error().code == core::ErrorCode::refused &&
        released.error().where.file.empty())
      return false;
    if (!released) end_held(job, validator::Outcome::failed, released.error().message, now);
    held_.remove(job);
    return true;
  });
}

Result<void> Cluster::release(JobRecord& job, core::Time now) {
  const auto account = welcome(job.user, now);
  if (!account) return account.error();
  ledger::JobTerms terms = terms_of(job.plan, job.id);
  terms.user = user_number(job.user);
  if (!job.description.money.sponsor.empty()) {
    const auto sponsor = ledger_.open("sponsor:" + job.description.money.sponsor, now);
    if (!sponsor) return sponsor.error();
    terms.purses.push_back(*sponsor);
  }
  terms.purses.push_back(*account);
  if (job.description.money.bounty.micro() > 0) {
    terms.bounties = {
        {.account = *account,
         .amount = static_cast<ledger::Amount>(job.description.money.bounty.micro())}};
  }
  if (job.held) {  // prices may have changed since it was planned
    const auto quote = ledger::quote(terms);
    if (!quote) return quote.error();
    if (auto fits = check_price(job.description, job.plan, quote->job); !fits) return fits;
  }
  const validator::ProgramId program = program_of(job.description);
  const coordinator::PayRules pay = coordinator::pay_rules(setup_.credits, rules_, program);
  if (auto paid = paymaster_->submit(terms, now, pay); !paid) return paid;
  job.held = false;
  job.tier_edition = tiers_.edition();
  if (features().keeps_own_prices()) {
    for (const std::string& tier : tiers_.names()) job.rates.push_back(rate_of(tier));
  }
  validator::Redundancy rules = job.plan.rules;
  // All replicas of such a job use the C library of its image.
  if (job.description.container && rules.host_class == validator::HostClassRule::image) {
    rules.host_class = validator::HostClassRule::uarch;
  }
  coordinator_->submit({.job = {.id = job.id,
                                .user = terms.user,
                                .submit = job.submitted,
                                .time_limit = job.plan.limit,
                                .request = job.plan.request},
                        .rules = rules,
                        .value = job.plan.value,
                        .comparator = job.plan.comparator,
                        .job_class = {},
                        .program = program,
                        .run_limit = job.description.time_limit},
                       now);
  if (!job.provider.empty()) coordinator_->assign(job.id, find_node(job.provider)->id, now);
  return {};
}

void Cluster::end_held(JobRecord& job, validator::Outcome outcome, std::string reason,
                       core::Time now) {
  job.held = false;
  held_.remove(job);
  JobDecided decided;
  decided.time = now;
  decided.outcome = outcome;
  decided.reason = std::move(reason);
  job.decided = std::move(decided);
  effects_.emplace_back(JobWasDecided{job.id});
  newly_decided_.push_back(job.id);
}

void Cluster::follow_verdict(const JobRecord& job, core::Time now) {
  release_dependents(job.id, now);
  for (const core::JobId id : arrays_.note_verdict(job)) {
    const JobRecord& task = jobs_.at(id);
    if (task.decided || !task.withdrawn.empty()) continue;
    static_cast<void>(on(JobWithdrawn{id, "its array's max_failures"}, now).has_value());
  }
}

void Cluster::release_dependents(core::JobId id, core::Time now) {
  const bool accepted = jobs_.at(id).phase() == JobPhase::accepted;
  for (const core::JobId dependent : held_.take_dependents(id)) {
    const auto live = jobs_.find(dependent);
    if (live == jobs_.end() || !live->second.held) continue;
    JobRecord& job = live->second;
    const std::string name = "job " + std::to_string(id.value);
    if (!accepted) {
      end_held(job, validator::Outcome::failed, name + ", which it comes after, has no result",
               now);
      continue;
    }
    // From the end, where an open task of a large array is found at once.
    const bool all_there = std::all_of(job.description.after.rbegin(), job.description.after.rend(),
                                       [&](const core::JobDependency& one) {
                                         // One that is final was accepted, or this job would have
                                         // ended with it.
                                         const auto earlier = jobs_.find(core::JobId{one.job});
                                         return earlier == jobs_.end() ||
                                                earlier->second.phase() == JobPhase::accepted;
                                       });
    if (!all_there) continue;
    if (auto released = end_hold(job, false, now); !released) {
      end_held(job, validator::Outcome::failed, released.error().message, now);
    }
  }
}

Result<void> Cluster::on(const JobWithdrawn& fact, core::Time now) {
  const JobRecord* const found = find(fact.job);
  if (found == nullptr) {
    return core::make_error(core::ErrorCode::not_found,
                            "job " + std::to_string(fact.job.value) + " not found");
  }
  if (found->decided) {
    return core::make_error(core::ErrorCode::conflict, "job " + std::to_string(fact.job.value) +
                                                           " is already " +
                                                           std::string(to_text(found->phase())));
  }
  JobRecord& job = jobs_.at(fact.job);
  job.withdrawn = "cancelled by " + fact.by;
  if (job.held) {
    end_held(job, validator::Outcome::cancelled, job.withdrawn, now);
  } else {
    coordinator_->cancel(job.id, now);
  }
  return {};
}

Result<void> Cluster::on(const JobAssigned& fact, core::Time now) {
  const auto live = jobs_.find(fact.job);
  if (live == jobs_.end() || live->second.decided || !live->second.replicas.empty() ||
      !live->second.provider.empty() || live->second.control) {
    return core::make_error(
        core::ErrorCode::conflict,
        "job " + std::to_string(fact.job.value) + " has started, ended or been assigned",
        "to choose before the job can start, put 'provider: NODE' into the job file");
  }
  JobRecord& job = live->second;
  if (auto fits = check_provider(*this, fact.node, job.user, job.plan); !fits) return fits;
  job.provider = fact.node;
  for (const QueuedReplica& queued : job.queued) {
    effects_.emplace_back(UnqueueReplica{job.id, queued.replica, queued.attempt});
  }
  if (!job.held) coordinator_->assign(job.id, find_node(job.provider)->id, now);
  return {};
}

void Cluster::give_up_overdue(core::Time now) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    JobRecord& job = jobs_.at(deadlines_.begin()->second);
    deadlines_.erase(deadlines_.begin());
    if (job.decided) continue;
    job.withdrawn = "its deadline has passed";
    if (job.held) {
      end_held(job, validator::Outcome::failed, job.withdrawn, now);
    } else {
      coordinator_->cancel(job.id, now);
    }
  }
}

ledger::JobTerms Cluster::terms_of(const JobPlan& plan, core::JobId id) const {
  const core::TierMask trusted = tiers_.numbers_of(setup_.trusted_tier);
  core::TierMask ranks = 0;
  for (const NodeRecord& node : nodes_) {
    for (const core::TierId tier : {node.spec.tier, node.expected_spec().tier}) {
      if (((plan.request.tiers | trusted) >> tier.value & 1) != 0)
        ranks |= core::TierMask{1} << tiers_.rank_of(tier).value;
    }
  }
  // Agents of these tiers may join later.
  const core::TierMask agents = plan.request.tiers & tiers_.agent_numbers();
  for (std::uint8_t number = 0; number < core::max_tiers; ++number) {
    if ((agents >> number & 1) != 0)
      ranks |= core::TierMask{1} << tiers_.rank_of(core::TierId{number}).value;
  }
  return coordinator::price_terms({.id = id,
                                   .request = plan.request,
                                   .cores_held = plan.request.cores(),
                                   .time_limit = plan.limit,
                                   .tiers = ranks,
                                   .max_replicas = plan.rules.max_total_results,
                                   .nodes_set_prices = features().nodes_set_prices()},
                                  setup_.credits, price_, reward_);
}

ledger::Amount Cluster::price_of(const JobRecord& job, const ledger::ReplicaReport& use) const {
  if (paymaster_->money().totals(job.id)) return paymaster_->money().price_of(job.id, use);
  return std::min(
      price_->price({.tier = use.tier, .work = use.work.value_or(0), .usage = use.usage}, {}),
      job.plan.quote.replica);
}

}  // namespace nexa::daemon
