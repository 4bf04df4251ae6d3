#include "base/os/workers.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace nexa::base {

using core::Result;

Workers::Workers(Poller& poller, FileDescriptor signal)
    : poller_(poller), signal_(std::move(signal)) {}

Result<std::unique_ptr<Workers>> Workers::create(Poller& poller, unsigned threads) {
  FileDescriptor signal(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!signal.is_open()) return system_error("create", "an event descriptor", errno);
  std::unique_ptr<Workers> workers(new Workers(poller, std::move(signal)));
  Workers* const self = workers.get();
  const int descriptor = self->signal_.get();
  if (auto added = poller.add(descriptor, [self](const Poller::Happened&) { self->complete(); });
      !added) {
    return added.error();
  }
  for (unsigned i = 0; i < threads; ++i) self->threads_.emplace_back([self] { self->serve(); });
  return workers;
}

Workers::~Workers() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    waiting_.clear();
  }
  wanted_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  poller_.remove(signal_.get());
}

void Workers::run(Work work, Work completion) {
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back({std::move(work), std::move(completion)});
  }
  wanted_.notify_one();
}

void Workers::serve() {
  std::unique_lock lock(mutex_);
  while (true) {
    wanted_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    if (stopping_) return;
    Job job = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    job.work();
    lock.lock();
    done_.push_back(std::move(job.completion));
    const std::uint64_t one = 1;
    // A full counter is readable already, which is all that is wanted.
    static_cast<void>(::write(signal_.get(), &one, sizeof one));
  }
}

void Workers::complete() {
  std::uint64_t count = 0;
  static_cast<void>(::read(signal_.get(), &count, sizeof count));
  std::deque<Work> done;
  {
    const std::lock_guard lock(mutex_);
    done.swap(done_);
  }
  for (const Work& completion : done) completion();
}

}  // namespace nexa::base
