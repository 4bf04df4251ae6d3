#include "protocol/signed_log.hpp"

#include <nlohmann/json.hpp>
#include <span>

#include "io/attest/dsse.hpp"
#include "io/crypto/sha256.hpp"
#include "io/os/atomic_file.hpp"
#include "io/os/read_file.hpp"
#include "io/text/json_record.hpp"
#include "io/text/strict_json.hpp"
#include "protocol/node_files.hpp"

namespace nexa::protocol {
namespace {

constexpr const char* log_payload_type = "application/vnd.nexapod.job-log+json";

struct LogPayload {
  std::string replica;
  std::vector<validator::JobLogEntry> entries;
};

void log_fields(io::JsonRecord& json, LogPayload& log) {
  json.field("replica", log.replica);
  json.list("entries", log.entries, [](io::JsonRecord& item, validator::JobLogEntry& entry) {
    core::Duration time = entry.time.time_since_epoch();
    item.field("time_us", time);
    entry.time = core::Time{time};
    item.field("message", entry.message);
    item.field("mac", entry.mac);
  });
}

std::string stream_message(const std::string& folder, const std::string& stream) {
  const auto digest = io::sha256_file(folder + '/' + stream);
  return stream + (digest ? " sha256:" + core::to_hex(*digest) : " none");
}

core::Error invalid_log(const std::string& why) {
  return core::make_error(core::ErrorCode::corrupt, "invalid job log: " + why);
}

}  // namespace

core::Result<void> write_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                    LogEvents events, const validator::LogKey& first_key,
                                    const io::SigningKey& key) {
  const core::Time end = events.empty() ? core::Time{} : events.back().first;
  for (const char* const stream : {"stdout", "stderr"}) {
    events.emplace_back(end, stream_message(folder, stream));
  }
  validator::JobLogSigner signer(io::sha256_of_secrets, first_key);
  LogPayload log{.replica = to_text(replica), .entries = {}};
  for (const auto& [time, message] : events) log.entries.push_back(signer.append(time, message));
  std::string payload = io::write_json([&](io::JsonRecord& json) { log_fields(json, log); });
  return io::write_file(
      folder + '/' + job_log_file,
      to_json(io::sign_envelope(log_payload_type, std::move(payload), key)) + '\n');
}

core::Result<void> verify_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                     const validator::LogKey& first_key, const io::PublicKey& key) {
  const auto text = io::read_file(folder + '/' + job_log_file, io::most_envelope_bytes);
  if (!text) return invalid_log("it is missing or too large");
  const auto envelope = io::parse_envelope(*text, job_log_file);
  if (!envelope) return invalid_log(envelope.error().message);
  const auto payload = io::verify_envelope(*envelope, std::span(&key, 1));
  if (!payload || payload->type() != log_payload_type)
    return invalid_log("the node did not sign it");
  const auto document = io::parse_strict_json(payload->bytes(), job_log_file);
  if (!document) return invalid_log(document.error().message);
  LogPayload log;
  const auto read =
      io::read_json(*document, job_log_file, [&](io::JsonRecord& json) { log_fields(json, log); });
  if (!read) return invalid_log(read.error().message);
  if (log.replica != to_text(replica)) return invalid_log("it belongs to another replica");
  const auto chain = validator::verify_job_log(io::sha256_of_secrets, first_key, log.entries, {});
  if (!chain) return invalid_log(chain.error().message);
  const std::size_t count = log.entries.size();
  if (count < 2 || log.entries[count - 2].message != stream_message(folder, "stdout") ||
      log.entries[count - 1].message != stream_message(folder, "stderr")) {
    return invalid_log("it does not match the uploaded stdout and stderr");
  }
  return {};
}

}  // namespace nexa::protocol
