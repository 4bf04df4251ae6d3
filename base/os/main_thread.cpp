#include "base/os/main_thread.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <semaphore>

namespace nexa::base {

using core::Result;

struct MainThread::Errand {
  explicit Errand(std::function<void()> wanted) : work(std::move(wanted)) {}
  std::function<void()> work;
  bool is_settled = false;
  std::binary_semaphore done{0};
};

Result<std::unique_ptr<MainThread>> MainThread::open(Poller& poller, Settle settle) {
  FileDescriptor signal(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!signal.is_open()) return system_error("create", "an event descriptor", errno);
  std::unique_ptr<MainThread> made(new MainThread(poller, std::move(signal), std::move(settle)));
  const auto added = poller.add(made->signal_.get(),
                                [self = made.get()](const Poller::Happened&) { self->serve(); });
  if (!added) return added.error();
  return made;
}

MainThread::~MainThread() {
  poller_.remove(signal_.get());
}

bool MainThread::add(std::shared_ptr<Errand> errand) {
  const std::lock_guard lock(mutex_);
  if (closed_) return false;
  errands_.push_back(std::move(errand));
  const std::uint64_t one = 1;
  // A full counter is readable already, which is all that is wanted.
  if (errands_.size() == 1) static_cast<void>(::write(signal_.get(), &one, sizeof one));
  return true;
}

bool MainThread::wait_for(std::function<void()> work) {
  const auto errand = std::make_shared<Errand>(std::move(work));
  if (add(errand)) errand->done.acquire();
  return errand->is_settled;
}

void MainThread::tell(std::function<void()> work) {
  add(std::make_shared<Errand>(std::move(work)));
}

void MainThread::serve() {
  std::uint64_t count = 0;
  static_cast<void>(::read(signal_.get(), &count, sizeof count));
  // Whoever waits goes on also where something is thrown here.
  struct Waiting {
    ~Waiting() {
      for (const auto& errand : errands) errand->done.release();
    }
    std::vector<std::shared_ptr<Errand>> errands;
  } waiting;
  {
    const std::lock_guard lock(mutex_);
    waiting.errands.swap(errands_);
  }
  for (const auto& errand : waiting.errands) errand->work();
  const bool is_settled = !settle_ || settle_().has_value();
  if (!is_settled) close();
  for (const auto& errand : waiting.errands) errand->is_settled = is_settled;
}

void MainThread::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  for (const auto& errand : std::exchange(errands_, {})) errand->done.release();
}

}  // namespace nexa::base
