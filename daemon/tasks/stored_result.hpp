#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/tree/output_tree.hpp"
#include "core/bytes/digest.hpp"
#include "core/ids.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "daemon/state/job_record.hpp"
#include "daemon/store/replica_files.hpp"

namespace nexa::daemon {

class EventSink;

/// Outputs in the state directory that have the digest which was recorded for their replica.
struct IntactResult {
  core::ReplicaId replica;
  std::string directory;
  base::OutputTree tree;
  /// Why the outputs of the first choice could not be used; empty if these are they.
  std::string damage;
  HeldDirectory replica_directory{};  ///< keeps `directory` there
};

/// The lists of files of the results that were verified last, by their digests, so that fetching
/// one file does not hash them all. Any thread may use it.
class VerifiedTrees {
 public:
  [[nodiscard]] std::shared_ptr<const base::OutputTree> find(const core::Digest& digest) const;
  std::shared_ptr<const base::OutputTree> add(base::OutputTree tree);

 private:
  mutable std::mutex mutex_;
  std::deque<std::shared_ptr<const base::OutputTree>> trees_;
  std::size_t entries_ = 0;
};

/// The stored copies of a job's result. It holds no reference to the job, so that a worker thread
/// can check it.
class StoredResult {
 public:
  enum class Fallback : std::uint8_t {
    valid,      ///< any replica that agreed with the canonical one
    identical,  ///< only those with the same digest
  };

  /// The canonical result of an accepted job, and then the other valid ones.
  static StoredResult of_verdict(const EventSink& events, const JobRecord& job, Fallback fallback);
  /// The result of one replica, or the files that its failed job has left.
  static StoredResult of_replica(const EventSink& events, const JobRecord& job,
                                 const ReplicaRecord& replica);

  /// Hashes the copies until one is intact. Errors: `corrupt` if none is.
  [[nodiscard]] core::Result<IntactResult> find_intact() const;
  /// A regular file, from the first copy that has it intact. Not open if the result has no such
  /// file. Errors: as above.
  [[nodiscard]] core::Result<base::FileDescriptor> open(const std::string& name,
                                                        VerifiedTrees& trees) const;
  [[nodiscard]] const std::vector<core::JobOutput>& outputs() const { return outputs_; }

 private:
  struct Copy {
    core::ReplicaId replica;
    ReplicaFiles files;
    std::optional<core::Digest> digest;
  };

  /// Errors: `corrupt`, whose message says what became of the files; `io`.
  [[nodiscard]] core::Result<IntactResult> verify(const Copy& copy) const;
  [[nodiscard]] core::Error no_intact_copy(const std::string& damage) const;

  core::JobId job_;
  std::vector<core::JobOutput> outputs_;
  std::uint64_t most_files_ = 0;
  std::vector<Copy> copies_;
};

}  // namespace nexa::daemon
