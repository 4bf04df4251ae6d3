#include "validator/family_book.hpp"

#include <algorithm>

namespace nexa::validator {
namespace {

constexpr std::size_t most_families = 256;
constexpr std::size_t most_mismatches = 16;
constexpr std::uint64_t ppm_per_replica = 1'000'000;

}  // namespace

void ClassEvidence::pair_by(HostClassRule level, core::JobId job, core::Time now,
                            core::Duration memory) {
  if (paired_until <= now) {
    pairing = HostClassRule::none;
    is_far = false;
    left_out.clear();
  }
  pairing = std::max(pairing, level);
  paired_until = later(now, memory);
  learned_from = job;
}

void Family::note(const Mismatch& mismatch) {
  agreed_run = 0;
  if (mismatch.first == mismatch.second) return;
  std::erase_if(mismatches, [&mismatch](const Mismatch& old) {
    return std::minmax(old.first, old.second) == std::minmax(mismatch.first, mismatch.second);
  });
  if (mismatches.size() == most_mismatches) mismatches.erase(mismatches.begin());
  mismatches.push_back(mismatch);
}

LabelledTally* Family::tally_of(std::uint32_t machine) {
  const auto found = std::find_if(tallies.begin(), tallies.end(),
                                  [machine](const auto& one) { return one.machine == machine; });
  return found == tallies.end() ? nullptr : &*found;
}

void FamilyBook::job_submitted(core::UserId submitter, core::Time now) {
  SubmitterRecord& record = submitters_[submitter];
  record.last_seen = now;
  record.spent_ppm -= std::min<std::uint64_t>(record.spent_ppm, config_.check_share_ppm);
}

Family& FamilyBook::family(core::UserId submitter, ProgramId program, core::Time now) {
  SubmitterRecord& record = submitters_[submitter];
  record.last_seen = now;
  std::map<ProgramId, Family>& families = record.families;
  if (families.size() >= most_families && !families.contains(program)) {
    families.erase(std::min_element(
        families.begin(), families.end(),
        [](const auto& a, const auto& b) { return a.second.last_seen < b.second.last_seen; }));
  }
  Family& found = families[program];
  found.last_seen = now;
  return found;
}

const SubmitterRecord* FamilyBook::find(core::UserId submitter) const {
  const auto found = submitters_.find(submitter);
  return found == submitters_.end() ? nullptr : &found->second;
}

const Family* FamilyBook::find(core::UserId submitter, ProgramId program) const {
  const SubmitterRecord* const record = find(submitter);
  if (record == nullptr) return nullptr;
  const auto found = record->families.find(program);
  return found == record->families.end() ? nullptr : &found->second;
}

std::uint32_t FamilyBook::budget_of(core::UserId submitter) const {
  const SubmitterRecord* const record = find(submitter);
  const std::uint64_t whole = config_.check_budget * ppm_per_replica;
  const std::uint64_t spent = record == nullptr ? 0 : std::min(record->spent_ppm, whole);
  return static_cast<std::uint32_t>((whole - spent) / ppm_per_replica);
}

void FamilyBook::charge(core::UserId submitter, std::uint32_t replicas) {
  submitters_[submitter].spent_ppm += replicas * ppm_per_replica;
}

void FamilyBook::refund(core::UserId submitter, std::uint32_t replicas) {
  const auto found = submitters_.find(submitter);
  if (found == submitters_.end()) return;
  std::uint64_t& spent = found->second.spent_ppm;
  spent -= std::min(spent, replicas * ppm_per_replica);
}

void FamilyBook::set_kept_off(core::UserId submitter, std::uint32_t machine, bool kept_off) {
  std::vector<std::uint32_t>& machines = submitters_[submitter].kept_off;
  std::erase(machines, machine);
  if (kept_off) machines.push_back(machine);
}

void FamilyBook::forget_idle(core::Time now) {
  const auto is_idle = [&](core::Time seen) { return later(seen, config_.evidence_memory) <= now; };
  for (auto& [submitter, record] : submitters_) {
    std::erase_if(record.families, [&](const auto& entry) {
      return is_idle(entry.second.last_seen) && !entry.second.is_nondeterministic(now);
    });
  }
  std::erase_if(submitters_, [&](const auto& entry) {
    const SubmitterRecord& record = entry.second;
    return is_idle(record.last_seen) && record.families.empty() && record.kept_off.empty();
  });
}

}  // namespace nexa::validator
