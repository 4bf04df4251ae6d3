#include "cli/slurm/submit_limit.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace nexa::cli::submit_limit_test {
namespace {

/// Shortened lines of `scontrol --oneliner show assoc_mgr`.
const std::string associations =
    "Current Association Manager state\n\nAssociation Records\n\n"
    "ClusterName=lab Account=physics UserName= Partition= ID=2 DefAssoc=No "
    "GrpSubmitJobs=N(7) MaxSubmitJobs= MaxWallPJ=\n"
    "ClusterName=lab Account=physics UserName=alice(1000) Partition= ID=3 DefAssoc=Yes "
    "GrpSubmitJobs=N(3) MaxSubmitJobs=10(3) MaxWallPJ=\n"
    "ClusterName=lab Account=biology UserName=alice(1000) Partition= ID=4 DefAssoc=No "
    "GrpSubmitJobs=5(4) MaxSubmitJobs=10(4) MaxWallPJ=\n"
    "ClusterName=lab Account=physics UserName=al(1001) Partition= ID=5 DefAssoc=Yes "
    "GrpSubmitJobs=N(4) MaxSubmitJobs=2(4) MaxWallPJ=\n"
    "ClusterName=lab Account=physics UserName=bob(1002) Partition= ID=6 DefAssoc=Yes "
    "GrpSubmitJobs=N(0) MaxSubmitJobs= MaxWallPJ=\n";

TEST(SubmitLimit, CountsTheTasksOfAnArray) {
  EXPECT_EQ(array_size(""), 1U);
  EXPECT_EQ(array_size("7"), 1U);
  EXPECT_EQ(array_size("0-15"), 16U);
  EXPECT_EQ(array_size("[1-4]"), 4U);
  EXPECT_EQ(array_size("1-9:2,20%3"), 6U);
  EXPECT_EQ(array_size("1-10:4,12,14-15"), 6U);
}

TEST(SubmitLimit, IsTheTightestOfTheAssociation) {
  EXPECT_EQ(jobs_left(associations, "alice", "", ""), 7U);
  EXPECT_EQ(jobs_left(associations, "alice", "biology", ""), 1U);
  EXPECT_EQ(jobs_left(associations, "al", "", ""), 0U) << "the limit was lowered";
  EXPECT_EQ(jobs_left(associations, "bob", "", ""), std::nullopt);
  EXPECT_EQ(jobs_left("", "alice", "", ""), std::nullopt);
}

TEST(SubmitLimit, OfAQosOverridesThatOfTheAssociation) {
  const std::string text =
      associations +
      "QOS=normal(1) GrpSubmitJobs=N(9) User Limits alice(1000)={MaxJobsPU=N(0) "
      "MaxSubmitJobsPU=N(3) MaxTRESPU=cpu=N(0)}\n"
      "QOS=long(2) GrpSubmitJobs=N(9) User Limits al(1001)={MaxJobsPU=N(0) MaxSubmitJobsPU=20(4) "
      "MaxTRESPU=cpu=N(0)} alice(1000)={MaxJobsPU=N(0) MaxSubmitJobsPU=20(1) MaxTRESPU=cpu=N(0)}\n";
  EXPECT_EQ(jobs_left(text, "alice", "", ""), 7U);
  EXPECT_EQ(jobs_left(text, "alice", "", "long"), 19U);
  EXPECT_EQ(jobs_left(text, "al", "", "long"), 16U);
}

}  // namespace
}  // namespace nexa::cli::submit_limit_test
