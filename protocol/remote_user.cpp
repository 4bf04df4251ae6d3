#include "protocol/remote_user.hpp"

#include <sys/socket.h>

#include <string>
#include <string_view>

#include "base/text/json_fields.hpp"

namespace nexa::protocol {
namespace {

using base::JsonFields;
using core::ErrorCode;
using core::make_error;
using core::Result;

// No credential that is made here may be taken for one of a node, or the other way round.
constexpr std::string_view made_by_user = "nexapod user at ";
constexpr std::string_view made_for_user = "nexapod nexad for user ";

std::string text_of_user(const std::string& address, const std::string& challenge) {
  return std::string(made_by_user) + address + ' ' + challenge;
}

std::string text_for_user(std::uint32_t user, const std::string& challenge) {
  return std::string(made_for_user) + std::to_string(user) + ' ' + challenge;
}

}  // namespace

bool is_of_user(const Introduction& said) {
  return said.message.contains("user");
}

Result<std::uint32_t> receive_user(NodeStream& stream, const Introduction& said,
                                   base::CredentialService& credentials) {
  const std::string what = "the user's handshake";
  JsonFields fields(said.message, what, "");
  const std::uint64_t version = fields.number("user");
  const std::string challenge = fields.text("challenge");
  const std::string credential = fields.text("credential");
  if (!is_challenge(challenge)) fields.fail("challenge", "32 bytes in hexadecimal");
  if (fields.error()) return *fields.error();
  if (auto same = check_link_version(version); !same) return same.error();
  const std::string address = address_of_nexad(stream, ::getsockname);
  const auto user =
      user_of_credential(credentials, credential, text_of_user(address, said.challenge));
  if (!user) return user;
  const auto own = credentials.encode(text_for_user(*user, challenge));
  if (!own) return own.error();
  if (auto sent = send_message(stream, {{"credential", *own}}); !sent) return sent.error();
  return user;
}

Result<void> introduce_user(NodeStream& stream, base::CredentialService& credentials,
                            const UserIdentity& identity) {
  const auto nexads = hear_nexad(stream);
  if (!nexads) return nexads.error();
  const auto own = new_challenge();
  if (!own) return own.error();
  const std::string address = address_of_nexad(stream, ::getpeername);
  const auto credential = credentials.encode(text_of_user(address, *nexads));
  if (!credential) return credential.error();
  auto sent = send_message(
      stream, {{"user", link_version}, {"challenge", *own}, {"credential", *credential}});
  if (!sent) return sent;
  const auto user = hear_user_of_nexad(stream, credentials, text_for_user(identity.user, *own));
  if (!user) return user.error();
  if (identity.may_be_nexad(*user)) return {};
  return make_error(ErrorCode::refused,
                    "the process listening on that address runs as UID " + std::to_string(*user),
                    "only root, the account 'nexa', your own account and the 'nexad_user' in "
                    "/etc/nexapod/client.yaml are trusted");
}

}  // namespace nexa::protocol
