#include <fcntl.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include "protocol/connection.hpp"

namespace nexa::protocol {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

/// The address of a socket at a path of any length: it is named from its folder, which is held
/// open, since an address has room for 107 bytes only.
struct SocketAddress {
  base::FileDescriptor folder;
  std::string name;  ///< in the folder
  sockaddr_un address{};
};

Result<SocketAddress> address_of(const std::string& path) {
  SocketAddress found;
  const std::size_t slash = path.rfind('/');
  const std::string folder = slash == std::string::npos ? "." : path.substr(0, slash + 1);
  found.name = slash == std::string::npos ? path : path.substr(slash + 1);
  found.folder = base::FileDescriptor(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!found.folder.is_open()) return base::system_error("open the directory", folder, errno);
  const std::string text = "/proc/self/fd/" + std::to_string(found.folder.get()) + '/' + found.name;
  if (found.name.empty() || text.size() >= sizeof(found.address.sun_path)) {
    return make_error(ErrorCode::invalid_argument, "'" + path + "' is not a valid socket path",
                      "its last component must have 1 to 80 bytes");
  }
  found.address.sun_family = AF_UNIX;
  std::memcpy(found.address.sun_path, text.c_str(), text.size() + 1);
  return found;
}

const sockaddr* as_generic(const sockaddr_un& address) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): how the interface wants it.
  return reinterpret_cast<const sockaddr*>(&address);
}

/// Removes a socket at which nobody listens. Errors: `conflict` for all else.
Result<void> clear_stale_socket(const SocketAddress& at, const std::string& path) {
  struct stat status {};
  if (::fstatat(at.folder.get(), at.name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
    if (errno == ENOENT) return {};
    return base::system_error("stat", path, errno);
  }
  if (!S_ISSOCK(status.st_mode)) {
    return make_error(ErrorCode::conflict, "'" + path + "' exists and is not a socket",
                      "choose another path with --socket");
  }
  if (connect_to(path)) {
    return make_error(ErrorCode::conflict, "another process is listening on '" + path + "'",
                      "stop it, or choose another path with --socket");
  }
  if (::unlinkat(at.folder.get(), at.name.c_str(), 0) != 0 && errno != ENOENT) {
    return base::system_error("remove", path, errno);
  }
  return {};
}

}  // namespace

Result<PeerCredentials> peer_of(int socket) {
  ucred found{};
  socklen_t size = sizeof(found);
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &found, &size) != 0) {
    return make_error(ErrorCode::io, "cannot get the peer's credentials: " +
                                         std::generic_category().message(errno));
  }
  return PeerCredentials{.user = found.uid, .group = found.gid, .process = found.pid};
}

Result<base::FileDescriptor> listen_at(const std::string& path, unsigned mode) {
  const auto at = address_of(path);
  if (!at) return at.error();
  if (auto cleared = clear_stale_socket(*at, path); !cleared) return cleared.error();
  base::FileDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.is_open()) return base::system_error("create a socket for", path, errno);
  // Nobody can connect before it listens, so the mode is set in time.
  if (::bind(socket.get(), as_generic(at->address), sizeof(at->address)) != 0) {
    return base::system_error("bind a socket to", path, errno);
  }
  if (::fchmodat(at->folder.get(), at->name.c_str(), static_cast<mode_t>(mode), 0) != 0) {
    return base::system_error("set the mode of", path, errno);
  }
  if (::listen(socket.get(), SOMAXCONN) != 0) return base::system_error("listen on", path, errno);
  return socket;
}

Result<base::FileDescriptor> connect_to(const std::string& path) {
  const auto unreachable = [&path](int error_number) {
    return make_error(ErrorCode::unreachable,
                      "cannot connect to nexad at '" + path +
                          "': " + std::generic_category().message(error_number),
                      "start nexad, or specify its socket with --socket or $NEXA_SOCKET");
  };
  const auto at = address_of(path);
  if (!at) {
    if (at.error().code == ErrorCode::invalid_argument) return at.error();
    return unreachable(ENOENT);
  }
  base::FileDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket.is_open()) return base::system_error("create a socket for", path, errno);
  if (::connect(socket.get(), as_generic(at->address), sizeof(at->address)) != 0) {
    return unreachable(errno);
  }
  return socket;
}

}  // namespace nexa::protocol
