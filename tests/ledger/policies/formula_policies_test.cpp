#include <gtest/gtest.h>

#include <vector>

#include "ledger/policy_descriptor.hpp"

namespace nexa::ledger::formula_policies_test {
namespace {

constexpr Usage usage{.elapsed = core::seconds(1800),
                      .core_time = core::seconds(7200),
                      .gpu_time = core::seconds(3600),
                      .gib_seconds = 14'400'000'000};

Amount price_by(const std::string& formula) {
  return make_price_policy("formula_price:value=" + formula)
      .value()
      ->price({.tier = core::TierId{2}, .work = 0, .usage = usage}, {});
}

Amount reward_by(const std::string& formula) {
  const std::vector<RewardView> views(
      2, {.price = 3'000'000, .usage = usage, .quality = 7500, .valid_in_a_row = 5});
  std::vector<Amount> charges(2, views[0].price);
  make_reward_policy("formula_reward:value=" + formula)
      .value()
      ->reward({}, views, charges, std::vector<Factors>(2));
  return charges[0];
}

TEST(FormulaPrice, IsInCreditsAndHours) {
  EXPECT_EQ(price_by("hours"), 500'000U);
  EXPECT_EQ(price_by("(a * core_hours + gpu_hours),a=0.7"), 2'400'000U);
  EXPECT_EQ(price_by("(gib_hours * (tier == 2))"), 4'000'000U);
  EXPECT_EQ(price_by("(hours - 1)"), 0U);
}

TEST(FormulaReward, StaysBetweenZeroAndItsCap) {
  EXPECT_EQ(reward_by("(price * reputation)"), 2'250'000U);
  EXPECT_EQ(reward_by("(streak / replicas + hours + core_hours - gpu_hours)"), 4'000'000U);
  EXPECT_EQ(reward_by("(price * 9),cap=1.5"), 4'500'000U);
  EXPECT_EQ(reward_by("-price"), 0U);
  EXPECT_EQ(reward_by("(0 / 0)"), 3'000'000U);
}

TEST(CreditFormulas, RefuseAConstantThatTheFormulaLacks) {
  EXPECT_FALSE(make_price_policy("formula_price:value=(b * hours),a=2").has_value());
  EXPECT_FALSE(make_reward_policy("formula_reward:f=0.5,value=(2 * price)").has_value());
  EXPECT_TRUE(make_reward_policy("formula_reward:f=0.5,a=1,value=(f * price)").has_value());
}

TEST(CreditFormulas, RefuseUnknownNamesAndWhatDependsOnTheMachine) {
  for (const std::string bad : {"x", "", "nan", "(hours ^ 2)", "ln(hours)", "exp(1)", "cbrt(8)"}) {
    EXPECT_FALSE(make_price_policy("formula_price:value=" + bad).has_value()) << bad;
    EXPECT_FALSE(make_reward_policy("formula_reward:value=" + bad).has_value()) << bad;
  }
  EXPECT_EQ(price_by("sqrt(max(abs(-4), min(1, 2)))"), 2'000'000U);
}

}  // namespace
}  // namespace nexa::ledger::formula_policies_test
