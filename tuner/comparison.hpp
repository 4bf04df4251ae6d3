#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace nexa::tuner {

/// The relative difference (x - r) / (|x| + |r|) of a figure to that of a reference, from -1 to 1;
/// 0 where both are 0. For small differences half of (x - r) / r.
double relative_difference(double value, double reference);

/// The ratio of positive figures that differ by so much: 1 for 0, 0 for -1.
double ratio_of(double difference);

/// With fewer blocks, the paired test cannot reach p <= 0.05.
inline constexpr std::size_t least_blocks_to_distinguish = 6;

/// How a policy does against another one on the same blocks.
struct Comparison {
  double difference = 0;  ///< the mean of the blocks' relative differences
  double low = 0;         ///< of the interval in which that lies with a confidence of 95 %
  double high = 0;
  double p_value = 1;  ///< of such a difference if none of the two is better
  /// Whether the interval has one side only and the test agrees.
  [[nodiscard]] bool is_distinguishable() const { return p_value <= 0.05 && (low > 0 || high < 0); }
};

/// `values` and `reference` are figures of the same blocks, in the same order, at least one. The
/// interval is a percentile bootstrap of 10,000 samples that depend on `seed` alone.
/// Source: Efron, Tibshirani, "An introduction to the bootstrap" (1993), chapter 13.
Comparison compare(std::span<const double> values, std::span<const double> reference,
                   std::uint64_t seed);

/// What the mean of as many new values stays below with this probability, if they are normally
/// distributed: a prediction bound. The mean itself for 0.5, or for a single value.
double bound_of_next_mean(std::span<const double> values, double confidence);

/// The quantile of Student's t distribution.
double student_quantile(double probability, double degrees_of_freedom);

}  // namespace nexa::tuner
