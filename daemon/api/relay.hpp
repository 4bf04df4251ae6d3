#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/os/poller.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "core/result.hpp"

namespace nexa::daemon {

class Server;

/// The first word of a relay's command line; the second is the number of its user.
inline constexpr std::string_view relay_mode = "--relay";

/// Lets users of other machines speak to nexad, each connection by a process of its own: nexad sees
/// another client of its machine, and neither waits for a network nor reads what comes from it.
///
/// The processes end with either of their connections. Where nexad is root they have the rights of
/// their users at the most.
class Relays {
 public:
  /// `program` is nexad. All must outlive this. A user who is not root has so many processes at
  /// most.
  Relays(std::string program, base::Poller& poller, Server& server, std::size_t most_of_user = 128)
      : program_(std::move(program)),
        poller_(poller),
        server_(server),
        most_of_user_(most_of_user) {}
  Relays(const Relays&) = delete;
  Relays& operator=(const Relays&) = delete;
  ~Relays();

  /// Serves a user who has proven who that is, unless he has too many connections already.
  void start(base::FileDescriptor connection, std::uint32_t user);

 private:
  struct Relay {
    base::Subprocess process;
    std::uint32_t user = 0;
  };
  core::Result<void> try_start(base::FileDescriptor connection, std::uint32_t user);

  std::string program_;
  base::Poller& poller_;
  Server& server_;
  std::size_t most_of_user_;
  std::map<pid_t, Relay> processes_;
};

/// Gives up root, if this process is root, for a user without groups. Root may do everything even
/// without capabilities: it owns the system's files, and MUNGE vouches for it.
bool become(uid_t user);

/// What the process does. The exit status.
int run_relay(const std::string& user);

}  // namespace nexa::daemon
