// Feeds arbitrary bytes to the readers of bundles, statements, records of keys, signatures of files
// and archives. Beyond memory safety it checks that what is read and written again is the same, and
// that nothing holds which nobody has signed.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>

#include "base/crypto/minisign.hpp"
#include "base/os/byte_source.hpp"
#include "verify/attest/bundle.hpp"
#include "verify/attest/check.hpp"
#include "verify/attest/key_records.hpp"
#include "verify/attest/manifest.hpp"
#include "verify/attest/statement.hpp"
#include "verify/attest/tar.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

/// Keys of which nobody has the private half.
const base::PublicKey& unused_key() {
  static const base::PublicKey key = base::SigningKey::generate().public_key();
  return key;
}

void check_envelope(const std::string& text) {
  const auto envelope = verify::parse_envelope(text, "fuzz");
  if (!envelope) return;
  const std::string json = verify::to_json(*envelope);
  const auto again = verify::parse_envelope(json, "fuzz");
  require(again.has_value() && verify::to_json(*again) == json);
  require(again->payload == envelope->payload && again->payload_type == envelope->payload_type);
  require(!verify::verify_envelope(*envelope, {&unused_key(), 1}));
  static_cast<void>(verify::parse_unverified_statement(envelope->payload, "fuzz"));
}

template <class Record>
void check_record(const Record& record) {
  const auto again = verify::parse_unverified_statement(verify::to_json(record), "fuzz");
  require(again.has_value() && std::holds_alternative<Record>(*again));
  require(std::get<Record>(*again) == record);
}

void check_statement(const std::string& text) {
  const auto statement = verify::parse_unverified_statement(text, "fuzz");
  if (!statement) return;
  if (const auto* attestation = std::get_if<verify::ResultAttestation>(&*statement)) {
    check_record(*attestation);
  } else if (const auto* verdict = std::get_if<verify::JobVerdict>(&*statement)) {
    check_record(*verdict);
  }
}

void check_bundle(const std::string& text) {
  const auto lines = verify::parse_bundle(text, "fuzz");
  if (!lines) return;
  verify::BundleTrust trust;
  trust.nodes.emplace_back("fuzz", base::NoteAlgorithm::ed25519, unused_key());
  trust.verifiers.emplace_back("fuzz", base::NoteAlgorithm::ed25519, unused_key());
  const verify::BundleReport report = verify::check_bundle(*lines, trust, {}, {});
  require(!report.holds() && report.attestations.empty() && !report.verdict);
}

void check_lists(const std::string& text) {
  if (const auto files = verify::parse_manifest(text, "fuzz")) {
    const auto again = verify::parse_manifest(verify::manifest_text(*files), "fuzz");
    require(again.has_value() && *again == *files);
  }
  const auto registry = verify::parse_key_registry(text, "fuzz", "fuzz", unused_key());
  require(!registry || registry->keys().empty());
  require(!base::minisign_verify("/dev/null", text, {&unused_key(), 1}));
}

void check_tar(const std::string& text) {
  const auto source = base::memory_bytes(text, "fuzz");
  std::uint64_t expected = 0;
  std::uint64_t seen = 0;
  const verify::TarVisitor visitor{.begin =
                                       [&](const std::string& name, std::uint64_t size) {
                                         require(!name.empty() && name.front() != '/');
                                         expected = size;
                                         seen = 0;
                                         return core::Result<void>{};
                                       },
                                   .data =
                                       [&](std::string_view bytes) {
                                         seen += bytes.size();
                                         return core::Result<void>{};
                                       },
                                   .end =
                                       [&]() {
                                         require(seen == expected);
                                         return core::Result<void>{};
                                       }};
  static_cast<void>(verify::read_tar(*source, visitor));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  check_envelope(text);
  check_statement(text);
  check_bundle(text);
  check_lists(text);
  check_tar(text);
  return 0;
}
