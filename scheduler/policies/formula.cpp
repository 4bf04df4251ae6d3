#include <array>
#include <cmath>
#include <cstddef>
#include <limits>

#include "scheduler/policy_descriptor.hpp"

namespace nexa::scheduler {
namespace {

/// What a formula may use: features of a job, in seconds and cores, and numbers to be tuned.
struct KeyNames {
  static constexpr std::array<std::string_view, 11> all{
      "submit", "limit", "wait", "cores", "slots", "a", "b", "c", "d", "e", "f"};
  static constexpr std::size_t wait = 2;
};

/// Orders such as F1 to F4, WFP3, UNICEP or SAF as a parameter instead of code. Costs some
/// nanoseconds per operation of the formula, at each submission, and for each waiting job at each
/// pass if the formula has `wait`.
struct FormulaOrder {
  struct Params {
    Formula<KeyNames> key;
    double a = 1;
    double b = 1;
    double c = 1;
    double d = 1;
    double e = 1;
    double f = 1;
    static constexpr auto fields() {
      constexpr Range number{-1e12, 1e12};
      constexpr std::string_view doc = "constant for use in the formula";
      return std::tuple{
          field("key", &Params::key,
                "sort key, ascending: a formula in parentheses over submit, limit, wait (in "
                "seconds), cores, slots, and a to f"),
          field("a", &Params::a, number, doc),
          field("b", &Params::b, number, doc),
          field("c", &Params::c, number, doc),
          field("d", &Params::d, number, doc),
          field("e", &Params::e, number, doc),
          field("f", &Params::f, number, doc)};
    }
  } params;

  [[nodiscard]] bool depends_on_time() const { return params.key.expression.uses(KeyNames::wait); }

  double key(const JobView& job, core::Time now) const {
    const std::array<double, KeyNames::all.size()> values{core::to_seconds(job.submit),
                                                          core::to_seconds(job.time_limit),
                                                          core::to_seconds(now - job.submit),
                                                          static_cast<double>(job.cores),
                                                          static_cast<double>(job.slots),
                                                          params.a,
                                                          params.b,
                                                          params.c,
                                                          params.d,
                                                          params.e,
                                                          params.f};
    const double key = params.key.expression.evaluate(values);
    // Nothing can be sorted by what is no number.
    return std::isnan(key) ? std::numeric_limits<double>::infinity() : key;
  }
};

}  // namespace
}  // namespace nexa::scheduler

NEXA_POLICY(formula, nexa::scheduler::FormulaOrder, "Order by a formula over job attributes.")
