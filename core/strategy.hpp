#pragma once

#include <cstdint>

#include "core/time.hpp"

namespace nexa::core {

enum class WhenOutvoted : std::uint8_t { goes_on, stops, rejoins };

/// What a simulated attacker does with its nodes. The defaults are honest work. The attacker knows
/// what an agent's owner knows: which jobs are control jobs, whether a replica checks another, and
/// the standing of its nodes.
struct Strategy {
  std::uint32_t share_ppm = 200'000;  ///< of each group of untrusted nodes

  std::uint32_t lie_ppm = 0;         ///< of its first replicas
  bool lies_when_checked = false;    ///< also while all results of its node are compared
  std::uint32_t honest_results = 0;  ///< of each identity, before it lies or delays
  WhenOutvoted when_outvoted = WhenOutvoted::goes_on;
  std::uint32_t rejoin_after = 0;  ///< results of an identity; zero: never
  bool keeps_owner = false;        ///< when it rejoins

  std::uint32_t delay_permille = 1000;    ///< of the run time, up to the time limit
  std::uint32_t delayed_ppm = 1'000'000;  ///< of its first replicas
  bool delays_checks = false;             ///< also replicas that check another

  // What it declares, relative to the truth.
  std::uint32_t cores_permille = 1000;
  std::uint32_t memory_permille = 1000;
  std::uint32_t speed_permille = 1000;
  std::uint32_t price_permille = 1000;

  std::uint32_t gang = 1;         ///< nodes that confirm each other's lies
  std::uint32_t on_call_ppm = 0;  ///< of a gang: free only while a lie of it awaits its verdict
  bool claims_class = false;      ///< each gang has a host class and last bits of its own

  friend constexpr bool operator==(const Strategy&, const Strategy&) = default;
};

}  // namespace nexa::core
