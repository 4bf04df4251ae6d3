#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Puts folders, which have grown under other names, in their places, such that they are there
/// whole or not at all after a crash at any moment.
///
/// The disk is asked to write all that there is, and not each file, by one thread for all callers.
/// What comes while it writes is written together the next time, so that many small folders cost
/// hardly more than one.
class GroupCommit {
 public:
  struct Move {
    std::string from;  ///< empty: the place is taken already, but maybe not yet on disk
    std::string to;
  };

  /// `folder` is any on the file system of all moves. Errors: those of opening it.
  static core::Result<std::unique_ptr<GroupCommit>> open(const std::string& folder);
  GroupCommit(const GroupCommit&) = delete;
  GroupCommit& operator=(const GroupCommit&) = delete;
  /// Nobody may be waiting in `move`.
  ~GroupCommit();

  /// Returns once the folders are on disk in their places; may be called by several threads. A
  /// place that is taken counts as done, and the folder stays where it is. Errors: `io`, and then
  /// none of them has been moved.
  core::Result<void> move(std::vector<Move> moves);

 private:
  struct Batch;
  using Batches = std::vector<std::shared_ptr<Batch>>;

  explicit GroupCommit(FileDescriptor file_system) : file_system_(std::move(file_system)) {}
  void serve();
  Batches take(bool may_wait);

  FileDescriptor file_system_;
  std::mutex mutex_;
  std::condition_variable wanted_;
  Batches waiting_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace nexa::base
