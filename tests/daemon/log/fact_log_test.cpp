#include "daemon/log/fact_log.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/log/fact_json.hpp"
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
  core::Result<FactLog> open() {
    taken_.clear();
    return FactLog::open(base::posix_storage(), path_, [this](RecordedFact&& fact, int) {
      taken_.push_back(std::get<JobWithdrawn>(fact.fact).job.value);
      return core::Result<void>();
    });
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
  const std::string last = to_line(withdrawn(2));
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
  EXPECT_EQ(log.error().message, "unknown event 'job_forgotten'");
  EXPECT_EQ(bytes_of_file(path_), text);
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
