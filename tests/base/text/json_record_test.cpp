#include "base/text/json_record.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace nexa::base::json_record_test {
namespace {

struct Item {
  std::int8_t small = 0;
  std::string note;
};

void item_fields(JsonRecord& json, Item& item) {
  json.field("small", item.small);
  if (json.has("note", !item.note.empty())) json.field("note", item.note);
}

std::string written(std::vector<Item> items) {
  return write_json([&](JsonRecord& json) { json.list("items", items, item_fields); });
}

/// The text as it is written again, or the error.
std::string reread(const std::string& text) {
  std::vector<Item> items;
  const auto read = read_json(nlohmann::ordered_json::parse(text), "a.json",
                              [&](JsonRecord& json) { json.list("items", items, item_fields); });
  return read ? written(items) : read.error().message;
}

TEST(JsonRecord, ReadsWhatItWrites) {
  const std::string text = written({{-128, ""}, {127, "x"}});
  EXPECT_EQ(text, R"({"items":[{"small":-128},{"small":127,"note":"x"}]})");
  EXPECT_EQ(reread(text), text);
}

TEST(JsonRecord, NamesTheMemberThatIsWrong) {
  EXPECT_EQ(reread(R"({"items":[{"small":1},{}]})"), "items[1].small is missing");
  for (const char* value : {"128", "-129", "18446744073709551615", "1.5", "true", R"("1")"}) {
    EXPECT_EQ(reread(R"({"items":[{"small":)" + std::string(value) + "}]}"),
              "items[0].small is not an integer from -128 to 127");
  }
}

}  // namespace
}  // namespace nexa::base::json_record_test
