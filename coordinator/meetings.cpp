#include "coordinator/meetings.hpp"

#include <algorithm>

namespace nexa::coordinator {
namespace {

constexpr std::size_t counted_partners = 16;
constexpr std::uint64_t remembered_meetings = 512;  ///< per owner, on average
/// Owners are paired at `least + factor × expected` meetings. By chance, that has a probability
/// below 10^-6 for any expected number.
constexpr std::uint64_t least_paired_meetings = 8;
constexpr std::uint64_t paired_factor = 3;

}  // namespace

void Meetings::note(core::OwnerId one, core::OwnerId other) {
  if (one == other) return;
  count(one, other);
  count(other, one);
  if (total_ > remembered_meetings * owners_.size()) halve();
}

void Meetings::count(core::OwnerId owner, core::OwnerId partner) {
  if (owner.value >= owners_.size()) owners_.resize(owner.value + std::size_t{1});
  Record& record = owners_[owner.value];
  ++record.meetings;
  ++total_;
  std::vector<Partner>& partners = record.partners;
  const auto known = std::find_if(partners.begin(), partners.end(),
                                  [partner](const Partner& one) { return one.owner == partner; });
  if (known != partners.end()) {
    ++known->meetings;
  } else if (partners.size() < counted_partners) {
    partners.push_back({partner, 1});
  } else {
    for (Partner& one : partners) --one.meetings;
    std::erase_if(partners, [](const Partner& one) { return one.meetings == 0; });
  }
}

void Meetings::halve() {
  total_ = 0;
  for (Record& record : owners_) {
    record.meetings /= 2;
    total_ += record.meetings;
    for (Partner& partner : record.partners) partner.meetings /= 2;
    std::erase_if(record.partners, [](const Partner& one) { return one.meetings == 0; });
  }
}

void Meetings::list_paired(core::OwnerId owner, std::vector<core::FaultDomain>& domains) const {
  if (owner.value >= owners_.size()) return;
  const std::uint64_t own = owners_[owner.value].meetings;
  if (own < least_paired_meetings) return;
  for (const Partner& partner : owners_[owner.value].partners) {
    if (partner.meetings < least_paired_meetings) continue;
    const std::uint64_t theirs = owners_[partner.owner.value].meetings;
    // By chance they would meet own × theirs / others times.
    const std::uint64_t others = total_ - std::max(own, theirs);
    if ((partner.meetings - least_paired_meetings) * others >= paired_factor * own * theirs) {
      domains.push_back(core::FaultDomain::of(partner.owner));
    }
  }
}

}  // namespace nexa::coordinator
