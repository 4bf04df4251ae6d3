#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

/// A large simulation mostly waits for memory, but knows its next events. Functions named
/// `prefetch` load records into the processor's cache ahead of their use. They change no state, and
/// accept unknown IDs.
namespace nexa::core {

/// Ask for a record first, and later for the parts that only the record can locate.
enum class Prefetch : std::uint8_t { record, parts };

inline void prefetch_bytes(const void* start, std::size_t size) {
  constexpr std::size_t line_bytes = 64;
  if (size == 0) return;
  const auto* const bytes = static_cast<const char*>(start);
  for (std::size_t at = 0; at < size; at += line_bytes) __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + size - 1);
  __asm__ volatile("");  // or g++ may drop the call, which has no visible effect
}

template <class Record>
void prefetch_object(const Record& record) {
  prefetch_bytes(&record, sizeof(Record));
}

template <class Array>
void prefetch_element(const Array& array, std::size_t index) {
  if (index < array.size()) prefetch_object(array[index]);
}

/// Of a long array, only the beginning.
template <class Array>
void prefetch_elements(const Array& array) {
  constexpr std::size_t most_bytes = 512;
  if (array.empty()) return;
  prefetch_bytes(&*array.begin(), std::min(array.size() * sizeof(*array.begin()), most_bytes));
}

}  // namespace nexa::core
