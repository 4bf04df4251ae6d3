#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "protocol/api_client.hpp"
#include "protocol/connection.hpp"
#include "protocol/protocol.hpp"
#include "protocol/remote_client.hpp"

namespace nexa::protocol {

/// The side of a connection that calls, one call at a time, and waits.
class Client {
 public:
  /// Connects to the nexad that listens at a path, or on another machine (`find_remote_nexad`). It
  /// must run as root, as the user who calls, or as the account `nexa`: files and money are not for
  /// anybody who puts a socket somewhere. Errors: `unreachable`, `refused`; of another machine also
  /// those of `RemoteClient::connect`.
  static core::Result<Client> connect(const std::string& path);

  /// Uses the HTTP API. Errors: those of `ApiClient::create`.
  static core::Result<Client> connect(const ApiServer& server);

  /// Makes a client of a socket that is connected.
  explicit Client(base::FileDescriptor socket)
      : channel_(std::move(socket), client_channel_limits) {}

  /// While a call waits, `tick` is asked at least every 50 ms and after each signal; where it says
  /// false, the call ends with `conflict`, and the client is of no more use.
  void set_tick(std::function<bool()> tick) { tick_ = std::move(tick); }

  /// Calls and waits for the answer. After `hello`, a call that changes something is repeated if
  /// the connection ends before. Errors: what the daemon answers; `unreachable` where the
  /// connection ends before; `corrupt` where it does not speak the protocol.
  core::Result<Answer> call(std::string_view name, nlohmann::ordered_json with,
                            base::FileDescriptor descriptor = {});
  /// The same for a call that tells events before its result.
  core::Result<Answer> stream(std::string_view name, nlohmann::ordered_json with,
                              const std::function<void(const nlohmann::ordered_json&)>& on_event,
                              base::FileDescriptor descriptor = {});

  /// Of the last call that failed: which part of what was asked is to blame, as a JSON pointer.
  [[nodiscard]] const std::string& error_pointer() const { return pointer_; }

 private:
  static core::Result<Client> connect_remotely(const formats::NodeLinkFile& nexad);
  core::Result<Answer> attempt(const Request& request, base::FileDescriptor descriptor,
                               const std::function<void(const nlohmann::ordered_json&)>& on_event);
  core::Result<void> reconnect();
  core::Result<Line> next_line();
  core::Result<void> send_all();
  core::Result<void> wait_for(short events);

  std::unique_ptr<RemoteClient> remote_;  ///< what the channel leads to, if nexad is not here
  LineChannel channel_;
  std::unique_ptr<ApiClient> api_;  ///< in place of the channel
  std::function<bool()> tick_;
  std::uint64_t last_id_ = 0;
  std::string pointer_;
  std::string path_;         ///< that it has connected to; empty: it cannot do so again
  bool knows_keys_ = false;  ///< nexad does
  bool is_lost_ = false;     ///< the connection
};

}  // namespace nexa::protocol
