#include <gtest/gtest.h>

#include <string>

#include "daemon/log/fact_json.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::recorded_quorum_test {
namespace {

TEST(RecordedQuorum, IsStrictOnlyForJobsWhoseEventAllowsIt) {
  TestCluster cluster(R"(
name: test.example/main
nodes: [{name: "n[1-2]", tier: cpu, owner: "lab[1-2]", memory: 2 GiB}]
validation:
  {policy: adaptive, min_quorum: 2, newcomer_results: 1, audit_numerator: 0, p_min: 0.000001}
welcome: 1000
)");
  cluster.answer_all(cluster.ask(small_job()), "establishes both nodes");
  for (const bool is_current : {false, true}) {
    const JobAsked asked{.job = cluster->next_job(),
                         .user = "alice",
                         .description = small_job(),
                         .allows_strict_quorum = is_current};
    const std::string line = to_line(RecordedFact{.fact = asked});
    EXPECT_EQ(line.find("strict_quorum") != std::string::npos, is_current);
    const auto read = parse_fact_line(line, "events", 1);
    ASSERT_TRUE(read) << read.error().message;
    ASSERT_TRUE(cluster.tell(read->fact));
    cluster.answer_all(asked.job, "right");
    EXPECT_EQ(cluster[asked.job].phase(), JobPhase::accepted);
    EXPECT_EQ(cluster[asked.job].replicas.size(), is_current ? 2U : 1U);
  }
}

}  // namespace
}  // namespace nexa::daemon::recorded_quorum_test
