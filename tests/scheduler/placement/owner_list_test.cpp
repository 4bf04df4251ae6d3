#include "scheduler/placement/owner_list.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <random>
#include <set>

namespace nexa::scheduler::owner_list_test {
namespace {

void expect_equal(const OwnerList& list,
                  const std::map<std::uint32_t, std::set<std::uint32_t>>& map) {
  ASSERT_EQ(list.size(), map.size());
  std::size_t position = 0;
  for (const auto& [id, nodes] : map) {
    const OwnerList::Owner& owner = list[position++];
    ASSERT_EQ(owner.id.value, id);
    ASSERT_TRUE(std::ranges::equal(owner.nodes, nodes, {}, &core::NodeId::value));
  }
}

TEST(OwnerList, BehavesLikeASortedMapWhileItGrowsAndEmpties) {
  std::mt19937_64 random(1);
  std::vector<std::uint32_t> nodes(6000);
  std::iota(nodes.begin(), nodes.end(), 0U);
  const auto owned = [](std::uint32_t node) {
    return OwnedNode{core::OwnerId{node / 2}, core::NodeId{node}};
  };
  OwnerList list;
  std::map<std::uint32_t, std::set<std::uint32_t>> expected;
  std::ranges::shuffle(nodes, random);
  for (const std::uint32_t node : nodes) {
    list.add(owned(node));
    expected[node / 2].insert(node);
    if (node % 200 == 0) expect_equal(list, expected);
  }
  std::ranges::shuffle(nodes, random);
  for (const std::uint32_t node : nodes) {
    list.remove(owned(node));
    list.remove(owned(node));
    expected[node / 2].erase(node);
    if (expected[node / 2].empty()) expected.erase(node / 2);
    if (node % 200 == 0 || expected.size() < 20) expect_equal(list, expected);
  }
}

}  // namespace
}  // namespace nexa::scheduler::owner_list_test
