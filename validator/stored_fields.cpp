// What a snapshot holds of a validator.

#include "validator/stored_fields.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "validator/state.hpp"

namespace nexa::core {

NEXA_STORED(validator::Quarantine, node, until, why);
NEXA_STORED(validator::ReplicaVerdict, replica, state, ground, against, class_number, domain,
            weight, trusted);
NEXA_STORED(validator::ClassNote, pairing, learned_from, diverges, is_contradicted, skipped);

NEXA_STORED_BY_HAND(validator::Lottery) {
  NEXA_STORE_ALL_BUT((secret_, sha256_, seed_, key_, placement_key_), epoch_);
  if (!serializer.is_reading() || stored.epoch_ == 0) return;
  --stored.epoch_;
  stored.next_epoch();
}

// --- jobs

NEXA_STORED(validator::JobHold, pins, vested_early);

namespace {

struct PagedSlot {
  validator::JobSlot slot = 0;
  JobId job;
  std::uint32_t pins = 0;
  std::uint32_t vested_early = 0;
};

}  // namespace

NEXA_STORED(PagedSlot, slot, job, pins, vested_early);

// Jobs keep their slots, by which others refer to them. Free slots are not stored.
NEXA_STORED_BY_HAND(validator::JobBook) {
  NEXA_MEMBERS_ARE(records_, holds_, spare_, by_id_, paged_ids_, page_in_);
  std::map<validator::JobSlot, std::pair<validator::JobRecord, validator::JobHold>> jobs;
  std::vector<PagedSlot> paged;
  for (validator::JobSlot slot = 0; slot < stored.slot_limit(); ++slot) {
    const validator::JobHold hold = stored.hold(slot);
    if (stored.is_paged_out(slot)) {
      paged.push_back({slot, stored.paged_ids_[slot], hold.pins, hold.vested_early});
    } else if (stored[slot].phase != validator::JobPhase::gone) {
      jobs[slot] = {std::move(stored[slot]), hold};  // until the loop below
    }
  }
  serializer.field("jobs", jobs);
  serializer.field("paged", paged);
  if (!serializer.is_reading()) {
    for (auto& [slot, job] : jobs) stored[slot] = std::move(job.first);
    return;
  }
  const std::size_t slots = std::max<std::size_t>(jobs.empty() ? 0 : jobs.rbegin()->first + 1,
                                                  paged.empty() ? 0 : paged.back().slot + 1);
  stored.holds_.resize(slots);
  stored.paged_ids_.resize(slots);
  for (const PagedSlot& one : paged) {
    if (one.slot >= slots) return serializer.fail("the paged jobs are out of order");
    stored.paged_ids_[one.slot] = one.job;
    stored.hold(one.slot) = {one.pins, one.vested_early};
    stored.by_id_.put(one.job.value, one.slot);
  }
  for (auto& [slot, job] : jobs) {
    stored.by_id_.put(job.first.id.value, slot);
    stored.records_.add(slot, std::move(job.first));
    stored.hold(slot) = job.second;
  }
  // The lowest slots are used first, so that the table shrinks after a burst of jobs.
  for (auto slot = static_cast<validator::JobSlot>(slots); slot-- > 0;) {
    if (stored.records_.contains(slot) || stored.paged_ids_[slot] != JobId{}) continue;
    stored.spare_.push_back(slot);
    stored.records_.add(slot);
    stored.records_.pack(slot);
  }
}

// --- fault attribution

NEXA_STORED(validator::VoteCounts, compared, lost);
NEXA_STORED(validator::Mismatch, first, second, first_lost, trusted, time, compared_before,
            all_before);
NEXA_STORED(validator::LabelledTally, machine, compared, lost, is_kept_off);
NEXA_STORED(validator::ClassEvidence::LeftOut, host_class, level);
NEXA_STORED(validator::ClassEvidence, pairing, paired_until, learned_from, have_agreed, divergences,
            is_far, left_out);
NEXA_STORED(validator::Family, last_seen, compared, lost, agreed, disagreed, agreed_run,
            nondeterministic_until, crashes_until, mismatches, tallies, arbiters_agreed,
            arbiters_differed, classes);
NEXA_STORED(validator::SubmitterRecord, last_seen, spent_ppm, kept_off, families);

NEXA_STORED_BY_HAND(validator::FamilyBook) {
  NEXA_STORE_ALL_BUT((config_), submitters_, votes_);
}

NEXA_STORED(validator::Loss, evidence, job, replica, submitter, program, time);
NEXA_STORED(validator::Tally, submitter, program, compared, lost);
NEXA_STORED(validator::Charge, submitter, replicas);
NEXA_STORED(validator::AttributionStanding, suspect, spared, fault, losses, kept_off, controls_owed,
            probation, controls_passed, controls_failed, kept_off_families);

// The members of a derived struct cannot be counted; its size stands in for that.
NEXA_STORED_BY_HAND(validator::Suspicion) {
  static_assert(
      sizeof stored - sizeof(validator::AttributionStanding) == 2 * sizeof(std::vector<int>) + 32,
      "list the new member below");
  Stored<validator::AttributionStanding>::fields(serializer, stored);
  NEXA_STORE_MEMBERS(tallies, charges, control_wanted, control_job, control_errors, control_aborts,
                     next_screening, watched_for);
}

// --- checks

NEXA_STORED(validator::checks::Finding, has_run, matches_job, matches_first, obstacle,
            may_be_harmless, shares_files, is_on_like_node, has_unknown_order, experiment,
            may_be_chance, is_on_first_nodes, is_partial);
NEXA_STORED(validator::checks::FamilyRecord, confirmed_run, has_varied, fruitless_run, last_loser,
            last_seen, clean_run, common_losers);
NEXA_STORED(validator::checks::NodeRecord, recent, watched, wrong_in, wrong_family, wrong_since,
            is_estimated);
NEXA_STORED(validator::evidence::WrongResult, job, family, nodes, time, reproduced_on);
NEXA_STORED(validator::evidence::RecordFinding, standing, score_tenths, text, since);
NEXA_STORED(validator::evidence::NodeEstimate, wrong_score, record_score, wrong_jobs, wrong_since,
            is_suspect);
NEXA_STORED(validator::evidence::NodeEstimates, wrong_, findings_, estimates_);
NEXA_STORED(validator::checks::CheckHistory, nodes_, families_, fruitless_runs_, recent_,
            estimates_, has_estimates_);
NEXA_STORED(validator::checks::ArraySample, share_ppm_, size_, tasks_, drawn_, drawn_on_, unchosen_,
            waiting_, doubted_);

// --- nodes

NEXA_STORED(validator::BetaEvidence, good, bad);
NEXA_STORED(validator::Earned, job_class, checked);
NEXA_STORED(validator::Run, length, level, total);
NEXA_STORED(validator::Strike, kind, job, replica, against, time, at_result);
NEXA_STORED(validator::LeanTest, count_, sum_, squares_, leans_, lately_, oldest_);
NEXA_STORED(validator::VestEntry, job, replica, since);
NEXA_STORED(validator::ActiveEntry, job, replica);

NEXA_STORED_BY_HAND(validator::VestingWindow) {
  std::vector<validator::VestEntry> entries = stored.entries();
  serializer.field("entries", entries);
  if (!serializer.is_reading()) return;
  for (const validator::VestEntry entry : entries) stored.push(entry, entries.size());
}

NEXA_STORED(validator::NodeRecord, id, owner, site, rack, host_class, machine, trusted, present,
            paused, tier, is_of_site);
NEXA_STORED(validator::MachineRecord, id, owner, nodes, trusted, bucket, earned, earned_total,
            earned_needed, owner_history, evidence, valid, invalid, inconclusive, judged, aborted,
            intermittent, errors, wrong, late, strikes, soft_strikes, inherited, expelled,
            quarantined_until, quarantined_for, capped, in_flight, boinc_consecutive_valid,
            poco_score, lean, window, active, suspicion, next_rerun, next_class_finding);
NEXA_STORED(validator::OwnerRecord, expelled, admissions, next_admission);
NEXA_STORED(validator::NodeCounts, newcomers, established, trusted);
NEXA_STORED(validator::CrowdBlame::Member, right, wrong_alone, wrong_crowds, suspicion_ppm,
            blame_ppm);

NEXA_STORED_BY_HAND(validator::CrowdBlame) {
  NEXA_STORE_ALL_BUT((touched_), members_, crowds_);
}

NEXA_STORED_BY_HAND(validator::NodeBook) {
  NEXA_STORE_ALL_BUT((config_, out_, by_id_, setbacks_, breaker_closed_until_, struck_, paused_),
                     crowds_, nodes_, machines_, by_fingerprint_, owners_, releases_, counts_,
                     most_established_);
  if (!serializer.is_reading()) return;
  stored.breaker_closed_until_.clear();
  for (std::uint32_t number = 0; number < stored.machines_.size(); ++number) {
    const validator::MachineRecord& machine = stored.machines_[number];
    if (!machine.strikes.empty()) stored.struck_.insert(number, machine.owner);
  }
  for (validator::NodeSlot slot = 0; slot < stored.nodes_.size(); ++slot) {
    stored.by_id_.put(stored.nodes_[slot].id.value, slot);
    if (stored.nodes_[slot].paused) ++stored.paused_;
  }
}

// --- the whole

NEXA_STORED(validator::HostClassRecord, evidence, samples, mismatches, clean_run, suspected);
NEXA_STORED(validator::ClassBook::Kin, isa, uarch);

NEXA_STORED_BY_HAND(validator::ClassBook) {
  NEXA_STORE_ALL_BUT((members_), kin_, recent_work_, since_halving_);
}

NEXA_STORED_BY_HAND(validator::ValidatorState) {
  NEXA_ASSERT(stored.building.empty(), "all decisions are taken before a snapshot");
  NEXA_STORE_ALL_BUT((config, building, shown, forgotten, batch, fresh_draw, domain_arena,
                      verdict_arena, domain_scratch, other_domain_scratch, verdict_scratch,
                      machine_scratch, losers, pairing, rounding, differences, spot_checks),
                     lottery, nodes, jobs, families, dirty, deadlines, host_classes, now, undecided,
                     suspect_tokens, newcomer_tokens, mean_value, values_seen, epochs_to_end,
                     seed_is_committed, is_reloaded, classes, next_finality);
  for (validator::NodeSlot slot = 0; serializer.is_reading() && slot < stored.nodes.nodes().size();
       ++slot) {
    stored.classes.add(stored.nodes.node(slot).host_class, slot);
  }
  for (std::uint32_t number = 0; number < stored.nodes.machines().size(); ++number) {
    const validator::MachineRecord& machine = stored.nodes.machine(number);
    if (!machine.suspicion.losses.empty()) stored.losers.insert(number, machine.owner);
  }
}

NEXA_STORED_BY_HAND(validator::Validator) {
  NEXA_MEMBERS_ARE(state_);
  Stored<validator::ValidatorState>::fields(serializer, *stored.state_);
}

}  // namespace nexa::core
