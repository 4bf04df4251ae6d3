// A program may amplify the last bits of a processor without limit.
#include <gtest/gtest.h>

#include "tests/validator/class_mesh.hpp"

namespace nexa::validator::class_differences_test {
namespace {

using test::ClassMesh;
using test::ClassOutput;
using Nodes = ClassMesh::Nodes;

ClassOutput by_class(std::uint32_t id, Purpose /*purpose*/) {
  return {id / 10 % 10, 0};
}

/// Class 1 has done all of the recent work, on which the classes agree.
ClassMesh with_record(const Nodes& ids, const ValidatorConfig& config = ClassMesh::quiet()) {
  ClassMesh mesh(ids, config);
  for (int job = 0; job < 20; ++job) mesh.work({});
  return mesh;
}

TEST(ClassDifferences, BothSidesArePaidAndASmallClassLeavesTheFamily) {
  ClassMesh mesh = with_record({10, 11, 20, 21});
  mesh.output = by_class;
  const test::Said first = mesh.work({20, 10, 11});
  EXPECT_EQ(mesh.ran[21], (Nodes{20, 10, 11, 21}));
  EXPECT_EQ(first.verdict.digest, test::digest_of(21, 1000));
  for (const std::uint32_t replica : {1U, 4U}) {
    EXPECT_EQ(first.of(replica).state, ReplicaState::valid);
    EXPECT_EQ(first.of(replica).ground, Ground::host_class);
  }
  EXPECT_EQ(mesh.work({20, 21}).verdict.classes.learned_from, core::JobId{21});
  EXPECT_EQ(mesh.ran[22], (Nodes{10, 11}));
  EXPECT_TRUE(mesh.assessed.empty() && mesh.controls_wanted.empty());
  EXPECT_EQ(mesh.validator.families_closed_to(core::NodeId{21}), std::vector{core::JobId{21}});
  EXPECT_TRUE(mesh.validator.families_closed_to(core::NodeId{10}).empty());
}

TEST(ClassDifferences, TheClassThatDoesMostWorkKeepsTheFamilyEvenIfItIsOutvoted) {
  ClassMesh mesh = with_record({10, 11, 20, 21});
  mesh.output = by_class;
  EXPECT_EQ(mesh.work({20, 10, 21}).of(2).ground, Ground::host_class);
  mesh.work({10, 20});
  EXPECT_EQ(mesh.ran[22], (Nodes{10, 11}));
  EXPECT_TRUE(mesh.assessed.empty());
}

TEST(ClassDifferences, AClassThatIsLeftOutStillRunsWhatNoOtherCan) {
  ClassMesh mesh = with_record({10, 11, 20, 21});
  mesh.output = by_class;
  mesh.work({20, 10, 11});
  for (const std::uint32_t id : {10U, 11U}) {
    mesh.tell(NodeLeft{core::NodeId{id}});
    mesh.classes.erase(id);
  }
  EXPECT_EQ(mesh.work({}).verdict.digest, test::digest_of(22, 2000));
}

TEST(ClassDifferences, ARepeatThatLosesItsNodeIsReplaced) {
  ClassMesh mesh({10, 11, 20, 21, 22});
  mesh.output = by_class;
  mesh.absent = {21, 22};
  mesh.submit(1, mesh.rules);
  mesh.proceed({20});
  mesh.place(1, 4, {21});
  mesh.fail(1, 4, FailureKind::node_lost);
  mesh.absent = {21};
  mesh.proceed();
  EXPECT_EQ(mesh.verdicts.at(1).of(1).ground, Ground::host_class);
}

TEST(ClassDifferences, ANodeThatItsClassContradictsIsOutvoted) {
  for (const std::uint64_t of_peer : {0U, 7U}) {
    ClassMesh mesh({10, 11, 20, 21});
    mesh.output = [of_peer](std::uint32_t id, Purpose) {
      return ClassOutput{id == 20 ? 5 : id == 21 ? of_peer : 0, 0};
    };
    EXPECT_EQ(mesh.work({20, 10, 11}).of(1).state, ReplicaState::invalid);
    EXPECT_EQ(mesh.work({}).verdict.classes.learned_from, core::JobId{});
  }
}

TEST(ClassDifferences, AClassOfOneNodeProvesNothing) {
  ClassMesh mesh({10, 11, 20});
  mesh.output = by_class;
  EXPECT_EQ(mesh.work({20}).of(1).state, ReplicaState::invalid);
}

TEST(ClassDifferences, AClassThatAloneDisagreesWithSeveralOthersIsOutvoted) {
  ClassMesh mesh({10, 11, 20, 21, 30});
  mesh.output = [](std::uint32_t id, Purpose) { return ClassOutput{id / 10 == 2 ? 5U : 0U, 0}; };
  EXPECT_EQ(mesh.work({20, 10, 30}).of(1).state, ReplicaState::invalid);
  EXPECT_FALSE(mesh.assessed.empty());
}

TEST(ClassDifferences, ASpotCheckByAnotherClassBlamesNobody) {
  ValidatorConfig config = ClassMesh::quiet();
  config.newcomer_spot_check_ppm = config.spot_check_ppm = 1'000'000;
  ClassMesh mesh({10, 11, 12, 120, 121}, config);
  mesh.rules = test::rules_of(RedundancyPolicy::arbitrated);
  mesh.output = by_class;
  const test::Said said = mesh.work({});
  EXPECT_EQ(mesh.ran[1], (Nodes{10, 11, 120, 121, 12}));
  for (const ReplicaVerdict& replica : said.replicas) EXPECT_EQ(replica.state, ReplicaState::valid);
  EXPECT_TRUE(said.verdict.draw.has_value());
  EXPECT_TRUE(mesh.assessed.empty());
}

TEST(ClassDifferences, TheVerdictWaitsAnHourAtMostForTheRepeat) {
  ClassMesh mesh({10, 11, 20, 21});
  mesh.output = by_class;
  mesh.absent = {21};
  mesh.submit(1, mesh.rules);
  mesh.proceed({20});
  while (!mesh.verdicts.contains(1)) {
    mesh.now = mesh.validator.next_wakeup().value_or(core::never);
    ASSERT_LE(mesh.now, core::Time{core::seconds(3600)});
    mesh.proceed();
  }
  EXPECT_EQ(mesh.verdicts.at(1).of(1).state, ReplicaState::invalid);
}

TEST(ClassDifferences, ANodeBringsAboutOneFindingADay) {
  ClassMesh mesh = with_record({10, 11, 20, 21});
  mesh.output = by_class;
  const auto first_state_in = [&mesh](std::uint32_t family) {
    mesh.tell(JobSubmitted{.job = core::JobId{family},
                           .rules = mesh.rules,
                           .value = core::Credits::whole(1),
                           .comparator = ComparatorKind::exact,
                           .job_class = JobClass{0},
                           .program = ProgramId{family}});
    mesh.proceed({20, 10, 11});
    return mesh.verdicts.at(family).of(1).state;
  };
  EXPECT_EQ(first_state_in(101), ReplicaState::valid);
  mesh.now += core::seconds(86'400);
  EXPECT_EQ(first_state_in(102), ReplicaState::valid);
  EXPECT_EQ(first_state_in(103), ReplicaState::invalid);
}

TEST(ClassDifferences, EarlierResultsOfASmallClassAreComputedAgain) {
  ClassMesh mesh = with_record({10, 11, 20, 21, 110, 111});
  mesh.rules = test::rules_of(RedundancyPolicy::arbitrated);
  mesh.output = by_class;
  EXPECT_EQ(mesh.work({20, 21}).verdict.digest, test::digest_of(21, 2000));
  mesh.work({20, 10});
  ASSERT_EQ(mesh.revisions.size(), 1U);
  EXPECT_TRUE(mesh.revisions[0].revised.canonical_changed);
  EXPECT_EQ(mesh.revisions[0].revised.digest, test::digest_of(21, 1000));
  EXPECT_TRUE(mesh.assessed.empty());
}

TEST(ClassDifferences, TheReleasedRulesAskForNoRepeat) {
  ValidatorConfig config = ClassMesh::quiet();
  config.rule_set = RuleSet::lottery;
  ClassMesh mesh({10, 11, 20, 21}, config);
  mesh.output = by_class;
  EXPECT_EQ(mesh.work({20, 10, 11}).of(1).state, ReplicaState::invalid);
}

}  // namespace
}  // namespace nexa::validator::class_differences_test
