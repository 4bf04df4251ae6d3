// What the results of a job say about its family: whether it is nondeterministic, or crashes.
#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

/// So many jobs in a row without a mismatch end a label, and outweigh the mismatches before them.
constexpr std::uint32_t agreements_to_end_label = 100;
/// Two disjoint pairs.
constexpr std::size_t results_that_show_nondeterminism = 4;

bool are_disjoint(const Mismatch& a, const Mismatch& b) {
  return a.first != b.first && a.first != b.second && a.second != b.first && a.second != b.second;
}

bool is_unanimous(const Case& results) {
  return results.votes.empty() || results.equality.is_unanimous();
}

}  // namespace

bool no_two_agree(const Case& results) {
  for (std::size_t i = 0; i < results.votes.size(); ++i) {
    if ((results.equality.row(i) & ~mask_of(i)) != 0) return false;
  }
  return results.votes.size() >= 2;
}

bool ValidatorState::attributes(const JobRecord& job) const {
  return config.features().attributes_faults() && policy_of(job.rules.policy).convicts();
}

bool ValidatorState::is_labelled(const JobRecord& job) const {
  const Family* const family = families.find(job.submitter, job.program);
  return family != nullptr && family->is_nondeterministic(now);
}

bool ValidatorState::is_otherwise_clean(std::uint32_t number, core::UserId submitter,
                                        ProgramId program) const {
  const MachineRecord& machine = nodes.machines()[number];
  const Suspicion& suspicion = machine.suspicion;
  if (machine.expelled || suspicion.fault.evidence != Evidence::none) return false;
  int elsewhere = 0;
  const Loss* other = nullptr;
  for (const Loss& loss : suspicion.losses) {
    if (loss.evidence != Evidence::outvoted) continue;
    if (loss.submitter == submitter && loss.program == program) continue;
    const bool is_repeated =
        other != nullptr && loss.submitter == other->submitter && loss.program == other->program;
    if (!is_repeated || !config.features().guards_labels()) ++elsewhere;
    other = &loss;
  }
  // Any node may once have lost a vote on a job that prints the date.
  return elsewhere < (suspicion.suspect ? 1 : 2);
}

bool ValidatorState::is_excused(const JobRecord& job, const ReplicaRecord& replica) const {
  return attributes(job) && is_labelled(job) &&
         is_otherwise_clean(nodes.node(replica.node).machine, job.submitter, job.program);
}

bool ValidatorState::earns_label(const Family& family, core::UserId submitter,
                                 ProgramId program) const {
  std::vector<Mismatch> clean;
  for (const Mismatch& mismatch : family.mismatches) {
    if (later(mismatch.time, config.nondeterministic_for) <= now) continue;
    if (mismatch.trusted) return true;
    if (config.features().guards_labels() &&
        (mismatch.first_lost || family.has_record_of_agreement()))
      continue;
    // An outvoted node counts only after it has passed its control jobs, or two liars would
    // shield each other.
    if (mismatch.first_lost && nodes.machines()[mismatch.first].suspicion.suspect) continue;
    if (!is_otherwise_clean(mismatch.first, submitter, program) ||
        !is_otherwise_clean(mismatch.second, submitter, program)) {
      continue;
    }
    for (const Mismatch& other : clean) {
      if (are_disjoint(mismatch, other)) return true;
    }
    clean.push_back(mismatch);
  }
  return config.features().guards_labels() && (most_nodes_have_lost(family, submitter, program) ||
                                               loses_more_than_others(family, submitter, program));
}

void ValidatorState::label_if_earned(core::UserId submitter, ProgramId program, core::JobId job) {
  Family& family = families.family(submitter, program, now);
  if (!earns_label(family, submitter, program)) return;
  const bool is_new = !family.is_nondeterministic(now);
  family.nondeterministic_until = later(now, config.nondeterministic_for);
  if (!is_new) return;
  building.emplace_back(FamilyLabelled{job, submitter, family.nondeterministic_until});
  for (const std::uint32_t loser : losers.all()) {
    MachineRecord& machine = nodes.machine(loser);
    const auto dropped = std::erase_if(machine.suspicion.losses, [&](const Loss& loss) {
      return loss.submitter == submitter && loss.program == program;
    });
    if (dropped > 0) review(machine);
    if (machine.suspicion.losses.empty()) losers.erase(loser);
  }
}

void ValidatorState::retract_mismatches_of(std::uint32_t machine) {
  for (auto& [submitter, record] : families.submitters()) {
    for (auto& [program, family] : record.families) {
      const auto dropped = std::erase_if(family.mismatches, [machine](const Mismatch& mismatch) {
        return mismatch.first == machine || mismatch.second == machine;
      });
      if (dropped > 0 && !earns_label(family, submitter, program)) {
        family.nondeterministic_until = {};
      }
    }
  }
}

void ValidatorState::note_mismatches(const JobRecord& job, const Case& results, bool is_decided) {
  bool noted = false;
  // A trusted node errs too, now and then, so one accepted job on which they differ is no proof.
  const bool may_excuse = is_decided && config.features().guards_labels() &&
                          !families.family(job.submitter, job.program, now).arbiters_differed;
  for (std::size_t b = 1; b < results.votes.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) {
      const bool trusted = a >= results.voting;
      if (results.equality.equal(a, b) || (is_decided && !trusted)) continue;
      const NodeSlot first = job.replicas[results.votes[a].entry].node;
      const NodeSlot second = job.replicas[results.votes[b].entry].node;
      Family& family = families.family(job.submitter, job.program, now);
      if (may_excuse) {
        family.arbiters_differed = true;
        family.arbiters_agreed = 0;
      } else {
        family.note({.first = nodes.node(first).machine,
                     .second = nodes.node(second).machine,
                     .first_lost = false,
                     .trusted = trusted,
                     .time = now});
      }
      noted = true;
      // No third opinion says which of the two is to blame, and either may be broken.
      if (trusted || (results.votes.size() == 2 && !is_labelled(job))) {
        screen(nodes.machine_of(first), job.submitter);
        screen(nodes.machine_of(second), job.submitter);
      }
    }
  }
  if (noted) label_if_earned(job.submitter, job.program, job.id);
}

void ValidatorState::note_quorum(const JobRecord& job, const Case& results) {
  if (results.votes.size() < 2) return;
  Family& family = families.family(job.submitter, job.program, now);
  ++family.agreed;
  if (!is_unanimous(results)) {
    family.agreed_run = 0;
    if (config.features().guards_labels() && results.votes.size() == results.voting + 2)
      ++family.arbiters_agreed;
    return note_mismatches(job, results, true);
  }
  if (++family.agreed_run < agreements_to_end_label) return;
  family.nondeterministic_until = {};
  family.mismatches.clear();
  family.arbiters_differed = false;
}

bool ValidatorState::shows_nondeterminism(const JobRecord& job, const Case& results) const {
  if (!no_two_agree(results)) return false;
  const Family* const family = families.find(job.submitter, job.program);
  if (family != nullptr && family->is_nondeterministic(now) && family->disagreed > family->agreed) {
    return true;
  }
  // Here several wrong results at once are the better explanation.
  if (family != nullptr && family->has_record_of_agreement()) return false;
  std::size_t clean = 0;
  for (const Vote& vote : results.votes) {
    const std::uint32_t machine = nodes.node(job.replicas[vote.entry].node).machine;
    if (is_otherwise_clean(machine, job.submitter, job.program)) ++clean;
  }
  return clean >= results_that_show_nondeterminism;
}

bool ValidatorState::fails_alike(const JobRecord& job) const {
  if (job.errors < config.poison_alike) return false;
  // A node that fails control jobs says nothing about a job.
  const auto counts = [this](const ReplicaRecord& replica) {
    if (replica.state != ReplicaState::error || replica.symptom == 0) return false;
    const Suspicion& suspicion = nodes.machine_of(replica.node).suspicion;
    return suspicion.control_errors == 0 && !suspicion.spared;
  };
  return std::any_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& one) {
    return counts(one) &&
           std::count_if(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& other) {
             return counts(other) && other.symptom == one.symptom;
           }) >= config.poison_alike;
  });
}

FailedBecause ValidatorState::note_failure(const JobRecord& job, FailedBecause why) {
  if (why == FailedBecause::poison || why == FailedBecause::too_many_errors) {
    if (job.error_nodes.size() >= 2) {
      families.family(job.submitter, job.program, now).crashes_until =
          later(now, config.nondeterministic_for);
    }
    return why;
  }
  const Case results = gather(job, true);
  if (is_unanimous(results)) return why;
  const bool all_differ = no_two_agree(results);
  if (all_differ) ++families.family(job.submitter, job.program, now).disagreed;
  note_mismatches(job, results, false);
  if (all_differ) return FailedBecause::nondeterministic;
  return why == FailedBecause::unplaceable ? FailedBecause::no_agreement : why;
}

}  // namespace nexa::validator
