#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "protocol/connection.hpp"

// What nexad and its HTTP front say to each other: lines of a small JSON head, a tab, and a JSON
// body. nexad reads a large body only for an authenticated caller, and the front passes results on
// unread.

namespace nexa::daemon {

/// The first word of the front's command line.
inline constexpr std::string_view http_front_mode = "--http-front";

inline constexpr protocol::ChannelLimits front_link_limits{.line_bytes = std::size_t{64} << 20,
                                                           .queue_bytes = std::size_t{1} << 30,
                                                           .queue_lines = std::size_t{1} << 20};

struct LinkHead {
  enum class Kind : std::uint8_t {
    // From the front:
    call,
    call_without_body,  ///< see `Call::awaits_body`
    further_call,       ///< of a request that has been counted against the rate limit
    gone,               ///< the client of an open call has disconnected
    // From nexad:
    result,
    event,
    problem,
    broadcast,  ///< `id` is that of the event, `name` its type, `who` its only reader if any
  };
  Kind kind = Kind::call;
  std::uint64_t id = 0;
  std::string name{};  ///< of the call
  std::string who{};   ///< from the front: the Authorization header; from nexad: the identity
  std::string peer{};
  int status = 0;  ///< of a problem
};

std::string link_line(const LinkHead& head, const nlohmann::ordered_json& body);
/// Removes the head from the line. Errors: `corrupt`.
core::Result<LinkHead> take_link_head(std::string& line);

/// An HTTP error.
struct Problem {
  int status = 400;
  core::Error error;
  std::string pointer{};
  nlohmann::ordered_json errors{};  ///< null, or all that is wrong with a job file
};
Problem make_problem(int status, std::string message, std::string hint = {});
Problem problem_of(const protocol::CallError& error);
/// As in RFC 9457, with nexad's `code`, `hint` and `pointer`.
nlohmann::ordered_json to_json(const Problem& problem);
std::string_view reason_phrase(int status);

/// JSON on one line, in which bytes that are not UTF-8 are replaced.
std::string compact_text(const nlohmann::ordered_json& json);

}  // namespace nexa::daemon
