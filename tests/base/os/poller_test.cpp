#include "base/os/poller.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

namespace nexa::base::poller_test {
namespace {

struct Watched {
  Poller poller = *Poller::create();
  FileDescriptor descriptor{::eventfd(1, EFD_CLOEXEC | EFD_NONBLOCK)};  // readable
  int readable = 0;
  int writable = 0;

  Watched() {
    EXPECT_TRUE(poller.add(descriptor.get(), [this](const Poller::Happened& happened) {
      readable += happened.readable ? 1 : 0;
      writable += happened.writable ? 1 : 0;
    }));
  }
};

TEST(Poller, TellsOnlyWhatIsWanted) {
  Watched watched;
  ASSERT_TRUE(watched.poller.want(watched.descriptor.get(), {.readable = false, .writable = true}));
  ASSERT_TRUE(watched.poller.wait(core::Duration{}));
  EXPECT_EQ(watched.readable, 0);
  EXPECT_EQ(watched.writable, 1);
  ASSERT_TRUE(watched.poller.want(watched.descriptor.get(), {}));
  ASSERT_TRUE(watched.poller.wait(core::Duration{}));
  EXPECT_EQ(watched.readable + watched.writable, 1);
}

TEST(Poller, LooksAgainAfterARestThoughNothingElseHappens) {
  Watched watched;
  watched.poller.rest(watched.descriptor.get(), std::chrono::hours(1));
  ASSERT_TRUE(watched.poller.wait(core::Duration{}));
  EXPECT_EQ(watched.readable, 0);
  watched.poller.rest(watched.descriptor.get(), std::chrono::milliseconds(20));
  while (watched.readable == 0) ASSERT_TRUE(watched.poller.wait(std::nullopt));
}

}  // namespace
}  // namespace nexa::base::poller_test
