#include "protocol/signed_log.hpp"

#include <nlohmann/json.hpp>
#include <span>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "protocol/node_files.hpp"
#include "verify/attest/dsse.hpp"

namespace nexa::protocol {
namespace {

constexpr const char* log_payload_type = "application/vnd.nexapod.job-log+json";

struct LogPayload {
  std::string replica;
  std::vector<validator::JobLogEntry> entries;
};

void log_fields(base::JsonRecord& json, LogPayload& log) {
  json.field("replica", log.replica);
  json.list("entries", log.entries, [](base::JsonRecord& item, validator::JobLogEntry& entry) {
    core::Duration time = entry.time.time_since_epoch();
    item.field("time_us", time);
    entry.time = core::Time{time};
    item.field("message", entry.message);
    item.field("mac", entry.mac);
  });
}

std::string stream_message(const std::string& folder, const std::string& stream) {
  const auto digest = base::sha256_file(folder + '/' + stream);
  return stream + (digest ? " sha256:" + core::to_hex(*digest) : " none");
}

core::Error invalid_log(const std::string& why) {
  return core::make_error(core::ErrorCode::corrupt, "invalid job log: " + why);
}

}  // namespace

core::Result<void> write_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                    LogEvents events, const validator::LogKey& first_key,
                                    const base::SigningKey& key) {
  const core::Time end = events.empty() ? core::Time{} : events.back().first;
  for (const char* const stream : {"stdout", "stderr"}) {
    events.emplace_back(end, stream_message(folder, stream));
  }
  validator::JobLogSigner signer(base::sha256_of_secrets, first_key);
  LogPayload log{.replica = to_text(replica), .entries = {}};
  for (const auto& [time, message] : events) log.entries.push_back(signer.append(time, message));
  std::string payload = base::write_json([&](base::JsonRecord& json) { log_fields(json, log); });
  return base::write_file(
      folder + '/' + job_log_file,
      to_json(verify::sign_envelope(log_payload_type, std::move(payload), key)) + '\n');
}

core::Result<void> verify_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                     const validator::LogKey& first_key,
                                     const base::PublicKey& key) {
  const auto text = base::read_file(folder + '/' + job_log_file, verify::most_envelope_bytes);
  if (!text) return invalid_log("it is missing or too large");
  const auto envelope = verify::parse_envelope(*text, job_log_file);
  if (!envelope) return invalid_log(envelope.error().message);
  const auto payload = verify::verify_envelope(*envelope, std::span(&key, 1));
  if (!payload || payload->type() != log_payload_type)
    return invalid_log("the node did not sign it");
  const auto document = base::parse_strict_json(payload->bytes(), job_log_file);
  if (!document) return invalid_log(document.error().message);
  LogPayload log;
  const auto read = base::read_json(*document, job_log_file,
                                    [&](base::JsonRecord& json) { log_fields(json, log); });
  if (!read) return invalid_log(read.error().message);
  if (log.replica != to_text(replica)) return invalid_log("it belongs to another replica");
  const auto chain = validator::verify_job_log(base::sha256_of_secrets, first_key, log.entries, {});
  if (!chain) return invalid_log(chain.error().message);
  const std::size_t count = log.entries.size();
  if (count < 2 || log.entries[count - 2].message != stream_message(folder, "stdout") ||
      log.entries[count - 1].message != stream_message(folder, "stderr")) {
    return invalid_log("it does not match the uploaded stdout and stderr");
  }
  return {};
}

}  // namespace nexa::protocol
