#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "core/time.hpp"
#include "protocol/observed_job.hpp"

namespace nexa::daemon {

/// The files of checks. Each has a part for the job, number 0, and one for each replica.
///
///   open/TOKEN.PART/          its blobs, while the check is open
///   kept/                     see `KeptRecords`
///   pool/UID-DIGEST           a second link to each, so that a user's jobs share them
///   DAY/TOKEN.PART.statement  the node's signed statement
///   DAY/TOKEN.PART.json       what a replica has compared, and the diagnosis
///   families/UID-FAMILY       what experiments have shown about a family; it may be lost
class CheckFiles {
 public:
  explicit CheckFiles(std::string directory) : directory_(std::move(directory)) {}

  [[nodiscard]] std::string blobs(const protocol::ObservedJob& job, std::uint32_t part) const;
  [[nodiscard]] std::string statement(const protocol::ObservedJob& job, std::uint32_t part) const {
    return of_day(job, part) + ".statement";
  }
  [[nodiscard]] std::string details(const protocol::ObservedJob& job, std::uint32_t part) const {
    return of_day(job, part) + ".json";
  }
  [[nodiscard]] std::string lessons(const protocol::ObservedJob& job) const;
  /// The same for a family of verified jobs.
  [[nodiscard]] std::string verified_lessons(const std::string& user, std::uint64_t program) const;
  /// Adds that file to the job's blobs, and returns its digest; empty if there is none.
  [[nodiscard]] std::string provide_lessons(const protocol::ObservedJob& job) const;
  /// A digest follows.
  [[nodiscard]] std::string pool(const protocol::ObservedJob& job) const {
    return pool_of(job.uid);
  }

  [[nodiscard]] std::string kept() const { return directory_ + "/kept"; }
  /// Checks leave a tenth of the disk, or 10 GiB, to the event log and to results.
  [[nodiscard]] std::uint64_t free_bytes() const;

  void remove_blobs(const protocol::ObservedJob& job) const;
  /// Removes a directory of blobs, and their links in the pool if no other directory has them.
  void remove_part(const std::string& directory, std::uint32_t uid) const;
  /// Removes the blobs that no open check has, the days before `oldest`, and lessons after a week.
  void sweep(const std::function<bool(const std::string& token)>& is_open, core::Time oldest) const;

 private:
  [[nodiscard]] std::string pool_of(std::uint32_t uid) const;
  [[nodiscard]] std::string of_day(const protocol::ObservedJob& job, std::uint32_t part) const;

  std::string directory_;
};

}  // namespace nexa::daemon
