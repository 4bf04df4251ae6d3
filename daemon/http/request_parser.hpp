#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/http/front_link.hpp"

namespace nexa::daemon {

inline constexpr std::size_t most_head_bytes = std::size_t{16} << 10;

struct RequestHead {
  std::string method;
  std::string target;
  std::map<std::string, std::string, std::less<>> headers;  ///< names in lower case
  std::optional<std::uint64_t> length;
  bool keeps_alive = false;

  /// Empty if it is absent.
  [[nodiscard]] std::string_view header(std::string_view name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? std::string_view() : found->second;
  }
};

/// Parses one HTTP/1 request with Boost.Beast. It stops after the head.
class RequestParser {
 public:
  /// Receives the body piece by piece.
  using Sink = std::function<void(std::string_view)>;

  RequestParser();
  RequestParser(const RequestParser&) = delete;
  RequestParser& operator=(const RequestParser&) = delete;
  ~RequestParser();

  /// Removes from `input` what it has used.
  std::optional<Problem> feed(std::string& input, const Sink& sink);
  [[nodiscard]] bool has_head() const;
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] const RequestHead& head() const;

 private:
  class Beast;
  std::unique_ptr<Beast> beast_;
};

}  // namespace nexa::daemon
