#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "base/os/poller.hpp"
#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Lets other threads have something done by the one thread that nexad's state belongs to, and that
/// serves the poller.
class MainThread {
 public:
  /// `settle`, if it is there, is called once for all that was done together, before any of those
  /// who asked hears his answer. After an error of it nobody hears anything any more. `poller` must
  /// outlive this. Errors: `io`.
  using Settle = std::function<core::Result<void>()>;
  static core::Result<std::unique_ptr<MainThread>> open(Poller& poller, Settle settle = {});
  MainThread(const MainThread&) = delete;
  MainThread& operator=(const MainThread&) = delete;
  /// No other thread may use it any more.
  ~MainThread();

  /// What a question is answered with, once the one thread has got round to it. Nothing after
  /// `close`.
  template <class Question>
  auto ask(Question question) -> std::optional<decltype(question())> {
    std::optional<decltype(question())> answer;
    if (!wait_for([&] { answer.emplace(question()); })) answer.reset();
    return answer;
  }
  /// Has something done, and does not wait for it. Nothing is done after `close`.
  void tell(std::function<void()> work);

  /// For the one thread: answers nobody from now on, nor those who wait.
  void close();

 private:
  struct Errand;

  MainThread(Poller& poller, FileDescriptor signal, Settle settle)
      : poller_(poller), signal_(std::move(signal)), settle_(std::move(settle)) {}
  /// Whether it was done, and settled.
  bool wait_for(std::function<void()> work);
  bool add(std::shared_ptr<Errand> errand);
  void serve();

  Poller& poller_;
  FileDescriptor signal_;
  Settle settle_;
  std::mutex mutex_;
  std::vector<std::shared_ptr<Errand>> errands_;
  bool closed_ = false;
};

}  // namespace nexa::base
