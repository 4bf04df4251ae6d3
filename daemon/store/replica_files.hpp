#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/ids.hpp"
#include "core/model/replica_attempt.hpp"
#include "daemon/state/job_record.hpp"
#include "daemon/store/damage_log.hpp"
#include "daemon/store/job_pack.hpp"
#include "daemon/store/replica_seal.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// The jobs whose directories somebody reads, in any thread. These are not packed.
class FileReaders {
 public:
  [[nodiscard]] bool contains(core::JobId job) const;
  void add(core::JobId job);
  void remove(core::JobId job);

 private:
  mutable std::mutex mutex_;
  std::map<core::JobId, std::size_t> counts_;
};

/// A directory that exists as long as a copy of this does.
struct HeldDirectory {
  std::string path;
  std::shared_ptr<void> hold{};
  bool is_temporary = false;
};

/// The stored files of a replica: its directory if there is one, or else its part of the job's
/// pack. Any thread may use it. Names count from that directory, and lead through no link.
///
/// A read gives the file as it was stored, nothing if there never was one, or the error `corrupt`.
/// Only outputs are verified by `StoredResult`, which knows their digests.
class ReplicaFiles {
 public:
  ReplicaFiles(const StateFolder& state, const core::ReplicaAttempt& key,
               const std::shared_ptr<FileReaders>& readers = {},
               std::shared_ptr<DamageLog> damage = {});

  /// The same for a replica whose record shows whether it must have files.
  ReplicaFiles(const StateFolder& state, const JobRecord& job, const ReplicaRecord& replica,
               const std::shared_ptr<FileReaders>& readers, std::shared_ptr<DamageLog> damage = {});

  /// Not open if there is no such file. It must not have been purged. Errors: `corrupt`, `io`.
  [[nodiscard]] core::Result<base::FileDescriptor> open(const std::string& name) const;
  /// Errors also: `limit_exceeded`.
  [[nodiscard]] core::Result<std::optional<std::string>> read(const std::string& name,
                                                              std::size_t most) const;
  /// Errors: `corrupt`, `io`.
  [[nodiscard]] core::Result<ReplicaSeal> seal() const;
  /// Has the job's files scrubbed, and returns the error for the one who asked for them.
  [[nodiscard]] core::Error damaged(const std::string& what) const;
  [[nodiscard]] std::optional<PackedFile::Kind> kind_of(const std::string& name) const;
  /// The replica's directory, which may be missing. A packed one is unpacked below `scratch`;
  /// empty: in the state directory. Errors: `corrupt`, `io`.
  [[nodiscard]] core::Result<HeldDirectory> directory(const std::string& scratch = {}) const;
  /// Brings a packed directory back for good. Errors: `corrupt`, `io`.
  [[nodiscard]] core::Result<void> restore() const;
  /// For messages.
  [[nodiscard]] const std::string& place() const { return is_packed() ? pack_ : directory_; }
  [[nodiscard]] bool is_packed() const;

 private:
  [[nodiscard]] core::Result<base::FileDescriptor> open_unverified(const std::string& name) const;
  /// Empty if the pack never had the replica.
  [[nodiscard]] core::Result<std::vector<PackedFile>> packed_files() const;
  [[nodiscard]] core::Result<HeldDirectory> unpack(const std::string& scratch,
                                                   bool is_durable) const;

  core::ReplicaAttempt key_;
  std::shared_ptr<DamageLog> damage_;
  std::string last_record_;  ///< that must exist according to the event log, if any
  std::string commitment_;   ///< what that record must then hold, if anything
  std::string directory_;
  std::string pack_;
  std::string scratch_;
  std::shared_ptr<void> reading_;
};

/// Adds the replicas in a job's directory to its pack. The directory stays. Errors: those of
/// `read_replica_directory` and `JobPack`.
core::Result<void> pack_job(const StateFolder& state, core::JobId job, core::Time decided);

/// Takes the outputs, the logs or both out of a job's pack, if it has one.
core::Result<void> purge_pack(const StateFolder& state, core::JobId job, bool outputs, bool logs);

}  // namespace nexa::daemon
