#include "coordinator/slow_node_finder.hpp"

#include <algorithm>
#include <bit>
#include <vector>

namespace nexa::coordinator {
namespace {

constexpr std::uint32_t least_slow_replicas = 3;
constexpr std::uint32_t least_certainty_ppm = 900'000;
/// The estimate is cautious: a node that is slow in half of six replicas gets 0.38.
constexpr std::uint32_t least_slow_rate_ppm = 375'000;

std::uint32_t blame_member_of(const SlowNodeFinder::Share& share) {
  constexpr std::uint32_t widths = 8;
  const auto width = static_cast<std::uint32_t>(std::bit_width(share.cores - 1));
  return share.node.value * widths + std::min(width, widths - 1);
}

}  // namespace

std::optional<SlowNodeFinder::Share> SlowNodeFinder::add(std::span<const Share> replica,
                                                         bool is_slow) {
  if (!is_slow) {
    for (const Share& share : replica) blame_.right(blame_member_of(share));
    return std::nullopt;
  }
  std::vector<std::uint32_t> members(replica.size());
  std::ranges::transform(replica, members.begin(), blame_member_of);
  const std::vector<std::uint32_t> certainties = blame_.wrong(members);
  // Nodes that always run together are equally suspect, and one of them may be sound.
  const auto is_likely = [](std::uint32_t certainty) { return certainty >= 500'000; };
  if (std::ranges::count_if(certainties, is_likely) != 1) return std::nullopt;
  const auto found =
      static_cast<std::size_t>(std::ranges::max_element(certainties) - certainties.begin());
  const bool is_shown = certainties[found] >= least_certainty_ppm &&
                        blame_.wrong_crowds(members[found]) >= least_slow_replicas &&
                        blame_.suspicion_ppm(members[found]) >= least_slow_rate_ppm;
  return is_shown ? std::optional(replica[found]) : std::nullopt;
}

}  // namespace nexa::coordinator
