#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/state/cluster.hpp"
#include "daemon/store/replica_files.hpp"

namespace nexa::daemon {

/// Verifies what is stored for one job. It holds no reference to the job, so that a worker thread
/// can run it.
class JobFilesCheck {
 public:
  struct Findings {
    std::vector<core::Error> damage;
    std::uint64_t sound_results = 0;
    std::uint64_t unsealed_replicas = 0;  ///< whose logs cannot be verified
    std::uint64_t repairs = 0;
  };

  JobFilesCheck(const StateFolder& state, const Cluster& cluster, const JobRecord& job,
                const std::shared_ptr<FileReaders>& readers = {});

  /// With `repairs`, damaged outputs are replaced by a copy of identical ones, and a pack is
  /// rewritten if that loses nothing. Inputs are only looked for, since many jobs share them.
  [[nodiscard]] Findings run(bool repairs) const;

 private:
  struct Replica {
    core::ReplicaId id;
    ReplicaFiles files;
    std::optional<core::Digest> digest;
    bool is_result = false;  ///< it agrees with the verdict, so its outputs must be there
  };
  enum class Outputs : std::uint8_t { none, sound, damaged };

  Outputs check_replica(const Replica& replica, Findings& findings) const;
  [[nodiscard]] bool has_result(const std::string& directory, const core::Digest& digest) const;
  [[nodiscard]] bool copy_outputs(const Replica& from, const Replica& to) const;
  void check_pack(bool repairs, Findings& findings) const;
  [[nodiscard]] core::Error damage(const std::string& file, const std::string& message) const;

  StateFolder state_;
  core::JobId job_;
  std::vector<core::JobOutput> outputs_;
  std::uint64_t most_files_;
  PurgeRecord purged_;
  std::vector<core::JobInput> needed_inputs_;
  std::optional<JobRecord> with_environment_;
  std::vector<Replica> replicas_;
};

}  // namespace nexa::daemon
