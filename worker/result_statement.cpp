#include "worker/result_statement.hpp"

#include <span>
#include <vector>

#include "io/attest/statement_names.hpp"
#include "io/crypto/sha256.hpp"

namespace nexa::worker {
namespace {

core::Result<std::string> sign_if_readable(const io::ResultAttestation& attestation,
                                           const io::SigningKey& key) {
  std::string line = io::to_json(
      io::sign_envelope(std::string(io::statement_payload_type), io::to_json(attestation), key));
  const auto envelope = io::parse_envelope(line, "envelope");
  if (!envelope) return envelope.error();
  const io::PublicKey signer = key.public_key();
  const auto payload = io::verify_envelope(*envelope, std::span(&signer, 1));
  if (!payload) return payload.error();
  if (const auto read = io::parse_statement(*payload, "statement"); !read) return read.error();
  return line;
}

}  // namespace

std::string bound_comparator(std::string text) {
  if (io::is_short_text(text)) return text;
  return "sha256:" + core::to_hex(io::sha256(text));
}

core::Result<std::string> sign_result(io::ResultAttestation attestation,
                                      const io::SigningKey& key) {
  if (auto envelope = sign_if_readable(attestation, key)) return envelope;
  // Materials with a URI are software directories, which only the statement records.
  io::Sha256Stream list;
  std::erase_if(attestation.materials, [&](const io::Material& material) {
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
