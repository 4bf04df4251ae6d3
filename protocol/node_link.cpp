#include "protocol/node_link.hpp"

#include <sys/random.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "base/text/hex.hpp"
#include "base/text/json_fields.hpp"
#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "core/error_names.hpp"

namespace nexa::protocol {
namespace {

using base::JsonFields;
using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr std::size_t challenge_bytes = 32;
constexpr std::string_view signed_domain{"nexapod/node-link/v1\0", 21};
// Each side says which one it is. Otherwise whoever pretends to be nexad could let one node make
// the credential that another one wants to see.
constexpr std::string_view node_greeting = "nexapod node at ";
constexpr std::string_view nexad_greeting = "nexapod nexad ";

/// What a node signs: it speaks as this node, on this connection.
std::string signed_text(std::string_view nexads, std::string_view nodes, std::string_view name) {
  std::string text(signed_domain);
  text += nexads;
  text += nodes;
  text += name;
  return text;
}

std::optional<base::Signature> signature_of(std::string_view hex) {
  const auto bytes = base::bytes_of_hex(hex);
  base::Signature signature;
  if (!bytes || bytes->size() != signature.bytes.size()) return std::nullopt;
  std::transform(bytes->begin(), bytes->end(), signature.bytes.begin(),
                 [](char c) { return static_cast<std::uint8_t>(c); });
  return signature;
}

core::Error error_of(const Json& message) {
  const auto error = message.find("error");
  if (!error->is_object())
    return make_error(ErrorCode::corrupt, "the peer reported an unspecified error");
  return make_error(
      core::error_code_of(base::text_in(*error, "code")).value_or(ErrorCode::internal),
      base::text_in(*error, "message"), base::text_in(*error, "hint"));
}

/// What a node has a credential made for. It names the address that was called, so that nobody who
/// listens at another one can stand between a node and nexad.
std::string text_of_node(const std::string& address, const std::string& challenge) {
  return std::string(node_greeting) + address + ' ' + challenge;
}

/// Root may speak for both sides, and this user for this one.
Result<void> check_user(std::uint32_t found, std::uint32_t user) {
  if (found == 0 || found == user) return {};
  return make_error(ErrorCode::refused, "the credential belongs to UID " + std::to_string(found),
                    user == 0 ? "nodes must connect to nexad as root"
                              : "set 'nexad_user' to the user that runs nexad");
}

}  // namespace

Result<void> check_link_version(std::uint64_t version) {
  if (version == link_version) return {};
  return make_error(ErrorCode::unsupported,
                    "the peer uses version " + std::to_string(version) +
                        " of the node protocol, but this program uses version " +
                        std::to_string(link_version),
                    "install the same version of nexapod on both machines");
}

Result<std::string> new_challenge() {
  std::array<std::uint8_t, challenge_bytes> bytes{};
  if (::getrandom(bytes.data(), bytes.size(), 0) != std::ssize(bytes)) {
    return base::system_error("read", "random bytes", errno);
  }
  return core::to_hex(bytes);
}

bool is_challenge(std::string_view text) {
  return text.size() == 2 * challenge_bytes && base::bytes_of_hex(text).has_value();
}

Result<void> send_message(NodeStream& stream, const Json& message) {
  const std::string line = message.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
  if (auto written = stream.write(line); !written) return written;
  return stream.flush();
}

void send_error(NodeStream& stream, const core::Error& error) {
  const Json message{
      {"error",
       {{"code", core::to_string(error.code)}, {"message", error.message}, {"hint", error.hint}}}};
  static_cast<void>(send_message(stream, message).has_value());
}

Result<Json> read_message(NodeStream& stream, std::size_t most_bytes) {
  const auto line = stream.read_line(most_bytes);
  if (!line) return line.error();
  auto message = base::parse_strict_json(*line, "the message");
  if (!message) return message;
  if (!message->is_object())
    return make_error(ErrorCode::corrupt, "the message is not a JSON object");
  if (message->contains("error")) return error_of(*message);
  return message;
}

Result<Introduction> hear_caller(NodeStream& stream) {
  auto challenge = new_challenge();
  if (!challenge) return challenge.error();
  auto sent = send_message(stream, {{"nexad", link_version}, {"challenge", *challenge}});
  if (!sent) return sent.error();
  auto message = read_message(stream);
  if (!message) return message.error();
  return Introduction{.challenge = std::move(*challenge), .message = std::move(*message)};
}

Result<std::string> hear_nexad(NodeStream& stream) {
  const auto message = read_message(stream);
  if (!message) return message.error();
  const std::string what = "nexad's handshake";
  JsonFields greeting(*message, what, "");
  const std::uint64_t version = greeting.number("nexad");
  const std::string challenge = greeting.text("challenge");
  if (!is_challenge(challenge)) greeting.fail("challenge", "32 bytes in hexadecimal");
  if (greeting.error()) return *greeting.error();
  if (auto same = check_link_version(version); !same) return same.error();
  return challenge;
}

Result<std::uint32_t> user_of_credential(base::CredentialService& credentials,
                                         const std::string& credential,
                                         const std::string& payload) {
  const auto read = credentials.decode(credential);
  if (!read) return read.error();
  if (read->payload == payload) return read->user;
  return make_error(ErrorCode::refused, "the credential was issued for another connection",
                    "connect to an address of nexad's own machine, without a proxy");
}

Result<std::uint32_t> hear_user_of_nexad(NodeStream& stream, base::CredentialService& credentials,
                                         const std::string& payload) {
  const auto message = read_message(stream);
  if (!message) return message.error();
  const std::string what = "nexad's response";
  JsonFields answer(*message, what, "");
  const std::string credential = answer.text("credential");
  if (answer.error()) return *answer.error();
  return user_of_credential(credentials, credential, payload);
}

Result<std::string> receive_node(NodeStream& stream, const Introduction& said,
                                 base::CredentialService& credentials, const KeyOfNode& key_of,
                                 const KeyOffer& offer) {
  const std::string what = "the node's handshake";
  JsonFields fields(said.message, what, "");
  const std::string name = fields.text("node");
  const std::string nodes = fields.text("challenge");
  const auto signature = signature_of(fields.text("signature"));
  const std::string credential = fields.text("credential");
  if (!is_challenge(nodes)) fields.fail("challenge", "32 bytes in hexadecimal");
  if (!signature) fields.fail("signature", "64 bytes in hexadecimal");
  if (fields.error()) return *fields.error();
  const std::string payload = text_of_node(address_of_nexad(stream, ::getsockname), said.challenge);
  const auto user = user_of_credential(credentials, credential, payload);
  if (!user) return user.error();
  if (auto root = check_user(*user, 0); !root) return root.error();
  const std::string text = signed_text(said.challenge, nodes, name);
  if (const auto bytes = base::digest_of_hex(fields.has("key") ? fields.text("key") : "");
      bytes && offer) {
    const base::PublicKey presented{bytes->bytes};
    if (base::verify(presented, core::bytes_of(text), *signature)) offer(name, presented);
  }
  const auto key = key_of(name);
  if (!key) return key.error();
  if (!base::verify(*key, core::bytes_of(text), *signature)) {
    return make_error(
        ErrorCode::refused,
        "authentication of node '" + name + "' failed: the handshake is not signed with its key",
        "the node's key file must match the key that nexad has for it");
  }
  const auto own = credentials.encode(std::string(nexad_greeting) + nodes);
  if (!own) return own.error();
  auto sent = send_message(stream, {{"credential", *own}});
  if (!sent) return sent.error();
  return name;
}

Result<void> introduce_node(NodeStream& stream, base::CredentialService& credentials,
                            const NodeIdentity& node) {
  const auto nexads = hear_nexad(stream);
  if (!nexads) return nexads.error();
  const auto own = new_challenge();
  if (!own) return own.error();
  const auto credential =
      credentials.encode(text_of_node(address_of_nexad(stream, ::getpeername), *nexads));
  if (!credential) return credential.error();
  const std::string text = signed_text(*nexads, *own, node.name);
  auto sent =
      send_message(stream, {{"node", node.name},
                            {"challenge", *own},
                            {"credential", *credential},
                            {"signature", core::to_hex(node.key.sign(core::bytes_of(text)).bytes)},
                            {"key", core::to_hex(node.key.public_key().bytes)},
                            {"host_class", node.host_class}});
  if (!sent) return sent;
  const auto user = hear_user_of_nexad(stream, credentials, std::string(nexad_greeting) + *own);
  if (!user) return user.error();
  return check_user(*user, node.nexad_user);
}

}  // namespace nexa::protocol
