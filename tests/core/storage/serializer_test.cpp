#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/storage/stored_fields.hpp"

namespace nexa::core {
namespace serializer_test {

struct Earlier {
  std::int64_t number = 0;
  std::map<std::string, std::vector<std::optional<JobId>>> lists;
};

struct Later {
  std::set<Time> added{at_seconds(5)};
  std::map<std::string, std::vector<std::optional<JobId>>> lists;
  std::int64_t number = 0;
};

struct Narrow {
  std::int8_t number = 0;
  std::map<std::string, std::vector<std::optional<JobId>>> lists;
};

}  // namespace serializer_test

NEXA_STORED(serializer_test::Earlier, number, lists);
NEXA_STORED(serializer_test::Later, added, lists, number);
NEXA_STORED(serializer_test::Narrow, number, lists);

namespace serializer_test {

const Earlier sample{
    .number = INT64_MIN,
    .lists = {{"", {}}, {std::string(300, '\0'), {std::nullopt, JobId{0}, JobId{UINT32_MAX}}}}};

TEST(Serializer, FindsFieldsByNameAndLeavesAbsentOnesAtTheirDefaults) {
  Later later;
  ASSERT_TRUE(Serializer::read(Serializer::write(sample), later));
  EXPECT_EQ(later.number, INT64_MIN);
  EXPECT_EQ(later.lists, sample.lists);
  EXPECT_EQ(later.added, std::set{at_seconds(5)});
}

TEST(Serializer, KeepsItsEncoding) {
  EXPECT_EQ(Serializer::write(Earlier{.number = -129, .lists = {{"a", {JobId{7}}}}}),
            std::string("\2\6number\5lists\15\0\2\1\1\1\7\6\1a\3\2\1\7", 28));
}

TEST(Serializer, RefusesToDropAFieldOrToNarrowANumber) {
  Earlier earlier;
  const auto dropped = Serializer::read(Serializer::write(Later{}), earlier);
  EXPECT_EQ(dropped.error().code, ErrorCode::unsupported);
  EXPECT_TRUE(dropped.error().message.starts_with("unknown field 'added'"));
  Narrow narrow;
  EXPECT_EQ(Serializer::read(Serializer::write(sample), narrow).error().message,
            "a number is out of range (at 'number')");
}

TEST(Serializer, RefusesEveryTruncatedText) {
  const std::string bytes = Serializer::write(sample);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    Earlier earlier;
    EXPECT_FALSE(Serializer::read(bytes.substr(0, size), earlier)) << size;
  }
}

}  // namespace serializer_test
}  // namespace nexa::core
