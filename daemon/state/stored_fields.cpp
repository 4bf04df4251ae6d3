// What a snapshot holds of a cluster, and the history of a final job.

#include "daemon/state/stored_fields.hpp"

#include <string>
#include <utility>
#include <vector>

#include "coordinator/stored_fields.hpp"
#include "formats/job/job_file.hpp"
#include "ledger/stored_fields.hpp"
#include "validator/stored_fields.hpp"

namespace nexa::core {

// --- jobs

// As the event log has it.
NEXA_STORED_BY_HAND(JobDescription) {
  std::string json = serializer.is_reading() ? "" : formats::to_json(stored);
  serializer.field("json", json);
  if (!serializer.is_reading()) return;
  auto job = formats::parse_job_json(json, "description");
  if (job) {
    stored = std::move(*job);
  } else {
    serializer.fail(job.error().message, ErrorCode::unsupported);
  }
}

NEXA_STORED(daemon::JobPlan, request, rules, comparator, limit, value, quote, contract,
            contract_digest);
NEXA_STORED(daemon::BatchJob, id, submission, step);
NEXA_STORED(daemon::ReplicaUsage, wall, core_time, memory_peak_kib);
NEXA_STORED(daemon::ResultComparison, other, equal, distance, lean_permille, reason, is_rounding,
            is_unjudged, is_partial, has_unverified);
NEXA_STORED(daemon::ReplicaLost, job, replica, ending, how, message, exit_status, usage,
            may_repeat);
NEXA_STORED(daemon::ReplicaRecord, replica, node, purpose, phase, attempt, nonce, launch, started,
            left, stopped, commitment, digest, comparisons, problem, lost, usage, verdict,
            other_nodes, tick, word, spans_outage, is_recorded, next_experiment);
NEXA_STORED(daemon::QueuedReplica, replica, attempt, request, avoid, since, refused, launch,
            other_nodes, purpose);
NEXA_STORED(daemon::JobDecided, time, outcome, why, rule, canonical, digest, confirmed, reason,
            classes);
NEXA_STORED(daemon::JobRevised, time, why, canonical_changed, canonical, digest);
NEXA_STORED(TestResult, name, scope, outcome, is_conclusive, place, detail, rounds, round, peers,
            answer, units);
NEXA_STORED(SiteTest, name, command, directory, scope, passed, failed, not_run, failed_anyway,
            failed_status, time, time_limit, drain, nodes);
NEXA_STORED(InjectedFault, test, unit, probability_ppm, most_flips);
NEXA_STORED(TestPlan, seed, shared_seed, duration, has_whole_node, memory_kib, gpus,
            uses_any_device, blas, environment, skipped, site_tests, fault);
NEXA_STORED(NodeReading, round, memory_kib, gpus, processor, tests);
NEXA_STORED(daemon::ControlRecord, node, answer, reading, tests, repeats);
NEXA_STORED(daemon::PurgeRecord, time, by, outputs, logs, inputs);
NEXA_STORED(daemon::JobRating, stars, comment, nodes);
NEXA_STORED(daemon::JobHandling, awaits_staging, may_await_credits, unbuffers_python, software,
            workflow_directory, salt, concealed, was_concealed_later);
NEXA_STORED(daemon::JobRecord, id, user, description, plan, array_first, array_index, batch_job,
            submitted, held, withdrawn, queued, refused, replicas, decided, revisions, control,
            purged, provider, rating, handling, omitted_inputs, input_problem, replaced_sources,
            tier_edition, rates, deadline_shift);
NEXA_STORED(daemon::HeldJobs, dependents_, unstaged_, unfunded_);
NEXA_STORED(TaskNaming, variables, name_by, digits);
NEXA_STORED(daemon::ArrayTask, index, job, end);
NEXA_STORED(daemon::ArrayRecord, user, name, submitted, tasks, failures, naming, last_verdict);
NEXA_STORED(daemon::WorkflowStep, name, job, is_removed);
NEXA_STORED(daemon::WorkflowKey, user, name, directory);

NEXA_STORED_BY_HAND(daemon::Arrays) {
  NEXA_STORE_ALL_BUT((workflows), by_id);
  serializer.field("workflows_by_key", stored.workflows);
  if (!serializer.is_reading()) return;
  // Up to release 0.4: by user and name.
  std::map<std::pair<std::string, std::string>, std::vector<daemon::WorkflowStep>> by_name;
  serializer.field("workflows", by_name);
  for (auto& [key, steps] : by_name) stored.workflows[{key.first, key.second}] = std::move(steps);
}

NEXA_STORED(daemon::DisputeRecord, by, opened, decided, upheld);
NEXA_STORED(daemon::JobEntry, number, what, kind, amount, from, to);
NEXA_STORED(daemon::FinalJob, record, totals, entries, paged, may_run_again, tier_changes);

NEXA_STORED_BY_HAND(daemon::EntryIndex) {
  NEXA_STORE_ALL_BUT((next_), count_, of_job_);
}

// --- nodes

NEXA_STORED(daemon::PardonRecord, time, by, reason, refund);
NEXA_STORED(daemon::NodeFence, stage, since, evidence, reason);
NEXA_STORED(daemon::NodeScreening, passed, failed, inconclusive, last_problem, pardon,
            last_screening, last_clean, fence, failed_tests, last_summary, owed_repeats,
            retest_ended, is_retest_blocked, blocked_repeat, last_fault, doubted_since);
NEXA_STORED(validator::evidence::TestRun, result, job, time);
NEXA_STORED(validator::evidence::TestRecord, last, failure, is_outvoted, has_passed);
NEXA_STORED(validator::evidence::TestBook::Poll, opened, answers);
NEXA_STORED(validator::evidence::TestBook, nodes_, polls_);
NEXA_STORED(protocol::AgentOffer, cores, memory_kib, price, stake, runs_containers, is_listed,
            revision);
NEXA_STORED(daemon::AgentRecord, offer, claimed_tier, earned_tier, checked, check_took, online,
            resting, paused, changing, priced_out, not_earned, has_left, joined, seen,
            recent_replicas, missed_checks, figures, lost_tier, is_suspended);
NEXA_STORED(daemon::NodeRevision, until, node, listed_price, rate);
NEXA_STORED(daemon::MeasuredSize, last, largest);
NEXA_STORED(daemon::Handovers::Claim, node, owner, jobs, stake, is_suspect, slashed);
NEXA_STORED(daemon::Handovers, claims_);
NEXA_STORED(tier::RateBook::Sample, time, rate);
NEXA_STORED(tier::RateBook::Record, kind, samples, level, noise_permille, share_permille, is_slow);
NEXA_STORED(tier::RateBook, records_, kinds_);
NEXA_STORED(daemon::ControlState, wanted, confirmed, requested, tests, gpu_rates);
NEXA_STORED(daemon::ReputationPoint, time, ppm);
NEXA_STORED(daemon::NodeRecord, node, id, spec, removed, drained, without_stake, quarantine,
            running, last_result, screening, enrolled_key, agent, rating_stars, ratings, reputation,
            reported_class, classes_introduced, wrong_in, former_classes, declared, is_changing,
            revisions, size, expected);
NEXA_STORED(daemon::TierTable::Kind, tier, capabilities, host);

NEXA_STORED_BY_HAND(daemon::TierTable) {
  NEXA_STORE_ALL_BUT((kinds_), tiers_, sets_per_tier_, has_agents_, has_blocks_, present_names_,
                     editions_);
  auto kinds = serializer.is_reading() ? decltype(stored.kinds_)() : stored.kinds_;
  serializer.field("kinds_", kinds);
  if (!serializer.is_reading()) return;
  if (!kinds.empty()) stored.kinds_ = std::move(kinds);
  // Up to release 0.3: the sets of capabilities of each tier, in the order of their numbers.
  std::vector<std::vector<std::set<std::string>>> sets;
  serializer.field("sets_", sets);
  for (std::size_t tier = 0; tier < std::min(sets.size(), stored.tiers_.size()); ++tier) {
    for (const std::set<std::string>& set : sets[tier]) {
      if (!stored.number_of({stored.tiers_[tier], set}, all_tiers))
        serializer.fail("too many sets of capabilities");
    }
  }
}

NEXA_STORED(daemon::FollowedTiers, changes, table, trusted);
NEXA_STORED(daemon::TokenRecord, user, scope, hash, label, expires, by, created, revoked,
            is_session, parent, is_suspended);

// --- checks

NEXA_STORED(JobSlurmWishes, account, qos, reservation, licenses, partition, constraint, exclude,
            nodelist, request);
NEXA_STORED(protocol::FileMark, name, modified_ns, content);
NEXA_STORED(protocol::UsedFiles, read, written);
NEXA_STORED(protocol::ObservedJob, token, slurm_job, array_job, array_task, array_size, restart,
            uid, user, name, program, family, share_ppm, nodes, wishes, mail_user, ended, ran,
            has_steps, asks_slurm, obstacle, reason, trace, exit_status, files);
NEXA_STORED(protocol::CheckReport, finding, may_retry, reason, result, ran, claims, notes, files);
NEXA_STORED(daemon::CheckReplica, number, attempt, is_on_own_nodes, since, nodes, report);
NEXA_STORED(daemon::CheckRepeat, of, token, nodes, by, inherited, outcome, is_right);
NEXA_STORED(daemon::CheckRecord, id, job, nodes, observed, decided, outcome, obstacle, reason,
            replicas, wanted, is_reserve, deadline, repeat);
NEXA_STORED(daemon::CheckTally, outcomes, obstacles, confirmed_time, spent_time);
NEXA_STORED(daemon::CheckState, records_, tokens_, deadlines_, samples_, history_, total_, by_node_,
            by_program_, count_, claims_);

// --- billing

NEXA_STORED_BY_HAND(daemon::Treasury) {
  NEXA_STORE_ALL_BUT((ledger_, bank_), mint_, welcomed_, moves_);
}
NEXA_STORED(daemon::BilledAccount, slurm_account, debt, users, restriction, previous_limit);
NEXA_STORED(daemon::BillingState, since, until, booked, accounts);

// --- nexad itself

NEXA_STORED(daemon::Calendar::Period, since, offset);
NEXA_STORED(daemon::Calendar::Gap, before, length);
NEXA_STORED(daemon::Calendar, periods_, gaps_, confirmed_offset_, doubted_since_, corrections_);
NEXA_STORED(daemon::Outages, shortage, shortage_since, last_end, next_late, upgraded);
NEXA_STORED(daemon::AnsweredCalls::Record, key, request, time, answer);
NEXA_STORED(daemon::AnsweredCalls::OfUser, calls, bytes);
NEXA_STORED(daemon::AnsweredCalls, users_);

// --- the whole

NEXA_STORED(formats::ClusterText, file, policy, catalog);

NEXA_STORED_BY_HAND(daemon::Cluster) {
  // The other parts are created from these.
  NEXA_STORE_MEMBERS(setup_text_, secret_, rules_, tiers_);
  if (serializer.is_reading() && serializer.is_good()) {
    const auto created = stored.create_parts_from_text();
    if (!created) serializer.fail(created.error().message, ErrorCode::unsupported);
  }
  if (!serializer.is_good()) return;

  NEXA_STORE_ALL_BUT(
      (setup_text_, secret_, rules_, tiers_, setup_, former_keys_, bank_, notes_, coordinator_,
       paymaster_, stored_, effects_, purges_, refused_, treasury_, tokens_, job_ids_, held_),
      entries_, ledger_, price_, reward_, nodes_, owners_, sites_, racks_, host_classes_,
      gpu_types_, users_, jobs_, vesting_, batch_jobs_, deadlines_, disputes_, controls_, epoch_,
      stakings_, next_epoch_, time_, decisions_, newly_decided_, first_isolation_, billing_,
      changing_agents_, purge_count_, checks_, arrays_, rates_, handovers_, calendar_, outages_,
      answered_calls_, pager_, followed_);
  // Released snapshots have the members of these four among the cluster's own.
  Stored<daemon::Treasury>::fields(serializer, stored.treasury_);
  Stored<daemon::HeldJobs>::fields(serializer, stored.held_);
  serializer.field("tokens_", stored.tokens_.by_id);
  serializer.field("last_job_", stored.job_ids_.last);
  serializer.field("job_gaps", stored.job_ids_.gaps);
  serializer.field("expired_jobs", stored.job_ids_.expired);
  serializer.field("notes", *stored.notes_);
  serializer.field("coordinator", *stored.coordinator_);
  serializer.field("paymaster", *stored.paymaster_);

  std::vector<std::pair<std::string, std::string>> keys;
  for (const auto& [node, key] : stored.former_keys_) keys.emplace_back(node, key.to_text());
  serializer.field("former_keys", keys);
  if (!serializer.is_reading()) return;
  for (const auto& [node, text] : keys) {
    const auto key = base::NoteKey::parse(text);
    if (!key) return serializer.fail(key.error().message);
    stored.former_keys_.emplace(node, *key);
  }
}

}  // namespace nexa::core

namespace nexa::daemon {

std::string Cluster::save() const {
  return core::Serializer::write(*this);
}

core::Result<std::unique_ptr<Cluster>> Cluster::restore(std::string_view bytes,
                                                        ledger::Journal* journal,
                                                        JobHistory* history) {
  std::unique_ptr<Cluster> cluster(new Cluster({}, journal, history));
  if (auto done = core::Serializer::read(bytes, *cluster); !done) return done.error();
  return cluster;
}

}  // namespace nexa::daemon
