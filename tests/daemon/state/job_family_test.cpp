#include "daemon/state/job_family.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"

namespace nexa::daemon::job_family_test {

core::JobDescription job_with(std::vector<std::string> command, const std::string& input,
                              const std::string& content, bool executable = false) {
  core::JobDescription job;
  job.command = std::move(command);
  job.inputs = {
      {.name = input, .source = input, .sha256 = base::sha256(content), .executable = executable}};
  job.outputs = {{.path = "out"}};
  return job;
}

bool content_matters(const std::vector<std::string>& command, const std::string& input,
                     bool executable = false) {
  return program_of(job_with(command, input, "one", executable)) !=
         program_of(job_with(command, input, "two", executable));
}

TEST(JobFamily, InputsCountOnlyIfTheyAreCode) {
  EXPECT_FALSE(content_matters({"sort", "/input/words"}, "words"));
  EXPECT_FALSE(content_matters({"python3", "/input/a.py", "/input/data.csv"}, "data.csv"));
  EXPECT_TRUE(content_matters({"python3", "/input/a.py"}, "a.py"));
  EXPECT_TRUE(content_matters({"python3", "/input/a.py"}, "lib/imported.py"));
  EXPECT_TRUE(
      content_matters({"sh", "-c", "/usr/bin/python3.11 -u \"$NEXA_INPUT/solve\""}, "solve"));
  EXPECT_TRUE(content_matters({"sh", "-c", "$NEXA_INPUT/script"}, "script", true));
}

TEST(JobFamily, OtherSoftwareIsAnotherProgram) {
  core::JobDescription job = job_with({"simulate"}, "data", "1");
  core::JobDescription other = job;
  job.software = {"/opt/simulate-1"};
  other.software = {"/opt/simulate-2"};
  EXPECT_NE(program_of(job), program_of(other));
}

TEST(JobFamily, NameResourcesAndArrayDoNotCountButComparatorsDo) {
  const core::JobDescription job = job_with({"simulate"}, "data", "1");
  core::JobDescription other = job;
  other.name = "second try";
  other.resources.cores = 8;
  other.array = core::JobArray{.first = 1, .last = 9, .step = 1};
  EXPECT_EQ(program_of(job), program_of(other));
  other.outputs.front().ignore_lines = {"^Elapsed"};
  EXPECT_NE(program_of(job), program_of(other));
  EXPECT_NE(program_of(job_with({"a", "bc"}, "x", "")), program_of(job_with({"ab", "c"}, "x", "")));
}

TEST(JobFamily, ASymptomIsTheKindOfFailureAndItsExitStatus) {
  const auto symptom = [](const char* how, int status, const char* message) {
    ReplicaLost lost;
    lost.how = how;
    lost.exit_status = status;
    lost.message = message;
    return symptom_of(lost);
  };
  EXPECT_EQ(symptom("exit_status", 127, "on n1"), symptom("exit_status", 127, "on n2"));
  EXPECT_NE(symptom("exit_status", 11, ""), symptom("exit_status", 1, ""));
  EXPECT_NE(symptom("exit_status", 11, ""), symptom("signal", 11, ""));
}

}  // namespace nexa::daemon::job_family_test
