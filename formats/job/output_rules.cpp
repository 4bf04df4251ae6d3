#include "formats/job/output_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "base/text/characters.hpp"
#include "base/text/line_filter.hpp"
#include "base/text/source.hpp"
#include "core/suggest.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/text_rules.hpp"
#include "validator/compare/comparator.hpp"

namespace nexa::formats::job {
namespace {

using validator::compare::Comparator;

std::string member(std::string_view list, std::size_t index, std::string_view key) {
  return fmt::format("/{}/{}/{}", list, index, key);
}

/// Reports names of a list that are taken twice, or lie inside of each other. Sorted by their
/// parts, a path stands right before the first one inside of it. `may_nest` allows exceptions.
void check_overlaps(const std::vector<std::string_view>& paths, std::string_view list,
                    std::string_view key, std::vector<Problem>& found,
                    const std::function<bool(std::size_t outer, std::size_t inner)>& may_nest) {
  std::vector<std::pair<std::string, std::size_t>> sorted;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (paths[i].empty()) continue;
    sorted.emplace_back(paths[i], i);
    // Sorts before all other characters that a path may have, as the end of a part should.
    std::replace(sorted.back().first.begin(), sorted.back().first.end(), '/', '\1');
  }
  std::sort(sorted.begin(), sorted.end());
  std::size_t outer = 0;
  for (std::size_t i = 1; i < sorted.size(); ++i) {
    const std::string& above = sorted[outer].first;
    const std::string& path = sorted[i].first;
    const std::size_t later = std::max(sorted[i - 1].second, sorted[i].second);
    const std::size_t earlier = std::min(sorted[i - 1].second, sorted[i].second);
    if (path == sorted[i - 1].first) {
      found.push_back({{member(list, later, key), member(list, earlier, key)},
                       fmt::format("{} is listed twice", base::in_quotes(paths[later])),
                       "remove one of them"});
    } else if (path.starts_with(above + '\1')) {
      if (may_nest && may_nest(sorted[outer].second, sorted[i].second)) continue;
      found.push_back(
          {{member(list, sorted[i].second, key), member(list, sorted[outer].second, key)},
           fmt::format("{} is inside {}, which is also listed",
                       base::in_quotes(paths[sorted[i].second]),
                       base::in_quotes(paths[sorted[outer].second])),
           "list either the directory or its contents"});
    } else {
      outer = i;
    }
  }
}

std::optional<Problem> remote_problem(std::string_view source, std::string_view scheme) {
  const std::string_view rest = source.substr(scheme.size() + 3);
  const std::string_view host = rest.substr(0, rest.find_first_of("/?#"));
  if (scheme != "https" && scheme != "s3" && scheme != "ipfs") {
    return Problem{{},
                   fmt::format("unsupported input scheme {}://", scheme),
                   scheme == "file"
                       ? "use a plain path"
                       : "use https://, s3://BUCKET/KEY, ipfs://CID, job://ID/OUTPUT, or a path"};
  }
  if (host.empty()) {
    return Problem{{}, fmt::format("{} has no host name", base::in_quotes(source)), ""};
  }
  if (host.find('@') != std::string_view::npos) {
    return Problem{
        {},
        "the URL of an input contains a user name",
        "it would be visible to everyone who can see the job; use a URL without credentials"};
  }
  return std::nullopt;
}

void check_source(const core::JobInput& input, std::size_t index, std::vector<Problem>& found) {
  const std::string from = member("inputs", index, "from");
  if (input.source.empty()) return;
  if (auto problem = line_problem(input.source, Limits::source_bytes, "the source of an input")) {
    found.push_back({{from}, std::move(problem->message), std::move(problem->hint)});
    return;
  }
  const std::string_view scheme = scheme_of(input.source);
  if (scheme.empty() || is_job_source(input.source)) return;
  if (auto problem = remote_problem(input.source, scheme)) {
    found.push_back({{from}, std::move(problem->message), std::move(problem->hint)});
  } else if (!input.sha256) {
    found.push_back(
        {{from, member("inputs", index, "sha256")},
         fmt::format("the network input {} has no sha256", base::in_quotes(input.source)),
         "add 'sha256:' with the output of `sha256sum`, so that every node reads the same data"});
  }
}

/// The input that a comparator needs as a file; nothing for those that need none.
const std::string* file_of(const Comparator& comparator) {
  if (const auto* script = std::get_if<validator::compare::ScriptParameters>(&comparator)) {
    return &script->path;
  }
  if (const auto* ensemble = std::get_if<validator::compare::EnsembleParameters>(&comparator)) {
    return &ensemble->summary;
  }
  return nullptr;
}

void check_comparator(const core::JobDescription& job, std::size_t index,
                      std::vector<Problem>& found) {
  const std::string& text = job.outputs[index].comparator;
  const std::string pointer = member("outputs", index, "comparator");
  if (auto problem = line_problem(text, Limits::comparator_bytes, "the comparator")) {
    found.push_back({{pointer}, std::move(problem->message), std::move(problem->hint)});
    return;
  }
  const auto comparator = validator::compare::parse_comparator(text);
  if (!comparator) {
    found.push_back({{pointer}, comparator.error().message, comparator.error().hint});
    return;
  }
  const std::string* file = file_of(*comparator);
  if (file == nullptr) return;
  std::vector<std::string_view> names;
  for (const core::JobInput& input : job.inputs) {
    if (!is_job_source(input.source)) {
      names.push_back(input.name);
    } else if (input.name == *file) {
      found.push_back({{pointer},
                       fmt::format("the comparator's file {} is an output of another job",
                                   base::in_quotes(*file)),
                       "download it with 'nexa job result' and list it as a local input"});
      return;
    }
  }
  if (std::find(names.begin(), names.end(), *file) != names.end()) return;
  found.push_back({{pointer, "/inputs"},
                   fmt::format("the comparator needs the file {}, which is not an input of the job",
                               base::in_quotes(*file)),
                   names.empty()
                       ? "list it under 'inputs'; the comparator refers to it by its input name"
                       : core::suggestion(*file, names)});
}

/// Whether the comparator takes a directory as a whole, and not file by file.
bool takes_whole_output(const core::JobOutput& output) {
  const auto comparator = validator::compare::parse_comparator(output.comparator);
  return comparator && file_of(*comparator) != nullptr;
}

/// A path inside a listed directory is useful only to give it other rules.
bool overrides(const core::JobOutput& outer, const core::JobOutput& inner) {
  const auto rules = [](const core::JobOutput& output) {
    return std::tie(output.comparator, output.compare, output.unpack, output.ignore_lines,
                    output.print);
  };
  return rules(outer) != rules(inner) && !takes_whole_output(outer);
}

void check_exclusions(const core::JobOutput& output, std::size_t index,
                      std::vector<Problem>& found) {
  const bool filters = output.unpack || !output.ignore_lines.empty() || !output.print.empty();
  const char* const key = output.unpack          ? "unpack"
                          : output.print.empty() ? "ignore_lines"
                                                 : "print";
  if (auto problem = output.print.empty()
                         ? std::nullopt
                         : line_problem(output.print, Limits::comparator_bytes, "the command")) {
    found.push_back({{member("outputs", index, "print")},
                     std::move(problem->message),
                     std::move(problem->hint)});
  }
  if (!output.compare && (filters || output.comparator != "exact")) {
    found.push_back({{member("outputs", index, "compare")},
                     fmt::format("'{}' has no effect on an output with 'compare: false'",
                                 filters ? key : "comparator"),
                     "remove one of the two"});
  } else if (filters && (takes_whole_output(output) || output.comparator.starts_with("hdf5"))) {
    found.push_back(
        {{member("outputs", index, key)},
         fmt::format("'{}' works only with the comparators exact, ulp, absrel and content", key),
         "remove it, or choose one of these comparators"});
  } else if (output.unpack && output.comparator.find("nan=reject") != std::string::npos) {
    found.push_back({{member("outputs", index, "unpack")},
                     "'unpack' does not read identical members, so it cannot apply nan=reject",
                     "remove nan=reject, or list the unpacked files as outputs"});
  }
}

/// Each glob costs a pass over the job's files, after its time limit.
void check_globs(const core::JobDescription& job, std::vector<Problem>& found) {
  constexpr std::size_t most_globs = 200;
  constexpr std::size_t most_recursions = 4;
  std::size_t globs = 0;
  for (std::size_t i = 0; i < job.outputs.size(); ++i) {
    const std::string& path = job.outputs[i].path;
    std::size_t recursions = 0;
    for (std::size_t at = 0; (at = path.find("**", at)) != std::string::npos; at += 2) ++recursions;
    if (recursions > most_recursions) {
      found.push_back({{member("outputs", i, "path")},
                       fmt::format("the pattern has '**' more than {} times", most_recursions),
                       "one '**' matches any number of directories"});
    }
    // Brackets alone do not count: stored jobs have them in plain file names.
    if (path.find_first_of("*?") != std::string::npos && ++globs == most_globs + 1) {
      found.push_back({{member("outputs", i, "path")},
                       fmt::format("the job has more than {} glob patterns", most_globs),
                       "use more general patterns, or name a directory"});
    }
  }
}

/// Each distinct pattern is compiled once, and their number is limited, since nexad checks them.
void check_line_patterns(const core::JobDescription& job, std::vector<Problem>& found) {
  std::set<std::string_view> seen;
  for (std::size_t i = 0; i < job.outputs.size(); ++i) {
    const std::vector<std::string>& patterns = job.outputs[i].ignore_lines;
    for (std::size_t k = 0; k < patterns.size(); ++k) {
      if (!seen.insert(patterns[k]).second) continue;
      const std::string pointer = fmt::format("{}/{}", member("outputs", i, "ignore_lines"), k);
      if (seen.size() > Limits::distinct_line_patterns) {
        found.push_back({{pointer},
                         fmt::format("the job has more than {} different line patterns",
                                     Limits::distinct_line_patterns),
                         "use more general patterns, or 'compare: false'"});
        return;
      }
      if (auto problem = text_problem(patterns[k], Limits::line_pattern_bytes, "the pattern")) {
        found.push_back({{pointer}, std::move(problem->message), std::move(problem->hint)});
      } else if (const auto filter = base::LineFilter::compile({patterns[k]}); !filter) {
        found.push_back({{pointer}, filter.error().message, filter.error().hint});
      }
    }
  }
}

}  // namespace

std::optional<Problem> path_problem(std::string_view path) {
  const auto problem = [&](std::string_view what, std::string hint) {
    return Problem{{}, fmt::format("the path {} {}", base::in_quotes(path), what), std::move(hint)};
  };
  if (path.starts_with('/')) return problem("is absolute", "use a relative path");
  if (auto line = line_problem(path, Limits::path_bytes, "a path")) return line;
  if (path.ends_with('/'))
    return problem("ends with a slash", "remove the slash, even for a directory");
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    if (part == "..") return problem("escapes its directory", "remove the '..'");
    if (part == ".") return problem("has a '.' component", "remove it");
    if (part.empty()) return problem("has an empty component", "");
    if (part.size() > Limits::path_part_bytes) {
      return problem(fmt::format("has a component of {} bytes", part.size()),
                     fmt::format("the limit is {}", Limits::path_part_bytes));
    }
    begin = end + 1;
  }
  return std::nullopt;
}

std::string_view scheme_of(std::string_view source) {
  const std::size_t end = source.find("://");
  if (end == std::string_view::npos || end == 0) return {};
  const std::string_view scheme = source.substr(0, end);
  const bool named = std::all_of(scheme.begin(), scheme.end(), [](char c) {
    return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '+' ||
           c == '-' || c == '.';
  });
  return named ? scheme : std::string_view{};
}

std::string_view last_part(std::string_view source) {
  const std::string_view scheme = scheme_of(source);
  if (!scheme.empty()) {
    source.remove_prefix(scheme.size() + 3);
    source = source.substr(0, source.find_first_of("?#"));
    // A host is no name of a file.
    if (scheme == "https") source.remove_prefix(std::min(source.find('/'), source.size()));
  }
  while (source.ends_with('/')) source.remove_suffix(1);
  const std::size_t slash = source.rfind('/');
  return slash == std::string_view::npos ? source : source.substr(slash + 1);
}

void check_inputs(const core::JobDescription& job, std::vector<Problem>& found) {
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < job.inputs.size(); ++i) {
    const core::JobInput& input = job.inputs[i];
    const std::vector<std::string> pointers{member("inputs", i, "name"),
                                            member("inputs", i, "from")};
    names.emplace_back();
    check_source(input, i, found);
    if (input.name.empty()) {
      if (input.source.empty()) continue;
      found.push_back({pointers,
                       fmt::format("the input {} has no name", base::in_quotes(input.source)),
                       "set its name with 'name:'"});
    } else if (auto problem = path_problem(input.name)) {
      found.push_back({pointers, std::move(problem->message), std::move(problem->hint)});
    } else {
      names.back() = input.name;
    }
  }
  check_overlaps(names, "inputs", "name", found, nullptr);
}

void check_outputs(const core::JobDescription& job, std::vector<Problem>& found) {
  std::vector<std::string_view> paths;
  for (std::size_t i = 0; i < job.outputs.size(); ++i) {
    const core::JobOutput& output = job.outputs[i];
    paths.emplace_back();
    const bool is_everything = output.path == "." && !job.native.snapshot.empty();
    if (!output.path.empty() && !is_everything) {
      if (auto problem = path_problem(output.path)) {
        found.push_back({{member("outputs", i, "path")},
                         std::move(problem->message),
                         std::move(problem->hint)});
      } else {
        paths.back() = output.path;
      }
    }
    check_comparator(job, i, found);
    check_exclusions(output, i, found);
  }
  check_line_patterns(job, found);
  check_globs(job, found);
  check_overlaps(paths, "outputs", "path", found, [&](std::size_t outer, std::size_t inner) {
    return overrides(job.outputs[outer], job.outputs[inner]);
  });
}

}  // namespace nexa::formats::job
