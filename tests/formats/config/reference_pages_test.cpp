// The pages docs/reference/*-file.md are generated from the field tables. After a change of a
// table, run this test with UPDATE=1 in the environment.

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "formats/config/cluster_file.hpp"
#include "formats/config/node_link_file.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/config/scenario_file.hpp"
#include "formats/config/study_file.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/job/job_file.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::formats::reference_pages_test {
namespace {

void expect_page(const std::string& kind, const std::string& title, const std::string& guide,
                 const std::string& tables) {
  const std::string path = test_paths::source_dir() + "/docs/reference/" + kind + "-file.md";
  const std::string page =
      "<!-- Generated from the field tables; see docs/dev/testing.md. -->\n# " + title +
      " file\n\nEvery key, with its type and default. See also the [guide](../" + guide +
      ".md) and the [JSON Schema](../../schemas/" + kind + ".schema.json).\n\n" + tables;
  if (std::getenv("UPDATE") != nullptr) std::ofstream(path, std::ios::binary) << page;
  EXPECT_TRUE(base::testing::bytes_of(path) == page)
      << path << " is out of date; run this test with UPDATE=1";
}

TEST(ReferencePages, AreUpToDate) {
  expect_page("job", "Job", "user/job-files", job_reference());
  expect_page("cluster", "Cluster", "admin/cluster-file", cluster_reference());
  expect_page("node", "Node", "reference/node-link", node_link_reference());
  expect_page("tiers", "Tier", "admin/screening", tiers_reference());
  expect_page("scenario", "Scenario", "tuning/tutorial", scenario_reference());
  expect_page("platform", "Platform", "tuning/tutorial", platform_reference());
  expect_page("study", "Study", "tuning/studies", study_reference());
}

}  // namespace
}  // namespace nexa::formats::reference_pages_test
