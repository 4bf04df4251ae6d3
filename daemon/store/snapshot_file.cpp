#include "daemon/store/snapshot_file.hpp"

#include <algorithm>
#include <span>

#include "base/crypto/sha256.hpp"
#include "daemon/log/format_header.hpp"
#include "ledger/stored_fields.hpp"

namespace nexa::core {

NEXA_STORED(daemon::LogPosition, bytes, lines);
NEXA_STORED(journal::LedgerPosition, bytes, chain, origin);
NEXA_STORED(daemon::Snapshot, log, ledger, log_tail, ledger_tail, history_events, cluster);

}  // namespace nexa::core

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::string_view snapshot_format = "nexa.snapshot";
constexpr unsigned snapshot_version = 1;

}  // namespace

Result<void> write_snapshot(base::Storage& storage, const std::string& path,
                            const Snapshot& snapshot) {
  return base::replace_file(storage, path,
                            format_header(snapshot_format, snapshot_version) +
                                with_checksum(core::Serializer::write(snapshot)));
}

Result<Snapshot> read_snapshot(base::Storage& storage, const std::string& path) {
  constexpr std::size_t most_bytes = std::size_t{1} << 36;
  constexpr std::size_t longest_header = 4096;
  const auto file = base::read_all(storage, path, most_bytes);
  if (!file) return file.error();
  const std::string_view text = *file;
  const std::string_view header = text.substr(0, std::min(text.find('\n'), longest_header));
  const auto version = read_format_header(header, snapshot_format, snapshot_version, path);
  if (!version) return version.error();

  Snapshot snapshot;
  const auto bytes = without_checksum(text.substr(std::min(header.size() + 1, text.size())));
  const auto done = bytes ? core::Serializer::read(*bytes, snapshot) : bytes.error();
  if (done) return snapshot;
  core::Error error = done.error();
  error.where.file = path;
  return error;
}

Result<std::optional<core::Digest>> tail_digest(base::Storage& storage, const std::string& path,
                                                std::uint64_t end) {
  const std::optional<core::Digest> nothing;
  const auto file = storage.open(path, base::Storage::Mode::read);
  if (!file && file.error().code == core::ErrorCode::not_found) return nothing;
  if (!file) return file.error();
  std::string tail(std::min(end, std::uint64_t{64} << 10), '\0');
  for (std::span<char> rest = tail; !rest.empty();) {
    const auto count = (*file)->read(end - rest.size(), rest);
    if (!count) return count.error();
    if (*count == 0) return nothing;
    rest = rest.subspan(*count);
  }
  return std::optional(base::sha256(tail));
}

}  // namespace nexa::daemon
