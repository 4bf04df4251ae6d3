#include "formats/results/run_meta.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/base/scratch.hpp"

namespace nexa::formats::run_meta_test {
namespace {

using base::testing::bytes_of;
using base::testing::Scratch;

RunMeta sample() {
  RunMeta meta;
  meta.command_line = "nexa sim run 'a b.yaml'";
  meta.config_yaml = "policy: easy\n";
  meta.policy = "easy";
  meta.seed = UINT64_MAX;
  meta.inputs = {{"kth.swf.gz", "00ff", 404417}};
  meta.commit = "abc123";
  return meta;
}

TEST(RunMeta, BecomesOneJsonDocument) {
  const auto document = nlohmann::json::parse(to_json(sample(), false));
  EXPECT_EQ(document["schema"], "nexa.run_meta/1");
  EXPECT_EQ(document["complete"], false);
  EXPECT_EQ(document["seed"], UINT64_MAX);
  EXPECT_EQ(document["config_yaml"], "policy: easy\n");
  EXPECT_EQ(document["inputs"][0]["sha256"], "00ff");
  EXPECT_EQ(document["inputs"][0]["bytes"], 404417);
  EXPECT_EQ(to_json(sample(), true).back(), '\n');
}

TEST(RunMeta, SurvivesPathsThatAreNotUtf8) {
  RunMeta meta = sample();
  meta.inputs[0].path = "caf\xe9.swf";
  EXPECT_EQ(nlohmann::json::parse(to_json(meta, true))["inputs"][0]["path"], "caf\xef\xbf\xbd.swf");
}

}  // namespace
}  // namespace nexa::formats::run_meta_test
