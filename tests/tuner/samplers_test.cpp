#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

#include "tests/tuner/functions.hpp"
#include "tuner/cma_es_sampler.hpp"
#include "tuner/nsga2_sampler.hpp"
#include "tuner/pareto.hpp"
#include "tuner/random_sampler.hpp"
#include "tuner/sobol_sampler.hpp"
#include "tuner/tpe_sampler.hpp"

namespace nexa::tuner::samplers_test {
namespace {

/// The median over some seeds.
template <class Make>
std::size_t typical(Make make, const Function& function, double target, std::size_t most) {
  std::vector<std::size_t> counts;
  for (std::uint64_t seed = 1; seed <= 11; ++seed) {
    const std::unique_ptr<Sampler> sampler = make(seed);
    counts.push_back(evaluations_until(*sampler, function, target, most));
  }
  std::nth_element(counts.begin(), counts.begin() + 5, counts.end());
  return counts[5];
}

auto cma_es(std::size_t dimensions) {
  return [=](std::uint64_t seed) {
    return std::make_unique<CmaEsSampler>(numbers(dimensions), seed, CmaEsSampler::Options{});
  };
}

auto tpe(const SpaceShape& space, std::size_t batch) {
  return [=](std::uint64_t seed) { return std::make_unique<TpeSampler>(space, seed, batch); };
}

auto random_points(const SpaceShape& space) {
  return [=](std::uint64_t seed) { return std::make_unique<RandomSampler>(space, seed, 10); };
}

TEST(CmaEs, FindsTheOptimumOfAMiddlingProblemInHundredsOfRuns) {
  EXPECT_LT(typical(cma_es(2), sphere, 1e-6, 5000), 400U);
  EXPECT_LT(typical(cma_es(10), sphere, 1e-6, 20'000), 2000U);
}

TEST(CmaEs, FollowsABentValley) {
  EXPECT_LT(typical(cma_es(2), rosenbrock, 1e-6, 10'000), 1000U);
  EXPECT_LT(typical(cma_es(10), rosenbrock, 1e-6, 50'000), 12'000U);
}

TEST(CmaEs, StartsAgainWhereItsCloudHasShrunk) {
  CmaEsSampler sampler(numbers(2), 1, {});
  const auto flat = [](const UnitPoint& point) {
    return std::vector<double>{point[0] < 0.1 ? 0.0 : 1 + std::abs(point[0] - 0.8)};
  };
  EXPECT_LT(evaluations_until(sampler, flat, 0, 20'000), 20'000U);
}

TEST(Tpe, NeedsFewerRunsThanChance) {
  const std::size_t by_chance = typical(random_points(numbers(2)), branin, 0.5, 5000);
  EXPECT_LT(2 * typical(tpe(numbers(2), 5), branin, 0.5, 5000), by_chance);
}

TEST(Tpe, ChoosesAmongWords) {
  const SpaceShape space{{4, 5, 0}};
  const auto function = [](const UnitPoint& point) {
    const int wrong = (int(point[0] * 4) != 2 ? 1 : 0) + (int(point[1] * 5) != 3 ? 1 : 0);
    return std::vector<double>{wrong + std::abs(point[2] - 0.3)};
  };
  const std::size_t by_chance = typical(random_points(space), function, 0.03, 20'000);
  EXPECT_LT(2 * typical(tpe(space, 5), function, 0.03, 20'000), by_chance);
}

TEST(Nsga2, SpreadsOverTheFront) {
  Nsga2Sampler sampler(numbers(10), 1, 100);
  std::vector<Evaluation> last;
  for (int generation = 0; generation < 200; ++generation) {
    last.clear();
    for (UnitPoint& point : sampler.ask()) {
      std::vector<double> objectives = zdt1(point);
      last.push_back({std::move(point), std::move(objectives)});
    }
    sampler.tell(last);
  }
  std::vector<bool> tenths(10);
  double farthest = 0;
  const std::vector<std::size_t> fronts = front_numbers(last);
  for (std::size_t i = 0; i < last.size(); ++i) {
    if (fronts[i] != 0) continue;
    const Evaluation& one = last[i];
    tenths[std::min<std::size_t>(9, std::size_t(10 * one.objectives[0]))] = true;
    const double distance = one.objectives[1] - (1 - std::sqrt(one.objectives[0]));
    farthest = std::max(farthest, distance);
  }
  EXPECT_EQ(std::count(tenths.begin(), tenths.end(), true), 10);
  EXPECT_LT(farthest, 0.1);
}

TEST(Sobol, PutsAPointIntoEachPartOfTheRange) {
  SobolSampler sampler(numbers(5), 3, 63);
  const std::vector<UnitPoint> points = sampler.ask();
  ASSERT_EQ(points.size(), 63U);
  for (std::size_t dimension = 0; dimension < 5; ++dimension) {
    std::vector<double> values;
    for (const UnitPoint& point : points) values.push_back(point[dimension]);
    std::sort(values.begin(), values.end());
    for (std::size_t i = 1; i < values.size(); ++i) EXPECT_LT(values[i] - values[i - 1], 2.01 / 64);
  }
}

TEST(Samplers, StayInTheSpaceAndDependOnTheSeedAlone) {
  const SpaceShape space{{0, 3, 0, 0}};
  const auto make = [&](int kind, std::uint64_t seed) -> std::unique_ptr<Sampler> {
    if (kind == 0) return std::make_unique<RandomSampler>(space, seed, 8);
    if (kind == 1) return std::make_unique<SobolSampler>(space, seed, 8);
    if (kind == 2) return std::make_unique<TpeSampler>(space, seed, 8);
    if (kind == 3) return std::make_unique<Nsga2Sampler>(space, seed, 8);
    return std::make_unique<CmaEsSampler>(space, seed, CmaEsSampler::Options{});
  };
  for (int kind = 0; kind < 5; ++kind) {
    const auto one = make(kind, 1);
    const auto same = make(kind, 1);
    const auto other = make(kind, 2);
    for (int round = 0; round < 20; ++round) {
      const std::vector<UnitPoint> points = one->ask();
      EXPECT_EQ(points, same->ask());
      EXPECT_NE(points, other->ask());
      std::vector<Evaluation> evaluations;
      for (const UnitPoint& point : points) {
        EXPECT_EQ(point.size(), 4U);
        for (const double value : point) EXPECT_TRUE(value >= 0 && value <= 1) << value;
        evaluations.push_back({point, {point[0] + point[2], point[3] - point[0]}});
      }
      for (Sampler* sampler : {one.get(), same.get(), other.get()}) sampler->tell(evaluations);
    }
  }
}

TEST(Pareto, PutsPointsIntoFronts) {
  const std::vector<Evaluation> points{{{}, {1, 4}}, {{}, {2, 2}}, {{}, {3, 3}},
                                       {{}, {4, 1}}, {{}, {5, 5}}, {{}, {0, 0}, 1}};
  EXPECT_EQ(front_numbers(points), (std::vector<std::size_t>{0, 0, 1, 0, 2, 3}));
}

}  // namespace
}  // namespace nexa::tuner::samplers_test
