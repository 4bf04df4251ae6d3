#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "base/crypto/munge.hpp"
#include "core/result.hpp"
#include "formats/config/node_link_file.hpp"
#include "protocol/connection.hpp"
#include "protocol/node_stream.hpp"
#include "protocol/remote_user.hpp"

namespace nexa::protocol {

/// Where the nexad of a cluster is, if a text that names its socket means another machine:
/// `tcp:HOST:PORT`, or a file `….yaml` such as /etc/nexapod/client.yaml, which says that in the
/// keys of `formats::NodeLinkFile`. Nothing for the path of a socket. Errors: those of the file.
core::Result<std::optional<formats::NodeLinkFile>> find_remote_nexad(const std::string& named);

/// A connection to the nexad of another machine. What speaks to it has a Unix socket before it, as
/// if nexad were here; a thread passes on what goes over it.
class RemoteClient {
 public:
  /// Errors: those of `connect_to_nexad` and `introduce_user`.
  static core::Result<std::unique_ptr<RemoteClient>> connect(const std::string& address,
                                                             base::CredentialService& credentials,
                                                             const UserIdentity& identity,
                                                             const std::string& fingerprint = {});
  RemoteClient(const RemoteClient&) = delete;
  RemoteClient& operator=(const RemoteClient&) = delete;
  /// Ends the connection.
  ~RemoteClient();

  /// The socket, once.
  base::FileDescriptor take_socket() { return std::move(socket_); }

 private:
  RemoteClient(NodeStream remote, base::FileDescriptor passed_on, base::FileDescriptor socket);

  NodeStream remote_;
  LineChannel passed_on_;
  base::FileDescriptor socket_;
  std::thread thread_;
};

}  // namespace nexa::protocol
