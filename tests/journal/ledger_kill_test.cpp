#include "tests/journal/ledger_kill.hpp"

#include <gtest/gtest.h>

TEST(LedgerKill, ThirtyTimesLosesNothingThatWasAcknowledged) {
  nexa::journal::testing::kill_a_writer(1, 30);
}
