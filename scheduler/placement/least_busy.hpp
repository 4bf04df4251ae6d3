#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

namespace nexa::scheduler {

/// Counts the nodes with room by their busy cores, and says which of them are drawn first.
///
/// The least busy nodes go first, whatever their size. A node that declares more cores than it has
/// then gets an additional replica only when the honest nodes of its real size are full as well.
class LeastBusy {
 public:
  struct Preferred {
    std::uint32_t most_busy = 0;  ///< cores
    std::uint64_t nodes = 0;
  };

  /// Unless it counts cores, it only tells idle nodes from busy ones.
  explicit LeastBusy(bool counts_cores) : top_(counts_cores ? most_cores : 1) {}

  void add(std::uint32_t busy_cores, std::uint32_t nodes) {
    nodes_[std::min(busy_cores, top_)] += nodes;
    total_ += nodes;
  }

  /// Nothing if all nodes are drawn alike. For a check, at least half of the nodes are preferred,
  /// so that staying idle at most doubles an accomplice's chance.
  [[nodiscard]] std::optional<Preferred> preferred(bool is_check) const {
    Preferred least;
    for (; least.most_busy < top_ && total_ != 0; ++least.most_busy) {
      least.nodes += nodes_[least.most_busy];
      if (least.nodes != 0 && (!is_check || 2 * least.nodes >= total_)) return least;
    }
    return std::nullopt;
  }

 private:
  /// Nodes with at least so many busy cores are alike.
  static constexpr std::uint32_t most_cores = 64;

  std::uint32_t top_;
  std::array<std::uint32_t, most_cores + 1> nodes_{};
  std::uint64_t total_ = 0;
};

}  // namespace nexa::scheduler
