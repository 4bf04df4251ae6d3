// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <atomic>
#include <boost/lockfree/spsc_queue.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <span>
#include <thread>
#include <vector>

#include "core/result.hpp"
#include "plugins/slurm/completion_spool.hpp"

namespace nexa::slurm {

/// Takes completions from a thread that must never wait, and stores them in a thread of its own.
class CompletionWriter {
 public:
  /// Is called again with the same completions until it succeeds. It may block, and throw.
  using Store = std::function<core::Result<void>(std::span<const Completion>)>;
  /// Hears why `Store` has failed, once until it succeeds again. Must not throw.
  using Log = std::function<void(const char* reason)>;

  /// Completions are stored this often, all at once. It is short because `scontrol reconfigure`
  /// replaces the slurmctld of Slurm 24.11 without calling its plugins' `fini`.
  static constexpr std::chrono::milliseconds interval{5};
  static constexpr std::chrono::milliseconds interval_after_failure{100};

  /// `capacity`: so many completions can wait while others are stored.
  CompletionWriter(std::size_t capacity, Store store, Log log);

  /// Takes no lock. One thread at a time may call it. False: too many wait, and this one is lost.
  bool push(const Completion& completion);

  /// Waits until all are stored, but no longer than this. Whether they are.
  [[nodiscard]] bool flush(std::chrono::milliseconds patience) const;

 private:
  void store_some() noexcept;

  boost::lockfree::spsc_queue<Completion> inbox_;
  std::atomic<std::size_t> unstored_ = 0;
  // Of the thread alone:
  Store store_;
  Log log_;
  std::vector<Completion> batch_;
  bool has_failed_ = false;

  std::jthread thread_;  // last, since it uses all others
};

}  // namespace nexa::slurm
