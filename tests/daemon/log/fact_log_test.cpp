#include "daemon/log/fact_log.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/log/fact_json.hpp"
#include "daemon/log/line_checksum.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::daemon::fact_log_test {
namespace {

RecordedFact withdrawn(std::uint32_t job) {
  return {.time = core::at_seconds(job),
          .fact = JobWithdrawn{.job = core::JobId{job}, .by = "alice"},
          .decisions = job,
          .entries = job * 10};
}

std::string bytes_of_file(const std::string& path) {
  std::ifstream file(path);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

class FactLogTest : public ::testing::Test {
 protected:
  core::Result<FactLog> open(std::uint64_t acknowledged = 0) {
    taken_.clear();
    return FactLog::open(
        base::posix_storage(), path_,
        [this](RecordedFact&& fact, int) {
          taken_.push_back(std::get<JobWithdrawn>(fact.fact).job.value);
          return core::Result<void>();
        },
        {}, acknowledged);
  }

  base::testing::Scratch scratch_;
  std::string path_ = scratch_.file("facts.jsonl");
  std::vector<std::uint32_t> taken_;
};

TEST_F(FactLogTest, GivesBackWhatWasCommitted) {
  {
    auto log = open();
    ASSERT_TRUE(log);
    for (std::uint32_t job = 1; job <= 3; ++job) log->append(withdrawn(job));
    ASSERT_TRUE(log->commit());
    log->append(withdrawn(4));  // nobody commits it
  }
  auto log = open();
  ASSERT_TRUE(log);
  EXPECT_EQ(taken_, (std::vector<std::uint32_t>{1, 2, 3}));
  EXPECT_EQ(log->facts(), 3U);
}

TEST_F(FactLogTest, CutsALastLineThatBrokeOffAtAnyByte) {
  {
    auto log = open();
    for (std::uint32_t job = 1; job <= 2; ++job) log->append(withdrawn(job));
    ASSERT_TRUE(log->commit());
  }
  const std::string whole = bytes_of_file(path_);
  const std::string last = with_line_checksum(to_line(withdrawn(2)), 2);
  for (std::size_t missing = 1; missing < last.size(); ++missing) {
    std::ofstream(path_, std::ios::trunc) << whole.substr(0, whole.size() - missing);
    auto log = open();
    ASSERT_TRUE(log) << missing;
    EXPECT_EQ(taken_, (std::vector<std::uint32_t>{1}));
    EXPECT_EQ(log->torn_bytes(), last.size() - missing);
    log->append(withdrawn(2));
    ASSERT_TRUE(log->commit());
    EXPECT_EQ(bytes_of_file(path_), whole);
  }
}

TEST_F(FactLogTest, RefusesALineThatSomebodyHasChanged) {
  {
    auto log = open();
    for (std::uint32_t job = 1; job <= 3; ++job) log->append(withdrawn(job));
    ASSERT_TRUE(log->commit());
  }
  std::string text = bytes_of_file(path_);
  text.replace(text.find("job_withdrawn"), 13, "job_forgotten");
  std::ofstream(path_, std::ios::trunc) << text;
  const auto log = open();
  ASSERT_FALSE(log);
  EXPECT_EQ(log.error().code, core::ErrorCode::corrupt);
  EXPECT_EQ(log.error().where.line, 2);
  EXPECT_EQ(log.error().message, "the checksum of the event does not match");
  EXPECT_EQ(bytes_of_file(path_), text);
}

TEST_F(FactLogTest, NoticesEachFlippedBitAndEachTruncation) {
  {
    auto log = open();
    for (std::uint32_t job = 1; job <= 2; ++job) log->append(withdrawn(job));
    ASSERT_TRUE(log->commit());
  }
  const std::string whole = bytes_of_file(path_);
  const auto is_refused = [&](const std::string& text) {
    std::ofstream(path_, std::ios::trunc) << text;
    return !verify_log(path_, 2);
  };
  ASSERT_FALSE(is_refused(whole));
  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    std::string text = whole;
    text[bit / 8] = static_cast<char>(text[bit / 8] ^ (1 << (bit % 8)));
    ASSERT_TRUE(is_refused(text)) << bit;
  }
  for (std::size_t size = 0; size < whole.size(); ++size)
    ASSERT_TRUE(is_refused(whole.substr(0, size))) << size;
  EXPECT_EQ(open(2).error().message, "the file ends before event 2");
  EXPECT_EQ(bytes_of_file(path_).size(), whole.size() - 1);
}

TEST_F(FactLogTest, RefusesLinesInAnotherOrder) {
  std::ofstream(path_) << segment_header(0) << with_line_checksum(to_line(withdrawn(2)), 2)
                       << with_line_checksum(to_line(withdrawn(1)), 1);
  EXPECT_EQ(open().error().where.line, 2);
}

TEST_F(FactLogTest, CoversTheEventsOfAnEarlierFormatOnceItHasContinuedThem) {
  std::filesystem::create_directory(scratch_.file("log"));
  std::string old = "{\"schema\":\"nexa.facts/2\"}\n" + to_line(withdrawn(1));
  std::ofstream(path_) << old;
  EXPECT_EQ(verify_log(path_, 1)->without_checksum, 1U);
  {
    auto log = open();
    ASSERT_FALSE(log->is_of_current_format());
    // The second is a takeover before any event.
    ASSERT_TRUE(log->close_segment() && log->close_segment());
    log->append(withdrawn(2));
    ASSERT_TRUE(log->commit());
  }
  ASSERT_TRUE(open());
  EXPECT_EQ(taken_, (std::vector<std::uint32_t>{1, 2}));
  EXPECT_EQ(verify_log(path_, 2)->verified, 2U);
  std::ofstream(closed_segment_path(path_, 1)) << old.replace(old.find("alice"), 1, "e");
  EXPECT_EQ(open().error().where.file, closed_segment_path(path_, 1));
  EXPECT_FALSE(verify_log(path_, 2));
}

TEST_F(FactLogTest, RefusesAFileOfAnotherKind) {
  std::ofstream(path_) << "{\"schema\":\"nexa.event_log/1\"}\n";
  const auto log = open();
  ASSERT_FALSE(log);
  EXPECT_EQ(log.error().code, core::ErrorCode::corrupt);
}

TEST_F(FactLogTest, IsOpenOnce) {
  const auto first = open();
  ASSERT_TRUE(first);
  const auto second = open();
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, core::ErrorCode::conflict);
}

TEST_F(FactLogTest, LosesNothingThatWasCommittedWhereTheDiskIsFull) {
  auto log = open();
  log->append(withdrawn(1));
  ASSERT_TRUE(log->commit());
  const auto size = std::filesystem::file_size(path_);
  // A limit of the size of files stands in for a disk that has no more room.
  rlimit before{};
  ::getrlimit(RLIMIT_FSIZE, &before);
  const auto old = ::signal(SIGXFSZ, SIG_IGN);
  const rlimit full{size + 10, before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &full), 0);
  log->append(withdrawn(2));
  const auto failed = log->commit();
  ::setrlimit(RLIMIT_FSIZE, &before);
  ::signal(SIGXFSZ, old);
  ASSERT_FALSE(failed);
  EXPECT_EQ(failed.error().code, core::ErrorCode::io);
  // What comes later is not written behind a gap.
  log->append(withdrawn(3));
  EXPECT_FALSE(log->commit());
  EXPECT_EQ(std::filesystem::file_size(path_), size);
}

TEST_F(FactLogTest, IsReadWithoutALock) {
  auto log = open();
  log->append(withdrawn(1));
  ASSERT_TRUE(log->commit());
  std::ofstream(path_, std::ios::app) << "{\"t_us\":17";
  int count = 0;
  ASSERT_TRUE(read_facts(path_, [&](RecordedFact&&, int) {
    ++count;
    return core::Result<void>();
  }));
  EXPECT_EQ(count, 1);
}

}  // namespace
}  // namespace nexa::daemon::fact_log_test
