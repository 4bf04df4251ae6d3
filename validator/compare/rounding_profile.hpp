#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace nexa::validator::compare {

/// The type in which a file stores floating-point numbers. Text counts as binary64.
enum class Precision : std::uint8_t { binary64, binary32, binary16, bfloat16 };

/// A larger relative difference of binary64, binary32 or text is not called rounding.
inline constexpr double largest_rounding = 1e-4;
/// A larger one of binary64 may be rounding, but may as well be an error.
inline constexpr double usual_double_rounding = 1e-7;

/// How far the numbers of one part of two results are apart.
struct Rounding {
  std::string part;
  Precision precision = Precision::binary64;
  bool is_rounding = true;  ///< the two bounds below cover all differences
  bool is_large = false;    ///< above `usual_double_rounding`, in true binary64
  bool is_coarse = false;   ///< the values have no more digits than binary32
  bool is_packed = false;   ///< they are small integers, of which a few differ by one
  double relative = 0;
  double absolute = 0;    ///< of values near zero, which are the remainder of a cancellation
  std::string example{};  ///< for a person
};

/// Collects differences by the magnitude of the values, in bounded memory.
class RoundingProfile {
 public:
  void add(double a, double b);
  /// Integers of up to 16 bits, which may be real numbers in packed form.
  void add_packed(int a, int b);
  /// A difference that rounding cannot cause, such as one between integers.
  void add_other() { has_other_ = true; }
  [[nodiscard]] Rounding result(Precision precision) const;

 private:
  /// The pairs whose larger magnitude has one binary exponent.
  struct Binade {
    std::uint64_t count = 0;
    std::uint64_t equal = 0;
    double first_a = 0;
    double first_b = 0;
    bool a_varies = false;
    bool b_varies = false;
    double relative = 0;
    double absolute = 0;
  };

  Binade& binade_of(double magnitude);
  [[nodiscard]] double scale() const;
  [[nodiscard]] bool hides_data(double absolute, bool is_coarse) const;
  [[nodiscard]] bool is_all_noise() const;

  int lowest_ = 0;  ///< the exponent of the first binade
  std::vector<Binade> binades_;
  struct Packed {
    std::uint64_t count = 0;
    std::uint64_t differing = 0;
    int largest = 0;
  };
  Packed packed_;
  bool has_other_ = false;
  bool changes_sign_ = false;
  bool all_fit_binary32_ = true;  ///< of the pairs that differ, as is the next
  bool all_are_counts_ = true;
};

}  // namespace nexa::validator::compare
