#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace nexa::tuner {

/// Compares candidates on the same blocks, each a workload with a seed, and drops those that are
/// clearly worse than the best one, so that no more runs are spent on them.
///
/// After a block, each candidate is compared with the leader by the signed-rank test over the
/// blocks that both have run; Holm's correction keeps the chance to drop any good one at `level` a
/// block. Source of racing: Maron, Moore, "Hoeffding races", NIPS'93; Birattari et al., GECCO'02.
class Race {
 public:
  struct Options {
    std::size_t first_blocks = 6;  ///< that all candidates run; fewer can prove nothing
    double level = 0.05;
  };

  /// How a candidate has done in a block.
  struct Standing {
    double score = 0;      ///< less is better
    double violation = 0;  ///< of constraints, over all of its blocks so far; comes first
  };

  Race(std::size_t candidates, Options options);

  /// Who runs the next block.
  [[nodiscard]] const std::vector<std::size_t>& running() const { return running_; }
  /// What a block has given, for each of `running()`, in that order.
  void add_block(std::span<const Standing> standings);

  /// Of all blocks so far. For a candidate that was dropped: the leader's, and by how much it was
  /// worse while it ran.
  [[nodiscard]] double mean_score(std::size_t candidate) const;
  [[nodiscard]] std::size_t leader() const;

 private:
  void drop_losers();

  Options options_;
  std::vector<std::vector<double>> scores_;  ///< of each candidate, by block
  std::vector<double> violations_;           ///< of each candidate
  std::vector<std::size_t> running_;
};

}  // namespace nexa::tuner
