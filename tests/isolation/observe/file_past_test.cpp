// What counts as evidence of a file's past, and how it is stored.

#include "isolation/observe/file_past.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <tuple>

#include "base/os/read_file.hpp"
#include "isolation/native/file_clock.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/observe/survey.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::isolation::observe::past_test {
namespace {

namespace fs = std::filesystem;

class FilesOfAJob : public ::testing::Test {
 protected:
  std::string write(const std::string& name) {
    const fs::path path = fs::path(scratch_.path()) / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path, std::ios::app) << "1\n";
    return path;
  }

  /// Without events, and on a node whose clock is years ahead of the file system's.
  void start_job() {
    const native::ClockReading clock = native::read_clocks({scratch_.path()}).at(0);
    trace_.launch.directory = scratch_.path() + "/project";
    trace_.launch.user.uid = ::getuid();
    trace_.started_ns = clock.time_ns + 100'000'000'000'000'000;
    trace_.survey.clocks[scratch_.path()] = {clock.time_ns, clock.time_ns, clock.step_ns};
    trace_.unobserved = {"/"};
  }

  base::testing::Scratch scratch_;
  JobTrace trace_;
};

TEST_F(FilesOfAJob, AreToldApartByTheClockOfTheirFileSystem) {
  const std::string input = write("data/input");
  write("tables/appended");
  start_job();
  const std::string output = write("data/output");
  const std::string appended = write("tables/appended");
  const FilePast past(trace_);
  EXPECT_EQ(past.of(input), Past::existed);
  EXPECT_TRUE(past.is_as_at_start(input));
  EXPECT_EQ(past.of(appended), Past::existed);
  EXPECT_FALSE(past.is_as_at_start(appended));
  EXPECT_EQ(past.of(output), Past::unknown);  // it may have replaced another
  EXPECT_FALSE(past.is_as_at_start(output));
  EXPECT_EQ(past.of(scratch_.path() + "/data/absent"), Past::unknown);
  EXPECT_EQ(past.of(scratch_.path() + "/tables/absent"), Past::created);
}

TEST_F(FilesOfAJob, AreNotOldBecauseTheirModificationTimeIs) {
  const std::string input = write("data/input");
  start_job();
  const std::string output = write("data/input.gz");
  fs::last_write_time(output, fs::last_write_time(input));
  EXPECT_FALSE(FilePast(trace_).is_as_at_start(output));
}

TEST_F(FilesOfAJob, AreKnownFromAStoredSurvey) {
  start_job();
  trace_.survey.listed = {scratch_.path()};
  trace_.survey.entries = {scratch_.path() + "/deleted"};
  const std::string file = scratch_.path() + "/survey";
  std::ofstream(file) << to_records(trace_.survey);
  JobTrace read = parse_trace(to_bytes(trace_)).value();
  read.survey = read_survey(file);
  EXPECT_EQ(to_records(read.survey), to_records(trace_.survey));
  EXPECT_FALSE(read.is_observed(file));
  EXPECT_EQ(FilePast(read).of(scratch_.path() + "/deleted"), Past::existed);
  EXPECT_EQ(FilePast(read).of(write("new/below")), Past::created);
}

TEST(StoredTrace, KeepsItsUnobservedMountsAndItsSurvey) {
  const std::string fixture = test_paths::source_dir() + "/tests/data/released/unobserved-job";
  const JobTrace trace = parse_trace(base::read_file(fixture + ".trace", 10'000).value()).value();
  EXPECT_EQ(trace.unobserved, std::set<std::string>{"/home"});
  EXPECT_EQ(trace.launch.directory, "/home/alice/run");
  const Survey survey = read_survey(fixture + ".inputs");
  EXPECT_EQ(survey.listed, std::set<std::string>{"/home/alice"});
  EXPECT_EQ(survey.entries, std::set<std::string>{"/home/alice/run"});
  const JobClock clock = survey.clocks.at("/home/alice");
  EXPECT_EQ(std::tuple(clock.started_ns, clock.ended_ns, clock.step_ns), std::tuple(100, 900, 4));
}

TEST(JobIdInAPath, IsAWholeNumber) {
  EXPECT_EQ(native::directory_of_job("/s112/u120/job.12.x/tmp", "12"), "/s112/u120/job.12.x");
  EXPECT_EQ(native::directory_of_job("/scratch/etc", "etc"), "");
  EXPECT_EQ(native::with_job_id("/12/312/12_3", "12", "112"), "/112/312/112_3");
}

}  // namespace
}  // namespace nexa::isolation::observe::past_test
