// The interval structures of the policy `slurm`, against the same work done node by node.

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <vector>

#include "scheduler/slurm/node_selection.hpp"
#include "scheduler/slurm/node_set.hpp"

namespace nexa::scheduler::node_ranges_test {

std::uint32_t below(std::mt19937& random, std::uint32_t bound) {
  return static_cast<std::uint32_t>(random() % bound);
}

TEST(NodeSet, AgreesWithSingleNodes) {
  for (std::uint32_t seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    std::vector<std::uint32_t> first, second, both, only_first;
    for (std::uint32_t node = 0; node < 24; ++node) {
      const bool is_in_first = below(random, 8) < seed % 9;
      const bool is_in_second = below(random, 6) < seed % 7;
      if (is_in_first) first.push_back(node);
      if (is_in_second) second.push_back(node);
      if (is_in_first) (is_in_second ? both : only_first).push_back(node);
    }
    const auto expect = [seed](const NodeSet& found, const std::vector<std::uint32_t>& nodes) {
      const NodeSet expected(nodes);
      EXPECT_TRUE(std::equal(found.begin(), found.end(), expected.begin(), expected.end())) << seed;
      EXPECT_EQ(found.size(), nodes.size()) << seed;
    };
    NodeSet set(first);
    set.subtract(NodeSet(second));
    expect(set, only_first);
    set = NodeSet(first);
    set.intersect(NodeSet(second));
    expect(set, both);
  }
}

/// Nodes and their slots; empty if the job does not fit.
std::set<std::pair<std::uint32_t, std::uint32_t>> selected(NodeSelector& selector,
                                                           const JobShape& shape) {
  Selection selection;
  if (!selector.select(shape, selection)) return {};
  std::set<std::pair<std::uint32_t, std::uint32_t>> nodes;
  for (const NodeShare& share : selection) {
    for (auto node = share.nodes.first; node <= share.nodes.last; ++node)
      nodes.emplace(node, share.slots_per_node);
  }
  return nodes;
}

TEST(NodeSelector, SelectsFromRangesAsFromSingleNodes) {
  int placed = 0;
  for (std::uint32_t seed = 0; seed < 5000; ++seed) {
    std::mt19937 random(seed);
    NodeSelector ranges;
    NodeSelector singles;
    for (std::uint32_t node = 0; node < 20; node += below(random, 2)) {
      const std::uint32_t slots = 1 + below(random, 5);
      const NodeOffer offer{
          {node, node + below(random, 6)}, slots, slots + below(random, 2), below(random, 2)};
      ranges.add(offer);
      for (; node <= offer.nodes.last; ++node)
        singles.add({{node, node}, slots, offer.cores, offer.weight});
    }
    JobShape shape;
    shape.min_nodes = 1 + below(random, 8);
    shape.max_nodes = shape.min_nodes + below(random, 8);
    shape.slots = shape.min_nodes + below(random, 25);
    shape.prefers_least_loaded = seed % 4 == 0;
    const auto expected = selected(singles, shape);
    ASSERT_EQ(selected(ranges, shape), expected) << seed;
    placed += expected.empty() ? 0 : 1;
  }
  EXPECT_GT(placed, 2500);
}

}  // namespace nexa::scheduler::node_ranges_test
