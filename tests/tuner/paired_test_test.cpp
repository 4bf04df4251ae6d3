#include "tuner/paired_test.hpp"

#include <gtest/gtest.h>

namespace nexa::tuner::paired_test_test {
namespace {

/// Expected values are those of scipy.stats.wilcoxon.
TEST(SignedRank, IsExactForFewDifferences) {
  EXPECT_DOUBLE_EQ(signed_rank_p_value(std::vector{1.0, 2.0, 3.0, 4.0, 5.0}), 0.0625);
  EXPECT_DOUBLE_EQ(signed_rank_p_value(std::vector{-1.0, 2.0, 3.0, 4.0, 5.0, 6.0}), 0.0625);
  EXPECT_DOUBLE_EQ(signed_rank_p_value(std::vector{1.0, -2.0, 3.0, -4.0}), 0.875);
  EXPECT_DOUBLE_EQ(signed_rank_p_value({}), 1);
  EXPECT_DOUBLE_EQ(signed_rank_p_value(std::vector{0.0, 0.0}), 1);
}

TEST(SignedRank, IsTheSameForBothSides) {
  const std::vector<double> differences{0.3, -1.2, 2.5, 0.7, -0.1, 3.3, 1.1};
  std::vector<double> mirrored;
  for (const double difference : differences) mirrored.push_back(-difference);
  EXPECT_DOUBLE_EQ(signed_rank_p_value(differences), signed_rank_p_value(mirrored));
}

TEST(SignedRank, GoesOverIntoTheNormalDistribution) {
  std::vector<double> differences;
  for (int i = 1; i <= 25; ++i) differences.push_back(i % 4 == 0 ? -i : i);
  const double exact = signed_rank_p_value(differences);
  differences.push_back(0.5);
  const double approximate = signed_rank_p_value(differences);
  EXPECT_NEAR(exact, approximate, 0.01);
  EXPECT_LT(exact, 0.05);
}

TEST(Holm, HoldsTheLevelForAllTogether) {
  EXPECT_EQ(significant(std::vector{0.01, 0.04, 0.03, 0.005}, 0.05),
            (std::vector{true, false, false, true}));
  EXPECT_EQ(significant(std::vector{0.02, 0.04}, 0.05), (std::vector{true, true}));
  EXPECT_EQ(significant(std::vector{0.03, 0.03}, 0.05), (std::vector{false, false}));
  EXPECT_TRUE(significant({}, 0.05).empty());
}

}  // namespace
}  // namespace nexa::tuner::paired_test_test
