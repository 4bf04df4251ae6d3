#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "daemon/state/cluster.hpp"
#include "daemon/store/history_file.hpp"

namespace nexa::daemon {

/// Which observed jobs have used the files of which others. It is valid until the next event.
class CheckLineage {
 public:
  /// A version of a file, and the job that has written it.
  struct Writer {
    const CheckRecord* check;
    protocol::FileMark mark;
  };

  /// Both must outlive this.
  CheckLineage(const Cluster& cluster, const HistoryFile& history)
      : cluster_(cluster), history_(history) {}

  /// The job that was the last to write a file of that path and size, up to the mark's time.
  std::optional<Writer> last_writer(const protocol::FileMark& file);

  /// An outvoted job whose files this one has used, directly or through other jobs. Otherwise such
  /// a job whose check is pending, or null.
  const CheckRecord* doubtful_source(const CheckRecord& check);

  /// By its own check, or by a repeat on other nodes.
  [[nodiscard]] bool is_outvoted(const CheckRecord& check) const {
    return check.is_outvoted() || refuted_.contains(check.id);
  }

 private:
  struct Job {
    std::vector<const CheckRecord*> sources;  ///< until `doubtful` is known
    const CheckRecord* doubtful = nullptr;
  };

  void note_repeat(const CheckRecord& check);
  const std::vector<WrittenFile>& versions_of(std::uint64_t name);
  const CheckRecord* find(core::JobId id);
  const CheckRecord* source_of(const protocol::FileMark& input);
  [[nodiscard]] const CheckRecord* worse(const CheckRecord* known, const CheckRecord* other) const;

  const Cluster& cluster_;
  const HistoryFile& history_;
  std::optional<std::unordered_multimap<std::uint64_t, WrittenFile>> in_memory_;
  std::unordered_map<std::uint64_t, std::vector<WrittenFile>> versions_;
  std::map<core::JobId, CheckRecord> archived_;
  std::set<core::JobId> refuted_;
  std::map<core::JobId, Job> jobs_;
};

}  // namespace nexa::daemon
