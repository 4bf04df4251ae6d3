// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/completion_writer.hpp"

#include <exception>
#include <utility>

namespace nexa::slurm {

CompletionWriter::CompletionWriter(std::size_t capacity, Store store, Log log)
    : inbox_(capacity),
      store_(std::move(store)),
      log_(std::move(log)),
      thread_([this](const std::stop_token& stop) {
        while (!stop.stop_requested()) {
          std::this_thread::sleep_for(has_failed_ ? interval_after_failure : interval);
          store_some();
        }
      }) {}

bool CompletionWriter::push(const Completion& completion) {
  ++unstored_;
  if (inbox_.push(completion)) return true;
  --unstored_;
  return false;
}

bool CompletionWriter::flush(std::chrono::milliseconds patience) const {
  const auto end = std::chrono::steady_clock::now() + patience;
  while (unstored_ != 0 && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(interval);
  }
  return unstored_ == 0;
}

void CompletionWriter::store_some() noexcept {
  const auto fail = [this](const char* reason) {
    if (!std::exchange(has_failed_, true)) log_(reason);
  };
  try {
    if (batch_.empty()) {
      // Each leaves the inbox once it is copied, so that an exception loses none.
      for (; inbox_.read_available() != 0; inbox_.pop()) batch_.push_back(inbox_.front());
    }
    if (batch_.empty()) return;
    if (const auto stored = store_(batch_); !stored) return fail(stored.error().message.c_str());
    unstored_ -= batch_.size();
    batch_.clear();
    has_failed_ = false;
  } catch (const std::exception& error) {
    fail(error.what());
  }
}

}  // namespace nexa::slurm
