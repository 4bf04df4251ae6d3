#include "base/text/name_list.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace nexa::base::name_list_test {
namespace {

using Names = std::vector<std::string>;

Names names(std::string_view list) {
  const auto expanded = expand_names(list, 100);
  EXPECT_TRUE(expanded) << list << ": " << expanded.error().message;
  return expanded ? *expanded : Names{};
}

void expect_refused(std::string_view list, std::string_view part, std::size_t most = 100) {
  const auto expanded = expand_names(list, most);
  ASSERT_FALSE(expanded) << list;
  EXPECT_EQ(expanded.error().code, core::ErrorCode::invalid_argument);
  EXPECT_NE(expanded.error().message.find(part), std::string::npos) << expanded.error().message;
  EXPECT_FALSE(expanded.error().hint.empty());
}

TEST(NameList, IsOneNameWithoutBrackets) {
  EXPECT_EQ(names("gpu-node_1.lab"), Names{"gpu-node_1.lab"});
}

TEST(NameList, CountsAsSlurmDoes) {
  EXPECT_EQ(names("n[1-3]"), (Names{"n1", "n2", "n3"}));
  EXPECT_EQ(names("n[08-10]"), (Names{"n08", "n09", "n10"}));
  EXPECT_EQ(names("n[8-10,3]x"), (Names{"n8x", "n9x", "n10x", "n3x"}));
  EXPECT_EQ(names("login,n[01-02,7]"), (Names{"login", "n01", "n02", "n7"}));
  EXPECT_EQ(names("r[1-2]n[0-1]"), (Names{"r1n0", "r1n1", "r2n0", "r2n1"}));
  EXPECT_EQ(names("[1-2]a"), (Names{"1a", "2a"}));
  EXPECT_EQ(names("n[0-0]"), Names{"n0"});
}

TEST(NameList, RefusesWhatIsNoHostList) {
  expect_refused("", "not a valid name");
  expect_refused("a,", "not a valid name");
  expect_refused("a,,b", "not a valid name");
  expect_refused("-a", "not a valid name");
  expect_refused("a b", "not a valid name");
  expect_refused("n[1-2", "unmatched bracket");
  expect_refused("n1-2]", "unmatched bracket");
  expect_refused("n]1[", "unmatched bracket");
  expect_refused("n[]", "a number or a range");
  expect_refused("n[a]", "a number or a range");
  expect_refused("n[1-]", "a number or a range");
  expect_refused("n[-1]", "a number or a range");
  expect_refused("n[1-2-3]", "a number or a range");
  expect_refused("n[1,,2]", "a number or a range");
  expect_refused("n[[1-2]]", "a number or a range");
  expect_refused("n[1234567890]", "a number or a range");
  expect_refused("n[3-1]", "descending or has inconsistent zero padding");
  expect_refused("n[01-100]", "descending or has inconsistent zero padding");
  expect_refused("n[10-9]", "descending or has inconsistent zero padding");
  expect_refused(std::string(60, 'a') + "[1-10000]", "more than");
  expect_refused(std::string(64, 'a') + "[1-2]", "not a valid name");
}

TEST(NameList, NeverMakesMoreNamesThanAllowed) {
  const auto exactly = expand_names("n[1-100]", 100);
  ASSERT_TRUE(exactly);
  EXPECT_EQ(exactly->size(), 100U);
  expect_refused("n[0-100]", "more than 100");
  expect_refused("n[1-999999999]", "more than 100");
  expect_refused("n[1-50,1-51]", "more than 100");
  expect_refused("n[1-50],m[1-51]", "more than 100");
  expect_refused("n[1-99][1-99][1-99][1-99][1-99][1-99]", "more than 100");
  expect_refused("n1", "more than 0", 0);
}

TEST(NameList, IsWrittenAsItIsRead) {
  for (const char* list : {"n1", "n[1-3,7]", "login,n[01-03],gpu-[1,3]", "n[8-9,10-11]", "n[2,1]",
                           "n,n[1-2],n", "r1n[1-2],r2n1", "n[1,02]", "n12345678901,n12345678902"}) {
    const Names expanded = names(list);
    EXPECT_EQ(compress_names(std::vector<std::string_view>(expanded.begin(), expanded.end())),
              list);
  }
  EXPECT_EQ(compress_names({}), "");
}

}  // namespace
}  // namespace nexa::base::name_list_test
