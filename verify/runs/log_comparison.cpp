#include "verify/runs/log_comparison.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "isolation/native/view.hpp"
#include "isolation/observe/blob_directory.hpp"

namespace nexa::verify::runs {
namespace {

void replace_all(std::string& text, const std::string& from, const std::string& to) {
  if (from.empty() || text.find(from) == std::string::npos) return;
  std::string result;
  std::size_t begin = 0;
  for (std::size_t at = 0; (at = text.find(from, begin)) != std::string::npos;
       begin = at + from.size()) {
    result.append(text, begin, at - begin).append(to);
  }
  text = result.append(text, begin);
}

/// Slurm's messages and variables, and the loader's complaint in a container that lacks our
/// library.
bool describes_run(const std::string& line) {
  static const RE2 added(R"(^(srun: |slurmstepd|sbatch: |Submitted batch job|nexapod: |)"
                         R"((declare -x )?_?(SLURM|SRUN)\w*=|)"
                         R"((ERROR: ld\.so: |(declare -x )?LD_PRELOAD=).*/libnexa-readings\.so))",
                         RE2::Latin1);
  return RE2::PartialMatch(line, added);
}

/// A line of `ls -l` keeps its type, the size of a file, and the name. The job's own logs are left
/// out, since a replica's grow at other moments.
bool reduce_listing(std::string& line, const isolation::observe::Launch& launch) {
  static const RE2 entry(
      R"(([-dl])[-rwxsStT]{9}[.+]? +\d+ +\S+ +\S+ +(\S+) +\S+ +\d+ +\d\d:?\d\d (.*))", RE2::Latin1);
  std::string type;
  std::string size;
  std::string name;
  if (!RE2::FullMatch(line, entry, &type, &size, &name)) return false;
  const bool is_log = launch.output.ends_with('/' + name) || launch.errors.ends_with('/' + name);
  line = is_log ? "" : type + ' ' + (type == "-" ? size : "") + ' ' + name;
  return true;
}

}  // namespace

std::string without_additions(std::string text, const isolation::observe::JobTrace& trace) {
  const isolation::observe::Launch& launch = trace.launch;
  const std::string inputs = isolation::native::input_path;
  replace_all(text, inputs + isolation::native::wrappers_name + ':', "");
  replace_all(text, inputs + "/slurm_script", launch.script);
  static const RE2 record_head(R"(JobId=\d+ .*JobName=.*)", RE2::Latin1);
  static const RE2 record_line(R"( {3,5}([A-Z][\w/:]*=.*)?)", RE2::Latin1);
  static const RE2 blocks(R"(total [\d.]+[KMGT]?)", RE2::Latin1);
  static const RE2 minutes(R"(\b(R|RUNNING|remaining|left)\W+(\d+[-:])+\d\d( |$))", RE2::Latin1);
  const bool asks_slurm = trace.programs.contains("squeue");
  std::vector<std::string> kept;
  bool is_in_record = false;  // of `scontrol show job`
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    is_in_record =
        RE2::FullMatch(line, record_head) || (is_in_record && RE2::FullMatch(line, record_line));
    if (is_in_record || describes_run(line)) continue;
    if (asks_slurm) RE2::GlobalReplace(&line, minutes, R"(\1 <time>\3)");
    const bool is_listing = reduce_listing(line, launch);
    if (is_listing && !kept.empty() && RE2::FullMatch(kept.back(), blocks)) kept.pop_back();
    if (!is_listing || !line.empty()) kept.push_back(std::move(line));
  }
  std::string joined;
  for (const std::string& line : kept) joined.append(line).push_back('\n');
  if (!joined.empty() && !text.ends_with('\n')) joined.pop_back();
  return joined;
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
  const auto after_lines = [lines](auto at, const auto& end) {
    for (std::ptrdiff_t seen = 0; seen < lines && at != end; ++at) seen += *at == '\n' ? 1 : 0;
    return at;
  };
  for (std::string& text : texts) {
    const auto first = after_lines(text.begin(), text.end());
    text.erase(first, std::max(first, after_lines(text.rbegin(), text.rend()).base()));
  }
}

Middles compare_middles(std::string_view a, std::string_view b) {
  constexpr std::size_t longest = isolation::observe::longest_log;
  constexpr std::size_t half = longest / 2;
  if (a.size() < longest && b.size() < longest) return Middles::absent;
  const bool has_digests = a.size() > longest + 1 && b.size() == a.size();
  if (!has_digests) return Middles::unknown;
  if (a == b) return Middles::equal;
  // Where the ends have times to mask, the middle may have some too, and `align_cut_logs`
  // drops the lines next to it.
  const bool has_equal_ends =
      a.substr(0, half) == b.substr(0, half) && a.ends_with(b.substr(b.size() - half));
  return has_equal_ends ? Middles::different : Middles::unknown;
}

}  // namespace nexa::verify::runs
