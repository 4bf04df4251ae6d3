// A whole host class may be wrong in the same way, and then its nodes agree with each other:
// samples of its results are computed by another class.
#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

constexpr std::uint32_t half_ppm = 500'000;

HostClassRecord& record_of(std::vector<HostClassRecord>& records, core::HostClassId id) {
  if (id.value >= records.size()) records.resize(id.value + std::size_t{1});
  return records[id.value];
}

}  // namespace

Threshold ValidatorState::cross_class_share(core::HostClassId host_class) const {
  if (host_class.value >= host_classes.size()) return threshold_of_ppm(config.cross_class_ppm);
  const HostClassRecord& record = host_classes[host_class.value];
  if (record.suspected) return every_draw;
  return threshold_of_ppm(config.cross_class_ppm * (1 + 10ULL * record.mismatches));
}

Threshold ValidatorState::cross_class_chance(JobRecord& job, const Ruling& ruling,
                                             const Case& results) {
  if (!has_class_rules(job))
    return job.host_class.value == 0 ? 0 : cross_class_share(job.host_class);
  if (!pairing.is_paired(job) || pairing.diverges(job) || config.cross_class_ppm == 0) return 0;
  const std::size_t canonical = results.votes[ruling.canonical].entry;
  job.host_class = class_of(job.replicas[canonical]);
  if (!pairing.has_unlike_node(job, false) || differences.checks_itself(job, job.host_class))
    return 0;
  const Threshold usual = cross_class_share(job.host_class);
  // A single result is audited by any class.
  if (ruling.rule == Rule::earned) return job.asks_for_class() ? usual : 0;
  if (rounding.has_support_within_rounding(job, canonical)) return 0;
  for (std::size_t i = 0; i < results.votes.size(); ++i) {
    if ((ruling.members >> i & 1) == 0) continue;
    const ReplicaRecord& member = job.replicas[results.votes[i].entry];
    if (!classes.are_alike(class_of(member), job.host_class, job.pairing)) return 0;
    if (member.trusted || nodes.node(member.node).is_of_site) return usual;
  }
  // A small class may consist of accomplices. It meets an outsider as often as without classes.
  const std::uint32_t share = classes.share_ppm(job.host_class, job.pairing);
  return share >= half_ppm ? usual : std::max(usual, threshold_of_ppm(1'000'000 - share));
}

void ValidatorState::note_divergence(const JobRecord& job, core::HostClassId outvoted) {
  // Otherwise a few liars could end the checks of a family by other classes.
  if (classes.share_ppm(outvoted, job.pairing) < half_ppm / 2) return;
  ClassEvidence& known = families.family(job.submitter, job.program, now).classes;
  if (++known.divergences != ClassEvidence::divergences_needed) return;
  HostClassRecord& record = record_of(host_classes, outvoted);
  record.mismatches -= std::min(record.mismatches, known.divergences);
  record.suspected = record.suspected && record.mismatches >= config.class_mismatches;
}

core::HostClassId ValidatorState::class_to_avoid() {
  const auto worst = std::max_element(host_classes.begin(), host_classes.end(),
                                      [](const HostClassRecord& a, const HostClassRecord& b) {
                                        return std::pair(a.suspected, a.mismatches) <
                                               std::pair(b.suspected, b.mismatches);
                                      });
  if (worst == host_classes.end() || !worst->suspected) return {};
  // Some jobs still go there, and all of them are checked: so the class can be found to be well.
  suspect_tokens += config.suspected_share_ppm;
  if (suspect_tokens >= 1'000'000) {
    suspect_tokens -= 1'000'000;
    return {};
  }
  return core::HostClassId{static_cast<std::uint16_t>(worst - host_classes.begin())};
}

void ValidatorState::note_sample(JobRecord& job, bool same) {
  HostClassRecord& record = record_of(host_classes, job.host_class);
  job.cross_counted = true;
  job.cross_mismatch = !same;
  ++record.samples;
  record.evidence.add(same, config.forget_permille);
  if (!same) return;
  ++record.clean_run;
  if (record.clean_run < config.class_clean_samples) return;
  record.suspected = false;
  record.mismatches = 0;
}

void ValidatorState::suspect_class(JobRecord& job) {
  if (job.cross_suspected) return;
  job.cross_suspected = true;
  HostClassRecord& record = record_of(host_classes, job.host_class);
  ++record.mismatches;
  record.clean_run = 0;
  // Without a host class rule a mismatch only raises the share of checks. Liars could otherwise
  // take all work from a class by joining it.
  record.suspected =
      record.suspected || (job.asks_for_class() && record.mismatches >= config.class_mismatches);
  building.emplace_back(ClassSuspected{.host_class = job.host_class,
                                       .job = job.id,
                                       .mismatches = record.mismatches,
                                       .samples = record.samples});
}

bool ValidatorState::cross_class_wants_more(JobSlot slot, const Ruling& ruling,
                                            const Case& results) {
  JobRecord& job = jobs[slot];
  if (!job.cross_checked) return false;
  const std::size_t canonical = results.votes[ruling.canonical].entry;
  for (std::size_t i = 0; i < job.replicas.size() && !job.cross_counted; ++i) {
    const ReplicaRecord& replica = job.replicas[i];
    if (replica.purpose != Purpose::cross_class || replica.is_repeat()) continue;
    if (!replica.ended) return true;
    if (!replica.has_result || is_unjudged(job, i, canonical)) return false;
    note_sample(job, rounding.close(job, i, canonical));
  }
  if (!job.cross_mismatch) return false;
  if (has_class_rules(job) && rounding.is_confirmed_by_unlike(job, canonical)) return false;
  if (distinct_domains(results.votes, ruling.members) < 2) {
    // Is it this node, or its class? Another node of the class tells.
    job.replicated = true;
    send(slot, Purpose::quorum);
    return true;
  }
  if (has_arbiter(job)) {
    send(slot, Purpose::arbitration);
    return true;
  }
  if (has_class_rules(job) && !job.asks_for_class()) return wants_second_opinion(slot);
  suspect_class(job);
  if (has_class_rules(job)) note_divergence(job, job.host_class);
  return false;
}

bool ValidatorState::wants_second_opinion(JobSlot slot) {
  JobRecord& job = jobs[slot];
  std::size_t asked = 0;
  core::ShortList<std::size_t, 2> outsiders;
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    if (job.replicas[i].purpose != Purpose::cross_class || job.replicas[i].is_repeat()) continue;
    if (!job.replicas[i].ended) return true;
    ++asked;
    if (job.replicas[i].has_result) outsiders.push_back(i);
  }
  if (asked == 1) {
    send(slot, Purpose::cross_class);
    return true;
  }
  const bool agree = outsiders.size() == 2 && rounding.close(job, outsiders[0], outsiders[1]);
  if (agree) suspect_class(job);
  // Outside of the largest class there may be only accomplices; inside of a small one too.
  if (classes.share_ppm(job.host_class, job.pairing) >= half_ppm) return false;
  if (!agree) {
    fail(slot, Outcome::failed, FailedBecause::no_agreement);
    return true;
  }
  for (ReplicaRecord& replica : job.replicas) {
    if (!replica.votes || !replica.placed) continue;
    replica.class_is_exhausted = true;
    replica.set_aside(Aside::vote);
  }
  for (const std::size_t outsider : outsiders) job.replicas[outsider].votes = true;
  job.cross_mismatch = false;
  mark_dirty(slot);
  return true;
}

}  // namespace nexa::validator
