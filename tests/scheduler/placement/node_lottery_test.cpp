#include "scheduler/placement/node_lottery.hpp"

#include <gtest/gtest.h>

#include <map>

namespace nexa::scheduler::node_lottery_test {
namespace {

constexpr std::uint64_t draws = 40'000;

/// Owner 0 has 50 nodes, and each other owner has one.
NodeLottery with_one_farm(std::uint32_t owners) {
  NodeLottery lottery;
  for (std::uint32_t node = 0; node < 50; ++node) {
    lottery.add({core::OwnerId{0}, core::NodeId{1000 + node}});
  }
  for (std::uint32_t id = 1; id < owners; ++id) lottery.add({core::OwnerId{id}, core::NodeId{id}});
  return lottery;
}

template <class Eligible>
std::optional<core::NodeId> draw(const NodeLottery& lottery, Ticket ticket, std::uint64_t supply,
                                 Eligible is_eligible) {
  return lottery.draw_one(ticket, supply, is_eligible,
                          [&lottery](auto visit) { lottery.for_each(visit); });
}

TEST(NodeLottery, AnOwnerOfManyNodesHasTheChanceOfAnyOther) {
  const NodeLottery lottery = with_one_farm(20);
  // A small supply sorts the nodes, and a large one samples owners.
  for (const std::uint64_t supply : {1U, 69U}) {
    std::map<std::uint32_t, int> wins;
    for (std::uint64_t i = 0; i < draws; ++i) {
      const auto node = draw(lottery, number_of(7, i), supply, [](core::NodeId) { return true; });
      ++wins[node->value >= 1000 ? 0 : node->value];
    }
    ASSERT_EQ(wins.size(), 20U);
    for (const auto& [owner, count] : wins) EXPECT_NEAR(count, draws / 20.0, 180) << owner;
  }
}

TEST(NodeLottery, FindsTheOnlyEligibleNodeWhateverTheEstimate) {
  const NodeLottery lottery = with_one_farm(400);
  for (std::uint64_t i = 0; i < 100; ++i) {
    const auto is_one = [](core::NodeId node) { return node.value == 1031; };
    EXPECT_EQ(draw(lottery, number_of(8, i), 449, is_one), core::NodeId{1031});
    EXPECT_EQ(draw(lottery, number_of(8, i), 449, [](core::NodeId) { return false; }),
              std::nullopt);
  }
}

TEST(NodeLotteries, EachHasTheNodesOfAtLeastItsBucket) {
  NodeLotteries lotteries;
  const auto sizes = [&lotteries] {
    std::array<int, 3> counts{};
    for (std::uint8_t bucket = 0; bucket < 3; ++bucket) {
      lotteries.from_bucket(bucket).for_each([&](OwnedNode) { ++counts.at(bucket); });
    }
    return counts;
  };
  const OwnedNode node{core::OwnerId{1}, core::NodeId{1}};
  lotteries.add({core::OwnerId{2}, core::NodeId{2}}, 2);
  lotteries.add(node, 0);
  EXPECT_EQ(sizes(), (std::array{2, 1, 1}));
  lotteries.change_bucket(node, 0, 1);
  lotteries.change_bucket(node, 1, 1);
  EXPECT_EQ(sizes(), (std::array{2, 2, 1}));
  lotteries.change_bucket(node, 1, 0);
  EXPECT_EQ(sizes(), (std::array{2, 1, 1}));
  lotteries.remove(node);
  EXPECT_EQ(sizes(), (std::array{1, 1, 1}));
}

TEST(NodeLottery, TheOrderOfJoiningAndNodesThatLeftChangeNoDraw) {
  NodeLottery ascending;
  NodeLottery descending;
  descending.add({core::OwnerId{77}, core::NodeId{77}});
  for (std::uint32_t id = 0; id < 30; ++id) {
    ascending.add({core::OwnerId{id / 2}, core::NodeId{id}});
    descending.add({core::OwnerId{(29 - id) / 2}, core::NodeId{29 - id}});
  }
  descending.remove({core::OwnerId{77}, core::NodeId{77}});
  const auto any = [](core::NodeId) { return true; };
  for (Ticket ticket = 0; ticket < 200; ++ticket) {
    EXPECT_EQ(draw(ascending, ticket, 30, any), draw(descending, ticket, 30, any));
  }
}

}  // namespace
}  // namespace nexa::scheduler::node_lottery_test
