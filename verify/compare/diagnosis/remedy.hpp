#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"

namespace nexa::verify::compare {

/// A tolerance for a relative difference up to this still catches an error of 1e-6.
inline constexpr double fine_rounding = 2.5e-8;

/// A change to the rules of an output that makes replicas agree.
struct Remedy {
  bool exclude = false;        ///< only `compare: false` helps
  bool hides_results = false;  ///< the excluded file holds more than what varies
  bool unpack = false;
  std::vector<std::string> ignore_lines;
  std::string print;
  /// The comparator to use instead of `exact`, without tolerances: `absrel`, `content` …
  std::string comparator;
  // The largest relative differences that `rtol`, `rtol32` and `rtol16` have to cover.
  double relative = 0;
  double relative32 = 0;
  double relative16 = 0;
  double absolute = 0;  ///< the largest difference of numbers near zero
  double atol = 0;
  struct PartBounds {
    double relative = 0;
    double atol = 0;
  };
  /// For the rules of `content`, as are the next. The empty name is the whole file.
  std::map<std::string, PartBounds> parts;
  std::set<std::string> ignored_parts;
  bool nan_equal = false;
  bool is_large = false;  ///< the rounding of binary64 is large enough to be an error

  void exclude_with_results() { exclude = hides_results = true; }
  /// Applies the bounds of the parts to the whole file.
  void flatten();
  /// Adds the remedy of another file, or of the archive member with this name.
  void merge(const Remedy& other, const std::string& member = {});
};

/// The `atol` for an observed difference. The next replicas will differ by another amount, so it
/// has a margin: a factor of 100, or of 4 for values with the few digits of binary32.
double atol_for(double observed, bool is_coarse);

/// The rules with the remedy applied; they only get looser.
core::JobOutput with_remedy(core::JobOutput rules, const Remedy& remedy);

/// The text of a comparator with one parameter set, and all else as it was written.
std::string with_parameter(std::string_view comparator, const std::string& name,
                           const std::string& value);

/// The errors that a comparator does not catch, for a person; empty if it has no tolerance.
std::string uncaught_errors(const std::string& comparator);

}  // namespace nexa::verify::compare
