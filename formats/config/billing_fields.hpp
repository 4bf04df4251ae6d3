#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/credits.hpp"
#include "core/time.hpp"
#include "tier/catalog.hpp"

namespace nexa::formats {

/// Credits per hour on the nodes of one tier.
struct BillingRate {
  base::Located<std::string> tier;
  core::Credits cpu;
  core::Credits gpu;
  core::Credits memory;  ///< per GiB
};

enum class WhenEmpty : std::uint8_t { warn, hold, qos };

/// `slurm.billing` of a cluster file.
struct BillingSettings {
  base::Located<std::vector<BillingRate>> rates;
  WhenEmpty when_empty = WhenEmpty::warn;
  std::string qos;
  std::string notify;
  core::Duration interval = core::seconds(60);
};

base::Codec<BillingSettings> billing_codec();

/// Each tier with nodes must have exactly one rate.
void check_billing(const BillingSettings& billing, const tier::Catalog& catalog,
                   std::set<std::string> tiers, base::Diagnostics& diagnostics);

}  // namespace nexa::formats
