#pragma once

#include <cstdint>

#include "core/result.hpp"
#include "protocol/connection.hpp"
#include "protocol/node_stream.hpp"

namespace nexa::protocol {

/// On whose machine a relay is.
enum class RelayPlace : std::uint8_t { with_user, with_nexad };

/// Passes the lines of `protocol.hpp` on between a Unix socket and a connection to another machine,
/// until one of them ends. The same is done at both ends, so that a client and nexad each have a
/// Unix socket before them.
///
/// A descriptor cannot leave its machine, so the bytes of its file do. A line that brings one comes
/// behind another line, which says how many bytes follow it:
///
///   {"bytes":1234}
///   {"id":7,"call":"input.put","with":{…}}
///   … and so many bytes
///
/// They go into a file without a name in $TMPDIR, or else /var/tmp, that the line then brings to
/// the other side. Where there is no room for it, the client gets an error instead of an answer,
/// and the connection is of use as before.
///
/// Errors: those of the stream and the channel; `corrupt`; `io` for a file that has changed.
core::Result<void> relay_lines(NodeStream& remote, LineChannel& local, RelayPlace place);

}  // namespace nexa::protocol
