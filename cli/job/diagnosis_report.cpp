#include "cli/job/diagnosis_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <vector>

#include "base/text/words.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/excuse_report.hpp"
#include "formats/job/rules.hpp"
#include "isolation/native/stage.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"
#include "verify/compare/diagnosis/remedy.hpp"

namespace nexa::cli {
namespace {

constexpr std::size_t most_explained_files = 5;
constexpr std::size_t most_named_files = 50;

std::string continued_line(const std::string& text) {
  return base::labelled_line("", text);
}

std::string difference_text(const Answered& difference) {
  std::vector<std::string> place;
  if (!text_in(difference, "member").empty()) {
    place.push_back("member " + cell(difference, "member"));
  }
  for (const char* unit : {"line", "offset"}) {
    if (number_in(difference, unit)) place.push_back(unit + (' ' + cell(difference, unit)));
  }
  std::string where = base::comma_separated(place);
  if (const auto count = number_in(difference, "count").value_or(1); count > 1) {
    where += fmt::format(" (and {} more like it)", count - 1);
  }
  std::string text = where.empty() ? "" : continued_line(where);
  for (const Answered& value : rows_in(difference, "values")) {
    text += continued_line(
        fmt::format("  replica {}: {}", cell(value, "replica"), shown(text_in(value, "text"))));
  }
  if (!text_in(difference, "detail").empty()) {
    text += continued_line("  " + cell(difference, "detail"));
  }
  return text + continued_line("  likely cause: " + cell(difference, "explanation")) +
         continued_line("  remedy: " + cell(difference, "remedy"));
}

/// `names` are the first of `count` files.
std::string names_line(const char* label, std::vector<std::string> names, std::size_t count) {
  if (names.empty()) return "";
  names.resize(std::min(names.size(), most_named_files));
  std::string text = base::comma_separated(names);
  if (count > names.size()) text += fmt::format(" and {} more", count - names.size());
  return base::labelled_line(label, text);
}

std::size_t count_in(const Answered& diagnosis, const std::string& list) {
  return static_cast<std::size_t>(number_in(diagnosis, (list + "_count").c_str()).value_or(0));
}

std::vector<std::string> texts_in(const Answered& object, const char* name) {
  std::vector<std::string> texts;
  for (const Answered& item : member(object, name)) {
    if (item.is_string()) texts.push_back(shown(item.get<std::string>()));
  }
  return texts;
}

std::string differing_files_text(const Answered& diagnosis) {
  std::string text;
  std::size_t explained = 0;
  std::vector<std::string> others;
  for (const Answered& file : rows_in(diagnosis, "differing")) {
    if (explained == most_explained_files) {
      others.push_back(cell(file, "name"));
      continue;
    }
    ++explained;
    text += base::labelled_line("differs", cell(file, "name"));
    for (const Answered& difference : rows_in(file, "differences")) {
      text += difference_text(difference);
    }
    if (number_in(file, "lines_to_ignore") && member(diagnosis, "suggestion").is_object()) {
      text += continued_line(fmt::format("the patterns below apply to {} of its {} lines",
                                         cell(file, "lines_to_ignore"), cell(file, "lines")));
      for (const std::string& line : texts_in(file, "masked_lines")) {
        text += continued_line("  compared as: " + line);
      }
    }
  }
  return text + names_line("also differ", others, count_in(diagnosis, "differing") - explained);
}

/// The suggestion as options of sbatch and srun, which have one comparator and one pattern for all
/// outputs. None if it cannot be expressed so.
std::vector<std::string> suggested_options(const Answered& suggestion) {
  std::vector<std::string> patterns;
  std::set<std::string> comparators;
  std::vector<std::string> unpacked;
  std::vector<std::string> excluded;
  std::vector<std::string> filtered;
  std::vector<std::string> printed;
  std::size_t compared = 0;
  bool compares_all = false;
  for (const Answered& output : rows_in(suggestion, "outputs")) {
    const std::string path = text_in(output, "path");
    compares_all = compares_all || (path == "." && flag_in(output, "compare"));
    if (path == "." || path.starts_with(isolation::native::stages_name))
      continue;  // of a native job
    for (const std::string& pattern : texts_in(output, "ignore_lines")) {
      if (std::count(patterns.begin(), patterns.end(), pattern) == 0) patterns.push_back(pattern);
    }
    if (!member(output, "ignore_lines").empty()) filtered.push_back(cell(output, "path"));
    if (flag_in(output, "unpack")) unpacked.push_back(cell(output, "path"));
    if (!text_in(output, "print").empty())
      printed.push_back(cell(output, "path") + '=' + cell(output, "print"));
    if (flag_in(output, "compare")) {
      comparators.insert(cell(output, "comparator"));
      ++compared;
    } else {
      excluded.push_back(cell(output, "path"));
    }
  }
  const bool endangers_others = (compared > 1 && verify::compare::may_match_results(patterns)) ||
                                (compares_all && std::any_of(patterns.begin(), patterns.end(),
                                                             verify::compare::masks_bare_numbers));
  if (!endangers_others) filtered.clear();
  // Only the first alternative that matches a line applies. A later hint includes the masks of an
  // earlier one, and any other mask includes that of a leading date, which ends with its group.
  std::reverse(patterns.begin(), patterns.end());
  std::stable_partition(patterns.begin(), patterns.end(),
                        [](const std::string& pattern) { return !pattern.ends_with(')'); });
  if (!text_in(suggestion, "shared_comparator").empty())
    comparators = {cell(suggestion, "shared_comparator")};
  // Of the other comparators, only these two also accept any two identical files.
  if (comparators.size() == 2 && comparators.erase("exact") == 1 &&
      !comparators.begin()->starts_with("absrel") && !comparators.begin()->starts_with("ulp")) {
    return {};
  }
  if (comparators.size() > 1) return {};
  comparators.erase("exact");
  std::vector<std::string> options;
  bool is_possible = true;
  const auto add = [&](const char* name, const auto& values, const char* separator) {
    const std::string value = fmt::format("{}", fmt::join(values, separator));
    is_possible = is_possible && value.size() <= formats::job::Limits::line_pattern_bytes &&
                  value.find('\'') == std::string::npos;
    if (!value.empty()) options.push_back(fmt::format("--nexa-{}='{}'", name, value));
  };
  add("ignore-lines", patterns, "|");
  add("ignore-lines-in", filtered, ",");
  add("comparator", comparators, "");
  add("unpack", unpacked, ",");
  add("print", printed, ";;");
  add("no-compare", excluded, ",");
  return is_possible ? options : std::vector<std::string>();
}

std::string printed_lines_text(const Answered& printed) {
  std::string text;
  const Answered& replicas = member(printed, "replicas");
  for (const Answered& line : rows_in(printed, "lines")) {
    const std::vector<std::string> texts = texts_in(line, "texts");
    for (std::size_t i = 0; i < std::min(texts.size(), replicas.size()); ++i) {
      text += continued_line(
          fmt::format("line {}, replica {}: {}", cell(line, "line"), replicas[i].dump(), texts[i]));
    }
  }
  return text;
}

/// For replicas with the same files that printed different results.
std::string disputed_text(const Answered& verdict) {
  const Answered& printed = member(verdict, "disputed_stdout");
  if (!printed.is_object()) return "";
  if (text_in(verdict, "outcome") == "accepted") {
    return base::labelled_line("note", "a replica was outvoted on its standard output") +
           printed_lines_text(printed);
  }
  return base::labelled_line("differs", "standard output, although the files agree") +
         printed_lines_text(printed) +
         base::labelled_line("hint",
                             "--nexa-ignore=stdout.txt compares only the files, and leaves all "
                             "printed results unverified");
}

/// What a native job's result covers, and how the standard outputs of its replicas differ.
std::string native_text(const Answered& native) {
  if (!native.is_object()) return "";
  std::vector<std::string> files = texts_in(native, "files");
  const auto count = static_cast<std::size_t>(number_in(native, "file_count").value_or(0));
  for (const Answered& row : rows_in(native, "unverified")) std::erase(files, text_in(row, "name"));
  const bool is_partial = native.contains("unverified");
  // A list that is cut short does not show which files are whole.
  if (number_in(native, "unverified_count") > std::ssize(rows_in(native, "unverified")))
    files.clear();
  std::string text = !files.empty()
                         ? names_line("verified", files, is_partial ? files.size() : count)
                     : is_partial ? ""
                                  : base::labelled_line("verified", "only the exit status");
  const Answered& printed = member(native, "stdout");
  if (!printed.is_object()) return text;
  const char* const part = flag_in(printed, "truncated") ? " in its first and last 8 MiB" : "";
  const auto differing =
      static_cast<std::uint64_t>(number_in(printed, "differing_lines").value_or(0));
  if (differing == 0) {
    return text +
           continued_line(fmt::format(
               "standard output agrees{}{}", part,
               flag_in(printed, "order_differs") ? ", apart from the order of its lines" : ""));
  }
  text += base::labelled_line("not verified", fmt::format("standard output differs in {}{}",
                                                          base::counted(differing, "line"), part));
  return text + printed_lines_text(printed);
}

/// What the options leave uncompared. The YAML form has the same in comments.
std::string option_warnings(const Answered& suggestion, const std::vector<std::string>& options) {
  if (options.empty()) return "";
  std::string text;
  std::vector<std::string> warnings = texts_in(suggestion, "warnings");
  const std::string uncaught =
      verify::compare::uncaught_errors(text_in(suggestion, "shared_comparator"));
  if (!uncaught.empty()) {
    const std::string begin = "the tolerance does not catch ";
    std::erase_if(warnings, [&](const auto& one) { return one.find(begin) != std::string::npos; });
    warnings.push_back(begin + uncaught);
  }
  for (const std::string& warning : warnings) {
    text += base::labelled_line(text.empty() ? "with the hint" : "", warning);
  }
  const auto has = [&](const std::string& name) {
    return std::any_of(options.begin(), options.end(),
                       [&](const std::string& option) { return option.starts_with(name + '='); });
  };
  const char* const everywhere = " applies to every output, also to those that agree";
  if (has("--nexa-ignore-lines")) {
    text += continued_line(std::string("--nexa-ignore-lines") +
                           (has("--nexa-ignore-lines-in")
                                ? " applies as a whole to each file of --nexa-ignore-lines-in"
                                : everywhere));
  }
  if (has("--nexa-comparator"))
    text += continued_line(std::string("--nexa-comparator") + everywhere);
  return text;
}

}  // namespace

std::string suggestion_text(const Answered& suggestion, SubmittedBy form,
                            std::string_view purpose) {
  if (!suggestion.is_object()) return "";
  const auto options =
      form == SubmittedBy::job_file ? std::vector<std::string>() : suggested_options(suggestion);
  std::string lines;
  if (options.empty()) {
    std::istringstream yaml(text_in(suggestion, "yaml"));
    for (std::string line; std::getline(yaml, line);) lines += shown(line) + '\n';
  }
  for (const std::string& option : options) {
    lines += (form == SubmittedBy::sbatch ? "#SBATCH " : "") + option + '\n';
  }
  const char* const action = form == SubmittedBy::job_file
                                 ? "replace 'outputs' in the job file with"
                             : options.empty() ? "use 'nexa submit' with a job file that contains"
                             : form == SubmittedBy::sbatch ? "add to the top of the script"
                                                           : "add to the options of srun";
  return option_warnings(suggestion, options) +
         base::labelled_line("hint", fmt::format("{}, {}:", purpose, action)) + '\n' + lines + '\n';
}

bool needs_a_change(const Answered& verdict) {
  const Answered& diagnosis = member(verdict, "diagnosis");
  if (text_in(verdict, "outcome") != "accepted") return diagnosis.is_object();
  for (const Answered& file : rows_in(diagnosis, "differing")) {
    for (const Answered& difference : rows_in(file, "differences")) {
      const std::string cause = text_in(difference, "cause");
      for (const char* of_a_faulty_node : {"last_digits", "values", "binary", "comparator"}) {
        if (cause == of_a_faulty_node) return false;
      }
    }
  }
  return diagnosis.contains("suggestion");
}

std::string diagnosis_text(const Answered& verdict, SubmittedBy form) {
  const Answered& diagnosis = member(verdict, "diagnosis");
  if (!diagnosis.is_object()) return "";
  const char* const note = "the result is accepted; an outvoted replica differs as follows";
  const bool is_accepted = text_in(verdict, "outcome") == "accepted";
  const Answered suggestion =
      needs_a_change(verdict) ? member(diagnosis, "suggestion") : Answered();
  return (is_accepted ? base::labelled_line("note", note) : "") + differing_files_text(diagnosis) +
         names_line("agrees", texts_in(diagnosis, "agreeing"), count_in(diagnosis, "agreeing")) +
         names_line("not compared", texts_in(diagnosis, "uncompared"),
                    count_in(diagnosis, "uncompared")) +
         suggestion_text(suggestion, form, "to make these replicas agree");
}

std::string diagnosis_line(const Answered& verdict) {
  const Answered& diagnosis = member(verdict, "diagnosis");
  std::vector<std::string> names;
  for (const Answered& file : rows_in(diagnosis, "differing")) {
    const Answered differences = rows_in(file, "differences");
    std::string cause = differences.empty() ? "unknown" : cell(differences.back(), "cause");
    std::replace(cause.begin(), cause.end(), '_', ' ');
    names.push_back(fmt::format("{} ({})", cell(file, "name"), cause));
  }
  return names_line("differs", names, count_in(diagnosis, "differing"));
}

std::string replica_outputs_text(const Answered& verdict) {
  if (text_in(verdict, "outcome") == "accepted") return "";
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (text_in(replica, "digest").empty()) continue;
    return base::labelled_line(
        "unverified", fmt::format("'nexa job result {} --replica {} --output DIR' fetches the "
                                  "outputs of one replica",
                                  cell(verdict, "job"), cell(replica, "replica")));
  }
  return "";
}

std::string unverified_text(const Answered& verdict, bool has_lines) {
  std::string text;
  const Answered& native = member(verdict, "native");
  for (const Answered& part : rows_in(verdict, "unverified")) {
    // The lists of `native` name these files.
    if (text_in(part, "path") == "*" && native.contains("unverified")) continue;
    text += base::labelled_line(text.empty() ? "not verified" : "",
                                (cell(part, "path") == "." ? "other files" : cell(part, "path")) +
                                    ": " + cell(part, "part"));
  }
  if (lacks_comparison(verdict)) return text;
  return disputed_values_text(native, "outvoted") + unverified_values_text(native) +
         native_text(native) + excused_text(native, has_lines) + text;
}

std::string warnings_text(const Answered& verdict) {
  std::string text = member(verdict, "native").contains("disputed") ? "" : disputed_text(verdict);
  for (const Answered& warning : rows_in(verdict, "warnings")) {
    text += fmt::format("warning: job {}: {}\n     = help: {}\n", cell(verdict, "job"),
                        cell(warning, "message"), cell(warning, "hint"));
  }
  return text;
}

}  // namespace nexa::cli
