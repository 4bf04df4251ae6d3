#include "base/tree/content_cache.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <numeric>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::base::content_cache_test {
namespace {

using core::ErrorCode;
using testing::Scratch;
namespace fs = std::filesystem;

constexpr std::uint64_t plenty = std::uint64_t{1} << 30;

ContentCache cache_in(const Scratch& scratch) {
  core::Result<ContentCache> cache = ContentCache::open(scratch.file("deep/er/cache"));
  EXPECT_TRUE(cache) << cache.error().message;
  return *std::move(cache);
}

FileDescriptor opened(const std::string& path) {
  return FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

/// Regular files of the cache, whatever their names.
std::size_t count_files(const ContentCache& cache) {
  std::size_t count = 0;
  for (const auto& entry : fs::recursive_directory_iterator(cache.folder())) {
    count += entry.is_regular_file() ? 1 : 0;
  }
  return count;
}

core::Digest added(const ContentCache& cache, const Scratch& scratch, const std::string& bytes) {
  const core::Result<core::Digest> digest =
      cache.add(opened(scratch.file("source", bytes)), plenty);
  EXPECT_TRUE(digest) << digest.error().message;
  return digest ? *digest : core::Digest{};
}

TEST(ContentCache, FindsAFileByItsDigestAndLetsNobodyWriteToIt) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const std::string bytes(1'000'000, 'b');
  EXPECT_FALSE(cache.find(sha256(bytes)));
  EXPECT_EQ(added(cache, scratch, bytes), sha256(bytes));
  const std::optional<std::string> path = cache.find(sha256(bytes));
  ASSERT_TRUE(path);
  EXPECT_EQ(testing::bytes_of(*path), bytes);
  const std::string digits = core::to_hex(sha256(bytes));
  EXPECT_EQ(*path, cache.folder() + "/" + digits.substr(0, 2) + "/" + digits.substr(2));
  EXPECT_EQ(fs::status(*path).permissions(), fs::perms(0444));
  EXPECT_TRUE(cache_in(scratch).find(sha256(bytes)));  // a second process sees it
}

TEST(ContentCache, DoesNotReplaceAnIntactFileThatMayBeInUse) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const std::string path = cache.find(added(cache, scratch, "bytes")).value();
  fs::create_hard_link(path, scratch.file("in-use"));
  EXPECT_EQ(added(cache, scratch, "bytes"), sha256("bytes"));
  EXPECT_TRUE(fs::equivalent(path, scratch.file("in-use")));
  EXPECT_TRUE(fs::is_empty(cache.folder() + "/partial"));
}

TEST(ContentCache, TakesAnEmptyFileAndWaitsForNoPipe) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  EXPECT_EQ(added(cache, scratch, ""), sha256(""));
  int ends[2];
  ASSERT_EQ(::pipe2(ends, O_CLOEXEC), 0);
  const FileDescriptor reader(ends[0]);
  const FileDescriptor silent_writer(ends[1]);
  EXPECT_EQ(cache.add(reader, plenty).error().code, ErrorCode::unsupported);
}

TEST(ContentCache, AsksForTheWholeFileAndThenForEachPiece) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const std::string source = scratch.file("source", std::string(600'000, 'x'));
  std::vector<std::uint64_t> asked;
  const auto up_to = [&asked](std::size_t times) {
    return [&asked, times](std::uint64_t bytes) -> core::Result<void> {
      asked.push_back(bytes);
      if (asked.size() <= times) return {};
      return core::make_error(ErrorCode::limit_exceeded, "the disk is full enough");
    };
  };
  for (const std::size_t times : {0U, 2U}) {
    asked.clear();
    const auto digest = cache.add(opened(source), plenty, {}, up_to(times));
    ASSERT_FALSE(digest) << times;
    EXPECT_EQ(digest.error().message, "the disk is full enough");
    EXPECT_EQ(asked.size(), times + 1);
    EXPECT_EQ(count_files(cache), 0U);
  }
  asked.clear();
  ASSERT_TRUE(cache.add(opened(source), plenty, {}, up_to(100)));
  ASSERT_FALSE(asked.empty());
  EXPECT_EQ(asked.front(), 600'000U);
  EXPECT_EQ(std::accumulate(asked.begin(), asked.end(), std::uint64_t{0}), 1'200'000U);
}

TEST(ContentCache, KeepsNothingOfWhatIsNotWhatWasPinned) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const core::Result<core::Digest> digest =
      cache.add(opened(scratch.file("source", "forged")), plenty, sha256("genuine"));
  ASSERT_FALSE(digest);
  EXPECT_EQ(digest.error().code, ErrorCode::refused);
  EXPECT_NE(digest.error().message.find(core::to_hex(sha256("genuine"))), std::string::npos);
  EXPECT_EQ(count_files(cache), 0U);
}

TEST(ContentCache, KeepsNothingOfWhatIsLongerThanAllowed) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  EXPECT_TRUE(cache.add(opened(scratch.file("source", "12345")), 5));
  const auto digest = cache.add(opened(scratch.file("source", "123456")), 5);
  ASSERT_FALSE(digest);
  EXPECT_EQ(digest.error().code, ErrorCode::limit_exceeded);
  EXPECT_EQ(cache.add(opened("/dev/zero"), 5).error().code, ErrorCode::unsupported);
  EXPECT_EQ(cache.add(opened(scratch.path()), 5).error().code, ErrorCode::unsupported);
  EXPECT_EQ(cache.add(FileDescriptor(), 5).error().code, ErrorCode::io);
  EXPECT_EQ(count_files(cache), 1U);
}

TEST(ContentCache, DoesNotTakeASpoiltFileForWhatItWas) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const core::Digest digest = added(cache, scratch, "good");
  const std::string path = *cache.find(digest);
  EXPECT_TRUE(*cache.verify(digest));
  ::chmod(path.c_str(), 0644);
  EXPECT_TRUE(cache.find(digest));  // as a job sees it
  ::chmod(path.c_str(), 0664);
  EXPECT_FALSE(cache.find(digest));  // whoever may write may have written
  std::ofstream(path) << "evil";
  ::chmod(path.c_str(), 0444);
  EXPECT_FALSE(*cache.verify(digest));
  EXPECT_FALSE(fs::exists(path));
  EXPECT_EQ(added(cache, scratch, "good"), digest);
  EXPECT_TRUE(*cache.verify(digest));
  fs::remove(path);
  fs::create_symlink("/etc/passwd", path);
  EXPECT_FALSE(cache.find(digest));
  EXPECT_EQ(added(cache, scratch, "good"), digest);  // takes the place of the link
  EXPECT_EQ(testing::bytes_of(*cache.find(digest)), "good");
}

TEST(ContentCache, OfSeveralThatAddTheSameAllSucceed) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const std::string bytes(500'000, 's');
  const std::string source = scratch.file("source", bytes);
  std::vector<pid_t> children;
  for (int i = 0; i < 6; ++i) {
    const pid_t child = ::fork();
    if (child == 0) {
      bool good = true;
      for (int round = 0; round < 10; ++round) {
        const auto own = ContentCache::open(cache.folder());
        const auto digest = own->add(opened(source), plenty, sha256(bytes));
        good = good && digest && own->find(*digest);
      }
      ::_exit(good ? 0 : 1);
    }
    children.push_back(child);
  }
  for (const pid_t child : children) {
    int status = -1;
    ::waitpid(child, &status, 0);
    EXPECT_EQ(status, 0);
  }
  EXPECT_EQ(count_files(cache), 1U);
  EXPECT_TRUE(*cache.verify(sha256(bytes)));
}

TEST(ContentCache, AFullDiskLeavesNothingBehind) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const std::string source = scratch.file("source", std::string(200'000, 'x'));
  const pid_t child = ::fork();
  if (child == 0) {
    testing::limit_file_size(100'000);
    const auto digest = cache.add(opened(source), plenty);
    const bool good = !digest && digest.error().code == ErrorCode::io &&
                      !digest.error().hint.empty() && count_files(cache) == 0;
    ::_exit(good ? 0 : 1);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
}

TEST(ContentCache, WhatAKilledProcessLeftIsNoFileOfTheCacheAndIsRemovedLater) {
  const Scratch scratch;
  const ContentCache cache = cache_in(scratch);
  const pid_t child = ::fork();
  if (child == 0) {
    core::Result<CacheWriter> writer = cache.begin(plenty);
    (void)writer->write("half");
    ::pause();
    ::_exit(0);
  }
  while (count_files(cache) == 0) ::usleep(1000);
  const std::string growing = fs::directory_iterator(cache.folder() + "/partial")->path();
  const timespec old[2] = {{.tv_sec = 1000, .tv_nsec = 0}, {.tv_sec = 1000, .tv_nsec = 0}};
  ASSERT_EQ(::utimensat(AT_FDCWD, growing.c_str(), old, 0), 0);
  (void)cache_in(scratch);
  EXPECT_TRUE(fs::exists(growing)) << "its writer still lives";
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  EXPECT_TRUE(fs::exists(growing));
  EXPECT_FALSE(cache.find(sha256("half")));
  ASSERT_EQ(::utimensat(AT_FDCWD, growing.c_str(), old, 0), 0);
  (void)cache_in(scratch);
  EXPECT_FALSE(fs::exists(growing));
}

TEST(ContentCache, SaysWhyItsFolderCannotBeMade) {
  const Scratch scratch;
  (void)scratch.file("file", "x");
  EXPECT_EQ(ContentCache::open(scratch.file("file") + "/cache").error().code, ErrorCode::io);
  EXPECT_FALSE(ContentCache::open(""));
}

}  // namespace
}  // namespace nexa::base::content_cache_test
