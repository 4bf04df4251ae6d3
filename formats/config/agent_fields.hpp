#pragma once

#include <cstdint>

#include "base/yaml/codec.hpp"
#include "core/credits.hpp"
#include "core/time.hpp"

namespace nexa::formats {

/// What an agent must compute to be believed a tier, in thousands of SHA-256 hashes per second.
struct TierRates {
  std::uint32_t consumer_gpu = 4000;
  std::uint32_t hpc = 100'000;
};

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
  TierRates check_rates;
};

base::Codec<AgentSettings> agents_codec();

}  // namespace nexa::formats
