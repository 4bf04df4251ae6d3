#include "validator/compare/rounding_profile.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>

namespace nexa::validator::compare {
namespace {

struct RoundingLimits {
  double usual;      ///< relative difference
  double near_zero;  ///< absolute difference, as a fraction of the largest values
  double largest;    ///< relative difference
};

/// By `Precision`. The 16-bit types get four units in the last place.
constexpr std::array<RoundingLimits, 4> rounding_limits{{{1e-9, 1e-10, largest_rounding},
                                                         {1e-5, 1e-5, largest_rounding},
                                                         {0x1p-8, 0x1p-10, 0x1p-8},
                                                         {0x1p-5, 0x1p-10, 0x1p-5}}};

bool fits_binary32(double value) {
  return std::abs(value) <= std::numeric_limits<float>::max() &&
         static_cast<double>(static_cast<float>(value)) == value;
}

}  // namespace

RoundingProfile::Binade& RoundingProfile::binade_of(double magnitude) {
  const int exponent = static_cast<int>(std::bit_cast<std::uint64_t>(magnitude) >> 52U) - 1023;
  if (binades_.empty()) lowest_ = exponent;
  if (exponent < lowest_) {
    binades_.insert(binades_.begin(), static_cast<std::size_t>(lowest_ - exponent), Binade{});
    lowest_ = exponent;
  }
  const auto index = static_cast<std::size_t>(exponent - lowest_);
  if (index >= binades_.size()) binades_.resize(index + 1);
  return binades_[index];
}

void RoundingProfile::add(double a, double b) {
  if (!std::isfinite(a) || !std::isfinite(b)) {
    has_other_ = has_other_ || !(a == b || (std::isnan(a) && std::isnan(b)));
    return;
  }
  const double magnitude = std::max(std::abs(a), std::abs(b));
  if (magnitude == 0) return;
  Binade& binade = binade_of(magnitude);
  if (binade.count++ == 0) {
    binade.first_a = a;
    binade.first_b = b;
  }
  binade.a_varies = binade.a_varies || a != binade.first_a;
  binade.b_varies = binade.b_varies || b != binade.first_b;
  if (a == b) {
    ++binade.equal;
    return;
  }
  all_fit_binary32_ = all_fit_binary32_ && fits_binary32(a) && fits_binary32(b);
  changes_sign_ = changes_sign_ || a * b <= 0;
  // Above these limits every number of the type is whole.
  all_are_counts_ = all_are_counts_ && a == std::trunc(a) && b == std::trunc(b) &&
                    magnitude < (all_fit_binary32_ ? 0x1p23 : 0x1p50);
  binade.absolute = std::max(binade.absolute, std::abs(a - b));
  binade.relative = std::max(binade.relative, std::abs(a - b) / magnitude);
}

void RoundingProfile::add_packed(int a, int b) {
  ++packed_.count;
  packed_.differing += a != b ? 1 : 0;
  packed_.largest = std::max(packed_.largest, std::min(std::abs(a), std::abs(b)));
  has_other_ = has_other_ || std::abs(a - b) > 1;
}

// As a residual or the mean of anomalies is.
bool RoundingProfile::is_all_noise() const {
  const double largest = std::ldexp(1.0, lowest_ + static_cast<int>(binades_.size()));
  return largest > 1e-18 && largest < (changes_sign_ ? 1e-9 : 1e-12);
}

// A fill value such as 1e20 is no measure of the data. It repeats, or is huge.
double RoundingProfile::scale() const {
  constexpr double largest_single_value = 1e9;
  for (auto binade = binades_.rbegin(); binade != binades_.rend(); ++binade) {
    const double magnitude = std::min(std::abs(binade->first_a), std::abs(binade->first_b));
    if ((binade->a_varies && binade->b_varies) ||
        (binade->count == 1 && magnitude < largest_single_value)) {
      if (magnitude > 0) return magnitude;
    }
  }
  return 0;
}

// A few huge values may have set the scale. Many values are then near such a difference: most of
// them and equal, or some and far too large for the noise of binary64.
bool RoundingProfile::hides_data(double absolute, bool is_coarse) const {
  std::uint64_t all = 0;
  std::uint64_t near = 0;
  std::uint64_t equal = 0;
  for (const Binade& binade : binades_) {
    const double size = std::max(std::abs(binade.first_a), std::abs(binade.first_b));
    all += binade.count;
    if (size < absolute / 2 || size > 1e4 * absolute) continue;
    near += binade.count;
    equal += binade.equal;
  }
  return 2 * equal > all || (!is_coarse && absolute > 1e-7 && 50 * near > all);
}

Rounding RoundingProfile::result(Precision precision) const {
  Rounding found{.part = {}, .precision = precision, .is_rounding = !has_other_};
  if (packed_.count > 0) {
    found.is_rounding = !has_other_ && packed_.largest >= 100 && packed_.count >= 100 &&
                        20 * packed_.differing <= packed_.count;
    found.is_packed = true;
    found.absolute = 1;
    return found;
  }
  found.is_coarse = precision != Precision::binary64 || all_fit_binary32_;
  const bool is_widened = precision == Precision::binary64 && all_fit_binary32_;
  const RoundingLimits& limits =
      rounding_limits.at(static_cast<std::size_t>(is_widened ? Precision::binary32 : precision));
  const bool is_noise = precision == Precision::binary64 && is_all_noise();
  const double near_zero = is_noise ? 1 : limits.near_zero * scale();
  for (const Binade& binade : binades_) {
    if (binade.relative > limits.usual && binade.absolute <= near_zero) {
      found.absolute = std::max(found.absolute, binade.absolute);
    } else {
      found.relative = std::max(found.relative, binade.relative);
    }
  }
  found.is_rounding = found.is_rounding && found.relative <= limits.largest &&
                      (is_noise || !hides_data(found.absolute, found.is_coarse)) &&
                      !(precision == Precision::binary64 && all_are_counts_ && found.relative > 0);
  found.is_large = !found.is_coarse && found.relative > usual_double_rounding;
  return found;
}

}  // namespace nexa::validator::compare
