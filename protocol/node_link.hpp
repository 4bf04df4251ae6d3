#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/crypto/ed25519.hpp"
#include "base/crypto/munge.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "protocol/node_stream.hpp"

// What the nodes of a Slurm cluster and nexad say to each other over TCP: JSON documents of one
// line each, some of them followed by as many bytes as they say. `docs/reference/node-link.md` has
// all of them.
//
//   nexad  {"nexad":1,"challenge":"…"}
//   node   {"node":"n1","challenge":"…","credential":"MUNGE:…","signature":"…","key":"…"}
//   nexad  {"credential":"MUNGE:…"}
//   node   {"task":"12.1.0"}, or {"hand_in":["12.1.0",…]}; any number of requests
//
// Whoever cannot go on says {"error":{"code","message","hint"}} and ends the connection.

namespace nexa::protocol {

/// Replicas that one request may hand in.
inline constexpr std::size_t most_handed_in = 256;

/// Sends a message at once.
core::Result<void> send_message(NodeStream& stream, const nlohmann::ordered_json& message);
/// Says why this side cannot go on. Whether the other one hears it is its own business.
void send_error(NodeStream& stream, const core::Error& error);
/// The next message, an object. Errors: what the other side says; `corrupt`; those of the stream.
core::Result<nlohmann::ordered_json> read_message(NodeStream& stream,
                                                  std::size_t most_bytes = std::size_t{64} << 10);

/// Of the link, for nodes and users alike.
inline constexpr std::uint64_t link_version = 1;
/// `unsupported` for any other version.
core::Result<void> check_link_version(std::uint64_t version);

/// 32 random bytes in hexadecimal digits. Errors: `io`.
core::Result<std::string> new_challenge();
bool is_challenge(std::string_view text);

/// What a caller of nexad has answered to a fresh challenge: a node, or a user (`remote_user.hpp`).
struct Introduction {
  std::string challenge;
  nlohmann::ordered_json message;
};
/// nexad's side of the beginning. Errors: those of `new_challenge` and `read_message`.
core::Result<Introduction> hear_caller(NodeStream& stream);
/// The caller's side: nexad's challenge. Errors: those of `check_link_version` and `read_message`.
core::Result<std::string> hear_nexad(NodeStream& stream);

/// The user of a credential, if it was made for just this payload, and so for this connection.
/// Errors: `refused`; those of the credentials.
core::Result<std::uint32_t> user_of_credential(base::CredentialService& credentials,
                                               const std::string& credential,
                                               const std::string& payload);
/// The same of the credential with which nexad answers an introduction.
core::Result<std::uint32_t> hear_user_of_nexad(NodeStream& stream,
                                               base::CredentialService& credentials,
                                               const std::string& payload);

/// Which node calls. The node's key has signed the challenge, which is also in a credential of
/// root. Errors: `refused`; those of `key_of`, of the credentials and of the stream. Nothing was
/// said to the node after an error.
using KeyOfNode = std::function<core::Result<base::PublicKey>(const std::string& node)>;
/// Is offered the key that a node has presented and signed with, before `KeyOfNode` is asked.
using KeyOffer = std::function<void(const std::string& node, const base::PublicKey& key)>;
core::Result<std::string> receive_node(NodeStream& stream, const Introduction& said,
                                       base::CredentialService& credentials,
                                       const KeyOfNode& key_of, const KeyOffer& offer = nullptr);

/// Who a node is, and whom it believes to be nexad.
struct NodeIdentity {
  std::string name;
  const base::SigningKey& key;
  std::uint32_t nexad_user = 0;  ///< besides root
  std::string host_class{};      ///< empty: unknown
};
/// The node's side. Errors: `refused` where the other side is not nexad; what nexad says.
core::Result<void> introduce_node(NodeStream& stream, base::CredentialService& credentials,
                                  const NodeIdentity& node);

}  // namespace nexa::protocol
