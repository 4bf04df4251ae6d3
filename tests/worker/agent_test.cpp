#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "base/os/atomic_file.hpp"
#include "protocol/signed_log.hpp"
#include "tests/base/scratch.hpp"
#include "worker/agent/agent_home.hpp"

namespace nexa::worker {
namespace {

TEST(AgentHours, MayCrossMidnight) {
  const auto within = [](int hour, int minute) {
    return is_within_hours("22:00-6:30, 12-13", hour * 60 + minute).value();
  };
  EXPECT_TRUE(within(22, 0) && within(0, 0) && within(6, 29) && within(12, 59));
  EXPECT_FALSE(within(21, 59) || within(6, 30) || within(13, 0));
  for (const char* const hours :
       {"", "9", "9-9", "9-24:01", "9:5-10", "9-10,", "-1-3", "9am-5pm"}) {
    EXPECT_FALSE(is_within_hours(hours, 0).has_value()) << hours;
  }
}

TEST(MachineUse, IsIdleAfterAQuietTimeAndReclaimedAfterAsLongInUse) {
  const IdleRule rule{.after = core::seconds(300)};
  MachineUse use;
  UseSample sample;
  const auto pass = [&](int seconds, int millicores) {
    for (int second = 0; second < seconds; second += 2) {
      sample.time += core::seconds(2);
      sample.user_time += core::seconds(2) * millicores / 1000;
      use.add(sample, rule);
    }
  };
  pass(300, 400);
  EXPECT_FALSE(use.is_idle());
  pass(2, 400);
  EXPECT_TRUE(use.is_idle());
  pass(2, 600);
  EXPECT_TRUE(!use.is_idle() && use.is_active() && !use.is_reclaimed());
  pass(300, 0);
  EXPECT_TRUE(use.is_idle());
  pass(300, 2000);
  EXPECT_FALSE(use.is_reclaimed());
  sample.last_input = sample.time;
  pass(2, 0);
  EXPECT_TRUE(use.is_reclaimed());
}

TEST(MachineUse, CountsOnlyProcessesThatAreNotNiced) {
  const base::testing::Scratch scratch;
  const std::string root = std::filesystem::path(scratch.file("x", "")).parent_path();
  ASSERT_TRUE(base::make_folder(root + "/proc"));
  ASSERT_TRUE(base::write_file(root + "/proc/stat", "cpu  100 0 0 0\n"));
  const core::Duration before = sample_machine_use(root).user_time;
  ASSERT_TRUE(base::write_file(root + "/proc/stat", "cpu  6100 90000 70000 5\n"));
  EXPECT_EQ(std::chrono::round<std::chrono::minutes>(sample_machine_use(root).user_time - before),
            std::chrono::minutes(1));
}

TEST(SignedJobLog, IsBoundToItsNodeItsReplicaAndWhatWasPrinted) {
  const std::string folder = testing::TempDir() + "nexa-log-" + std::to_string(::getpid());
  ASSERT_TRUE(base::make_folder(folder));
  ASSERT_TRUE(base::write_file(folder + "/stdout", "said"));
  const base::SigningKey key = base::SigningKey::generate();
  const core::ReplicaAttempt replica{core::JobId{1}, core::ReplicaId{1}, 0};
  ASSERT_TRUE(protocol::write_signed_log(folder, replica, {{core::Time{}, "started"}}, {1}, key));
  EXPECT_TRUE(protocol::verify_signed_log(folder, replica, {1}, key.public_key()));
  EXPECT_FALSE(protocol::verify_signed_log(folder, replica, {2}, key.public_key()));
  EXPECT_FALSE(protocol::verify_signed_log(folder, {}, {1}, key.public_key()));
  EXPECT_FALSE(
      protocol::verify_signed_log(folder, replica, {1}, base::SigningKey::generate().public_key()));
  ASSERT_TRUE(base::write_file(folder + "/stdout", "changed"));
  EXPECT_FALSE(protocol::verify_signed_log(folder, replica, {1}, key.public_key()));
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace nexa::worker
