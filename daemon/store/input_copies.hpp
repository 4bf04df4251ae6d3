#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/os/poller.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/workers.hpp"
#include "base/tree/content_cache.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"

namespace nexa::daemon {

/// Takes inputs into the cache, in threads of its own, one of a user at a time. The files are the
/// callers', and one may be huge, or lie where nobody answers: what hangs there keeps no other user
/// waiting, and not the daemon from ending.
class InputCopies {
 public:
  using Completion = std::function<void(const core::Result<core::Digest>&)>;

  /// `poller` must outlive this. Errors: `io`.
  static core::Result<std::unique_ptr<InputCopies>> create(base::Poller& poller,
                                                           base::ContentCache cache);
  InputCopies(const InputCopies&) = delete;
  InputCopies& operator=(const InputCopies&) = delete;
  /// Ends what is being copied. Threads that do not notice within two seconds are left behind.
  ~InputCopies();

  /// Copies a user's file to its end, and then calls back with its digest. Errors: `limit_exceeded`
  /// where it is too large, or too little would be free after it; those of
  /// `base::ContentCache::add`.
  void add(const std::string& user, base::FileDescriptor from, Completion completion);

 private:
  struct Progress {
    std::atomic<bool> stopping = false;
    std::atomic<int> running = 0;
  };
  struct Copy {
    base::FileDescriptor from;
    Completion completion;
  };
  InputCopies(std::unique_ptr<base::Workers> workers, base::ContentCache cache);
  void start_next(const std::string& user);

  std::unique_ptr<base::Workers> workers_;
  base::ContentCache cache_;
  std::map<std::string, std::deque<Copy>> waiting_;  ///< of users of whom one is being copied
  std::shared_ptr<Progress> progress_ = std::make_shared<Progress>();
};

}  // namespace nexa::daemon
