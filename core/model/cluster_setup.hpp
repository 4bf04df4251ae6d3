#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/credits.hpp"
#include "core/resources.hpp"
#include "core/time.hpp"

namespace nexa::core {

/// How a virtual node misbehaves, for demonstrations and tests.
enum class VirtualFault : std::uint8_t {
  none,
  lies,      ///< changes its outputs, the same way each time
  flips,     ///< changes a bit of its outputs, now and then and never the same one
  slow,      ///< takes longer than it should
  crashes,   ///< ends without a result
  copies,    ///< hands in what another node has committed to
  colludes,  ///< changes its outputs as all nodes of its group do
  replays,   ///< hands in what it has signed for an earlier replica
};

/// The words of a cluster file, by `VirtualFault`.
inline constexpr std::array<std::string_view, 8> virtual_fault_names{
    "none", "lies", "flips", "slow", "crashes", "copies", "colludes", "replays"};
static_assert(virtual_fault_names.size() == static_cast<std::size_t>(VirtualFault::replays) + 1);

constexpr std::string_view name_of(VirtualFault fault) {
  return virtual_fault_names[static_cast<std::size_t>(fault)];
}

struct VirtualMisbehaviour {
  VirtualFault fault = VirtualFault::none;
  std::uint32_t probability_ppm = 1'000'000;  ///< of a replica being affected
  std::uint32_t group = 0;                    ///< of those who collude
  Duration delay{};                           ///< of who is slow
  std::optional<std::uint32_t> core{};        ///< the only CPU that flips bits; none: all do
  friend bool operator==(const VirtualMisbehaviour&, const VirtualMisbehaviour&) = default;
};

/// A node of a cluster on one machine: a share of it with a name, an owner and a key of its own.
struct VirtualNode {
  std::string name;
  std::string tier;
  std::string owner;
  std::string site;
  std::string rack;
  std::string host_class;
  Resources capacity{1, 0, 0};
  std::string gpu_type;
  std::uint32_t gpu_memory_mib = 0;  ///< of each GPU; zero: unknown
  std::uint32_t speed_permille = 1000;
  Credits price_per_core_hour = Credits::whole(1);
  Credits stake{};
  std::vector<std::string> capabilities;
  VirtualMisbehaviour misbehaviour;
  friend bool operator==(const VirtualNode&, const VirtualNode&) = default;
};

/// Somebody who pays for the jobs of others.
struct SponsorPurse {
  std::string name;
  Credits amount{};    ///< granted when the cluster is founded
  Credits per_job{};   ///< zero: no cap
  Credits per_user{};  ///< zero: no cap
  friend bool operator==(const SponsorPurse&, const SponsorPurse&) = default;
};

}  // namespace nexa::core
