#pragma once

#include <cstdint>
#include <string>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// How far a cluster has come, recorded outside its state directory.
///
/// A restored or rolled-back state cannot know which IDs it has issued since. The marks are in
/// `nexad-marks` beside the state directory, where a restore does not reach them. There is a file
/// for each cluster and name of a state directory, so that a trial restore does not make the
/// original look rolled back. A mark that is missing or damaged says nothing.
class HighWaterMark {
 public:
  /// Reads the cluster's marks, and opens its own for writing.
  HighWaterMark(const StateFolder& state, const Cluster& cluster);

  /// Whether this state directory has issued an ID or revoked a credential that `cluster` lacks.
  [[nodiscard]] bool is_ahead_of(const Cluster& cluster) const;
  /// The highest job ID that any copy of the cluster had issued when this was opened.
  [[nodiscard]] std::uint32_t last_job() const { return highest_job_; }
  /// Why the mark is not kept; empty if it is.
  [[nodiscard]] const std::string& problem() const { return problem_; }

  /// A token or agent was revoked by the event of that time.
  void note_revocation(core::Time time) { revoked_ = time; }
  /// Call it after each commit, before any response. Only a revocation waits for the disk: the gap
  /// after a restore covers the IDs that a power failure takes from the mark.
  void record(const Cluster& cluster);

 private:
  struct Position {
    std::uint32_t job = 0;
    std::uint32_t checks = 0;
    std::int64_t revoked_us = 0;
    friend bool operator==(const Position&, const Position&) = default;
  };
  static std::string text_of(const Position& position);
  static Position read(const std::string& path);
  core::Result<void> open(const StateFolder& state, const Cluster& cluster);

  std::string path_;
  base::FileDescriptor file_;
  Position recorded_;
  core::Time revoked_{};
  std::uint32_t highest_job_ = 0;
  std::string problem_;
};

}  // namespace nexa::daemon
