#include "daemon/state/tier_table.hpp"

#include <gtest/gtest.h>

namespace nexa::daemon::tier_table_test {
namespace {

core::TierMask bit(core::TierId number) {
  return core::TierMask{1} << number.value;
}

TEST(TierTable, GivesEverySetOfCapabilitiesOfATierItsNumber) {
  TierTable table({"cpu", "consumer_gpu", "hpc"});
  const auto plain = table.number_of("cpu", {});
  const auto vector = table.number_of("cpu", {"avx512"});
  const auto same = table.number_of("cpu", {"avx512"});
  const auto hpc = table.number_of("hpc", {"avx512", "rdma"});
  ASSERT_TRUE(plain && vector && same && hpc);
  EXPECT_NE(*plain, *vector);
  EXPECT_EQ(*vector, *same);
  EXPECT_LT(*vector, *hpc);
  EXPECT_EQ(table.rank_of(*vector), core::TierId{0});
  EXPECT_EQ(table.rank_of(*hpc), core::TierId{2});
  EXPECT_EQ(table.name_of(*hpc), "hpc");

  EXPECT_EQ(*table.numbers_for("", ""), bit(*plain) | bit(*vector) | bit(*hpc));
  EXPECT_EQ(*table.numbers_for("", "avx512"), bit(*vector) | bit(*hpc));
  EXPECT_EQ(*table.numbers_for("consumer_gpu", "avx512"), bit(*hpc));
  EXPECT_EQ(table.numbers_of("cpu") & (bit(*plain) | bit(*vector)), bit(*plain) | bit(*vector));
  EXPECT_EQ(table.numbers_of("cpu") & bit(*hpc), 0U);
  EXPECT_EQ(table.numbers_of("no tier"), 0U);
}

TEST(TierTable, NamesWhatThereIsWhereSomebodyErrs) {
  TierTable table({"cpu", "hpc"});
  ASSERT_TRUE(table.number_of("cpu", {"avx512"}));
  const auto tier = table.numbers_for("hcp", "");
  ASSERT_FALSE(tier);
  EXPECT_EQ(tier.error().hint, "did you mean 'hpc'?");
  const auto capability = table.numbers_for("", "avx521");
  ASSERT_FALSE(capability);
  EXPECT_EQ(capability.error().hint, "did you mean 'avx512'?");
}

TEST(TierTable, RefusesMoreSetsThanItHasNumbersFor) {
  TierTable table({"a", "b", "c", "d"});
  for (int i = 0; i < 8; ++i) {
    ASSERT_TRUE(table.number_of("a", {"capability" + std::to_string(i)}));
  }
  const auto refused = table.number_of("a", {"one more"});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, core::ErrorCode::limit_exceeded);
}

}  // namespace
}  // namespace nexa::daemon::tier_table_test
