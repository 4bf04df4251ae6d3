#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>

#include "core/assert.hpp"

namespace nexa::test_death {

/// The core does no I/O, so without a handler a failed assertion aborts silently.
inline void print_and_abort(const char* condition, const char* why, const char* file, int line) {
  std::fprintf(stderr, "%s:%d: %s: %s\n", file, line, condition, why);
  std::abort();
}

}  // namespace nexa::test_death

/// Expects `statement` to fail a NEXA_ASSERT whose "CONDITION: WHY" matches `pattern`.
// NOLINTNEXTLINE(readability-identifier-naming): named like GoogleTest's macros.
#define EXPECT_ASSERT_DEATH(statement, pattern)                                \
  EXPECT_DEATH(                                                                \
      {                                                                        \
        ::nexa::core::set_assert_handler(::nexa::test_death::print_and_abort); \
        static_cast<void>(statement);                                          \
      },                                                                       \
      pattern)
