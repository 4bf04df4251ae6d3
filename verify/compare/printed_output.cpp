#include "verify/compare/printed_output.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "verify/compare/diagnosis/line_fields.hpp"
#include "verify/compare/diagnosis/timing_lines.hpp"

namespace nexa::verify::compare {
namespace {

/// Matches the names, and lists of them as Slurm writes those: `n[1-2,5]`, `n1,gpu3`.
std::string host_list_pattern(const std::vector<std::string>& hosts) {
  std::set<std::string> forms;
  for (const std::string& host : hosts) {
    const std::string stem = host.substr(0, host.find_last_not_of("0123456789") + 1);
    if (stem.empty()) continue;  // it would match results
    forms.insert({RE2::QuoteMeta(host) + R"(\b)", RE2::QuoteMeta(stem) + R"(\d*\[[-,\d]+\])"});
  }
  std::string one = "<host>";
  for (const std::string& form : forms) one += '|' + form;
  return R"(\b(?:)" + one + ")(?:,(?:" + one + "))*";
}

std::string without_times(const std::string& line, const TimingLines& timings,
                          const PrintedMasks& masks) {
  const SplitLine split = split_line(line, masks.now);
  // As in "mean waiting time: 0.48", which a simulation has computed.
  static const RE2 statistic(R"((?i)\b(mean|median|average|expected)\b)", RE2::Latin1);
  const bool may_be_timing = !RE2::PartialMatch(line, statistic);
  std::string masked;
  for (std::size_t i = 0; i < split.fields.size(); ++i) {
    const LineField& field = split.fields[i];
    // A word that is alone on its line may as well be a result.
    const bool is_host = field.cause == Cause::hostname && !field.before.empty();
    const bool is_timing = !field.cause && may_be_timing && timings.is_timing(split, i);
    const bool varies = field.cause == Cause::timestamp || is_host || is_timing;
    masked += field.before;
    if (varies) masked.erase(masked.find_last_not_of(' ') + 1);  // columns are padded
    masked += varies ? base::masked_field : field.text;
  }
  return masked.append(split.tail);
}

/// What the versions of a line have in common: its words without digits.
std::string line_shape(std::string line) {
  static const RE2 value(R"(\s*[-+]?[\w.+-]*\d[\w.+-]*\s*)", RE2::Latin1);
  RE2::GlobalReplace(&line, value, "0");
  return line;
}

/// Corresponding lines, one list for each log.
using LineVersions = std::vector<PrintedLines>;

/// A few lines of one shape correspond by their order. Many are judged together, since some of them
/// are equal by chance. So are the lines whose shape only one log has, such as random names.
std::vector<LineVersions> corresponding_lines(const std::vector<PrintedLines>& logs) {
  constexpr std::size_t most_aligned = 4;
  std::map<std::string, LineVersions> shapes;
  for (std::size_t i = 0; i < logs.size(); ++i) {
    for (const std::string& line : logs[i]) {
      shapes.try_emplace(line_shape(line), logs.size()).first->second[i].push_back(line);
    }
  }
  std::vector<LineVersions> groups{LineVersions(logs.size())};
  for (auto& [shape, versions] : shapes) {
    std::set<std::size_t> sizes;
    std::set<PrintedLines> distinct(versions.begin(), versions.end());
    for (const PrintedLines& lines : versions) sizes.insert(lines.size());
    const bool is_everywhere = !sizes.contains(0);
    const auto holders = std::count_if(versions.begin(), versions.end(),
                                       [](const PrintedLines& lines) { return !lines.empty(); });
    if (!is_everywhere && std::ssize(distinct) > holders) {  // no two logs agree on them
      for (std::size_t i = 0; i < logs.size(); ++i) {
        groups[0][i].insert(groups[0][i].end(), versions[i].begin(), versions[i].end());
      }
    } else if (sizes.size() > 1 || *sizes.begin() > most_aligned) {
      groups.push_back(std::move(versions));
    } else {
      for (std::size_t line = 0; line < *sizes.begin(); ++line) {
        LineVersions& group = groups.emplace_back();
        for (const PrintedLines& lines : versions) group.push_back({lines[line]});
      }
    }
  }
  return groups;
}

}  // namespace

PrintedLines masked_lines(const std::string& text, const PrintedMasks& masks) {
  const RE2 hosts(host_list_pattern(masks.hosts), RE2::Latin1);
  static const RE2 rate(R"( *[\d.,]+ ?(?:[kKMGT]i?)?B/s)", RE2::Latin1);  // whose unit varies too
  static const RE2 minutes(R"(\b(R|RUNNING|remaining|left)\W+\d+:\d\d( |$))", RE2::Latin1);
  PrintedLines lines;
  TimingLines timings;
  std::istringstream log(text);
  for (std::string line; std::getline(log, line);) {
    timings.advance(line);
    const base::IgnoredText ignored = masks.filter.ignored_in(line);
    if (ignored.is_whole_line) continue;
    line = base::with_fields_replaced(line, ignored.fields, base::masked_field);
    RE2::GlobalReplace(&line, hosts, "somewhere");
    RE2::GlobalReplace(&line, rate, " <rate>");
    RE2::GlobalReplace(&line, minutes, R"(\1 <minutes>\2)");  // as squeue prints them
    lines.push_back(without_times(line, timings, masks));
  }
  return lines;
}

void align_cut_logs(std::vector<std::string>& texts, std::size_t most_bytes) {
  constexpr std::ptrdiff_t notice_bytes = 100;
  const auto is_cut = [&](const std::string& text) { return text.size() >= most_bytes; };
  if (std::none_of(texts.begin(), texts.end(), is_cut)) return;
  auto lines = static_cast<std::ptrdiff_t>(most_bytes);
  for (const std::string& text : texts) {
    if (!is_cut(text)) continue;
    const std::ptrdiff_t half = std::max<std::ptrdiff_t>(std::ssize(text) / 2 - notice_bytes, 0);
    lines = std::min({lines, std::count(text.begin(), text.begin() + half, '\n'),
                      std::count(text.end() - half, text.end(), '\n')});
  }
  const auto after_lines = [lines](auto at, auto end) {
    for (std::ptrdiff_t seen = 0; seen < lines && at != end; ++at) seen += *at == '\n' ? 1 : 0;
    return at;
  };
  for (std::string& text : texts) {
    const auto first = after_lines(text.begin(), text.end());
    text.erase(first, std::max(first, after_lines(text.rbegin(), text.rend()).base()));
  }
}

void remove_common_lines(std::vector<PrintedLines>& logs) {
  std::map<std::string, std::vector<std::size_t>> counts;
  for (std::size_t i = 0; i < logs.size(); ++i) {
    for (const std::string& line : logs[i])
      ++counts.try_emplace(line, logs.size()).first->second[i];
  }
  for (auto& [line, count] : counts) {
    count.assign(logs.size(), std::size_t{*std::min_element(count.begin(), count.end())});
  }
  for (std::size_t i = 0; i < logs.size(); ++i) {
    std::erase_if(logs[i], [&](const std::string& line) {
      std::size_t& left = counts.at(line)[i];
      return left != 0 && left-- != 0;
    });
  }
}

std::vector<PrintedLines> decisive_lines(std::vector<PrintedLines> logs) {
  remove_common_lines(logs);
  std::vector<PrintedLines> decisive(logs.size());
  for (LineVersions& versions : corresponding_lines(logs)) {
    for (PrintedLines& lines : versions) std::sort(lines.begin(), lines.end());
    if (std::set<PrintedLines>(versions.begin(), versions.end()).size() > 2) continue;
    for (std::size_t i = 0; i < logs.size(); ++i) {
      decisive[i].insert(decisive[i].end(), versions[i].begin(), versions[i].end());
    }
  }
  for (PrintedLines& lines : decisive) std::sort(lines.begin(), lines.end());
  return decisive;
}

}  // namespace nexa::verify::compare
