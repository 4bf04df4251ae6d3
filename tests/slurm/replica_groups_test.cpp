// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/replica_groups.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "plugins/slurm/replica_mark.hpp"
#include "tests/slurm/attempt_of.hpp"

namespace nexa::slurm::replica_groups_test {
namespace {

TEST(ReplicaGroups, ReadDomainsFromTheFeaturesOfANode) {
  EXPECT_EQ(fault_domains("n1", ""), (FaultDomains{"machine=n1"}));
  EXPECT_EQ(fault_domains("n1", "gpu,nexa_tier_cpu,nexa_site_lyon,nexa_owner_alice_lab"),
            (FaultDomains{"machine=n1", "site=lyon", "owner=alice_lab"}));
  EXPECT_EQ(
      fault_domains("n1", "nexa_owner_,nexa_owner,nexa_ownerx_y,nexa_machine_x,xnexa_rack_7,,"),
      (FaultDomains{"machine=n1"}));
}

TEST(ReplicaGroups, ReadTheTraceThatTheyWrite) {
  const FaultDomains domains = fault_domains("n1", "nexa_owner_alice,nexa_rack_7");
  EXPECT_EQ(to_trace(domains), "nexapod:ran=machine=n1,owner=alice,rack=7");
  EXPECT_EQ(parse_trace(to_trace(domains)), domains);
  EXPECT_EQ(parse_trace("nexapod:ran=planet=mars,machine=n1"), (FaultDomains{"machine=n1"}));
  EXPECT_TRUE(parse_trace("machine=n1").empty());
  EXPECT_TRUE(parse_trace("").empty());
}

/// A replica that must not share what `apart` says.
ReplicaMark replica_apart(std::uint32_t job, std::uint32_t replica, std::uint8_t apart,
                          std::vector<std::uint32_t> failed = {}) {
  return {attempt_of(job, replica, 0), apart, 0x1a2b3c4d, std::move(failed)};
}

TEST(ReplicaGroups, KeepEachJobsReplicasApart) {
  ReplicaGroups groups;
  EXPECT_TRUE(groups.taken(replica_apart(7, 1, machine)).empty());
  groups.take(replica_apart(7, 1, machine), {"machine=n1", "owner=alice", "rack=1"});
  groups.take(replica_apart(7, 2, machine), {"machine=n2", "owner=bob", "site=lyon"});
  EXPECT_TRUE(groups.taken(replica_apart(8, 3, machine | owner | rack | site)).empty());
  EXPECT_EQ(
      groups.taken(replica_apart(7, 3, machine | owner)),
      (std::vector<std::string_view>{"machine=n1", "owner=alice", "machine=n2", "owner=bob"}));
  EXPECT_EQ(groups.taken(replica_apart(7, 3, site)),
            (std::vector<std::string_view>{"machine=n1", "machine=n2", "site=lyon"}))
      << "two replicas never share a machine";
  EXPECT_TRUE(groups.taken(replica_apart(7, 3, 0)).empty());
}

TEST(ReplicaGroups, LeaveOwnersOfFailedReplicasToOthers) {
  ReplicaGroups groups;
  groups.take(replica_apart(7, 1, machine), {"machine=n1", "owner=alice"});
  groups.take(replica_apart(7, 2, machine), {"machine=n2", "owner=bob"});
  EXPECT_EQ(groups.taken(replica_apart(7, 3, owner, {1})),
            (std::vector<std::string_view>{"machine=n1", "machine=n2", "owner=bob"}));
  EXPECT_EQ(groups.taken(replica_apart(7, 2, owner)),
            (std::vector<std::string_view>{"machine=n1", "owner=alice", "machine=n2"}))
      << "another attempt of the same replica";
}

TEST(ReplicaGroups, FreeTheNodeOfAnAttemptThatWasCancelledAsItStarted) {
  const auto mark = [](std::uint32_t replica, std::uint32_t attempt) {
    return ReplicaMark{attempt_of(7, replica, attempt), machine, 1};
  };
  ReplicaGroups groups;
  groups.take(mark(1, 0), {"machine=n1"});
  EXPECT_EQ(groups.taken(mark(1, 1)).size(), 1U);
  EXPECT_TRUE(groups.taken(mark(1, 2)).empty());
  groups.take(mark(1, 1), {"machine=n2"});
  EXPECT_EQ(groups.taken(mark(1, 2)).size(), 2U);
  EXPECT_EQ(groups.taken(mark(2, 0)), std::vector<std::string_view>{"machine=n2"});
}

TEST(ReplicaGroups, AreThoseOfOneNexad) {
  const ReplicaMark mark{attempt_of(12, 1, 0), machine, 0x1a2b3c4d};
  EXPECT_EQ(group_of(mark), group_of({attempt_of(12, 2, 1), machine | owner, 0x1a2b3c4d}));
  EXPECT_NE(group_of(mark), group_of({attempt_of(12, 1, 0), machine, 0x1a2b3c4e}));
  EXPECT_NE(group_of(mark), group_of({attempt_of(13, 1, 0), machine, 0x1a2b3c4d}));
}

TEST(ReplicaGroups, ForgetWhatSlurmForgets) {
  ReplicaGroups groups;
  const auto replica_of = [](std::uint32_t job) { return replica_apart(job, 1, machine); };
  for (const std::uint32_t job : {1U, 2U, 3U}) groups.take(replica_of(job), {"machine=n1"});
  groups.keep_only({group_of(replica_of(2)), group_of(replica_of(4))});
  EXPECT_TRUE(groups.taken(replica_of(1)).empty());
  EXPECT_FALSE(groups.taken(replica_of(2)).empty());
  EXPECT_TRUE(groups.taken(replica_of(3)).empty());
  EXPECT_TRUE(groups.taken(replica_of(4)).empty());
}

}  // namespace
}  // namespace nexa::slurm::replica_groups_test
