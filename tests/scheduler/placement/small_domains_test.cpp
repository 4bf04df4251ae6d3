#include "scheduler/placement/small_domains.hpp"

#include <gtest/gtest.h>

#include <set>

namespace nexa::scheduler::small_domains_test {
namespace {

using Ids = std::multiset<std::uint32_t>;

/// In a cluster of nine nodes, where a small domain has at most three.
bool is_pooled(SmallDomains& domains, std::uint32_t node, std::uint32_t owner) {
  NodeArrival arrival{core::NodeId{node}, with_domains({}, {owner, 0, 0})};
  domains.pool({&arrival, 1}, 9);
  return arrival.spec.owner.value == SmallDomains::pooled;
}

Ids nodes_of(const SmallDomains& domains, std::uint32_t owner) {
  Ids ids;
  for (const core::NodeId node : domains.members(core::FaultDomain::of(core::OwnerId{owner}))) {
    ids.insert(node.value);
  }
  return ids;
}

TEST(SmallDomains, ListsOwnersThatJoinInAnyOrder) {
  SmallDomains domains;
  EXPECT_TRUE(is_pooled(domains, 5, 70'000));
  EXPECT_TRUE(is_pooled(domains, 6, 2));
  EXPECT_TRUE(is_pooled(domains, 1, 70'000));
  EXPECT_EQ(nodes_of(domains, 70'000), (Ids{1, 5}));
  EXPECT_EQ(nodes_of(domains, 2), Ids{6});
  EXPECT_EQ(nodes_of(domains, 0), Ids{});
}

TEST(SmallDomains, OnlyAMemberThatLeavesMakesRoom) {
  SmallDomains domains;
  for (const std::uint32_t node : {0U, 1U, 2U}) EXPECT_TRUE(is_pooled(domains, node, 7));
  EXPECT_FALSE(is_pooled(domains, 3, 7));
  domains.remove(core::NodeId{3}, {7, 0, 0});
  EXPECT_FALSE(is_pooled(domains, 4, 7));
  domains.remove(core::NodeId{1}, {7, 0, 0});
  EXPECT_TRUE(is_pooled(domains, 5, 7));
  EXPECT_EQ(nodes_of(domains, 7), (Ids{0, 2, 5}));
}

}  // namespace
}  // namespace nexa::scheduler::small_domains_test
