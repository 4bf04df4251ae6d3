// Which of the files that a job writes are no results.

#include <gtest/gtest.h>

#include "isolation/observe/access.hpp"

namespace nexa::isolation::observe::ignored_test {
namespace {

TEST(FilesOfSlurm, AreNoResultsWhereverTheSiteKeepsThem) {
  IgnoredPaths ignored("/home/ana/run", "", "/var/spool/slurmd");
  EXPECT_TRUE(ignored.is_temporary("/var/spool/slurmd/pmix.159.0/contact"));
  EXPECT_TRUE(ignored.is_temporary("/local/n2/spmix_appdir_1000_159.0"));
  EXPECT_TRUE(ignored.is_temporary("/local/n2/spmix_appdir_1000_159.0/0/segment"));
  EXPECT_FALSE(ignored.is_temporary("/local/n2/result"));
  EXPECT_FALSE(ignored.is_temporary("/home/ana/run/result"));
}

TEST(FilesOfSlurm, DoNotHideTheWorkingDirectory) {
  IgnoredPaths ignored("/local/spmix_appdir_1000_159.0/run", "");
  EXPECT_FALSE(ignored.is_temporary("/local/spmix_appdir_1000_159.0/run/result"));
}

}  // namespace
}  // namespace nexa::isolation::observe::ignored_test
