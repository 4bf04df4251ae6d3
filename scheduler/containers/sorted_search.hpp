#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace nexa::scheduler {

/// The last index below `count` for which `holds(index)` is true, or 0 if there is none. `holds`
/// must be true up to some index and false after it, and is never asked about 0.
///
/// A binary search whose steps compile to conditional moves, since no branch predictor can guess
/// them.
template <class Holds>
std::size_t last_where(std::size_t count, Holds holds) {
  std::size_t last = 0;
  while (count > 1) {
    const std::size_t half = count / 2;
    last += half & (0 - static_cast<std::size_t>(holds(last + half)));
    count -= half;
  }
  return last;
}

/// Remembers where the last `ways` searches of an array ended, because the next one usually ends
/// there too. The array may change in between: a hint affects the time, never the result.
template <std::size_t ways>
class SearchHints {
 public:
  /// Like `scheduler::last_where`.
  template <class Holds>
  std::size_t last_where(std::size_t count, Holds holds) const {
    for (const std::size_t hint : hints_) {
      const bool is_reached = hint < count && (hint == 0 || holds(hint));
      if (is_reached && (hint + 1 == count || !holds(hint + 1))) return hint;
    }
    const std::size_t found = scheduler::last_where(count, holds);
    std::copy_backward(hints_.begin(), hints_.end() - 1, hints_.end());
    hints_.front() = static_cast<std::uint32_t>(found);
    return found;
  }

 private:
  mutable std::array<std::uint32_t, ways> hints_{};
};

}  // namespace nexa::scheduler
