#pragma once

#include <memory>
#include <string>

#include "cli/common/command.hpp"
#include "cli/common/private_daemon.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Which nexad a command speaks to, as its options say.
struct DaemonChoice {
  std::string socket;  ///< where it listens
  std::string state;   ///< or a folder of `nexa run`, whose own nexad has ended
};

/// What `--server`, `--token` and `--fingerprint` say, which every command takes.
protocol::ApiServer& server_options();
/// The same for this URL, with $NEXA_TOKEN and $NEXA_FINGERPRINT for what they do not say.
protocol::ApiServer api_server_at(std::string url);

/// Adds `--socket PATH` to a command that speaks to nexad.
void add_socket_option(CLI::App& command, std::string& socket);

/// Adds `--socket PATH` and `--state DIR` to a command that asks about what has happened.
void add_daemon_options(CLI::App& command, DaemonChoice& choice);

/// Where nexad is looked for, as `protocol::Client::connect` wants it: what was given, else
/// $NEXA_SOCKET, else /run/nexad/socket or /etc/nexapod/client.yaml where one of them is there,
/// else $XDG_RUNTIME_DIR/nexad/socket.
std::string socket_path(const std::string& given);

/// The URL that is given, else `--server`, else $NEXA_SERVER unless there is $NEXA_SOCKET. Empty:
/// `socket_path` is to be used.
std::string server_url(const std::string& given);
core::Result<protocol::Client> connect_client(const std::string& given);

/// What nexad says of itself and of who asks.
struct DaemonLink {
  std::unique_ptr<PrivateDaemon> own;  ///< keeps a private nexad running; mostly none
  protocol::Client client;
  nlohmann::ordered_json hello;
};

/// Connects, and makes sure that both speak the same protocol. From then on a signal that asks the
/// command to stop ends a call that waits (`StopSignals`). Errors: `unreachable`, `refused`, and
/// `unsupported` for another protocol.
core::Result<DaemonLink> connect_daemon(const std::string& given);

/// The same for what `nexa run` has left: where a folder is chosen, or no nexad runs and nobody
/// named a socket, a nexad works on that folder for as long as the link is there. Errors besides:
/// `not_found` for a folder in which `nexa run` never worked, and those of `PrivateDaemon::join`.
core::Result<DaemonLink> connect_daemon(const DaemonChoice& choice, const GlobalOptions& options);

}  // namespace nexa::cli
