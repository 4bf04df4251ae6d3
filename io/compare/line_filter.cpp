#include "io/compare/line_filter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "io/yaml/source.hpp"

namespace nexa::io::compare {

core::Result<LineFilter> LineFilter::compile(const std::vector<std::string>& patterns) {
  // The worst case of matching is proportional to the size of the compiled program.
  constexpr int most_instructions = 2000;
  RE2::Options options;
  options.set_encoding(RE2::Options::EncodingLatin1);
  options.set_log_errors(false);
  options.set_never_capture(true);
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
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  const re2::StringPiece text(line.data(), line.size());
  return std::any_of(patterns_.begin(), patterns_.end(),
                     [&](const auto& pattern) { return RE2::PartialMatch(text, *pattern); });
}

}  // namespace nexa::io::compare
