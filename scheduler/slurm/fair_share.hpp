#pragma once

#include <cstdint>
#include <vector>

#include "core/model/site.hpp"

namespace nexa::scheduler {

/// The decayed usage of a site's associations, and their fair-share factors as `sshare` shows them.
/// Source: Slurm's manuals "Fair Tree Fairshare Algorithm" and "Classic Fairshare Algorithm".
class FairShare {
 public:
  /// `site` must outlive this.
  FairShare(const core::Site& site, std::int64_t half_life_s);

  /// Lets all usage decay.
  void decay(double seconds);
  /// Adds the usage of a job that has held `billing` for `seconds`.
  void charge(std::uint32_t association, double billing, double seconds);
  /// Adds `SiteAssociation::earlier_usage`, which is as of `seconds` ago.
  void add_earlier_usage(double seconds);
  /// Computes the factors from the usage.
  void update();

  [[nodiscard]] double factor(std::uint32_t association) const { return factors_[association]; }
  [[nodiscard]] double usage(std::uint32_t association) const { return usage_[association]; }

 private:
  void add_usage(std::uint32_t association, double usage);
  [[nodiscard]] double decay_over(double seconds);
  [[nodiscard]] double level_of(std::uint32_t association) const;
  void rank_by_tree();
  void weigh_classically();

  const core::Site& site_;
  double decay_per_second_;
  double last_seconds_ = 0;  ///< with `last_decay_`, a cache for `decay_over`
  double last_decay_ = 1;
  std::vector<double> usage_;
  std::vector<double> factors_;
  // The tree in which accounts with `Fairshare=parent` are replaced by their children:
  std::vector<std::uint32_t> parents_;
  std::vector<std::vector<std::uint32_t>> children_;
  std::vector<double> shares_;  ///< as a part of those of all siblings
  std::uint32_t users_ = 0;
};

}  // namespace nexa::scheduler
