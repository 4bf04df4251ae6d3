#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/crypto/sha256.hpp"
#include "base/os/line_reader.hpp"
#include "base/os/storage.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "ledger/accounts/account.hpp"
#include "ledger/proofs/chain.hpp"

// A ledger file whose first entries have been archived begins with an opening in their place:
//
//   {"schema":"nexa.ledger-opening/1",…}   see `LedgerOpening`
//   DEBITS CREDITS ACCOUNT                 what was posted to each account
//   {"v":1,"seq":…}                        each entry of a pending transfer that was still open
//
// The later entries follow unchanged. See docs/reference/ledger.md.

namespace nexa::journal {

/// The first line of an opening. A whole ledger has an empty one.
struct LedgerOpening {
  std::string origin;
  ledger::Chain chain{base::sha256_of_parts};  ///< of the archived entries
  std::uint64_t bytes = 0;                     ///< likewise
  core::Time time{};                           ///< of the last of them
  std::uint64_t header_bytes = 0;              ///< of this line
  std::uint64_t body_bytes = 0;                ///< of the other lines of the opening
  core::Digest body_digest;

  [[nodiscard]] bool is_empty() const { return bytes == 0; }
  /// Where the file has a byte of the whole ledger that is not archived.
  [[nodiscard]] std::uint64_t place_of(std::uint64_t offset) const {
    return offset - bytes + header_bytes + body_bytes;
  }
  /// With its line break.
  [[nodiscard]] std::string header() const;
};

/// From the first bytes of a file. Errors: `corrupt`; `unsupported` for a newer format.
core::Result<LedgerOpening> parse_opening(std::string_view front, const std::string& path);
/// Errors also: those of the storage.
core::Result<LedgerOpening> read_opening(base::StorageFile& file, const std::string& path);
core::Result<LedgerOpening> read_opening(base::Storage& storage, const std::string& path);

/// For a reader that needs all entries. Errors: `invalid_argument` for a file with an opening.
core::Result<void> require_whole_ledger(const std::string& path);

/// Reads a ledger file that may have an opening, once and from the front.
class LedgerLines {
 public:
  using TakeAccount = std::function<void(std::string_view name, const ledger::Account& sums)>;
  using TakePending = std::function<core::Result<void>(const std::string& line)>;

  /// Errors: those of `base::open_bytes` and `parse_opening`.
  static core::Result<LedgerLines> open(const std::string& path);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] const LedgerOpening& opening() const { return opening_; }
  /// Must precede `next`. Either function may be empty. Errors: `corrupt`, those of reading.
  core::Result<void> read_body(const TakeAccount& take_account, const TakePending& take_pending);
  /// As `base::LineReader`, for the entries after the opening.
  core::Result<bool> next(std::string& line);
  [[nodiscard]] bool line_was_ended() const { return lines_.line_was_ended(); }

 private:
  LedgerLines(std::string path, std::unique_ptr<base::ByteSource> source);

  std::string path_;
  base::LineReader lines_;
  LedgerOpening opening_;
  std::string first_;  ///< of a whole ledger, until `next`
  bool has_first_ = false;
};

}  // namespace nexa::journal
