#include "protocol/credentials.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/base64.hpp"
#include "base/text/hex.hpp"

namespace nexa::protocol {
namespace {

constexpr std::string_view token_prefix = "nexa_";
constexpr std::string_view pin_prefix = "sha256//";
constexpr std::string_view node_scheme = "Node ";
constexpr std::size_t id_digits = 12;
constexpr std::size_t secret_digits = 40;

nlohmann::ordered_json with_sorted_keys(const nlohmann::ordered_json& value) {
  if (!value.is_structured()) return value;
  auto sorted =
      value.is_array() ? nlohmann::ordered_json::array() : nlohmann::ordered_json::object();
  if (value.is_array()) {
    for (const auto& item : value) sorted.push_back(with_sorted_keys(item));
    return sorted;
  }
  std::map<std::string, const nlohmann::ordered_json*> members;
  for (const auto& member : value.items()) members[member.key()] = &member.value();
  auto& entries = sorted.get_ref<nlohmann::ordered_json::object_t&>();
  for (const auto& [key, member] : members) entries.push_back({key, with_sorted_keys(*member)});
  return sorted;
}

}  // namespace

Token new_token(std::string fingerprint) {
  const std::string digits = core::to_hex(base::random_digest());
  return {digits.substr(0, id_digits), digits.substr(id_digits, secret_digits),
          std::move(fingerprint)};
}

std::string to_text(const Token& token) {
  std::string text = std::string(token_prefix) + token.id + '_' + token.secret;
  if (token.fingerprint.empty()) return text;
  return text + '_' +
         core::to_hex(base::from_base64(token.fingerprint.substr(pin_prefix.size())).value());
}

std::optional<Token> parse_token(std::string_view text) {
  constexpr std::size_t length = id_digits + 1 + secret_digits;
  if (!text.starts_with(token_prefix)) return std::nullopt;
  text.remove_prefix(token_prefix.size());
  if (text.size() < length || text[id_digits] != '_') return std::nullopt;
  Token token{std::string(text.substr(0, id_digits)),
              std::string(text.substr(id_digits + 1, secret_digits)),
              {}};
  if (!base::bytes_of_hex(token.id + token.secret)) return std::nullopt;
  if (text.size() == length) return token;
  const auto pin = base::digest_of_hex(text.substr(length + 1));
  if (!pin || text[length] != '_') return std::nullopt;
  token.fingerprint = std::string(pin_prefix) + base::to_base64(pin->bytes);
  return token;
}

std::string secret_of_csrf(std::string_view csrf) {
  return core::to_hex(base::sha256(csrf)).substr(0, secret_digits);
}

std::string signed_request(const std::string& cluster, std::string_view call,
                           const nlohmann::ordered_json& parameters) {
  return std::string("nexapod/agent/v1") + '\0' + cluster + '\0' + std::string(call) + '\0' +
         with_sorted_keys(parameters)
             .dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

std::string to_authorization(const NodeSignature& signature) {
  return std::string(node_scheme) + signature.node + ':' + core::to_hex(signature.signature.bytes);
}

std::optional<NodeSignature> parse_node_authorization(std::string_view header) {
  const std::size_t colon = header.find(':');
  if (!header.starts_with(node_scheme) || colon == std::string_view::npos) return std::nullopt;
  NodeSignature parsed;
  parsed.node = header.substr(node_scheme.size(), colon - node_scheme.size());
  const auto bytes = base::bytes_of_hex(header.substr(colon + 1));
  if (!bytes || bytes->size() != parsed.signature.bytes.size()) return std::nullopt;
  std::transform(bytes->begin(), bytes->end(), parsed.signature.bytes.begin(),
                 [](char c) { return static_cast<std::uint8_t>(c); });
  return parsed;
}

}  // namespace nexa::protocol
