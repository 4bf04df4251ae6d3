#include "isolation/sandbox/job_log.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "tests/base/scratch.hpp"

namespace nexa::isolation::job_log_test {
namespace {

/// What `copy_log` keeps of a text. `JobLog` must keep the same.
std::string kept(const std::string& text, std::uint64_t most_bytes) {
  const base::testing::Scratch scratch;
  const std::string copied = scratch.file("copied", "");
  const std::string streamed = scratch.file("streamed", "");
  const base::FileDescriptor from(::open(scratch.file("log", text).c_str(), O_RDONLY | O_CLOEXEC));
  const base::FileDescriptor to(::open(copied.c_str(), O_WRONLY | O_CLOEXEC));
  auto log = JobLog::create(streamed, most_bytes);
  while (log->read_from(from.get())) {
  }
  log->finish();
  copy_log(from.get(), to.get(), most_bytes);
  EXPECT_TRUE(base::testing::bytes_of(copied) == base::testing::bytes_of(streamed));
  return base::testing::bytes_of(copied);
}

TEST(CutLog, KeepsBothEndsWithinItsLimit) {
  const std::string text = "first" + std::string(299'991, '.') + "last";
  EXPECT_EQ(kept(text, text.size()), text);
  EXPECT_EQ(kept("", 10), "");
  EXPECT_EQ(kept(text, 75),
            "first\n[nexapod: log truncated: the middle of 300000 bytes is omitted]\n.last");
  for (const std::uint64_t limit : {0U, 1U, 65U, 66U, 150'000U, 299'999U}) {
    EXPECT_EQ(kept(text, limit).size(), limit);
  }
}

TEST(CutLog, IsReadAtThePositionsAtWhichItWasPrinted) {
  std::string text;
  for (int line = 0; line < 50'000; ++line) text += std::to_string(line) + '\n';
  for (const std::uint64_t limit : {1001U, 70'000U, 288'889U, 400'000U}) {
    const base::testing::Scratch scratch;
    const std::string path = scratch.file("streamed", "");
    const base::FileDescriptor from(
        ::open(scratch.file("log", text).c_str(), O_RDONLY | O_CLOEXEC));
    auto log = JobLog::create(path, limit);
    const auto read_to_the_end = [&] {
      std::uint64_t offset = 0;
      for (LogPart part; !(part = read_log_part(path, offset, 777)).bytes.empty();) {
        ASSERT_GE(part.offset, offset);
        ASSERT_EQ(part.bytes, text.substr(part.offset, part.bytes.size()));
        offset = part.offset + part.bytes.size();
      }
      EXPECT_EQ(offset, log->bytes()) << limit;
    };
    while (log->read_from(from.get())) read_to_the_end();
    log->finish();
    read_to_the_end();
    EXPECT_NE(::access((path + ".ring").c_str(), F_OK), 0);
  }
}

}  // namespace
}  // namespace nexa::isolation::job_log_test
