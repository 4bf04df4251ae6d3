// Unlike processors round differently, and a node can claim any host class.
#include <gtest/gtest.h>

#include "tests/validator/class_mesh.hpp"

namespace nexa::validator::rounding_test {
namespace {

using core::HostClassId;
using Mesh = test::ClassMesh;
using Output = test::ClassOutput;
using Nodes = Mesh::Nodes;

TEST(Rounding, PairsTheFamilyWithinAClassAndPaysEveryNode) {
  Mesh mesh({10, 11, 20, 21, 30});
  const test::Said first = mesh.work({10, 20});
  EXPECT_EQ(mesh.ran[1], (Nodes{10, 20, 11}));
  EXPECT_EQ(first.verdict.digest, test::digest_of(1, 1));
  EXPECT_EQ(first.of(2).state, ReplicaState::valid);
  EXPECT_EQ(first.of(2).ground, Ground::rounding);
  EXPECT_EQ(mesh.work({30, 20, 10}).verdict.classes.learned_from, core::JobId{1});
  EXPECT_EQ(mesh.ran[2], (Nodes{20, 21})) << "class 3 cannot supply a quorum";
  EXPECT_TRUE(mesh.assessed.empty() && mesh.controls_wanted.empty());
}

TEST(Rounding, PairsAtTheCoarsestLevelThatExplainsTheDifference) {
  Mesh mesh({10, 11, 20, 21, 30, 31});
  mesh.tell(HostClassNamed{HostClassId{1}, "v3/amd/old"});
  mesh.tell(HostClassNamed{HostClassId{2}, "v3/amd/new"});
  mesh.tell(HostClassNamed{HostClassId{3}, "v3/intel/new"});
  mesh.output = [](std::uint32_t id, Purpose) { return Output{0, id >= 30 ? 1U : 0U}; };
  EXPECT_EQ(mesh.work({10, 30}).verdict.classes.pairing, HostClassRule::uarch);
  mesh.work({10, 30, 20});
  EXPECT_EQ(mesh.ran[2], (Nodes{10, 20}));
}

TEST(Rounding, TheThreeRulesDiffer) {
  for (const auto& [rule, partner] : {std::pair(HostClassRule::isa, 30U),
                                      {HostClassRule::uarch, 20U},
                                      {HostClassRule::image, 11U}}) {
    Mesh mesh({10, 11, 20, 30, 40});
    mesh.tell(HostClassNamed{HostClassId{1}, "v3/amd/old"});
    mesh.tell(HostClassNamed{HostClassId{2}, "v3/amd/new"});
    mesh.tell(HostClassNamed{HostClassId{3}, "v3/intel/old"});
    mesh.tell(HostClassNamed{HostClassId{4}, "v4/amd/old"});
    mesh.rules.host_class = rule;
    mesh.output = [](std::uint32_t, Purpose) { return Output{}; };
    mesh.work({10, 40, 30, 20});
    EXPECT_EQ(mesh.ran[1], (Nodes{10, partner}));
  }
}

TEST(Rounding, SlurmGetsTheSecondReplicaOnceTheClassIsKnown) {
  ValidatorConfig config = Mesh::quiet();
  config.replicas_wait_together = true;
  Mesh mesh({10, 11, 20, 21}, config);
  mesh.rules.host_class = HostClassRule::uarch;
  mesh.work({20, 10});
  EXPECT_EQ(mesh.ran[1], (Nodes{20, 21}));
}

TEST(Rounding, AJobLeavesAClassWhoseOtherNodeGoesAway) {
  Mesh mesh({10, 11, 20, 21});
  mesh.work({10, 20});
  mesh.absent = {21};
  mesh.submit(2, mesh.rules);
  mesh.proceed({20});
  mesh.tell(NodePaused{core::NodeId{21}});
  ASSERT_FALSE(mesh.verdicts.contains(2));
  mesh.now = mesh.validator.next_wakeup().value_or(core::never);
  mesh.proceed();
  EXPECT_EQ(mesh.ran[2], (Nodes{20, 10, 11}));
  EXPECT_EQ(mesh.verdicts.at(2).of(1).state, ReplicaState::valid);
}

TEST(Rounding, WithoutAQuorumInAnyClassTheJobFailsAndNobodyIsSuspected) {
  Mesh mesh({10, 20, 30});
  EXPECT_EQ(mesh.work({}).verdict.why, FailedBecause::nondeterministic);
  EXPECT_TRUE(mesh.assessed.empty());
}

TEST(Rounding, WithinAClassItCountsOnlyIfTheNodeCannotRepeatIt) {
  for (const bool repeats : {true, false}) {
    Mesh mesh({10, 11, 12});
    mesh.output = [repeats](std::uint32_t id, Purpose purpose) {
      return Output{0, id == 10 && (repeats || purpose != Purpose::rerun) ? 7U : 0U};
    };
    EXPECT_EQ(mesh.work({}).of(1).ground, Ground::rounding);
    EXPECT_EQ(mesh.ran[1], (Nodes{10, 11, 12, 10}));
    EXPECT_EQ(mesh.assessed.size(), repeats ? 0U : 1U);
    EXPECT_EQ(mesh.work({}).of(1).state, repeats ? ReplicaState::valid : ReplicaState::invalid);
  }
}

Mesh with_spot_checks(const Nodes& ids) {
  ValidatorConfig config = Mesh::quiet();
  config.newcomer_spot_check_ppm = config.spot_check_ppm = 1'000'000;
  Mesh mesh(ids, config);
  mesh.rules = test::rules_of(RedundancyPolicy::arbitrated);
  mesh.rules.host_class = HostClassRule::uarch;
  return mesh;
}

TEST(Rounding, ASpotCheckByAnotherClassConfirmsNoBitsButFindsErrors) {
  Mesh mesh = with_spot_checks({10, 11, 120, 121});
  const test::Said right = mesh.work({});
  EXPECT_EQ(mesh.ran[1], (Nodes{10, 11, 120}));
  EXPECT_EQ(right.verdict.digest, test::digest_of(1, 1));
  EXPECT_FALSE(right.verdict.confirmed);
  EXPECT_EQ(mesh.vested.size(), 3U);
  mesh.output = [](std::uint32_t id, Purpose) { return Output{id < 100 ? 5U : 0U, 0}; };
  EXPECT_EQ(mesh.work({}).of(1).state, ReplicaState::invalid);
}

TEST(Rounding, ACheckThatCouldNotCompareVestsNothing) {
  Mesh mesh = with_spot_checks({10, 11, 120});
  mesh.is_unjudged = true;
  EXPECT_EQ(mesh.work({}).verdict.outcome, Outcome::accepted);
  EXPECT_TRUE(mesh.vested.empty() && mesh.assessed.empty());
}

TEST(Rounding, AVerdictNamesACheckThatFoundNoNode) {
  ValidatorConfig config = Mesh::quiet();
  config.cross_class_ppm = 1'000'000;
  Mesh mesh({10, 11, 20}, config);
  mesh.rules.host_class = HostClassRule::uarch;
  EXPECT_EQ(mesh.work({}).verdict.classes.skipped, SkippedCheck::none);
  mesh.tell(NodePaused{core::NodeId{20}});
  EXPECT_EQ(mesh.work({}).verdict.classes.skipped, SkippedCheck::cross_class);
}

TEST(Rounding, AChaoticFamilyWithAClassRuleStopsBeingCheckedAcrossClasses) {
  Mesh mesh = with_spot_checks({10, 11, 120, 121});
  mesh.output = [](std::uint32_t id, Purpose) { return Output{id / 10 % 10, 0}; };
  for (int job = 0; job < 3; ++job) mesh.work({});
  const test::Said later = mesh.work({});
  EXPECT_TRUE(later.verdict.classes.diverges);
  EXPECT_EQ(later.verdict.classes.skipped, SkippedCheck::spot_check);
  EXPECT_EQ(later.of(1).state, ReplicaState::valid);
  EXPECT_TRUE(mesh.assessed.empty());
}

TEST(Rounding, AGangInAClassOfItsOwnIsOutvotedEvenIfItClaimsAnother) {
  ValidatorConfig config = Mesh::quiet();
  config.cross_class_ppm = 1'000'000;
  Mesh mesh({10, 11, 12, 20, 21}, config);
  for (int job = 0; job < 5; ++job) mesh.work({10, 20});
  mesh.output = [&mesh](std::uint32_t id, Purpose purpose) {
    if (purpose == Purpose::cross_class)
      mesh.tell(NodeClassChanged{core::NodeId{21}, HostClassId{9}});
    return Output{id >= 20 ? 5U : 0U, 0};
  };
  const test::Said said = mesh.work({20, 21});
  EXPECT_EQ(said.verdict.digest, test::digest_of(6, 0));
  EXPECT_EQ(said.of(1).state, ReplicaState::invalid);
  EXPECT_EQ(said.of(2).state, ReplicaState::invalid);
}

TEST(Rounding, OneOutsiderCannotFailTheJobsOfTheLargestClass) {
  ValidatorConfig config = Mesh::quiet();
  config.cross_class_ppm = 1'000'000;
  Mesh mesh({10, 11, 20}, config);
  mesh.work({10, 20});
  mesh.output = [](std::uint32_t id, Purpose) { return Output{id == 20 ? 5U : 0U, 0}; };
  const test::Said said = mesh.work({});
  EXPECT_EQ(said.verdict.outcome, Outcome::accepted);
  EXPECT_TRUE(said.verdict.classes.is_contradicted);
}

}  // namespace
}  // namespace nexa::validator::rounding_test
