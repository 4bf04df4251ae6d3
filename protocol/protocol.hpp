#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <variant>

#include "core/result.hpp"

// What nexad and its clients say to each other: JSON documents of one line each.
//
//   request   {"id":1,"call":"job.submit","with":{…}}
//   response  {"id":1,"result":{…}} or {"id":1,"error":{"code","message","hint","pointer"?}}
//   event     {"id":1,"event":{…}}: any number of them before the response of a call that streams
//
// Times are microseconds since the Unix epoch, money is text with six decimals, digests are
// hexadecimal. `docs/reference/protocol.md` lists the calls.

namespace nexa::protocol {

/// Of what `hello` says. A client that finds another number does not go on.
inline constexpr int protocol_version = 1;

/// Of one line, its line break included.
inline constexpr std::size_t most_line_bytes = std::size_t{4} << 20;
/// Of a response, which may have a row for each task of an array.
inline constexpr std::size_t most_reply_bytes = std::size_t{32} << 20;

/// A parameter of any call. nexad executes a user's calls with the same key only once.
inline constexpr const char* idempotency_key = "idempotency_key";

struct Request {
  std::uint64_t id = 0;  ///< chosen by the client, repeated in what answers it
  std::string call;      ///< `job.submit`: words of lower-case letters and `_` with points between
  nlohmann::ordered_json with = nlohmann::ordered_json::object();
};

/// Reads a line without its line break, from an untrusted sender: the three members, `with` being
/// optional, and no others. Errors: `corrupt`, `invalid_argument`, `limit_exceeded`.
core::Result<Request> parse_request(std::string_view line);

/// An error, and which part of what was asked for is to blame.
struct CallError {
  core::Error error;
  std::string pointer;  ///< JSON pointer into `with`; empty: no part, or all of it
};

/// What a client reads.
struct Reply {
  enum class Kind : std::uint8_t { result, event, error };
  std::uint64_t id = 0;
  Kind kind = Kind::result;
  nlohmann::ordered_json body =
      nlohmann::ordered_json::object();  ///< of a result or an event: an object
  CallError error;
};

/// Reads a line without its line break. Codes of errors that are not known count as `internal`.
/// Errors: `corrupt`, `limit_exceeded`.
core::Result<Reply> parse_reply(std::string_view line);

/// The lines with their line breaks. Text that is not UTF-8, such as names of files, is made so.
std::string to_line(const Request& request);
std::string result_line(std::uint64_t id, const nlohmann::ordered_json& result);
std::string event_line(std::uint64_t id, const nlohmann::ordered_json& event);
std::string error_line(std::uint64_t id, const CallError& error);

}  // namespace nexa::protocol
