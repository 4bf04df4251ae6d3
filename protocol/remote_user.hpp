#pragma once

#include <cstdint>
#include <functional>

#include "base/crypto/munge.hpp"
#include "core/result.hpp"
#include "protocol/node_link.hpp"
#include "protocol/node_stream.hpp"

// How a user of another machine and nexad know each other. They begin as nodes do; a user has no
// key, but the credential that MUNGE gives to whoever he is.
//
//   nexad  {"nexad":1,"challenge":A}
//   user   {"user":1,"challenge":B,"credential":"MUNGE:…"}
//   nexad  {"credential":"MUNGE:…"}
//
// Every user can have credentials made, and can listen somewhere. So that nobody who does can stand
// between another one and nexad, the user's says at which address he has called, and nexad's for
// whom it is.
//
// From then on the lines of `protocol.hpp` go over the connection (`remote_lines.hpp`).

namespace nexa::protocol {

/// Whether a caller wants to be a user, and not a node.
bool is_of_user(const Introduction& said);

/// nexad's side: who the user is, by a credential that was made for this connection. Errors:
/// `refused`, `unsupported`; those of the credentials and of the stream.
core::Result<std::uint32_t> receive_user(NodeStream& stream, const Introduction& said,
                                         base::CredentialService& credentials);

/// Who a user is, and whom he believes to be nexad, which gets his files and orders.
struct UserIdentity {
  std::uint32_t user = 0;
  std::function<bool(std::uint32_t)> may_be_nexad;
};
/// The user's side. Errors: `refused` where the other side is not nexad; what nexad says; as above.
core::Result<void> introduce_user(NodeStream& stream, base::CredentialService& credentials,
                                  const UserIdentity& identity);

}  // namespace nexa::protocol
