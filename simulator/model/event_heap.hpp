#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"

namespace nexa::simulator {

/// Future events, earliest first: a heap with four children per node, which is flatter than a
/// binary one, so that a removal misses the cache less often. `Event` has an `operator<` that is a
/// total order, so that equal runs take events in equal order.
template <class Event>
class EventHeap {
 public:
  [[nodiscard]] bool empty() const { return heap_.empty(); }
  [[nodiscard]] std::size_t size() const { return heap_.size(); }
  [[nodiscard]] const Event& front() const { return heap_.front(); }
  /// There must be two events.
  [[nodiscard]] const Event& second() const {
    return *std::min_element(heap_.data() + 1, heap_.data() + std::min(arity + 1, heap_.size()));
  }

  void push(Event event) {
    std::size_t hole = heap_.size();
    heap_.emplace_back();
    while (hole > 0 && event < heap_[(hole - 1) / arity]) {
      heap_[hole] = heap_[(hole - 1) / arity];
      hole = (hole - 1) / arity;
    }
    heap_[hole] = event;
  }

  void pop() {
    const Event last = heap_.back();
    heap_.pop_back();
    if (heap_.empty()) return;
    std::size_t hole = 0;
    while (true) {
      const std::size_t first = hole * arity + 1;
      if (first >= heap_.size()) break;
      const std::size_t past = std::min(first + arity, heap_.size());
      if (past * arity < heap_.size())
        core::prefetch_bytes(&heap_[first * arity + 1], arity * arity * sizeof(Event));
      std::size_t least = first;
      for (std::size_t child = first + 1; child < past; ++child) {
        if (heap_[child] < heap_[least]) least = child;
      }
      if (!(heap_[least] < last)) break;
      heap_[hole] = heap_[least];
      hole = least;
    }
    heap_[hole] = last;
  }

  /// Costs a step per event.
  template <class Predicate>
  void erase_if(Predicate is_unwanted) {
    for (const Event& event : std::exchange(heap_, {})) {
      if (!is_unwanted(event)) push(event);
    }
  }

 private:
  static constexpr std::size_t arity = 4;
  std::vector<Event> heap_;
};

}  // namespace nexa::simulator
