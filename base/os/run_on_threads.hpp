#pragma once

#include <cstddef>
#include <system_error>
#include <thread>
#include <vector>

namespace nexa::base {

/// Calls `work()` on up to `threads` threads at once, this one among them, and waits for all.
template <class Work>
void run_on_threads(std::size_t threads, Work work) {
  std::vector<std::jthread> helpers;
  for (std::size_t i = 1; i < threads; ++i) {
    try {
      helpers.emplace_back(work);
    } catch (const std::system_error&) {
      break;  // no more threads are to be had; those that are will do
    }
  }
  work();
}

}  // namespace nexa::base
