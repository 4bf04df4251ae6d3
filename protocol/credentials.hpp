#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/crypto/ed25519.hpp"

// The two kinds of `Authorization` header: `Bearer TOKEN` and `Node NAME:SIGNATURE`.

namespace nexa::protocol {

/// `nexa_ID_SECRET`, followed by `_PIN` if the server has a self-signed certificate.
struct Token {
  std::string id;           ///< 12 hexadecimal digits
  std::string secret;       ///< 40 of them
  std::string fingerprint;  ///< `sha256//BASE64`, or empty
};
Token new_token(std::string fingerprint);
std::string to_text(const Token& token);
std::optional<Token> parse_token(std::string_view text);

/// The secret of a session's token is derived from its CSRF token, which is therefore not stored,
/// and cannot be derived from the cookie.
std::string secret_of_csrf(std::string_view csrf);

/// What an agent signs: "nexapod/agent/v1", the cluster's name, the call, and its parameters as
/// JSON with sorted keys and no white space. A zero byte separates the four.
std::string signed_request(const std::string& cluster, std::string_view call,
                           const nlohmann::ordered_json& parameters);

struct NodeSignature {
  std::string node;
  base::Signature signature;
};
std::string to_authorization(const NodeSignature& signature);
std::optional<NodeSignature> parse_node_authorization(std::string_view header);

}  // namespace nexa::protocol
