#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <vector>

namespace nexa::scheduler {

/// A set of node IDs. Masks that are combined must have the same size.
class NodeMask {
 public:
  using Words = std::span<const std::uint64_t>;

  NodeMask() = default;
  explicit NodeMask(std::size_t nodes) : words_((nodes + 63) / 64) {}

  void insert(std::uint32_t node) { words_[node / 64] |= bit_of(node); }
  void erase(std::uint32_t node) { words_[node / 64] &= ~bit_of(node); }
  void set(std::uint32_t node, bool is_in) { is_in ? insert(node) : erase(node); }
  void clear() { words_.assign(words_.size(), 0); }
  [[nodiscard]] bool contains(std::uint32_t node) const {
    return (words_[node / 64] & bit_of(node)) != 0;
  }
  [[nodiscard]] Words words() const { return words_; }
  [[nodiscard]] std::uint32_t size() const {
    int count = 0;
    for (const std::uint64_t word : words_) count += std::popcount(word);
    return static_cast<std::uint32_t>(count);
  }
  [[nodiscard]] bool empty() const {
    std::uint64_t any = 0;
    for (const std::uint64_t word : words_) any |= word;
    return any == 0;
  }

  void intersect(Words other) {
    for (std::size_t i = 0; i < words_.size(); ++i) words_[i] &= other[i];
  }
  void subtract(Words other) {
    for (std::size_t i = 0; i < words_.size(); ++i) words_[i] &= ~other[i];
  }

  /// Calls `visit(node)` in ascending order.
  template <class Visit>
  void for_each(Visit visit) const {
    for (std::uint32_t i = 0; i < words_.size(); ++i) {
      for (std::uint64_t word = words_[i]; word != 0; word &= word - 1) {
        visit(i * 64 + static_cast<std::uint32_t>(std::countr_zero(word)));
      }
    }
  }

 private:
  static constexpr std::uint64_t bit_of(std::uint32_t node) {
    return std::uint64_t{1} << (node % 64);
  }

  std::vector<std::uint64_t> words_;
};

}  // namespace nexa::scheduler
