#include "isolation/sandbox/job_etc.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "base/os/read_file.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::isolation::job_etc_test {
namespace {

namespace fs = std::filesystem;

class EtcCache : public ::testing::Test {
 protected:
  void put(const std::string& text, unsigned mode = 0644) {
    fs::create_directories(scratch_.file("etc/R"));
    fs::permissions(scratch_.file("etc/R"), fs::perms{0755});
    fs::permissions(scratch_.file("etc/R/Renviron", text), static_cast<fs::perms>(mode));
  }
  CachedEtc provide() {
    return CachedEtc::provide(scratch_.file("etc"), scratch_.file("cache")).value();
  }
  static std::string text_in(const std::string& copy) {
    return base::read_file(copy + "/R/Renviron", 100).value_or("missing");
  }

  base::testing::Scratch scratch_;
};

TEST_F(EtcCache, FollowsChangesWhileRunningJobsKeepTheirCopy) {
  put("old");
  std::string first;
  {
    const CachedEtc running = provide();
    first = running.path();
    EXPECT_EQ(provide().path(), first);
    put("newer");
    EXPECT_EQ(text_in(provide().path()), "newer");
    EXPECT_EQ(text_in(first), "old");
  }
  put("secret", 0600);
  EXPECT_EQ(text_in(provide().path()), "missing");
  EXPECT_FALSE(fs::exists(first));
}

TEST_F(EtcCache, IsMadeAgainAfterItsRemoval) {
  put("text");
  const CachedEtc removed = provide();
  fs::remove_all(scratch_.file("cache"));
  EXPECT_EQ(text_in(provide().path()), "text");
  EXPECT_FALSE(CachedEtc::provide(scratch_.file("etc"), scratch_.file("file", "")));
}

}  // namespace
}  // namespace nexa::isolation::job_etc_test
