#include "base/text/line_filter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/text/source.hpp"

namespace nexa::base {
namespace {

re2::StringPiece without_line_break(std::string_view line) {
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return {line.data(), line.size()};
}

}  // namespace

std::string with_fields_replaced(std::string_view line, const std::vector<std::string_view>& fields,
                                 std::string_view replacement) {
  std::string text;
  std::size_t end = 0;
  for (const std::string_view& field : fields) {
    const auto begin = static_cast<std::size_t>(field.data() - line.data());
    if (begin > end || &field == &fields.front()) {
      text.append(line.substr(end, begin - end)).append(replacement);
    }
    end = std::max(end, begin + field.size());
  }
  text += line.substr(end);
  return text;
}

core::Result<LineFilter> LineFilter::compile(const std::vector<std::string>& patterns) {
  // The worst case of matching is proportional to the size of the compiled program.
  constexpr int most_instructions = 2000;
  RE2::Options options;
  options.set_encoding(RE2::Options::EncodingLatin1);
  options.set_log_errors(false);
  options.set_never_capture(true);  // named groups still capture
  options.set_max_mem(256 << 10);
  LineFilter filter;
  for (const std::string& pattern : patterns) {
    if (pattern.empty()) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "an empty pattern would ignore every line",
                              "use 'compare: false' to exclude the whole file");
    }
    auto compiled = std::make_shared<const RE2>(pattern, options);
    if (compiled->error_code() == RE2::ErrorPatternTooLarge ||
        compiled->ProgramSize() > most_instructions) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "the pattern " + in_quotes(pattern) + " is too complex",
                              "use + or * instead of large repetition counts");
    }
    if (!compiled->ok()) {
      return core::make_error(
          core::ErrorCode::invalid_argument,
          in_quotes(pattern) + " is not a valid regular expression: " + compiled->error(),
          "use RE2 syntax, such as '^Elapsed time: .*'; it has no backreferences or lookaround");
    }
    filter.patterns_.push_back(std::move(compiled));
  }
  return filter;
}

bool LineFilter::matches(std::string_view line) const {
  const re2::StringPiece text = without_line_break(line);
  return std::any_of(patterns_.begin(), patterns_.end(),
                     [&](const auto& pattern) { return RE2::PartialMatch(text, *pattern); });
}

IgnoredText LineFilter::ignored_in(std::string_view line) const {
  const re2::StringPiece text = without_line_break(line);
  IgnoredText ignored;
  for (const auto& pattern : patterns_) {
    if (!RE2::PartialMatch(text, *pattern)) continue;
    const std::size_t known = ignored.fields.size();
    if (const int count = pattern->NumberOfCapturingGroups() + 1; count > 1) {
      std::vector<re2::StringPiece> groups(static_cast<std::size_t>(count));
      pattern->Match(text, 0, text.size(), RE2::UNANCHORED, groups.data(), count);
      for (const auto& [index, name] : pattern->CapturingGroupNames()) {
        const re2::StringPiece& group = groups[static_cast<std::size_t>(index)];
        if (name != "ignore" || group.data() == nullptr) continue;
        ignored.fields.emplace_back(group.data(), group.size());
      }
    }
    if (ignored.fields.size() == known) return {.is_whole_line = true, .fields = {}};
  }
  std::sort(ignored.fields.begin(), ignored.fields.end(),
            [](std::string_view a, std::string_view b) { return a.data() < b.data(); });
  return ignored;
}

}  // namespace nexa::base
