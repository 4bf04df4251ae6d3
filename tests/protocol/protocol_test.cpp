#include "protocol/protocol.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace nexa::protocol::protocol_test {
namespace {

using core::ErrorCode;
using Json = nlohmann::ordered_json;

TEST(Protocol, RequestsComeBackAsTheyWereSent) {
  const Request request{.id = 7, .call = "job.wait", .with = Json{{"job", Json::array({1, 2})}}};
  const std::string line = to_line(request);
  EXPECT_EQ(line, "{\"id\":7,\"call\":\"job.wait\",\"with\":{\"job\":[1,2]}}\n");
  const auto read = parse_request(line.substr(0, line.size() - 1));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->id, 7U);
  EXPECT_EQ(read->call, "job.wait");
  EXPECT_EQ(read->with, request.with);
  const auto bare = parse_request("{\"call\":\"hello\",\"id\":0}");
  ASSERT_TRUE(bare) << bare.error().message;
  EXPECT_EQ(bare->with, Json::object());
}

TEST(Protocol, RequestsOfAnyOtherFormAreRefused) {
  const std::vector<std::pair<std::string, ErrorCode>> cases{
      {"", ErrorCode::corrupt},
      {"[]", ErrorCode::corrupt},
      {"{\"id\":1,\"call\":\"hello\"} x", ErrorCode::corrupt},
      {"{\"id\":1,\"id\":2,\"call\":\"hello\"}", ErrorCode::corrupt},
      {"{\"id\":-1,\"call\":\"hello\"}", ErrorCode::corrupt},
      {"{\"id\":1.0,\"call\":\"hello\"}", ErrorCode::corrupt},
      {"{\"id\":\"1\",\"call\":\"hello\"}", ErrorCode::corrupt},
      {"{\"call\":\"hello\"}", ErrorCode::corrupt},
      {"{\"id\":1}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"\"}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\".hello\"}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"Hello\"}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"" + std::string(65, 'x') + "\"}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":[\"hello\"]}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"hello\",\"with\":[]}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"hello\",\"width\":{}}", ErrorCode::invalid_argument},
      {"{\"id\":1,\"call\":\"hello\",\"with\":{\"a\":\"\xff\"}}", ErrorCode::corrupt},
      {std::string(most_line_bytes, ' '), ErrorCode::limit_exceeded}};
  for (const auto& [line, code] : cases) {
    const auto read = parse_request(line);
    ASSERT_FALSE(read) << line;
    EXPECT_EQ(read.error().code, code) << line << ": " << read.error().message;
    EXPECT_FALSE(read.error().hint.empty() && code == ErrorCode::invalid_argument) << line;
  }
  std::string deep = "{\"id\":1,\"call\":\"hello\",\"with\":{\"a\":";
  for (int i = 0; i < 100; ++i) deep += '[';
  EXPECT_FALSE(parse_request(deep));
}

TEST(Protocol, RepliesComeBackAsTheyWereSent) {
  const auto read = [](std::string line) {
    EXPECT_EQ(line.back(), '\n');
    line.pop_back();
    EXPECT_EQ(line.find('\n'), std::string::npos);
    auto reply = parse_reply(line);
    EXPECT_TRUE(reply) << line;
    return *std::move(reply);
  };
  const Reply result = read(result_line(3, Json{{"text", "two\nlines"}}));
  EXPECT_EQ(result.kind, Reply::Kind::result);
  EXPECT_EQ(result.id, 3U);
  EXPECT_EQ(result.body.at("text"), "two\nlines");
  EXPECT_EQ(read(event_line(4, Json{{"job", 1}})).kind, Reply::Kind::event);
  for (const ErrorCode code : {ErrorCode::invalid_argument, ErrorCode::refused,
                               ErrorCode::unreachable, ErrorCode::internal}) {
    const Reply error =
        read(error_line(5, {.error = core::make_error(code, "what", "how"), .pointer = "/a"}));
    EXPECT_EQ(error.kind, Reply::Kind::error);
    EXPECT_EQ(error.error.error.code, code);
    EXPECT_EQ(error.error.error.message + error.error.error.hint, "whathow");
    EXPECT_EQ(error.error.pointer, "/a");
  }
  EXPECT_EQ(read(result_line(1, Json{{"file", "\xff"}})).body.at("file"), "\xef\xbf\xbd")
      << "text that is not UTF-8 must not keep an answer from being read";
}

}  // namespace
}  // namespace nexa::protocol::protocol_test
