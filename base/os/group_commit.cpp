#include "base/os/group_commit.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <optional>
#include <semaphore>
#include <utility>

#include "base/os/posix_file.hpp"

namespace nexa::base {

using core::Result;

/// What one caller waits for.
struct GroupCommit::Batch {
  explicit Batch(std::vector<Move> all) : moves(std::move(all)) {}

  void put_in_place() {
    for (const Move& move : moves) {
      if (move.from.empty()) {
        if (::access(move.to.c_str(), F_OK) == 0) continue;
        return fail(system_error("find", move.to, errno));
      }
      int status = std::rename(move.from.c_str(), move.to.c_str());
      if (status != 0 && errno == ENOENT) {
        if (auto made = make_folder(move.to.substr(0, move.to.rfind('/'))); !made) {
          return fail(made.error());
        }
        status = std::rename(move.from.c_str(), move.to.c_str());
      }
      if (status == 0) {
        moved.push_back(&move);
      } else if (errno != ENOTEMPTY && errno != EEXIST) {
        return fail(system_error("name", move.to, errno));
      }
    }
  }

  /// What is not on disk must not be taken for what is.
  void fail(const core::Error& reason) {
    for (const Move* const move : std::exchange(moved, {})) {
      std::rename(move->to.c_str(), move->from.c_str());
    }
    error = reason;
  }

  std::vector<Move> moves;
  std::vector<const Move*> moved;
  std::optional<core::Error> error;
  std::binary_semaphore done{0};
};

Result<std::unique_ptr<GroupCommit>> GroupCommit::open(const std::string& folder) {
  FileDescriptor opened(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open()) return system_error("open", folder, errno);
  std::unique_ptr<GroupCommit> made(new GroupCommit(std::move(opened)));
  made->thread_ = std::thread([self = made.get()] { self->serve(); });
  return made;
}

GroupCommit::~GroupCommit() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wanted_.notify_one();
  if (thread_.joinable()) thread_.join();
}

Result<void> GroupCommit::move(std::vector<Move> moves) {
  if (moves.empty()) return {};
  // Shared, since the thread that lets this one go on still has it in hand by then.
  const auto batch = std::make_shared<Batch>(std::move(moves));
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back(batch);
  }
  wanted_.notify_one();
  batch->done.acquire();
  if (batch->error) return *batch->error;
  return {};
}

GroupCommit::Batches GroupCommit::take(bool may_wait) {
  std::unique_lock lock(mutex_);
  if (may_wait) wanted_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
  return std::exchange(waiting_, {});
}

void GroupCommit::serve() {
  // Each write puts two things on disk: the names of what was written by the last one, and the
  // files of what came meanwhile.
  Batches written;
  while (true) {
    Batches fresh = take(written.empty());
    if (fresh.empty() && written.empty()) return;
    for (const auto& batch : written) batch->put_in_place();
    if (::syncfs(file_system_.get()) != 0) {
      const core::Error error = system_error("write to", "the disk", errno);
      for (const auto& batch : written) batch->fail(error);
      for (const auto& batch : fresh) batch->fail(error);
      written.insert(written.end(), fresh.begin(), fresh.end());
      fresh.clear();
    }
    for (const auto& batch : std::exchange(written, std::move(fresh))) batch->done.release();
  }
}

}  // namespace nexa::base
