#include "worker/result_statement.hpp"

#include <span>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::worker {
namespace {

core::Result<std::string> sign_if_readable(const verify::ResultAttestation& attestation,
                                           const base::SigningKey& key) {
  std::string line = verify::to_json(verify::sign_envelope(
      std::string(verify::statement_payload_type), verify::to_json(attestation), key));
  const auto envelope = verify::parse_envelope(line, "envelope");
  if (!envelope) return envelope.error();
  const base::PublicKey signer = key.public_key();
  const auto payload = verify::verify_envelope(*envelope, std::span(&signer, 1));
  if (!payload) return payload.error();
  if (const auto read = verify::parse_statement(*payload, "statement"); !read) return read.error();
  return line;
}

}  // namespace

std::string bound_comparator(std::string text) {
  if (verify::is_short_text(text)) return text;
  return "sha256:" + core::to_hex(base::sha256(text));
}

core::Result<std::string> sign_result(verify::ResultAttestation attestation,
                                      const base::SigningKey& key) {
  if (auto envelope = sign_if_readable(attestation, key)) return envelope;
  // Materials with a URI are software directories, which only the statement records.
  base::Sha256Stream list;
  std::erase_if(attestation.materials, [&](const verify::Material& material) {
    if (!material.uri.empty()) return false;
    list.add(core::to_hex(material.sha256) + "  " + material.name + '\n');
    return true;
  });
  attestation.materials.push_back({.name = "inputs.list", .uri = "", .sha256 = list.finish()});
  auto envelope = sign_if_readable(attestation, key);
  if (envelope) return envelope;
  return core::make_error(core::ErrorCode::unsupported,
                          "the result cannot be attested: " + envelope.error().message,
                          "use fewer outputs and shorter names, or pack them into an archive");
}

}  // namespace nexa::worker
