#include "cli/common/daemon_link.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "cli/common/answer.hpp"
#include "cli/common/stop_signals.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr const char* socket_of_machine = "/run/nexad/socket";
constexpr const char* nexad_of_cluster = "/etc/nexapod/client.yaml";

std::string environment_value(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

bool is_state_of_run(const std::string& state) {
  std::error_code ignored;
  return !state.empty() && std::filesystem::exists(kept_cluster_of(state), ignored);
}

Result<DaemonLink> connect_to_state(const std::string& state) {
  StopSignals::install();
  auto own = PrivateDaemon::join({.state = state, .cluster = {}});
  if (!own) return std::move(own).error();
  auto link = connect_daemon(own->socket());
  if (link) link->own = std::make_unique<PrivateDaemon>(*std::move(own));
  return link;
}

}  // namespace

protocol::ApiServer& server_options() {
  static protocol::ApiServer options;
  return options;
}

protocol::ApiServer api_server_at(std::string url) {
  protocol::ApiServer server = server_options();
  server.url = std::move(url);
  if (server.token.empty()) server.token = environment_value("NEXA_TOKEN");
  if (server.fingerprint.empty()) server.fingerprint = environment_value("NEXA_FINGERPRINT");
  return server;
}

void add_socket_option(CLI::App& command, std::string& socket) {
  command
      .add_option("--socket", socket, "nexad's socket, or tcp:HOST:PORT (default: $NEXA_SOCKET, …)")
      ->type_name("PATH");
}

void add_daemon_options(CLI::App& command, DaemonChoice& choice) {
  add_socket_option(command, choice.socket);
  command.add_option("--state", choice.state, "State directory of a 'nexa run'")
      ->type_name("DIR")
      ->excludes(command.get_option("--socket"));
}

std::string socket_path(const std::string& given) {
  if (!given.empty()) return given;
  for (const char* const variable : {"NEXA_SOCKET", "SLURM_SPANK_NEXA_SOCKET"}) {
    if (std::string named = environment_value(variable); !named.empty()) return named;
  }
  for (const char* const usual : {socket_of_machine, nexad_of_cluster}) {
    if (::access(usual, F_OK) == 0) return usual;
  }
  const std::string runtime = environment_value("XDG_RUNTIME_DIR");
  return runtime.empty() ? socket_of_machine : runtime + "/nexad/socket";
}

std::string server_url(const std::string& given) {
  if (!given.empty()) return base::is_server_url(given) ? given : "";
  if (!server_options().url.empty()) return server_options().url;
  return environment_value("NEXA_SOCKET").empty() ? environment_value("NEXA_SERVER") : "";
}

Result<protocol::Client> connect_client(const std::string& given) {
  const std::string url = server_url(given);
  return url.empty() ? protocol::Client::connect(socket_path(given))
                     : protocol::Client::connect(api_server_at(url));
}

Result<DaemonLink> connect_daemon(const std::string& given) {
  auto client = connect_client(given);
  if (!client) return std::move(client).error();
  StopSignals::install();
  client->set_tick([] { return !StopSignals::stop_wanted(); });
  auto hello = client->call("hello", Json::object());
  if (!hello) return std::move(hello).error();
  if (number_in(hello->result, "protocol") != protocol::protocol_version) {
    return make_error(ErrorCode::unsupported,
                      "protocol version mismatch: nexad uses " + cell(hello->result, "protocol") +
                          ", this command uses " + std::to_string(protocol::protocol_version),
                      "install the same version of nexa and nexad");
  }
  return DaemonLink{.own = {}, .client = *std::move(client), .hello = std::move(hello->result)};
}

Result<DaemonLink> connect_daemon(const DaemonChoice& choice, const GlobalOptions& options) {
  if (!choice.state.empty()) {
    if (is_state_of_run(choice.state)) return connect_to_state(choice.state);
    return make_error(ErrorCode::not_found, "no 'nexa run' state found in '" + choice.state + "'",
                      "specify the directory that was passed to 'nexa run --state'");
  }
  auto link = connect_daemon(choice.socket);
  const bool is_named = !choice.socket.empty() || !environment_value("NEXA_SOCKET").empty() ||
                        !server_url({}).empty();
  if (link || link.error().code != ErrorCode::unreachable || is_named) return link;
  const std::string state = own_private_state("");
  if (!is_state_of_run(state)) return link;
  if (!options.quiet) {
    std::fprintf(stderr, "note: nexad is not running; using the state of 'nexa run' in %s\n",
                 state.c_str());
  }
  return connect_to_state(state);
}

}  // namespace nexa::cli
