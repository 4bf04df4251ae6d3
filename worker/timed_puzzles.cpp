#include "worker/timed_puzzles.hpp"

#include <algorithm>
#include <atomic>
#include <thread>
#include <vector>

namespace nexa::worker {

std::optional<std::string> solve_puzzles(const protocol::TimedControl& control,
                                         std::uint32_t threads,
                                         const std::function<bool()>& is_cancelled) {
  constexpr std::uint64_t hashes_between_checks = std::uint64_t{1} << 18;
  std::vector<std::uint64_t> numbers(control.puzzles.size());
  std::atomic<std::size_t> next = 0;
  const auto solve = [&] {
    for (std::size_t index = next++; index < numbers.size(); index = next++) {
      std::uint64_t number = 0;
      for (; number < control.range; ++number) {
        if (number % hashes_between_checks == 0 && is_cancelled()) return;
        if (protocol::puzzle_of(control.seed, index, number) == control.puzzles[index]) break;
      }
      numbers[index] = number;
    }
  };
  std::vector<std::thread> helpers(std::clamp<std::size_t>(threads, 1, numbers.size()) - 1);
  for (std::thread& helper : helpers) helper = std::thread(solve);
  solve();
  for (std::thread& helper : helpers) helper.join();
  if (is_cancelled()) return std::nullopt;
  return protocol::solution_text(numbers);
}

}  // namespace nexa::worker
