// Lost votes and the nondeterministic label, under the rule set `lottery`. A few bad nodes and a
// job that varies both lose votes. They differ in how the losses are spread.

#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

/// A family is tested at each of its losses, so chance must be small.
constexpr double family_significance = 1e-7;
/// Being kept off a family is no penalty, so less evidence is enough.
constexpr double node_significance = 1e-4;
constexpr std::size_t least_spread_losers = 3;
constexpr std::size_t most_labelled_tallies = 64;

/// An upper bound of P(X >= k) for a binomial variable: C(n, k) p^k.
double binomial_tail_bound(std::uint64_t n, std::uint64_t k, double p) {
  double bound = 1;
  for (std::uint64_t i = 0; i < k; ++i) {
    bound *= p * static_cast<double>(n - i) / static_cast<double>(i + 1);
  }
  return bound;
}

}  // namespace

bool ValidatorState::is_cleared_loser(std::uint32_t machine, core::UserId submitter,
                                      ProgramId program) const {
  return !nodes.machines()[machine].suspicion.suspect &&
         is_otherwise_clean(machine, submitter, program);
}

bool ValidatorState::most_nodes_have_lost(const Family& family, core::UserId submitter,
                                          ProgramId program) const {
  const std::uint64_t known = std::uint64_t{nodes.counts().newcomers} + nodes.counts().established;
  if (2 * family.lost + nodes.paused_nodes() <= known) return false;
  const auto has_lost = [&](std::uint32_t machine) {
    const std::vector<Loss>& losses = nodes.machines()[machine].suspicion.losses;
    return std::any_of(losses.begin(), losses.end(),
                       [&](const Loss& loss) {
                         return loss.evidence == Evidence::outvoted &&
                                loss.submitter == submitter && loss.program == program;
                       }) &&
           is_cleared_loser(machine, submitter, program);
  };
  std::size_t all = 0;
  std::size_t count = 0;
  for (const NodeRecord& node : nodes.nodes()) {
    if (node.trusted || node.paused || nodes.machines()[node.machine].expelled) continue;
    ++all;
    if (has_lost(node.machine)) ++count;
  }
  return count >= least_spread_losers && 2 * count > all;
}

bool ValidatorState::loses_more_than_others(const Family& family, core::UserId submitter,
                                            ProgramId program) const {
  const VoteCounts& all = families.votes();
  std::uint64_t own = 0;
  for (auto one = family.mismatches.rbegin(); one != family.mismatches.rend(); ++one) {
    if (!one->first_lost || later(one->time, config.nondeterministic_for) <= now ||
        !is_cleared_loser(one->first, submitter, program)) {
      continue;
    }
    const std::uint64_t compared = all.compared - one->all_before.compared;
    const std::uint64_t lost = all.lost - one->all_before.lost;
    if (++own < least_spread_losers || own > lost) continue;
    // Bad nodes spoil all families alike, so this is the chance that a loss falls to this one.
    const double share =
        static_cast<double>(family.compared - one->compared_before) / static_cast<double>(compared);
    if (binomial_tail_bound(lost, own, std::min(share, 1.0)) < family_significance) return true;
  }
  return false;
}

void ValidatorState::note_lost_vote(const JobRecord& job, std::uint32_t loser) {
  Family& family = families.family(job.submitter, job.program, now);
  const std::uint64_t compared_before = family.compared++;
  ++family.lost;
  // Audits look at one node, so their losses say nothing of how losses are spread. All of them fail
  // for a job that prints the date.
  if (config.features().guards_labels() && job.audited) return;
  VoteCounts& all = families.votes();
  if (config.features().guards_labels()) {
    std::erase_if(family.mismatches,
                  [loser](const Mismatch& old) { return old.first_lost && old.first == loser; });
  }
  family.note({.first = loser,
               .second = nodes.node(job.replicas[job.canonical.value - 1].node).machine,
               .first_lost = true,
               .trusted = false,
               .time = now,
               .compared_before = compared_before,
               .all_before = all});
  if (config.features().guards_labels()) all = {all.compared + 1, all.lost + 1};
}

void ValidatorState::count_labelled_loss(const JobRecord& job, std::size_t index, NodeSlot node) {
  if (!config.features().guards_labels()) return;
  Family& family = families.family(job.submitter, job.program, now);
  const std::uint32_t number = nodes.node(node).machine;
  LabelledTally* tally = family.tally_of(number);
  if (tally == nullptr) {
    std::vector<LabelledTally>& tallies = family.tallies;
    if (tallies.size() == most_labelled_tallies) {
      tallies.erase(std::min_element(tallies.begin(), tallies.end(),
                                     [](const auto& a, const auto& b) { return a.lost < b.lost; }));
    }
    tally = &tallies.emplace_back(LabelledTally{.machine = number});
  }
  ++family.compared;
  ++family.lost;
  ++tally->compared;
  if (++tally->lost < config.keep_off_after || tally->is_kept_off) return;
  const double usual = static_cast<double>(family.lost - tally->lost + 1) /
                       static_cast<double>(family.compared - tally->compared + 2);
  // A tally begins with a loss, which is therefore no evidence.
  if (binomial_tail_bound(tally->compared - 1, tally->lost - 1, usual) >= node_significance) return;
  tally->is_kept_off = true;
  const Loss loss{Evidence::outvoted, job.id, replica_id(index), job.submitter, job.program, now};
  nodes.machine(number).suspicion.kept_off_families.push_back(loss);
  assess(node, NodeStatus::kept_off, loss);
}

void ValidatorState::readmit_to_families(std::uint32_t machine, core::Duration older_than) {
  std::erase_if(nodes.machine(machine).suspicion.kept_off_families, [&](const Loss& loss) {
    if (later(loss.time, older_than) > now) return false;
    if (families.find(loss.submitter, loss.program) != nullptr) {
      std::erase_if(families.family(loss.submitter, loss.program, now).tallies,
                    [machine](const LabelledTally& tally) { return tally.machine == machine; });
    }
    return true;
  });
}

}  // namespace nexa::validator
