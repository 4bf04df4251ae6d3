#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/sql/key_value_file.hpp"

namespace nexa::daemon {

/// The keys and values of `history.db`: those in the file, and changes that are not written yet.
///
/// The file may be ahead of the snapshot, but a replay needs each record as it was at the snapshot.
/// So a commit copies what it replaces or deletes to `undo/KEY`, until a later snapshot exists.
class HistoryKeys {
 public:
  struct Value {
    std::optional<std::string> bytes;  ///< none: deleted
    bool needs_compression = false;
  };
  using Changes = std::map<std::string, Value>;

  /// Changes on their way to the file. Any thread may write it.
  class Commit {
   public:
    [[nodiscard]] core::Result<void> write() const;

   private:
    friend class HistoryKeys;

    base::KeyValueFile* file_ = nullptr;
    std::shared_ptr<const Changes> changes_;
    std::uint64_t events_ = 0;
    std::uint64_t snapshot_ = 0;
  };

  /// It is empty, and the first commit deletes what the file holds.
  HistoryKeys(std::string path, bool read_only) : path_(std::move(path)), read_only_(read_only) {}

  /// Uses the file, if there is one, as it was after the `snapshot`'s events. Errors: `unsupported`
  /// for a newer format; `corrupt` if it cannot go back so far; those of `base::KeyValueFile`.
  core::Result<void> open(std::uint64_t snapshot);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] core::Result<Value> get(const std::string& key) const;
  /// What follows `prefix` in the first keys that start with it.
  [[nodiscard]] core::Result<std::vector<std::string>> below(const std::string& prefix,
                                                             std::uint32_t most = UINT32_MAX) const;
  void set(const std::string& key, Value value) { changes_[key] = std::move(value); }
  void erase(const std::string& key) { changes_[key] = {}; }

  /// Lets the next commit happen even without changes, so that it deletes outdated `undo/` keys.
  void force_commit() { erase("none"); }

  /// Takes the changes, which follow from the first `events`. `snapshot`: the events of the latest
  /// durable one, or zero. Nothing if there is nothing to write. Otherwise `end_commit` must follow
  /// before the next call.
  core::Result<std::optional<Commit>> begin_commit(std::uint64_t events, std::uint64_t snapshot);
  /// Changes that were not written stay for the next commit.
  void end_commit(bool is_written);
  /// Those of the last commit that was begun.
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  core::Result<void> go_back_to(std::uint64_t snapshot);

  std::string path_;
  bool read_only_;
  std::optional<base::KeyValueFile> file_;
  Changes changes_;
  std::shared_ptr<Changes> committing_ = std::make_shared<Changes>();
  std::uint64_t events_ = 0;
};

}  // namespace nexa::daemon
