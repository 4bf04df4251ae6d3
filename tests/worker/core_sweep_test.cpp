#include "worker/core_sweep.hpp"

#include <gtest/gtest.h>
#include <sched.h>

#include <cstdint>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "worker/replica_fault.hpp"

namespace nexa::worker::core_sweep_test {
namespace {

std::vector<unsigned> allowed_cores() {
  cpu_set_t mask{};
  ::sched_getaffinity(0, sizeof mask, &mask);
  std::vector<unsigned> cores;
  for (unsigned core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(core, &mask)) cores.push_back(core);
  }
  return cores;
}

class CoreSweep : public ::testing::Test {
 protected:
  CoreSweep() { task_.limits.wall = core::seconds(3600); }

  /// Cancels the sweep after so many rounds.
  std::optional<std::string> run(std::uint64_t most_rounds = UINT64_MAX) {
    return sweep_cores(sweep_, task_, [&] { return rounds_++ == most_rounds; });
  }

  /// Of the first 10,000 rounds.
  [[nodiscard]] std::vector<std::uint64_t> rounds_that_flip() const {
    std::vector<std::uint64_t> rounds;
    for (std::uint64_t round = 0; round < 10'000; ++round) {
      if (flips_in_round(task_, round)) rounds.push_back(round);
    }
    return rounds;
  }

  const std::vector<unsigned> cores_ = allowed_cores();
  protocol::Sweep sweep_ =
      protocol::sweep_of(protocol::sweep_control(base::sha256("seed"), core::Duration{1}).command)
          .value();
  protocol::ReplicaTask task_;
  std::uint64_t rounds_ = 0;
};

TEST_F(CoreSweep, OfAHealthyNodeVisitsEveryCoreAndRestoresTheAffinity) {
  EXPECT_EQ(base::sha256(run().value()), sweep_.correct);
  EXPECT_GE(rounds_, cores_.size());
  EXPECT_EQ(allowed_cores(), cores_);
}

TEST_F(CoreSweep, NamesTheOnlyCoreThatIsWrong) {
  for (const unsigned wrong : {cores_.front(), cores_.back()}) {
    task_.misbehaviour = {.fault = core::VirtualFault::flips, .core = wrong};
    EXPECT_EQ(protocol::wrong_core_in(run().value()), wrong);
    EXPECT_EQ(allowed_cores(), cores_);
  }
}

TEST_F(CoreSweep, FindsANodeThatFlipsOneRoundInAHundred) {
  task_.misbehaviour = {.fault = core::VirtualFault::flips, .probability_ppm = 10'000};
  EXPECT_NEAR(static_cast<double>(rounds_that_flip().size()), 100, 35);
  // Rounds are slow, so take a job whose third round is the first to flip.
  for (int job = 0;
       flips_in_round(task_, 0) || flips_in_round(task_, 1) || !flips_in_round(task_, 2); ++job) {
    task_.invocation.job = std::to_string(job);
  }
  sweep_.duration = core::seconds(600);
  EXPECT_EQ(protocol::wrong_core_in(run(5).value()), cores_[2 % cores_.size()]);
  EXPECT_EQ(rounds_, 3U);
}

TEST_F(CoreSweep, HasNoResultIfItIsCancelled) {
  sweep_.duration = core::seconds(600);
  EXPECT_EQ(run(0), std::nullopt);
}

}  // namespace
}  // namespace nexa::worker::core_sweep_test
