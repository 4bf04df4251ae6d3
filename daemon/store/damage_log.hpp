#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::daemon {

/// Stored files that are verified together.
struct StoredPart {
  /// In the order of a scrub. Inputs precede jobs, which report those that are missing.
  enum Kind : std::uint8_t {
    event_log,
    ledger,
    snapshot,
    history,
    lists,
    keys,
    marks,
    staged,
    checks,
    inputs,
    job
  };

  Kind kind = event_log;
  core::JobId id{};  ///< of a job; for inputs, the first byte of their digests
  friend auto operator<=>(const StoredPart&, const StoredPart&) = default;
};

/// What nexad knows of damage to its files. A reader that meets damage only names a suspect. The
/// `Scrubber` verifies it, repairs what it can, and records the rest, which health reports.
class DamageLog {
 public:
  /// Any thread may call it.
  void suspect(StoredPart part) {
    const std::lock_guard lock(mutex_);
    suspects_.insert(part);
  }
  /// For a job whose files a client is fetching. Their repair, which replaces a directory and
  /// hashes all replicas, waits a moment for the client's further requests.
  void suspect_in_use(StoredPart part) {
    const std::lock_guard lock(mutex_);
    in_use_.insert(part);
  }
  [[nodiscard]] bool has_suspects() {
    const std::lock_guard lock(mutex_);
    return !suspects_.empty() || !in_use_.empty();
  }
  [[nodiscard]] std::set<StoredPart> take_suspects() {
    const std::lock_guard lock(mutex_);
    return std::exchange(suspects_, {});
  }
  [[nodiscard]] std::set<StoredPart> take_suspects_in_use() {
    const std::lock_guard lock(mutex_);
    return std::exchange(in_use_, {});
  }

  std::map<StoredPart, std::vector<core::Error>> found;
  std::optional<core::Time> scrubbed;  ///< when the last pass over all files ended
  std::uint64_t repairs = 0;
  /// Set when a record of the history cannot be read, which its reader takes for absent. Whatever
  /// is derived from that must be replaced by this error.
  std::optional<core::Error> unreadable_record;

 private:
  std::mutex mutex_;
  std::set<StoredPart> suspects_;
  std::set<StoredPart> in_use_;
};

}  // namespace nexa::daemon
