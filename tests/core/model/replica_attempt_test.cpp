#include "core/model/replica_attempt.hpp"

#include <gtest/gtest.h>

#include <string>

namespace nexa::core::replica_attempt_test {
namespace {

TEST(ReplicaAttempt, SurvivesBeingWrittenAndRead) {
  const ReplicaAttempt first{JobId{12}, ReplicaId{1}, 0};
  EXPECT_EQ(to_text(first), "12.1.0");
  for (const ReplicaAttempt& attempt :
       {first, ReplicaAttempt{}, {JobId{4294967295}, ReplicaId{10}, 4294967295}}) {
    EXPECT_EQ(parse_replica_attempt(to_text(attempt)), attempt) << to_text(attempt);
  }
}

TEST(ReplicaAttempt, HasOneText) {
  for (const std::string text : {"", ".", "12", "12.1", "12.1.", "12..0", ".1.0", "12.1.0.",
                                 "12.1.0.3", "012.1.0", "12.1.00", "+12.1.0", "-12.1.0", "12.1.0 ",
                                 "12.1.0\n", "a.1.0", "12.1.x", "../1.1", "4294967296.1.0"}) {
    EXPECT_EQ(parse_replica_attempt(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace nexa::core::replica_attempt_test
