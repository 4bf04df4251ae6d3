#include "scheduler/expression.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <optional>
#include <utility>

#include "core/suggest.hpp"

namespace nexa::scheduler {
namespace {

struct Function {
  std::string_view name;
  int arguments;
  double (*call)(double, double);
};

constexpr std::size_t function_count = 9;
const std::array<Function, function_count> functions{{
    {"abs", 1, [](double x, double /*unused*/) { return std::abs(x); }},
    {"cbrt", 1, [](double x, double /*unused*/) { return std::cbrt(x); }},
    {"exp", 1, [](double x, double /*unused*/) { return std::exp(x); }},
    {"ln", 1, [](double x, double /*unused*/) { return std::log(x); }},
    {"log10", 1, [](double x, double /*unused*/) { return std::log10(x); }},
    {"log2", 1, [](double x, double /*unused*/) { return std::log2(x); }},
    {"max", 2, [](double x, double y) { return std::max(x, y); }},
    {"min", 2, [](double x, double y) { return std::min(x, y); }},
    {"sqrt", 1, [](double x, double /*unused*/) { return std::sqrt(x); }},
}};

constexpr std::size_t deepest_stack = 32;

bool is_letter(char character) {
  return (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z') ||
         character == '_';
}

bool is_digit(char character) {
  return character >= '0' && character <= '9';
}

}  // namespace

std::span<const std::string_view> Expression::function_names() {
  static const auto names = [] {
    std::array<std::string_view, function_count> all;
    std::transform(functions.begin(), functions.end(), all.begin(),
                   [](const Function& function) { return function.name; });
    return all;
  }();
  return names;
}

/// Recursive descent; each method leaves the steps of what it has read, and the value that they
/// compute on top of the stack.
class ExpressionParser {
 public:
  ExpressionParser(std::string_view text, std::span<const std::string_view> names)
      : text_(text), names_(names) {}

  core::Result<Expression> parse() {
    steps_.clear();
    read_sum();
    skip_spaces();
    if (at_ != text_.size()) fail("an operator or the end of the formula");
    if (error_) return *error_;
    Expression expression;
    expression.text_ = text_;
    expression.steps_ = std::move(steps_);
    return expression;
  }

 private:
  using Operation = Expression::Operation;

  void read_sum() {
    read_product();
    while (true) {
      if (take('+')) {
        read_product();
        add(Operation::add);
      } else if (take('-')) {
        read_product();
        add(Operation::subtract);
      } else {
        return;
      }
    }
  }

  void read_product() {
    read_signed();
    while (true) {
      if (take('*')) {
        read_signed();
        add(Operation::multiply);
      } else if (take('/')) {
        read_signed();
        add(Operation::divide);
      } else {
        return;
      }
    }
  }

  /// A minus binds less than a power, as on paper: -x^2 is -(x^2).
  void read_signed() {
    if (is_too_deep()) return;
    ++depth_;
    if (take('-')) {
      read_signed();
      add(Operation::negate);
    } else {
      read_value();
      if (take('^')) {
        read_signed();
        add(Operation::power);
      }
    }
    --depth_;
  }

  void read_value() {
    skip_spaces();
    if (take('(')) {
      read_sum();
      if (!take(')')) fail("')'");
    } else if (at_ < text_.size() && (is_digit(text_[at_]) || text_[at_] == '.')) {
      read_number();
    } else if (at_ < text_.size() && is_letter(text_[at_])) {
      read_name();
    } else {
      fail("a number, a name, a function or '('");
    }
  }

  void read_number() {
    double value = 0;
    const char* const begin = text_.data() + at_;
    const auto [end, status] = std::from_chars(begin, text_.data() + text_.size(), value);
    if (status != std::errc{}) return fail("a number");
    at_ += static_cast<std::size_t>(end - begin);
    push({Operation::constant, 0, value});
  }

  void read_name() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && (is_letter(text_[at_]) || is_digit(text_[at_]))) ++at_;
    const std::string_view word = text_.substr(begin, at_ - begin);
    if (take('(')) return read_call(word, begin);
    const auto name = std::find(names_.begin(), names_.end(), word);
    if (name == names_.end()) return fail_at(begin, "unknown name", word, names_);
    push({Operation::name, static_cast<std::uint32_t>(name - names_.begin()), 0});
  }

  void read_call(std::string_view word, std::size_t begin) {
    const auto function = std::find_if(functions.begin(), functions.end(),
                                       [&](const Function& one) { return one.name == word; });
    if (function == functions.end()) {
      return fail_at(begin, "unknown function", word, Expression::function_names());
    }
    read_sum();
    for (int read = 1; read < function->arguments; ++read) {
      if (!take(',')) return fail("',' and another argument");
      read_sum();
    }
    if (!take(')')) return fail("')'");
    add(static_cast<Operation>(static_cast<std::ptrdiff_t>(Operation::first_function) +
                               (function - functions.begin())),
        function->arguments);
  }

  void push(Expression::Step step) {
    steps_.push_back(step);
    if (++on_stack_ > deepest_stack) is_too_deep();
  }

  void add(Operation operation, int arguments = 2) {
    if (operation == Operation::negate) arguments = 1;
    steps_.push_back({operation, 0, 0});
    on_stack_ -= static_cast<std::size_t>(arguments - 1);
  }

  bool is_too_deep() {
    if (depth_ < deepest_stack && on_stack_ <= deepest_stack) return error_.has_value();
    fail("fewer levels of nested parentheses and signs");
    return true;
  }

  void skip_spaces() {
    while (at_ < text_.size() && text_[at_] == ' ') ++at_;
  }

  bool take(char character) {
    skip_spaces();
    const bool is_there = !error_ && at_ < text_.size() && text_[at_] == character;
    if (is_there) ++at_;
    return is_there;
  }

  void fail(const std::string& expected) {
    skip_spaces();
    const std::string found =
        at_ < text_.size() ? "'" + std::string(text_.substr(at_, 1)) + "'" : "end";
    keep(at_, "has an unexpected " + found, "expected " + expected);
  }

  void fail_at(std::size_t at, std::string_view what, std::string_view word,
               std::span<const std::string_view> known) {
    keep(at, "has the " + std::string(what) + " '" + std::string(word) + "'",
         core::suggestion(word, known));
  }

  /// The first error counts.
  void keep(std::size_t at, const std::string& what, std::string hint) {
    if (error_) return;
    error_ = core::Error{.code = core::ErrorCode::invalid_argument,
                         .message = "the formula '" + std::string(text_) + "' " + what +
                                    " in column " + std::to_string(at + 1),
                         .hint = std::move(hint),
                         .where = {}};
  }

  std::string_view text_;
  std::span<const std::string_view> names_;
  std::vector<Expression::Step> steps_;
  std::size_t at_ = 0;
  std::size_t depth_ = 0;
  std::size_t on_stack_ = 0;
  std::optional<core::Error> error_;
};

core::Result<Expression> Expression::parse(std::string_view text,
                                           std::span<const std::string_view> names) {
  return ExpressionParser(text, names).parse();
}

bool Expression::uses(std::size_t name) const {
  return std::any_of(steps_.begin(), steps_.end(), [name](const Step& step) {
    return step.operation == Operation::name && step.name == name;
  });
}

double Expression::evaluate(std::span<const double> values) const {
  std::array<double, deepest_stack + 2> stack{};  // the first one stays unused
  double* top = stack.data();
  for (const Step& step : steps_) {
    switch (step.operation) {
      case Operation::constant:
        *++top = step.constant;
        break;
      case Operation::name:
        *++top = values[step.name];
        break;
      case Operation::negate:
        *top = -*top;
        break;
      case Operation::add:
        --top;
        *top += top[1];
        break;
      case Operation::subtract:
        --top;
        *top -= top[1];
        break;
      case Operation::multiply:
        --top;
        *top *= top[1];
        break;
      case Operation::divide:
        --top;
        *top /= top[1];
        break;
      case Operation::power:
        --top;
        *top = std::pow(*top, top[1]);
        break;
      default: {
        const Function& function = functions[static_cast<std::size_t>(step.operation) -
                                             static_cast<std::size_t>(Operation::first_function)];
        if (function.arguments == 2) --top;
        *top = function.call(*top, top[function.arguments - 1]);
      }
    }
  }
  return *top;
}

}  // namespace nexa::scheduler
