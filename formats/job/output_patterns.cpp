#include "formats/job/output_patterns.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "base/os/posix_file.hpp"

namespace nexa::formats::job {
namespace {

std::vector<std::string> glob_segments(std::string_view path) {
  std::vector<std::string> segments;
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    segments.emplace_back(path.substr(begin, end - begin));
    begin = end + 1;
  }
  return segments;
}

/// Matches a path name by name. It tracks all positions in the pattern at once, because
/// backtracking would be exponential in the number of `**`.
class GlobMatcher {
 public:
  using Positions = std::set<std::size_t>;

  explicit GlobMatcher(std::string_view pattern) : segments_(glob_segments(pattern)) {
    // A final `**` means all that is in the directory, and not the directory itself.
    if (segments_.back() == "**") segments_.emplace_back("*");
  }

  [[nodiscard]] Positions start() const { return closure({0}); }
  [[nodiscard]] bool is_match(const Positions& at) const { return at.contains(segments_.size()); }

  /// As in a shell, `**` does not lead through a link.
  [[nodiscard]] Positions step(const Positions& at, const std::string& name,
                               bool is_link = false) const {
    Positions next;
    for (const std::size_t i : at) {
      if (i == segments_.size() || (is_link && segments_[i] == "**")) continue;
      if (::fnmatch(segments_[i].c_str(), name.c_str(), FNM_PERIOD) != 0) continue;
      next.insert(segments_[i] == "**" ? i : i + 1);
    }
    return closure(std::move(next));
  }

 private:
  [[nodiscard]] Positions closure(Positions at) const {
    for (auto i = at.begin(); i != at.end(); ++i) {
      if (*i < segments_.size() && segments_[*i] == "**") at.insert(*i + 1);
    }
    return at;
  }

  std::vector<std::string> segments_;
};

bool exists_unfollowed(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

/// A job chooses the target, so nothing outside the link's directory is examined.
bool may_lead_to_directory(const std::filesystem::path& link, const std::set<std::string>& files) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::path target = fs::read_symlink(link, ignored).lexically_normal();
  if (target.has_parent_path()) return !files.contains(target);
  return !fs::is_regular_file(fs::symlink_status(link.parent_path() / target, ignored));
}

}  // namespace

bool is_glob(std::string_view path) {
  return path.find_first_of("*?[") != std::string_view::npos;
}

bool glob_matches(std::string_view pattern, std::string_view name) {
  if (pattern == name) return true;
  const GlobMatcher matcher(pattern);
  GlobMatcher::Positions at = matcher.start();
  for (const std::string& segment : glob_segments(name)) at = matcher.step(at, segment);
  return matcher.is_match(at);
}

core::Result<std::vector<std::string>> expand_glob(const std::string& directory,
                                                   const std::string& pattern,
                                                   const std::set<std::string>& files) {
  namespace fs = std::filesystem;
  constexpr std::size_t longest_path = 2048;  // `copy_tree` refuses longer ones
  std::set<std::string> found;
  if (exists_unfollowed(directory + '/' + pattern)) found.insert(pattern);
  const GlobMatcher matcher(pattern);
  std::vector<std::pair<std::string, GlobMatcher::Positions>> pending{{"", matcher.start()}};
  while (!pending.empty()) {
    const auto [prefix, at] = std::move(pending.back());
    pending.pop_back();
    const std::string path = directory + '/' + prefix;
    std::error_code error;
    fs::directory_iterator entry(path, fs::directory_options::skip_permission_denied, error);
    if (error == std::errc::no_such_file_or_directory) continue;
    for (; !error && entry != fs::directory_iterator(); entry.increment(error)) {
      const std::string name = entry->path().filename().string();
      std::error_code ignored;
      const fs::file_type type = entry->symlink_status(ignored).type();
      const bool is_link = type == fs::file_type::symlink;
      if (type != fs::file_type::regular && type != fs::file_type::directory && !is_link) continue;
      GlobMatcher::Positions next = matcher.step(at, name, is_link);
      if (next.empty()) continue;
      if (matcher.is_match(next) || (is_link && may_lead_to_directory(entry->path(), files))) {
        found.insert(prefix + name);
      } else if (type == fs::file_type::directory && prefix.size() < longest_path) {
        pending.emplace_back(prefix + name + '/', std::move(next));
      }
    }
    if (error) return base::system_error("list", path, error.value());
  }
  return std::vector<std::string>(found.begin(), found.end());
}

std::optional<OutputMatch> output_for(const std::vector<core::JobOutput>& outputs,
                                      std::string_view name) {
  for (bool is_root = true;; is_root = false) {
    std::optional<OutputMatch> by_pattern;
    for (std::size_t i = outputs.size(); i-- > 0;) {
      const std::string& path = outputs[i].path;
      if (path == name) return OutputMatch{i, is_root};
      if (!by_pattern && name != "." && is_glob(path) && glob_matches(path, name))
        by_pattern = {i, is_root};
    }
    const std::size_t slash = name.rfind('/');
    if (by_pattern || name == ".") return by_pattern;
    name = slash == std::string_view::npos ? "." : name.substr(0, slash);
  }
}

core::Result<base::OutputTree> hash_job_outputs(const std::string& directory,
                                                const std::vector<core::JobOutput>& outputs,
                                                std::uint64_t most_entries) {
  base::TreeLimits limits;
  limits.entries = most_entries;
  if (output_for(outputs, ".")) return base::hash_tree(directory, {"."}, limits);
  std::set<std::string> paths;
  for (const core::JobOutput& output : outputs) {
    if (is_glob(output.path)) {
      const auto matches = expand_glob(directory, output.path);
      if (!matches) return matches.error();
      paths.insert(matches->begin(), matches->end());
      if (!matches->empty()) continue;
    }
    // `hash_tree` reports one that is missing.
    if (!output.optional || exists_unfollowed(directory + '/' + output.path)) {
      paths.insert(output.path);
    }
  }
  if (!paths.empty())
    return base::hash_tree(directory, std::vector(paths.begin(), paths.end()), limits);
  base::OutputTree nothing;
  nothing.digest = base::digest_of(nothing.entries);
  return nothing;
}

std::string unverified_part(const core::JobOutput& output) {
  if (!output.compare) return "all content";
  std::string part;
  const bool is_by_content = output.comparator.starts_with("content");
  const auto add = [&](bool applies, const char* text) {
    if (applies) part += (part.empty() ? "" : is_by_content ? "; " : " and ") + std::string(text);
  };
  add(!output.print.empty(), "what its command does not print");
  add(is_by_content, "dates, history and layout");
  add(is_by_content && output.comparator.find("check=ignore") != std::string::npos,
      "ignored parts");
  add(output.unpack && !is_by_content, "archive metadata");
  add(!output.ignore_lines.empty(), "ignored lines");
  return part;
}

}  // namespace nexa::formats::job
