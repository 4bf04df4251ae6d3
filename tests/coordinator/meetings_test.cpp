#include "coordinator/meetings.hpp"

#include <gtest/gtest.h>

#include "core/rng.hpp"

namespace nexa::coordinator::meetings_test {
namespace {

using core::OwnerId;

std::vector<core::FaultDomain> paired_with(const Meetings& meetings, std::uint32_t owner) {
  std::vector<core::FaultDomain> domains;
  meetings.list_paired(OwnerId{owner}, domains);
  return domains;
}

void meet_by_chance(Meetings& meetings, std::uint32_t owners, std::uint32_t round) {
  const auto draw = [&](std::uint32_t side) {
    return OwnerId{static_cast<std::uint32_t>(
        core::random_below({owners, core::RandomStream::test, round, side}, owners))};
  };
  meetings.note(draw(0), draw(1));
}

TEST(Meetings, ChancePairsNobodyInAMeshOfAnySize) {
  for (const std::uint32_t owners : {2U, 3U, 5U, 20U, 200U}) {
    Meetings meetings;
    for (std::uint32_t round = 0; round < 20'000; ++round) {
      meet_by_chance(meetings, owners, round);
      ASSERT_TRUE(paired_with(meetings, round % owners).empty()) << owners << ", " << round;
    }
  }
}

TEST(Meetings, OwnersThatKeepMeetingArePairedUntilTheExcessFades) {
  Meetings meetings;
  std::uint32_t round = 0;
  for (; round < 400; ++round) {
    meet_by_chance(meetings, 20, round);
    if (round % 10 == 0) meetings.note(OwnerId{3}, OwnerId{4});
  }
  EXPECT_EQ(paired_with(meetings, 3), std::vector{core::FaultDomain::of(OwnerId{4})});
  EXPECT_EQ(paired_with(meetings, 4), std::vector{core::FaultDomain::of(OwnerId{3})});
  EXPECT_TRUE(paired_with(meetings, 5).empty());
  for (; round < 20'000; ++round) meet_by_chance(meetings, 20, round);
  EXPECT_TRUE(paired_with(meetings, 3).empty());
}

}  // namespace
}  // namespace nexa::coordinator::meetings_test
