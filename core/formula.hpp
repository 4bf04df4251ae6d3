#pragma once

#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "core/expression.hpp"
#include "core/formula_faults.hpp"
#include "core/policy_fields.hpp"

// What the formula policies of the scheduler and the ledger share.

namespace nexa::core {

/// A formula as a parameter of a policy. `Names` has the names that it may use as a constant `all`.
/// With a constant `computes_credits`, it must be portable.
template <class Names>
struct Formula {
  static constexpr FieldKind field_kind = FieldKind::formula;
  Expression expression;

  /// For a default, which must be valid.
  static Formula of(std::string_view text) { return {Expression::parse(text, Names::all).value()}; }
};

template <class Names>
Result<void> read_value(std::string_view text, const FieldInfo& info, Formula<Names>& out) {
  auto expression = Expression::parse(text, Names::all);
  if (!expression) return expression.error();
  // nexad recomputes the amounts when it replays its event log, also after an update of the system.
  constexpr bool must_be_portable = requires {
    Names::computes_credits;
  };
  if (must_be_portable && !expression->is_portable()) {
    return bad_value(info, text,
                     "a formula without ^, cbrt, exp and logarithms, whose last digit depends on "
                     "the machine; write x * x, or use sqrt");
  }
  out.expression = std::move(*expression);
  return {};
}

template <class Names>
std::string to_text(const Formula<Names>& value) {
  return value.expression.text();
}

/// The numbers of a formula that a study can tune, as a base of a policy's `Params`.
struct FormulaConstants {
  double a = 1;
  double b = 1;
  double c = 1;
  double d = 1;
  double e = 1;
  double f = 1;
  mutable FormulaFaults faults;

  /// The policy's own names, and then those of the constants.
  template <class... Name>
  static constexpr auto names_after(Name... names) {
    return std::array<std::string_view, sizeof...(Name) + 6>{names..., "a", "b", "c",
                                                             "d",      "e", "f"};
  }

  /// The policy's own fields, and then those of the constants.
  template <class Params, class... T>
  static constexpr auto fields_after(Field<Params, T>... own) {
    const auto constant = [](std::string_view name, double Params::*member) {
      return field(name, member, Range{-1e12, 1e12}, "constant for use in the formula");
    };
    return std::tuple{own...,
                      constant("a", &Params::a),
                      constant("b", &Params::b),
                      constant("c", &Params::c),
                      constant("d", &Params::d),
                      constant("e", &Params::e),
                      constant("f", &Params::f)};
  }

  /// A constant that is set, but not in the formula, is most likely a typing error. The default
  /// formula is exempt, so that each parameter is valid by itself.
  template <class Names>
  [[nodiscard]] Result<void> check_constants(const Formula<Names>& formula,
                                             const Formula<Names>& by_default) const {
    if (to_text(formula) == to_text(by_default)) return {};
    const std::array constants{a, b, c, d, e, f};
    for (std::size_t i = 0; i < constants.size(); ++i) {
      const std::size_t name = Names::all.size() - constants.size() + i;
      if ((constants[i] >= 1 && constants[i] <= 1) || formula.expression.uses(name)) continue;
      return make_error(ErrorCode::invalid_argument,
                        "the constant '" + std::string(Names::all[name]) +
                            "' is set, but the formula " + formula.expression.text() + " lacks it",
                        "use it in the formula, or remove it");
    }
    return {};
  }

  /// `values` are those of the policy's own names. NaN is noted in `faults`.
  template <class Names, class... Value>
  [[nodiscard]] double evaluate(const Formula<Names>& formula, Value... values) const {
    return evaluate_with([](double) { return std::optional<FormulaFault>(); }, formula, values...);
  }

  /// The same, where `fault_of` says which numbers the policy will replace.
  template <class FaultOf, class Names, class... Value>
  [[nodiscard]] double evaluate_with(FaultOf fault_of, const Formula<Names>& formula,
                                     Value... values) const {
    static_assert(sizeof...(Value) + 6 == Names::all.size());
    const std::array inputs{static_cast<double>(values)..., a, b, c, d, e, f};
    const double value = formula.expression.evaluate(inputs);
    const auto fault = std::isnan(value) ? FormulaFault::undefined : fault_of(value);
    if (fault) faults.add(*fault, formula.expression, Names::all, inputs);
    return value;
  }
};

/// Those of a policy whose parameters hold a formula, or null.
template <class Policy>
const FormulaFaults* formula_faults_of(const Policy& policy) {
  if constexpr (requires { policy.params.faults; }) return &policy.params.faults;
  return nullptr;
}

}  // namespace nexa::core
