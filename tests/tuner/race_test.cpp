#include "tuner/race.hpp"

#include <gtest/gtest.h>

#include <functional>

#include "tuner/draws.hpp"

namespace nexa::tuner::race_test {
namespace {

/// Runs candidate i with a mean of `means[i]`; blocks differ by far more than candidates do. The
/// number of runs.
std::size_t run_race(
    Race& race, const std::vector<double>& means, std::uint64_t seed,
    const std::function<double(std::size_t)>& violation_of = [](std::size_t) { return 0; }) {
  std::size_t runs = 0;
  for (std::uint64_t block = 0; block < 40; ++block) {
    Draws common(seed, block);
    const double of_block = 100 * common.unit();
    std::vector<Race::Standing> scores;
    for (const std::size_t candidate : race.running()) {
      Draws own(seed, 1000 * (candidate + 1) + block);
      scores.push_back({of_block + means[candidate] + own.normal(), violation_of(candidate)});
    }
    runs += scores.size();
    race.add_block(scores);
  }
  return runs;
}

TEST(Race, DropsLosersEarlyAndKeepsTheBest) {
  std::vector<double> means;
  for (int i = 0; i < 20; ++i) means.push_back(i);
  int won = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Race race(means.size(), {});
    EXPECT_LT(run_race(race, means, seed), 20U * 40U / 2U);
    won += race.leader() == 0 ? 1 : 0;
    EXPECT_GT(race.mean_score(19), race.mean_score(0) + 10);
  }
  EXPECT_GE(won, 48);
}

TEST(Race, PrefersWhatKeepsTheConstraints) {
  const std::vector<double> means{0, 5, 20};
  Race race(means.size(), {});
  run_race(race, means, 1, [](std::size_t candidate) { return candidate == 0 ? 0.1 : 0; });
  EXPECT_EQ(race.leader(), 1U);
  EXPECT_EQ(race.running(), (std::vector<std::size_t>{0, 1}));
}

TEST(Race, KeepsEqualsTogether) {
  const std::vector<double> means(5, 0.0);
  std::size_t dropped = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Race race(means.size(), {});
    run_race(race, means, seed);
    dropped += means.size() - race.running().size();
  }
  EXPECT_LT(dropped, 50U);
}

}  // namespace
}  // namespace nexa::tuner::race_test
