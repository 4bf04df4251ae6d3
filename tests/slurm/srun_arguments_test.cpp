#include "plugins/slurm/srun_arguments.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace nexa::slurm::srun_arguments_test {
namespace {

std::size_t index_in(const std::vector<const char*>& arguments) {
  return find_job_option(arguments, "12").value_or(0);
}

TEST(SrunArguments, TheJobIsFoundAmongOptions) {
  EXPECT_EQ(index_in({"srun", "--no-kill", "--jobid=12", "prted"}), 2U);
  EXPECT_EQ(index_in({"srun", "-w", "n1", "--ntasks", "2", "--jobid", "12", "a"}), 6U);
}

TEST(SrunArguments, OtherJobsAndTheArgumentsOfTheProgramAreLeftAlone) {
  EXPECT_EQ(index_in({"srun", "--jobid=123", "a"}), 0U);
  EXPECT_EQ(index_in({"srun", "-n", "12", "a", "--jobid=12"}), 0U);
  EXPECT_EQ(index_in({"srun", "--overlap", "a", "--jobid", "12"}), 0U);
  EXPECT_EQ(index_in({"srun", "-l", "a", "--jobid=12"}), 0U);
}

TEST(SrunArguments, TheFilesOfAStepGetTheNamesOfThePlainJob) {
  const std::vector arguments{"srun", "--output", "%j_%t.out", "-e%x.%5j.%J", "--input=%%j.%a",
                              "-o",   "\\%j",     "a",         "-o",          "%j"};
  const std::map<std::size_t, std::string> expected{{2, "12_%t.out"}, {3, "-efit.00012.12.%s"}};
  EXPECT_EQ(fill_file_patterns(arguments, {{'j', "12"}, {'x', "fit"}}), expected);
}

}  // namespace
}  // namespace nexa::slurm::srun_arguments_test
