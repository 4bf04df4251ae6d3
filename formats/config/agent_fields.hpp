#pragma once

#include <cstdint>

#include "base/yaml/codec.hpp"
#include "core/credits.hpp"
#include "core/time.hpp"
#include "formats/config/by_tier.hpp"

namespace nexa::formats {

/// The section `agents` of a cluster file.
struct AgentSettings {
  std::uint32_t max_nodes = 5000;
  std::uint32_t max_per_owner = 100;
  std::uint32_t open_enrolment = 0;  ///< agents per day that may join without a token
  core::Credits min_stake{};
  core::Duration heartbeat = core::seconds(5);
  core::Duration lost_after = core::seconds(300);
  core::Duration transfer_time = core::seconds(600);
  core::Duration check_time = core::seconds(10);
  ByTier<std::uint32_t> check_rates;  ///< see `tier::default_check_rate`
};

base::Codec<AgentSettings> agents_codec();

}  // namespace nexa::formats
