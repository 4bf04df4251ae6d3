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
    if (sets.size() == sets_per_tier_) {
      return core::make_error(core::ErrorCode::limit_exceeded,
                              "nodes of tier '" + std::string(tier) + "' have more than " +
                                  std::to_string(sets_per_tier_) + " sets of capabilities",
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
