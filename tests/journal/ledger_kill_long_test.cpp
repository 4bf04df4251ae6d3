#include <gtest/gtest.h>

#include "tests/journal/ledger_kill.hpp"

TEST(LedgerKill, FiveHundredTimesLosesNothingThatWasAcknowledged) {
  nexa::journal::testing::kill_a_writer(2, 500);
}
