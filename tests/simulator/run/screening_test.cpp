// Periodic screening finds faulty nodes on a cluster whose jobs all run once.
#include <gtest/gtest.h>

#include <optional>

#include "tests/simulator/validated_runs.hpp"

namespace nexa::simulator::screening_test {
namespace {

constexpr std::uint32_t faulty_nodes = 4;

/// Five days on twenty nodes. The faults come in bursts of an hour, three times a day on average.
ValidationFigures figures_with(std::optional<core::ScreeningPolicy> screening) {
  const core::SilentCorruption one_in_a_hundred{
      .min_rate_ppm = 10'000, .max_rate_ppm = 10'000, .repeatable_ppm = 0};
  core::Platform platform = testing::platform_of({{one_in_a_hundred, faulty_nodes}});
  platform.groups[0].count = platform.groups[0].owners = 20;
  const core::Workload workload =
      draw_workload({.jobs = 10'000, .load_permille = 400, .tiers = 1}, platform, 5);
  ValidationSetup setup = testing::setup_of(validator::RedundancyPolicy::adaptive);
  setup.rules.min_quorum = 1;
  // Only the first results of a node are compared.
  setup.config.newcomer_results = 1;
  setup.config.audit_numerator = 0;
  setup.config.audit_min_ppm = 1;
  setup.config.spot_check_ppm = 0;
  setup.config.newcomer_spot_check_ppm = 0;
  setup.config.established_quantile_ppm = 0;
  setup.screening = screening;
  return ValidatedSimulation(platform, workload, scheduler::parse_policy_set("fcfs+easy").value(),
                             std::move(setup), 5, {})
      .run()
      .validation.value();
}

std::uint64_t faulty_convicted(const ValidationFigures& figures) {
  std::uint64_t count = 0;
  for (const BehaviourFigures& nodes : figures.behaviours) {
    if (nodes.intent == core::Intent::faulty) count += nodes.convicted;
  }
  return count;
}

TEST(Screening, WithoutItAFaultyNodeGoesUndetected) {
  const ValidationFigures figures = figures_with(std::nullopt);
  EXPECT_NEAR(figures.copies_per_job, 1, 0.02);
  EXPECT_GT(figures.wrong_accepted, 0U);
  EXPECT_GT(figures.undetected, 0U);
  EXPECT_EQ(faulty_convicted(figures), 0U);
  EXPECT_FALSE(figures.screening);
}

TEST(Screening, ConvictsEveryFaultyNodeAndNoOtherForAboutItsShare) {
  const ValidationFigures figures = figures_with({{20'000, core::seconds(3600)}});
  EXPECT_EQ(faulty_convicted(figures), faulty_nodes);
  EXPECT_EQ(figures.undetected, 0U);
  EXPECT_EQ(figures.honest_convicted, 0U);
  EXPECT_EQ(figures.jobs_accepted, 10'000U);
  ASSERT_TRUE(figures.screening);
  EXPECT_GE(figures.screening->faults_found, faulty_nodes);
  EXPECT_NEAR(figures.screening->share, 0.02, 0.005);
}

TEST(Screening, DetectsSoonerWithAShorterPeriod) {
  const ValidationFigures often = figures_with({{20'000, core::seconds(3600)}});
  const ValidationFigures seldom = figures_with({{20'000, core::seconds(std::int64_t{8} * 3600)}});
  EXPECT_GT(faulty_convicted(seldom), 0U);
  EXPECT_GE(faulty_convicted(often), faulty_convicted(seldom));
  EXPECT_LT(often.detection_s.mean, seldom.detection_s.mean);
  EXPECT_EQ(seldom.honest_convicted, 0U);
}

}  // namespace
}  // namespace nexa::simulator::screening_test
