#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "base/os/poller.hpp"
#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Does what takes long beside the one thread that everything else runs in: copying and hashing of
/// large files. Work must not touch what belongs to that thread; its completion may, and is called
/// by it.
class Workers {
 public:
  using Work = std::function<void()>;

  /// `poller` must outlive this. Errors: `io`.
  static core::Result<std::unique_ptr<Workers>> create(Poller& poller, unsigned threads);
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;
  /// Waits for the work that has begun; what has not is dropped.
  ~Workers();

  void run(Work work, Work completion);

 private:
  Workers(Poller& poller, FileDescriptor signal);
  void serve();
  void complete();

  struct Job {
    Work work;
    Work completion;
  };

  Poller& poller_;
  FileDescriptor signal_;
  std::mutex mutex_;
  std::condition_variable wanted_;
  std::deque<Job> waiting_;
  std::deque<Work> done_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace nexa::base
