#include "daemon/store/input_copies.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "daemon/store/input_owners.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::daemon::input_copies_test {
namespace {

TEST(InputCopies, LeaveRoomForJournalsOnSmallDisksToo) {
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20;
  EXPECT_EQ(base::bytes_kept_free(20 * mebibyte), 2 * mebibyte);
  EXPECT_EQ(base::bytes_kept_free(2560 * mebibyte), 256 * mebibyte);
  EXPECT_EQ(base::bytes_kept_free(mebibyte * mebibyte), 256 * mebibyte);
}

TEST(InputCopies, TellAUsersDigestsInTheirOrderInTheThreadThatAsked) {
  const base::testing::Scratch scratch;
  auto poller = base::Poller::create();
  ASSERT_TRUE(poller);
  const auto cache = base::ContentCache::open(scratch.file("cache"));
  ASSERT_TRUE(cache);
  const auto copies = InputCopies::create(*poller, *cache);
  ASSERT_TRUE(copies);
  std::vector<core::Digest> digests;
  for (const std::string bytes : {"one", "two", "three"}) {
    const std::string source = scratch.file(bytes, bytes);
    (*copies)->add("alice", base::FileDescriptor(::open(source.c_str(), O_RDONLY | O_CLOEXEC)),
                   [&digests](const core::Result<core::Digest>& found) {
                     ASSERT_TRUE(found) << found.error().message;
                     digests.push_back(*found);
                   });
  }
  while (digests.size() < 3) ASSERT_TRUE(poller->wait(std::nullopt));
  EXPECT_EQ(digests,
            (std::vector{base::sha256("one"), base::sha256("two"), base::sha256("three")}));
  EXPECT_TRUE(cache->find(digests.back()));
}

TEST(InputOwners, KnowWhoHasPutWhat) {
  const auto history = HistoryFile::start_again("never written", true);
  InputOwners owners(*history);
  owners.note("alice", base::sha256("a"));
  EXPECT_TRUE(owners.may_use("alice", base::sha256("a")));
  EXPECT_FALSE(owners.may_use("bob", base::sha256("a")));
  EXPECT_FALSE(owners.may_use("alice", base::sha256("b")));
}

}  // namespace
}  // namespace nexa::daemon::input_copies_test
