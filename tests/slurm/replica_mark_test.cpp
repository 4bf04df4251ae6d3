// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/replica_mark.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "tests/slurm/attempt_of.hpp"

namespace nexa::slurm::replica_mark_test {
namespace {

constexpr std::uint8_t all = machine | owner | rack | site;

TEST(ReplicaMark, IsTheTextThatDocumentsSay) {
  EXPECT_EQ(to_text(ReplicaMark{attempt_of(12, 1, 0), machine | owner, 0x1a2b3c4d}),
            "nexapod:replica=12.1.0;apart=machine,owner;of=1a2b3c4d");
  EXPECT_EQ(to_text(ReplicaMark{attempt_of(12, 4, 0), machine, 0x1a2b3c4d, {0, 3}}),
            "nexapod:replica=12.4.0;apart=machine;of=1a2b3c4d;failed=0,3");
}

TEST(ReplicaMark, SurvivesBeingWrittenAndRead) {
  for (std::uint8_t apart = 0; apart <= all; ++apart) {
    for (const ReplicaAttempt& key :
         {ReplicaAttempt{}, attempt_of(12, 1, 0), attempt_of(4294967295, 10, 4294967295)}) {
      for (const std::vector<std::uint32_t>& failed :
           {std::vector<std::uint32_t>{}, {7}, {0, 4294967295, 1}}) {
        const ReplicaMark mark{key, apart, key.attempt, failed};
        EXPECT_EQ(parse_replica_mark(to_text(mark)), mark) << to_text(mark);
      }
    }
  }
}

TEST(ReplicaMark, EndsWithTheRankingOfNodes) {
  ReplicaMark mark{attempt_of(12, 1, 0), machine, 0x1a2b3c4d, {3}, "n[1-2,7]>n5"};
  EXPECT_EQ(to_text(mark),
            "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=3;ranking=n[1-2,7]>n5");
  EXPECT_EQ(parse_replica_mark(to_text(mark)), mark);
  mark.failed.clear();
  EXPECT_EQ(parse_replica_mark(to_text(mark)), mark);
}

TEST(ReplicaMark, IsNotReadFromOtherText) {
  constexpr std::array<const char*, 23> texts{
      "",
      "a comment",
      "nexapod:replica=",
      "nexapod:replica=12.1.0",
      "nexapod:replica=12.1.0;",
      "nexapod:replica=12.1.0;apart",
      "nexapod:replica=12.1.0;apart=machine,planet;of=1a2b3c4d",
      "nexapod:replica=12.1.0;apart=machine,,owner;of=1a2b3c4d",
      "nexapod:replica=12.1.0;apart=machine",
      "nexapod:replica=12.1.0;apart=machine;more",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4",
      "nexapod:replica=12.1.0;apart=machine;of=1A2B3C4D",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;more",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=,1",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=1,x",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=1;more",
      "nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d;failed=4294967296",
      "nexapod:replica=12.1.0;of=1a2b3c4d",
      "nexapod:replica=12.1;apart=machine;of=1a2b3c4d",
      "nexapod:replica=12.1.0 ;apart=machine;of=1a2b3c4d",
      " nexapod:replica=12.1.0;apart=machine;of=1a2b3c4d",
      "nexapod:replica=12.1.0.3;apart=machine;of=1a2b3c4d",
  };
  for (const std::string text : texts) EXPECT_EQ(parse_replica_mark(text), std::nullopt) << text;
}

TEST(ReplicaMark, KnowsTheKindsOfFaultDomains) {
  EXPECT_EQ(fault_domain_kind("machine"), machine);
  EXPECT_EQ(fault_domain_kind("owner"), owner);
  EXPECT_EQ(fault_domain_kind("rack"), rack);
  EXPECT_EQ(fault_domain_kind("site"), site);
  EXPECT_EQ(fault_domain_kind("Site"), 0);
  EXPECT_EQ(fault_domain_kind(""), 0);
}

}  // namespace
}  // namespace nexa::slurm::replica_mark_test
