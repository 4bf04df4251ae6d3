#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <random>

#include "core/storage/packed_fields.hpp"

namespace nexa::core::packed_table_test {

struct Sample {
  std::int64_t number = 7;
  bool flag = true;
  Time time = never;
  std::optional<double> real;
  std::vector<std::uint64_t> words;
  friend bool operator==(const Sample&, const Sample&) = default;
};

}  // namespace nexa::core::packed_table_test

namespace nexa::core {

NEXA_PACKED(packed_table_test::Sample, number, flag, time, real, words);

}  // namespace nexa::core

namespace nexa::core::packed_table_test {
namespace {

/// Numbers of every width, many of them repeated.
Sample draw_sample(std::mt19937_64& random) {
  const auto word = [&] { return random() >> (random() % 64); };
  Sample sample;
  if (random() % 2 == 0) sample.number = -static_cast<std::int64_t>(word() >> 1U);
  sample.flag = random() % 2 == 0;
  if (random() % 2 == 0) sample.time = Time{Duration{static_cast<std::int64_t>(word() >> 1U)}};
  if (random() % 2 == 0) sample.real = static_cast<double>(word()) / 3;
  for (std::uint64_t left = random() % 80; left > 0; --left) {
    const bool repeats = !sample.words.empty() && random() % 3 == 0;
    sample.words.push_back(repeats ? sample.words[random() % sample.words.size()] : word());
  }
  return sample;
}

TEST(PackedTable, BehavesLikeAMap) {
  std::mt19937_64 random(1);
  PackedTable<Sample> table;
  table.set_packing_threshold(16);
  std::map<std::uint32_t, Sample> expected;
  for (int round = 0; round < 20'000; ++round) {
    const auto id = static_cast<std::uint32_t>(random() % 300 * 101);
    ASSERT_EQ(table.contains(id), expected.contains(id));
    if (!table.contains(id)) {
      ASSERT_EQ(table.add(id), Sample{});
      expected[id] = {};
    } else if (round % 5 == 0) {
      table.erase(id);
      expected.erase(id);
    } else {
      ASSERT_EQ(*table.peek(id), expected[id]);
      ASSERT_EQ(table.at(id), expected[id]);
      table.at(id) = expected[id] = draw_sample(random);
    }
    if (round % 3 == 0) table.trim();
  }
  table.trim();
  EXPECT_LE(table.unpacked(), 2U);
  ASSERT_EQ(table.size(), expected.size());
  for (const std::uint32_t id : table.ids()) EXPECT_EQ(*table.peek(id), expected.at(id));
}

TEST(PackedTable, PacksNothingUpToItsThreshold) {
  PackedTable<Sample> table;
  table.set_packing_threshold(16);
  for (std::uint32_t id = 0; id < 16; ++id) table.add(id);
  table.trim();
  EXPECT_EQ(table.unpacked(), 16U);
}

TEST(PackedTable, LeavesARecordThatIsTooLargeUnpacked) {
  PackedTable<Sample> table;
  table.set_packing_threshold(0);
  Sample large;
  for (std::uint64_t i = 1; i < 20'000; ++i) large.words.push_back(i << 40U);
  table.add(1, large);
  table.trim();
  EXPECT_EQ(table.unpacked(), 1U);
  EXPECT_EQ(table.at(1), large);
}

TEST(PackedTable, KeepsAnErasedRecordUntilItIsTrimmed) {
  PackedTable<Sample> table;
  Sample& erased = table.add(1);
  erased.number = 1;
  table.erase(1);
  table.add(2).number = 2;
  EXPECT_EQ(erased.number, 1);
}

}  // namespace
}  // namespace nexa::core::packed_table_test
