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
  if (a == b) return;
  all_fit_binary32_ = all_fit_binary32_ && fits_binary32(a) && fits_binary32(b);
  binade.absolute = std::max(binade.absolute, std::abs(a - b));
  binade.relative = std::max(binade.relative, std::abs(a - b) / magnitude);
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

Rounding RoundingProfile::result(Precision precision) const {
  Rounding found{.part = {}, .precision = precision, .is_rounding = !has_other_};
  found.is_coarse = precision != Precision::binary64 || all_fit_binary32_;
  const bool is_widened = precision == Precision::binary64 && all_fit_binary32_;
  const RoundingLimits& limits =
      rounding_limits.at(static_cast<std::size_t>(is_widened ? Precision::binary32 : precision));
  const double near_zero = limits.near_zero * scale();
  for (const Binade& binade : binades_) {
    if (binade.relative > limits.usual && binade.absolute <= near_zero) {
      found.absolute = std::max(found.absolute, binade.absolute);
    } else {
      found.relative = std::max(found.relative, binade.relative);
    }
  }
  found.is_rounding = found.is_rounding && found.relative <= limits.largest;
  found.is_large = !found.is_coarse && found.relative > usual_double_rounding;
  return found;
}

}  // namespace nexa::validator::compare
