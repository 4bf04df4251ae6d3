#include "daemon/state/tier_table.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/suggest.hpp"

namespace nexa::daemon {

using core::Result;
using core::TierId;
using core::TierMask;

TierTable::TierTable(std::vector<std::string> tiers)
    : tiers_(std::move(tiers)),
      sets_per_tier_(core::max_tiers / std::max<unsigned>(1, static_cast<unsigned>(tiers_.size()))),
      sets_(tiers_.size()) {
  NEXA_ASSERT(!tiers_.empty() && tiers_.size() <= core::max_tiers, "a catalogue has some tiers");
}

Result<std::size_t> TierTable::position_of(std::string_view tier) const {
  const auto found = std::find(tiers_.begin(), tiers_.end(), tier);
  if (found != tiers_.end()) return static_cast<std::size_t>(found - tiers_.begin());
  const std::vector<std::string_view> known(tiers_.begin(), tiers_.end());
  return core::make_error(core::ErrorCode::not_found, "unknown tier '" + std::string(tier) + '\'',
                          core::suggestion(tier, known));
}

Result<TierId> TierTable::number_of(std::string_view tier,
                                    const std::vector<std::string>& capabilities) {
  const auto position = position_of(tier);
  if (!position) return position.error();
  const std::set<std::string> wanted(capabilities.begin(), capabilities.end());
  auto& sets = sets_[*position];
  auto found = std::find(sets.begin(), sets.end(), wanted);
  if (found == sets.end()) {
    const unsigned most = sets_per_tier_ - (has_agents_ ? 2 : 0);
    if (sets.size() == most) {
      return core::make_error(core::ErrorCode::limit_exceeded,
                              "nodes of tier '" + std::string(tier) + "' have more than " +
                                  std::to_string(most) + " sets of capabilities",
                              "give similar nodes the same capabilities");
    }
    found = sets.insert(sets.end(), wanted);
  }
  return TierId{static_cast<std::uint8_t>(*position * sets_per_tier_ +
                                          static_cast<std::size_t>(found - sets.begin()))};
}

Result<TierMask> TierTable::numbers_for(std::string_view lowest,
                                        std::string_view capability) const {
  std::size_t from = 0;
  if (!lowest.empty()) {
    const auto position = position_of(lowest);
    if (!position) return position.error();
    from = *position;
  }
  TierMask mask = 0;
  std::set<std::string_view> known;
  for (std::size_t tier = from; tier < tiers_.size(); ++tier) {
    for (std::size_t i = 0; i < sets_[tier].size(); ++i) {
      const std::set<std::string>& set = sets_[tier][i];
      known.insert(set.begin(), set.end());
      if (capability.empty() || set.contains(std::string(capability))) {
        mask |= TierMask{1} << (tier * sets_per_tier_ + i);
      }
    }
  }
  if (mask != 0 || capability.empty()) return mask;
  const std::vector<std::string_view> list(known.begin(), known.end());
  return core::make_error(
      core::ErrorCode::not_found, "no node has the capability '" + std::string(capability) + '\'',
      list.empty() ? "no node has any capabilities" : core::suggestion(capability, list));
}

bool TierTable::has_room_for_agents() const {
  return std::all_of(sets_.begin(), sets_.end(),
                     [&](const auto& sets) { return sets.size() + 2 <= sets_per_tier_; });
}

Result<void> TierTable::admit_agents() {
  has_agents_ = has_room_for_agents();
  if (has_agents_) return {};
  return core::make_error(core::ErrorCode::limit_exceeded,
                          "this cluster cannot take agents: the nodes of a tier have more than " +
                              std::to_string(sets_per_tier_ - 2) + " sets of capabilities");
}

TierId TierTable::agent_number(std::string_view tier, bool runs_containers) const {
  const std::size_t next_tier = (position_of(tier).value() + 1) * sets_per_tier_;
  return TierId{static_cast<std::uint8_t>(next_tier - (runs_containers ? 1 : 2))};
}

TierMask TierTable::agent_numbers() const {
  TierMask mask = 0;
  if (!has_room_for_agents()) return mask;
  for (const std::string& tier : tiers_) mask |= TierMask{3} << agent_number(tier, false).value;
  return mask;
}

Result<TierMask> TierTable::numbers_for(const core::JobDescription& job) const {
  auto mask = numbers_for(job.tier, job.capability);
  // Agents have no capabilities, since nothing could verify them.
  if (!mask || !job.offsite || !job.capability.empty() || !has_room_for_agents()) return mask;
  for (std::size_t i = job.tier.empty() ? 0 : *position_of(job.tier); i < tiers_.size(); ++i) {
    *mask |= TierMask{1} << agent_number(tiers_[i], true).value;
    if (!job.container) *mask |= TierMask{1} << agent_number(tiers_[i], false).value;
  }
  return mask;
}

TierMask TierTable::numbers_of(std::string_view tier) const {
  const auto position = std::find(tiers_.begin(), tiers_.end(), tier);
  if (position == tiers_.end()) return 0;
  TierMask mask = 0;
  for (unsigned i = 0; i < sets_per_tier_; ++i) {
    mask |= TierMask{1} << (static_cast<unsigned>(position - tiers_.begin()) * sets_per_tier_ + i);
  }
  return mask;
}

}  // namespace nexa::daemon
