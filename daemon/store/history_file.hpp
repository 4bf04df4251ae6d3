#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/state/job_history.hpp"
#include "daemon/store/history_keys.hpp"

namespace nexa::daemon {

struct WrittenFile {
  core::JobId check;
  protocol::FileMark mark;
};

/// The decided jobs and closed checks of a cluster in `history.db`. It is derived from the event
/// log, and can be built again from it.
class HistoryFile final : public JobHistory {
 public:
  /// See `HistoryKeys::open`. Errors also: `corrupt` after a `give_up`.
  static core::Result<std::unique_ptr<HistoryFile>> open(const std::string& path, bool read_only,
                                                         std::uint64_t snapshot);
  /// Ignores what the file holds, which the first commit deletes.
  static std::unique_ptr<HistoryFile> start_again(const std::string& path, bool read_only);

  /// Receives the error of each read that cannot return one, and that therefore finds nothing.
  void on_error(std::function<void(const core::Error&)> handler) { on_error_ = std::move(handler); }

  void put(const FinalJob& job) override;
  [[nodiscard]] std::optional<FinalJob> get(core::JobId job) const override;
  void erase(core::JobId job) override;
  [[noreturn]] void give_up(core::JobId job) const override;
  [[nodiscard]] bool needs_input(const core::Digest& digest) const override;
  [[nodiscard]] bool needs_outputs_of(core::JobId job) const override;
  [[nodiscard]] std::vector<core::JobId> asked_with(std::uint32_t batch_job) const override;
  void put_check(const CheckRecord& check) override;
  void erase_check(core::JobId check) override;
  [[nodiscard]] std::vector<CheckRecord> checks_of(std::uint32_t slurm_job) const override;
  [[nodiscard]] std::vector<CheckRecord> oldest_checks(std::uint32_t most) const;
  [[nodiscard]] std::optional<CheckRecord> find_check(core::JobId id) const;
  /// What checked jobs have written under this `FileMark::name`.
  [[nodiscard]] std::vector<WrittenFile> versions_of(std::uint64_t name) const;
  /// The user's jobs whose results were replaced, and when.
  [[nodiscard]] std::map<core::JobId, core::Time> replaced_jobs(const std::string& user) const;
  /// Whether a job of the user has had this input.
  [[nodiscard]] bool has_input(const std::string& user, const core::Digest& digest) const;
  /// Errors: `corrupt`, `io`.
  [[nodiscard]] core::Result<std::optional<FinalJob>> read(core::JobId job) const;

  [[nodiscard]] HistoryKeys& keys() { return keys_; }
  [[nodiscard]] std::uint64_t events() const { return keys_.events(); }
  /// Makes the next start rebuild the file, if it is damaged, and exits. The current event was not
  /// logged or not acknowledged yet.
  [[noreturn]] void give_up(const core::Error& error) const;
  /// Makes the next start rebuild the file.
  void set_damage_mark() const;
  /// After a snapshot of the rebuilt state.
  void clear_damage_mark() const;
  void force_commit() { keys_.force_commit(); }

 private:
  HistoryFile(std::string path, bool read_only)
      : keys_(std::move(path), read_only), read_only_(read_only) {}
  template <class Record>
  [[nodiscard]] core::Result<std::optional<Record>> record_at(const std::string& key) const;
  /// What follows `prefix` in the first keys that start with it.
  [[nodiscard]] std::vector<std::string> keys_below(const std::string& prefix,
                                                    std::uint32_t most = UINT32_MAX) const;
  [[nodiscard]] bool may_have_keys_below(const std::string& prefix) const;
  [[nodiscard]] std::vector<CheckRecord> checks_with(const std::vector<std::string>& ids) const;

  HistoryKeys keys_;
  bool read_only_;
  std::function<void(const core::Error&)> on_error_ = [](const core::Error& /*error*/) {};
};

}  // namespace nexa::daemon
