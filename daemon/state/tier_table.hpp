#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/model/job_description.hpp"
#include "core/request.hpp"
#include "core/result.hpp"
#include "core/storage/stored.hpp"

namespace nexa::daemon {

/// Tiers and capabilities as the engine knows them. The engine sorts nodes by a small number that
/// it calls tier; here every set of capabilities of a tier has one of its own, so that a job that
/// asks for a capability is placed where it is. Numbers of lower tiers are lower, and a number
/// keeps its meaning as long as the table lives.
class TierTable {
 public:
  /// `tiers` lowest first, at most `core::max_tiers`.
  explicit TierTable(std::vector<std::string> tiers);

  /// The number for a node. Errors: `not_found` for a tier; `limit_exceeded` where a tier has more
  /// sets of capabilities than numbers are left for it.
  core::Result<core::TierId> number_of(std::string_view tier,
                                       const std::vector<std::string>& capabilities);

  /// The numbers that a job may run on: tiers from `lowest` (empty: all) that have `capability`
  /// (empty: any). Errors: `not_found`, with what there is.
  [[nodiscard]] core::Result<core::TierMask> numbers_for(std::string_view lowest,
                                                         std::string_view capability) const;
  /// Reserves the last two numbers of each tier for agents without and with containers. Errors:
  /// `limit_exceeded` if the site's nodes use them.
  core::Result<void> admit_agents();
  /// The tier must exist.
  [[nodiscard]] core::TierId agent_number(std::string_view tier, bool runs_containers) const;
  /// The numbers of all agents, including those that have yet to join.
  [[nodiscard]] core::TierMask agent_numbers() const;
  /// `numbers_for` the job's tier and capability, and those of agents if they may run it.
  [[nodiscard]] core::Result<core::TierMask> numbers_for(const core::JobDescription& job) const;
  [[nodiscard]] const std::vector<std::string>& names() const { return tiers_; }
  /// All numbers of one tier; none for a name that is none.
  [[nodiscard]] core::TierMask numbers_of(std::string_view tier) const;
  /// How many numbers in a row each tier has.
  [[nodiscard]] unsigned numbers_per_tier() const { return sets_per_tier_; }

  /// The tier of a number: its position in the catalogue, by which prices go.
  [[nodiscard]] core::TierId rank_of(core::TierId number) const {
    return core::TierId{static_cast<std::uint8_t>(number.value / sets_per_tier_)};
  }
  [[nodiscard]] const std::string& name_of(core::TierId number) const {
    return tiers_[rank_of(number).value];
  }

 private:
  template <class>
  friend struct core::Stored;

  [[nodiscard]] core::Result<std::size_t> position_of(std::string_view tier) const;
  [[nodiscard]] bool has_room_for_agents() const;

  std::vector<std::string> tiers_;
  unsigned sets_per_tier_;
  std::vector<std::vector<std::set<std::string>>> sets_;  ///< by tier, in the order of arrival
  bool has_agents_ = false;
};

}  // namespace nexa::daemon
