#include "verify/compare/diagnosis/remedy.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <utility>
#include <variant>

#include "validator/compare/comparator.hpp"

namespace nexa::verify::compare {
namespace {

namespace kinds = validator::compare;

constexpr std::size_t most_part_rules = 40;

/// `5e-4`, `1.5e-3`.
std::string tolerance_text(double value) {
  const std::string text = fmt::format("{:.1e}", value);
  const std::string mantissa = text.substr(0, text[2] == '0' ? 1 : 3);
  const int exponent = std::stoi(text.substr(4));
  return exponent == 0 ? mantissa : mantissa + 'e' + std::to_string(exponent);
}

double power_of_ten_above(double value) {
  return std::pow(10.0, std::ceil(std::log10(value)));
}

/// The next of 1, 2 and 5 times a power of ten.
double rounded_up(double value) {
  const double ten = power_of_ten_above(value);
  return value <= ten / 5 ? ten / 5 : value <= ten / 2 ? ten / 2 : ten;
}

/// About 100 times the observed difference. It stays a tenth below an error of 1e-6 in binary64, or
/// of 1e-3 in binary32, as long as the difference allows that.
double rtol_for(double observed) {
  if (observed > 2.5e-4) return 1.5 * observed;  // the last digit of a short number
  const double most = observed <= fine_rounding ? 1e-7 : observed <= 2.5e-5 ? 1e-4 : 5e-4;
  return std::clamp(100 * power_of_ten_above(observed), 1e-12, most);
}

std::string with_at_least(const std::string& text, const std::string& name, double present,
                          double wanted) {
  return wanted > present ? with_parameter(text, name, tolerance_text(wanted)) : text;
}

/// The bounds that are written in a comparator. A default is no reason for a looser tolerance.
kinds::PartParameters bounds_of(const kinds::Comparator& comparator, const std::string& text) {
  kinds::Tolerance bounds;
  if (const auto* content = std::get_if<kinds::ContentParameters>(&comparator))
    return content->everywhere;
  if (const auto* absrel = std::get_if<kinds::AbsRelParameters>(&comparator)) {
    bounds = absrel->tolerance();
  } else if (const auto* hdf5 = std::get_if<kinds::Hdf5Parameters>(&comparator)) {
    bounds = hdf5->everywhere.tolerance();
  } else if (const auto* ulp = std::get_if<kinds::UlpParameters>(&comparator)) {
    bounds = ulp->tolerance();
  }
  return {.rtol = text.find("rtol=") == std::string::npos ? 0 : bounds.rtol, .atol = bounds.atol};
}

std::string with_part_rules(std::string text, const Remedy& remedy) {
  const auto parsed = kinds::parse_comparator(text);
  if (!parsed) return text;
  const auto& content = std::get<kinds::ContentParameters>(*parsed);
  for (const auto& [part, wanted] : remedy.parts) {
    // The last rule that matches applies, so the new one keeps the bounds of an earlier one.
    const kinds::PartParameters& before = content.at(part);
    kinds::PartParameters own = before;
    if (wanted.relative > 0) own.rtol = std::max(own.rtol, rtol_for(wanted.relative));
    own.atol = std::max(own.atol, wanted.atol);
    if (own == before) continue;
    std::vector<std::string> bounds;
    using Part = kinds::PartParameters;
    for (const auto& [name, bound] : {std::pair("rtol=", &Part::rtol),
                                      {"rtol32=", &Part::rtol32},
                                      {"rtol16=", &Part::rtol16},
                                      {"atol=", &Part::atol}}) {
      if (own.*bound != content.everywhere.*bound)
        bounds.push_back(name + tolerance_text(own.*bound));
    }
    text +=
        fmt::format("+{}:{}", kinds::escaped_pattern(part),
                    bounds.empty() ? "check=values" : fmt::format("{}", fmt::join(bounds, ",")));
  }
  for (const std::string& part : remedy.ignored_parts) {
    text += '+' + kinds::escaped_pattern(part) + ":check=ignore";
  }
  return text;
}

std::string comparator_with(std::string text, Remedy remedy) {
  if (text == "exact") text = remedy.comparator;
  if (const auto whole = remedy.parts.extract("")) {
    remedy.relative = std::max(remedy.relative, whole.mapped().relative);
  }
  const bool has_rules = remedy.comparator == "content" || text.starts_with("content");
  if (!has_rules || remedy.parts.size() > most_part_rules) remedy.flatten();
  const auto parsed = kinds::parse_comparator(text);
  if (!parsed) return text;
  const kinds::PartParameters present = bounds_of(*parsed, text);
  const auto* const ulp = std::get_if<kinds::UlpParameters>(&*parsed);
  if (remedy.comparator == "content" && !text.starts_with("content")) {
    text =
        with_at_least(with_at_least("content", "rtol", 0, present.rtol), "atol", 0, present.atol);
  } else if (ulp != nullptr && remedy.relative > 0) {
    text = kinds::to_text(kinds::AbsRelParameters{
        .rtol = 0, .atol = ulp->atol, .nan = ulp->nan, .format = ulp->format});
  }
  if (remedy.relative > 0)
    text = with_at_least(text, "rtol", present.rtol, rtol_for(remedy.relative));
  text = with_at_least(text, "atol", present.atol, remedy.atol);
  if (!text.starts_with("content"))
    return remedy.nan_equal ? with_parameter(text, "nan", "equal") : text;
  if (remedy.relative32 > 0)
    text = with_at_least(text, "rtol32", present.rtol32, rtol_for(remedy.relative32));
  if (remedy.relative16 > 0) {
    text = with_at_least(text, "rtol16", present.rtol16, rounded_up(2 * remedy.relative16));
  }
  if (remedy.nan_equal && present.nan != kinds::NanPolicy::equal)
    text = with_parameter(text, "nan", "equal");
  return with_part_rules(text, remedy);
}

}  // namespace

void Remedy::flatten() {
  for (const auto& [part, wanted] : std::exchange(parts, {})) {
    relative = std::max(relative, wanted.relative);
    atol = std::max(atol, wanted.atol);
  }
}

void Remedy::merge(const Remedy& other, const std::string& member) {
  const std::string prefix = member.empty() ? "" : '/' + member;
  exclude = exclude || other.exclude;
  hides_results = hides_results || other.hides_results;
  ignore_lines.insert(ignore_lines.end(), other.ignore_lines.begin(), other.ignore_lines.end());
  if (comparator.empty()) comparator = other.comparator;
  // Only `content` reads files of several formats.
  const auto reads_formats = [](const std::string& name) {
    return name == "content" || name == "hdf5";
  };
  if (!other.comparator.empty() && other.comparator != comparator &&
      (reads_formats(comparator) || reads_formats(other.comparator))) {
    comparator = "content";
  }

  relative32 = std::max(relative32, other.relative32);
  relative16 = std::max(relative16, other.relative16);
  absolute = std::max(absolute, other.absolute);
  const auto add_part = [this](const std::string& part, const PartBounds& wanted) {
    PartBounds& own = parts[part];
    own = {std::max(own.relative, wanted.relative), std::max(own.atol, wanted.atol)};
  };
  // The few digits of one text are no reason to loosen the tolerance of other members.
  if (!prefix.empty() && other.comparator == "absrel" && other.relative > fine_rounding) {
    add_part(prefix, {.relative = other.relative});
  } else {
    relative = std::max(relative, other.relative);
  }
  if (!prefix.empty() && other.atol > 0) {
    add_part(prefix, {.atol = other.atol});
  } else {
    atol = std::max(atol, other.atol);
  }
  for (const auto& [part, wanted] : other.parts) add_part(prefix + part, wanted);
  for (const std::string& part : other.ignored_parts) ignored_parts.insert(prefix + part);
  nan_equal = nan_equal || other.nan_equal;
  is_large = is_large || other.is_large;
}

double atol_for(double observed, bool is_coarse) {
  return is_coarse ? rounded_up(4 * observed) : 100 * power_of_ten_above(observed);
}

std::string uncaught_errors(const std::string& comparator) {
  const auto parsed = kinds::parse_comparator(comparator);
  if (!parsed) return {};
  kinds::PartParameters bounds = bounds_of(*parsed, "rtol=");
  std::vector<std::string> errors;
  const auto add = [&errors](const char* kind, double bound, const std::string& where) {
    if (bound > 0)
      errors.push_back(fmt::format("{} errors below {}{}", kind, tolerance_text(bound), where));
  };
  const auto* const content = std::get_if<kinds::ContentParameters>(&*parsed);
  add("relative", bounds.rtol, content != nullptr ? " in float64 and text" : "");
  add("relative", bounds.rtol32, " in float32");
  add("relative", bounds.rtol16, " in 16-bit floats");
  add("absolute", bounds.atol, "");
  for (std::size_t i = 0; content != nullptr && i < content->rules.size(); ++i) {
    const auto& [pattern, part] = content->rules[i];
    if (part.check == kinds::ContentCheck::ignore) {
      errors.push_back("any error in " + kinds::escaped_pattern(pattern));
      continue;
    }
    const std::string where = " in " + kinds::escaped_pattern(pattern);
    if (part.rtol > bounds.rtol) add("relative", part.rtol, where);
    if (part.atol > bounds.atol) add("absolute", part.atol, where);
  }
  return fmt::format("{}", fmt::join(errors, ", "));
}

std::string with_parameter(std::string_view comparator, const std::string& name,
                           const std::string& value) {
  const std::size_t rules = std::min(comparator.find("+/"), comparator.size());
  std::string head(comparator.substr(0, rules));
  const std::size_t at = std::min(head.find(':' + name + '='), head.find(',' + name + '='));
  if (at != std::string::npos) {
    const std::size_t begin = at + name.size() + 2;
    head.replace(begin, std::min(head.find(',', begin), head.size()) - begin, value);
  } else {
    if (head.ends_with(':')) head.pop_back();
    head += (head.find(':') == std::string::npos ? ':' : ',') + name + '=' + value;
  }
  return head + std::string(comparator.substr(rules));
}

core::JobOutput with_remedy(core::JobOutput rules, const Remedy& remedy) {
  if (remedy.exclude || !rules.compare) {
    return {
        .path = rules.path, .comparator = "exact", .optional = rules.optional, .compare = false};
  }
  if (!remedy.print.empty()) rules.print = remedy.print;
  rules.unpack = rules.unpack || remedy.unpack;
  for (const std::string& pattern : remedy.ignore_lines) {
    std::vector<std::string>& patterns = rules.ignore_lines;
    if (std::find(patterns.begin(), patterns.end(), pattern) == patterns.end()) {
      patterns.push_back(pattern);
    }
  }
  if (!remedy.comparator.empty()) rules.comparator = comparator_with(rules.comparator, remedy);
  if (rules.comparator.starts_with("content")) rules.unpack = false;  // it is implied
  return rules;
}

}  // namespace nexa::verify::compare
