#include "protocol/remote_client.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

#include "protocol/remote_lines.hpp"

namespace nexa::protocol {
namespace {

using core::Result;

constexpr std::string_view remote_prefix = "tcp:";
constexpr core::Duration longest_greeting_of_nexad = core::seconds(10);
/// Longer than the other side's, which sends what it may have to read from a slow disk.
constexpr core::Duration patience_with_relay = core::seconds(1200);

}  // namespace

Result<std::optional<formats::NodeLinkFile>> find_remote_nexad(const std::string& named) {
  if (named.starts_with(remote_prefix)) {
    formats::NodeLinkFile link;
    link.nexad = named.substr(remote_prefix.size());
    return std::optional(std::move(link));
  }
  if (!named.ends_with(".yaml")) return std::optional<formats::NodeLinkFile>();
  base::Diagnostics diagnostics;
  // No path in it is one of a node.
  auto link = formats::load_node_link(named, "user", diagnostics);
  if (!link) return link.error();
  return std::optional(std::move(*link));
}

RemoteClient::RemoteClient(NodeStream remote, base::FileDescriptor passed_on,
                           base::FileDescriptor socket)
    : remote_(std::move(remote)),
      passed_on_(std::move(passed_on), server_channel_limits),
      socket_(std::move(socket)),
      thread_([this] {
        // Whoever waits for an answer sees that the connection has ended.
        static_cast<void>(relay_lines(remote_, passed_on_, RelayPlace::with_user).has_value());
        ::shutdown(passed_on_.descriptor(), SHUT_RDWR);
      }) {}

Result<std::unique_ptr<RemoteClient>> RemoteClient::connect(const std::string& address,
                                                            base::CredentialService& credentials,
                                                            const UserIdentity& identity,
                                                            const std::string& fingerprint) {
  auto connected = open_link(address, fingerprint, longest_greeting_of_nexad);
  if (!connected) return connected.error();
  NodeStream remote = std::move(*connected);
  if (auto known = introduce_user(remote, credentials, identity); !known) return known.error();
  remote.set_patience(patience_with_relay);
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::system_error("create", "a socket", errno);
  }
  return std::unique_ptr<RemoteClient>(new RemoteClient(
      std::move(remote), base::FileDescriptor(ends[0]), base::FileDescriptor(ends[1])));
}

RemoteClient::~RemoteClient() {
  ::shutdown(remote_.descriptor(), SHUT_RDWR);
  ::shutdown(passed_on_.descriptor(), SHUT_RDWR);
  thread_.join();
}

}  // namespace nexa::protocol
