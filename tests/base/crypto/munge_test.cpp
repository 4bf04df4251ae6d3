#include "base/crypto/munge.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "tests/base/munge_daemon.hpp"

namespace nexa::base::munge_test {
namespace {

using core::ErrorCode;

TEST(Munge, ACredentialTellsItsUserAndItsPayloadOnce) {
  const testing::MungeDaemon daemon;
  if (!daemon.is_there()) GTEST_SKIP() << "there is no munged here";
  Munge munge(daemon.socket());
  const std::string payload("a\0b", 3);
  const auto credential = munge.encode(payload);
  ASSERT_TRUE(credential) << credential.error().message;
  const auto read = munge.decode(*credential);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->user, ::geteuid());
  EXPECT_EQ(read->payload, payload);
  const auto again = munge.decode(*credential);
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, ErrorCode::refused);
  const auto forged = munge.decode("MUNGE:AwQFAAD:");
  ASSERT_FALSE(forged);
  EXPECT_EQ(forged.error().code, ErrorCode::refused);
}

TEST(Munge, WithoutADaemonItMayPass) {
  const testing::Scratch scratch;
  const auto credential = Munge(scratch.file("socket")).encode("a");
  ASSERT_FALSE(credential);
  if (credential.error().code == ErrorCode::unsupported) GTEST_SKIP() << credential.error().message;
  EXPECT_EQ(credential.error().code, ErrorCode::unreachable) << credential.error().message;
}

}  // namespace
}  // namespace nexa::base::munge_test
