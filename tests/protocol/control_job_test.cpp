#include "protocol/control_job.hpp"

#include <gtest/gtest.h>

#include "base/crypto/sha256.hpp"
#include "formats/hardware/control_kernels.hpp"

namespace nexa::protocol::control_job_test {
namespace {

TEST(SweepControl, CarriesItsSeedItsDurationAndTheCorrectResult) {
  const core::Digest seed = base::sha256("seed");
  const core::JobDescription job = sweep_control(seed, core::Duration{86'400'001});
  const auto sweep = sweep_of(job.command);
  ASSERT_TRUE(sweep);
  EXPECT_EQ(sweep->seed, seed);
  EXPECT_EQ(sweep->duration, core::Duration{86'401'000});
  EXPECT_EQ(sweep->correct, base::sha256(formats::run_control_kernels(seed)));
  EXPECT_EQ(control_seed_of(job.command), seed);
  EXPECT_EQ(job.outputs, builtin_control(seed).outputs);
  EXPECT_EQ(job.time_limit, builtin_control(seed).time_limit + core::seconds(87));
}

TEST(SweepControl, IsNoOtherCommand) {
  const core::Digest seed = base::sha256("seed");
  EXPECT_FALSE(sweep_of({}));
  EXPECT_FALSE(sweep_of(builtin_control(seed).command));
  const std::vector<std::string> command = sweep_control(seed, core::seconds(1)).command;
  for (std::size_t i = 0; i < command.size(); ++i) {
    std::vector<std::string> damaged = command;
    damaged[i] = "x";
    EXPECT_FALSE(sweep_of(damaged)) << i;
  }
}

TEST(SweepControl, ItsOutputNamesTheWrongCoreInTheFirstLine) {
  EXPECT_EQ(wrong_core_in(wrong_core_line(0) + "algebra 1f\n"), 0U);
  EXPECT_EQ(wrong_core_in(wrong_core_line(191)), 191U);
  EXPECT_FALSE(wrong_core_in("algebra 1f\n" + wrong_core_line(3)));
  EXPECT_FALSE(wrong_core_in("wrong on core \n"));
}

}  // namespace
}  // namespace nexa::protocol::control_job_test
