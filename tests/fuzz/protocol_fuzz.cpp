// Feeds arbitrary bytes to the readers of requests and replies, as a line of a socket would bring
// them. Beyond memory safety it checks that what was accepted is the same when it is written and
// read again, and that it stays on one line.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "protocol/protocol.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

std::string without_break(std::string line) {
  require(!line.empty() && line.back() == '\n');
  line.pop_back();
  require(line.find('\n') == std::string::npos);
  return line;
}

void check_request(const std::string& text) {
  const auto request = protocol::parse_request(text);
  if (!request) {
    require(!request.error().message.empty());
    return;
  }
  require(!request->call.empty() && request->with.is_object());
  const std::string line = without_break(to_line(*request));
  const auto again = protocol::parse_request(line);
  require(again.has_value() && again->id == request->id && again->call == request->call);
  require(without_break(to_line(*again)) == line);
}

std::string line_of(const protocol::Reply& reply) {
  switch (reply.kind) {
    case protocol::Reply::Kind::result:
      return protocol::result_line(reply.id, reply.body);
    case protocol::Reply::Kind::event:
      return protocol::event_line(reply.id, reply.body);
    case protocol::Reply::Kind::error:
      return protocol::error_line(reply.id, reply.error);
  }
  std::abort();
}

void check_reply(const std::string& text) {
  const auto reply = protocol::parse_reply(text);
  if (!reply) return;
  const std::string line = without_break(line_of(*reply));
  const auto again = protocol::parse_reply(line);
  require(again.has_value() && again->id == reply->id && again->kind == reply->kind);
  require(without_break(line_of(*again)) == line);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  check_request(text);
  check_reply(text);
  return 0;
}
