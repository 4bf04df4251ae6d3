#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "base/os/atomic_file.hpp"
#include "protocol/signed_log.hpp"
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
