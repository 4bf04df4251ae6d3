// An engine that spreads work over equal nodes, and keeps small owners in one class.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "tests/scheduler/desk.hpp"
#include "tests/scheduler/host.hpp"
#include "tests/scheduler/test_size.hpp"

namespace nexa::scheduler::spread_test {
namespace {

using core::FaultDomain;
using core::NodeId;
using Texts = std::vector<std::string>;

template <class TestCase>
void for_random_meshes(TestCase test_case) {
  for (const test::Kind kind : test::all_kinds) {
    for (std::uint64_t seed = 0; seed < test::fewer_if_slow(60); ++seed) {
      SCOPED_TRACE("seed " + std::to_string(seed) + " of " + std::string(test::name_of(kind)));
      test_case(test::with_small_owners(test::random_case(seed, kind), seed));
      if (testing::Test::HasFailure()) return;
    }
  }
}

class SpreadingPolicies : public testing::TestWithParam<std::string> {};

TEST_P(SpreadingPolicies, make_placements_that_the_oracle_accepts) {
  for_random_meshes([](const test::Case& mesh) {
    const test::OracleInput input = test::oracle_input(mesh);
    test::Host host(mesh, GetParam(), true);
    EXPECT_EQ(oracle::violation(input.nodes, input.classes, input.jobs, host.run()), "");
    EXPECT_EQ(host.engine().queue_length(), 0U);
  });
}

INSTANTIATE_TEST_SUITE_P(policies, SpreadingPolicies,
                         testing::Values("fcfs", "easy", "sjf+easy:order=saf,depth=3",
                                         "easy+trusted_first", "easy+cheapest_first",
                                         "conservative"));

TEST(Spreading, backfills_like_a_scan_of_the_whole_queue) {
  for_random_meshes([](const test::Case& mesh) {
    test::Host by_kinds(mesh, "easy", true);
    test::Host by_jobs(mesh, "easy:depth=1000000", true);
    by_kinds.run();
    by_jobs.run();
    EXPECT_EQ(by_kinds.command_hash(), by_jobs.command_hash());
  });
}

/// Nodes of four cores, each with an owner of its own.
class Volunteers : public testing::Test {
 public:
  static constexpr std::uint32_t nodes = 40;

  Volunteers() {
    for (std::uint32_t node = 0; node < nodes; ++node) desk.add_nodes(node, 1, spec_of(node, 0));
  }

  static core::NodeSpec spec_of(std::uint32_t node, std::uint8_t trust) {
    return {.capacity = {4, 0, 0}, .owner = core::OwnerId{node}, .trust_bucket = trust};
  }
  void submit(std::uint32_t id, const core::Request& request, std::vector<FaultDomain> avoid = {}) {
    desk.tell(JobSubmitted{{.id = core::JobId{id},
                            .submit = desk.now,
                            .time_limit = core::seconds(60),
                            .request = request},
                           0,
                           avoid});
  }
  /// Runs a job by itself, and returns its node.
  std::uint32_t run_alone(std::vector<FaultDomain> avoid = {}) {
    submit(++jobs, {}, std::move(avoid));
    const std::string start = desk.step().at(0);
    desk.end(jobs);
    return static_cast<std::uint32_t>(std::stoul(start.substr(start.rfind(' '))));
  }

  test::EngineDesk desk{"easy", true};
  std::uint32_t jobs = 0;
};

TEST_F(Volunteers, get_equal_work_however_low_the_load) {
  std::map<std::uint32_t, int> work;
  for (std::uint32_t i = 0; i < 8 * nodes; ++i) ++work[run_alone()];
  ASSERT_EQ(work.size(), nodes);
  for (const auto& [node, count] : work) EXPECT_EQ(count, 8) << "node " << node;
}

TEST_F(Volunteers, get_similar_work_whatever_their_trust) {
  for (std::uint32_t node = 4; node < nodes; ++node) {
    desk.tell(NodeChanged{NodeId{node}, spec_of(node, 1)});
  }
  int of_newcomers = 0;
  for (int i = 0; i < 2000; ++i) of_newcomers += run_alone() < 4 ? 1 : 0;
  EXPECT_NEAR(of_newcomers, 200, 50);
}

TEST_F(Volunteers, are_checked_by_others_than_their_neighbours) {
  std::set<std::uint32_t> distances;
  for (int i = 0; i < 200; ++i) {
    const std::uint32_t first = run_alone();
    distances.insert((run_alone({FaultDomain::of(core::OwnerId{first})}) + nodes - first) % nodes);
  }
  EXPECT_FALSE(distances.contains(0));
  EXPECT_GT(distances.size(), 30U);
}

TEST_F(Volunteers, keep_a_reservation_for_a_pinned_job) {
  submit(1, {.slots = 3}, {FaultDomain::all_but(NodeId{7})});
  EXPECT_EQ(desk.step(), Texts{"start 1.1 on 7x3"});
  desk.at(10);
  submit(2, {.slots = 4}, {FaultDomain::all_but(NodeId{7})});
  submit(3, {}, {FaultDomain::all_but(NodeId{7})});
  submit(4, {});
  EXPECT_EQ(desk.step(), Texts{"start 4.1 on 0"});
  EXPECT_EQ(desk.explain(2).nodes_suitable, 1U);
  desk.tell(NodeChanged{NodeId{7}, spec_of(7, 1)});
  desk.end(1);
  EXPECT_EQ(desk.step(), Texts{"start 2.1 on 7x4"});
  desk.end(2);
  desk.tell(NodeRemoved{NodeId{7}});
  EXPECT_EQ(desk.step(), Texts{"reject 3 too_few_domains"});
}

TEST_F(Volunteers, reject_a_waiting_job_once_too_few_of_them_are_trusted) {
  for (std::uint32_t node = 0; node < 10; ++node) {
    desk.tell(NodeChanged{NodeId{node}, spec_of(node, 1)});
  }
  submit(1, {.slots = 4 * nodes});
  submit(2, {.slots = 4 * 7, .min_trust = 1}, {FaultDomain::of(core::OwnerId{9})});
  desk.step();
  for (std::uint32_t node = 0; node < 3; ++node) {
    desk.tell(NodeChanged{NodeId{node}, spec_of(node, 0)});
    EXPECT_EQ(desk.step(), node < 2 ? Texts{} : Texts{"reject 2 too_few_domains"});
  }
}

TEST_F(Volunteers, keep_their_owners_in_a_snapshot) {
  desk.step();
  desk.engine.rebuild();
  std::vector<FaultDomain> avoid;
  for (std::uint32_t owner = 0; owner + 1 < nodes; ++owner) {
    avoid.push_back(FaultDomain::of(core::OwnerId{owner}));
  }
  EXPECT_EQ(run_alone(avoid), nodes - 1);
}

}  // namespace
}  // namespace nexa::scheduler::spread_test
