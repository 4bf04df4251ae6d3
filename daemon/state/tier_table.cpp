#include "daemon/state/tier_table.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/assert.hpp"
#include "core/suggest.hpp"
#include "formats/config/tier_file.hpp"

namespace nexa::daemon {

using core::Result;
using core::TierId;
using core::TierMask;

namespace {

template <class Test>
TierMask numbers_where(const std::map<std::uint8_t, TierTable::Kind>& kinds, Test holds) {
  TierMask mask = 0;
  for (const auto& [number, kind] : kinds) mask |= holds(kind) ? TierMask{1} << number : 0;
  return mask;
}

}  // namespace

TierTable::Kind kind_of(const core::VirtualNode& node, const protocol::AgentOffer* offer) {
  using Host = TierTable::Host;
  if (offer == nullptr) return {node.tier, {node.capabilities.begin(), node.capabilities.end()}};
  return {node.tier, {}, offer->runs_containers ? Host::agent_with_containers : Host::agent};
}

TierTable::TierTable(std::vector<std::string> tiers)
    : tiers_(std::move(tiers)),
      sets_per_tier_(core::max_tiers /
                     std::max<unsigned>(1, static_cast<unsigned>(tiers_.size()))) {
  NEXA_ASSERT(!tiers_.empty() && tiers_.size() <= core::max_tiers, "a catalogue has some tiers");
  reserve_for_agents();
}

void TierTable::reserve_for_agents() {
  unsigned end = 0;
  for (const std::string& tier : tiers_) {
    end += sets_per_tier_;
    for (const Host host : {Host::agent, Host::agent_with_containers}) {
      if (!has_blocks_) {
        static_cast<void>(number_of({tier, {}, host}, core::all_tiers).has_value());
      } else if (sets_per_tier_ >= 2) {
        kinds_[static_cast<std::uint8_t>(end - (host == Host::agent ? 2 : 1))] = {tier, {}, host};
      }
    }
  }
}

void TierTable::redefine(const tier::Catalog& catalog) {
  has_blocks_ = false;
  present_names_.clear();
  for (const tier::Tier& tier : catalog.tiers) {
    for (const std::string& name : tier.formerly) present_names_[name] = tier.name;
  }
  std::vector<std::string> names = formats::tier_names(catalog);
  if (names == tiers_) return;
  editions_.push_back(std::exchange(tiers_, std::move(names)));
  for (auto& [number, kind] : kinds_) kind.tier = tier::present_name(catalog, kind.tier);
  std::erase_if(kinds_, [this](const auto& entry) { return !position_of(entry.second.tier); });
  reserve_for_agents();
}

Result<std::size_t> TierTable::position_of(std::string_view tier) const {
  if (const auto renamed = present_names_.find(tier); renamed != present_names_.end())
    tier = renamed->second;
  const auto found = std::find(tiers_.begin(), tiers_.end(), tier);
  if (found != tiers_.end()) return static_cast<std::size_t>(found - tiers_.begin());
  const std::vector<std::string_view> known(tiers_.begin(), tiers_.end());
  return core::make_error(core::ErrorCode::not_found, "unknown tier '" + std::string(tier) + '\'',
                          core::suggestion(tier, known));
}

Result<TierId> TierTable::number_of(const Kind& kind, TierMask in_use) {
  if (const auto position = position_of(kind.tier); !position) return position.error();
  TierMask choice = numbers_where(kinds_, [&](const Kind& known) { return known == kind; });
  const TierMask room = has_blocks_ ? numbers_of(kind.tier) : core::all_tiers;
  if (choice == 0) choice = room & ~numbers_where(kinds_, [](const Kind&) { return true; });
  if (choice == 0 && has_blocks_ && !has_agents_) {
    choice = room & agent_numbers();
    std::erase_if(kinds_, [](const auto& entry) { return entry.second.host != Host::site; });
  }
  if (choice == 0 && !has_blocks_) choice = std::bit_floor(~in_use);
  if (choice != 0) {
    const auto number = static_cast<std::uint8_t>(std::countr_zero(choice));
    kinds_[number] = kind;
    return TierId{number};
  }
  return core::make_error(core::ErrorCode::limit_exceeded,
                          has_blocks_
                              ? "nodes of tier '" + kind.tier + "' have more than " +
                                    std::to_string(sets_per_tier_ - (has_agents_ ? 2 : 0)) +
                                    " sets of capabilities"
                              : "the nodes have more than 32 combinations of tier and capabilities",
                          "give similar nodes the same capabilities");
}

Result<TierMask> TierTable::numbers_for(std::string_view lowest,
                                        std::string_view capability) const {
  const auto from = lowest.empty() ? std::size_t{0} : position_of(lowest);
  if (!from) return from.error();
  std::set<std::string_view> known;
  const TierMask mask = numbers_where(kinds_, [&](const Kind& kind) {
    if (kind.host != Host::site || *position_of(kind.tier) < *from) return false;
    known.insert(kind.capabilities.begin(), kind.capabilities.end());
    return capability.empty() || kind.capabilities.contains(std::string(capability));
  });
  if (mask != 0 || capability.empty()) return mask;
  const std::vector<std::string_view> list(known.begin(), known.end());
  return core::make_error(
      core::ErrorCode::not_found, "no node has the capability '" + std::string(capability) + '\'',
      list.empty() ? "no node has any capabilities" : core::suggestion(capability, list));
}

Result<void> TierTable::admit_agents() {
  has_agents_ = !has_blocks_ || agent_numbers() != 0;
  if (has_agents_) return {};
  return core::make_error(core::ErrorCode::limit_exceeded,
                          "this cluster cannot take agents: the nodes of a tier have more than " +
                              std::to_string(sets_per_tier_ - 2) + " sets of capabilities");
}

TierMask TierTable::agent_numbers() const {
  return numbers_where(kinds_, [](const Kind& kind) { return kind.host != Host::site; });
}

Result<TierMask> TierTable::numbers_for(const core::JobDescription& job) const {
  auto mask = numbers_for(job.tier, job.capability);
  if (!mask || !job.offsite || !job.capability.empty()) return mask;
  const std::size_t from = job.tier.empty() ? 0 : *position_of(job.tier);
  return *mask | numbers_where(kinds_, [&](const Kind& kind) {
    return kind.host >= (job.container ? Host::agent_with_containers : Host::agent) &&
           *position_of(kind.tier) >= from;
  });
}

TierMask TierTable::numbers_of(std::string_view tier) const {
  if (!has_blocks_)
    return numbers_where(kinds_, [&](const Kind& kind) { return kind.tier == tier; });
  const auto found = std::find(tiers_.begin(), tiers_.end(), tier);
  if (found == tiers_.end()) return 0;
  return core::all_tiers >> (core::max_tiers - sets_per_tier_)
                                << (found - tiers_.begin()) * sets_per_tier_;
}

TierId TierTable::rank_of(TierId number) const {
  if (has_blocks_) return TierId{static_cast<std::uint8_t>(number.value / sets_per_tier_)};
  const auto kind = kinds_.find(number.value);
  return TierId{
      static_cast<std::uint8_t>(kind == kinds_.end() ? 0 : *position_of(kind->second.tier))};
}

std::vector<TierId> TierTable::ranks() const {
  std::vector<TierId> all;
  for (std::uint8_t number = 0; number < core::max_tiers; ++number)
    all.push_back(rank_of(TierId{number}));
  return all;
}

TierId TierTable::rank_in(std::uint32_t edition, const std::string& tier) const {
  const std::vector<std::string>& names = edition < editions_.size() ? editions_[edition] : tiers_;
  auto found = std::find(names.begin(), names.end(), tier);
  for (std::size_t position = position_of(tier).value_or(0) + 1;
       found == names.end() && position-- > 0;) {
    found = std::find_if(names.begin(), names.end(), [&](const std::string& name) {
      return position_of(name).value_or(SIZE_MAX) == position;
    });
  }
  return TierId{static_cast<std::uint8_t>(found == names.end() ? 0 : found - names.begin())};
}

}  // namespace nexa::daemon
