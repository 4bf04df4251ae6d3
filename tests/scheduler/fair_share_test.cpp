#include "scheduler/slurm/fair_share.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace nexa::scheduler {
namespace {

struct ShareLine {
  std::string user;
  std::uint32_t parent;
  std::uint32_t shares;
  double raw_usage;
  double fair_share;
};

// `sshare --all --long` of Slurm 22.05.8 at the end of the recording configs/sites/campus.
TEST(FairShare, FactorsEqualThoseOfSshare) {
  const std::vector<ShareLine> lines{{"", 0, 30, 0, 0},
                                     {"", 0, 50, 0, 0},
                                     {"", 0, 20, 0, 0},
                                     {"root", 0, 1, 0, 1},
                                     {"site04", 1, 1, 72'142, 0.454545},
                                     {"site05", 1, 1, 21'387, 0.545455},
                                     {"site06", 1, 1, 12'987, 0.636364},
                                     {"site01", 2, 1, 96'666, 0.727273},
                                     {"site02", 2, 1, 26'924, 0.818182},
                                     {"site03", 2, 1, 17'450, 0.909091},
                                     {"site07", 3, 1, 51'755, 0.090909},
                                     {"site08", 3, 1, 17'067, 0.272727},
                                     {"site09", 3, 1, 23'229, 0.181818},
                                     {"site10", 3, 1, 5'187, 0.363636}};
  core::Site site;
  for (const ShareLine& line : lines)
    site.associations.push_back({"account", line.user, line.parent, line.shares});
  FairShare shares(site, 1800);
  for (std::uint32_t id = 1; id <= lines.size(); ++id)
    shares.charge(id, lines[id - 1].raw_usage, 1);
  shares.update();
  for (std::uint32_t id = 1; id <= lines.size(); ++id) {
    if (lines[id - 1].user.empty()) continue;
    EXPECT_NEAR(shares.factor(id), lines[id - 1].fair_share, 1e-6) << lines[id - 1].user;
  }
}

TEST(FairShare, UsageHalvesInOneHalfLife) {
  core::Site site;
  site.associations.push_back({"account", "ana"});
  FairShare shares(site, 1800);
  shares.charge(1, 4, 60);
  const double before = shares.usage(1);
  shares.decay(1800);
  EXPECT_NEAR(shares.usage(1), before / 2, 0.1);
}

}  // namespace
}  // namespace nexa::scheduler
