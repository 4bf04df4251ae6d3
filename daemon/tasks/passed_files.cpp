#include "daemon/tasks/passed_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/tree/packed_directory.hpp"
#include "formats/job/output_patterns.hpp"
#include "formats/job/software_rules.hpp"

namespace nexa::daemon {
namespace {

/// Only entries of the hashed tree are passed on, wherever a link leads.
class ResultWalk {
 public:
  ResultWalk(const IntactResult& result, const std::vector<core::JobOutput>& outputs,
             bool follows_links, PassedFiles& passed)
      : result_(result), outputs_(outputs), follows_links_(follows_links), passed_(passed) {}

  /// Links to directories with links can multiply the entries.
  [[nodiscard]] bool is_too_large() const {
    return std::max(visits_ / 2, passed_.files.size()) > base::most_packed_files;
  }

  /// `path` is a file or a directory, and may lead through links.
  void add(const std::string& path, const std::string& name) {
    constexpr std::size_t most_nested_links = 40;
    std::error_code error;
    const auto root = std::filesystem::canonical(result_.directory, error);
    std::string real = std::filesystem::canonical(root / path, error).lexically_relative(root);
    if (error) return links_.empty() ? void() : omit(path, "a link that leads nowhere");
    if (real == ".") real.clear();
    const auto is_inside = [&](const std::string& link) {
      return real.empty() || formats::job::is_within(link, real);
    };
    if (links_.size() > most_nested_links || std::ranges::any_of(links_, is_inside))
      return omit(path, "a link that leads in a circle");
    if (const auto own = first_from(real); own != end() && own->name == real) add_entry(*own, name);
    const std::string prefix = real.empty() ? "" : real + '/';
    for (auto at = first_from(prefix);
         at != end() && at->name.starts_with(prefix) && !is_too_large(); ++at)
      add_entry(*at, name + '/' + at->name.substr(prefix.size()));
  }

 private:
  using Iterator = std::vector<base::TreeEntry>::const_iterator;

  [[nodiscard]] Iterator end() const { return result_.tree.entries.end(); }
  [[nodiscard]] Iterator first_from(const std::string& name) const {
    return std::ranges::lower_bound(result_.tree.entries, name, {}, &base::TreeEntry::name);
  }

  void omit(const std::string& path, const char* reason) {
    passed_.omitted.insert(fmt::format("'{}' ({})", path, reason));
  }

  void add_entry(const base::TreeEntry& entry, const std::string& name) {
    ++visits_;
    if (entry.kind == base::TreeEntryKind::folder) {
      const auto next = first_from(entry.name + '/');
      if (next == end() || !next->name.starts_with(entry.name + '/'))
        omit(entry.name, "an empty directory");
    } else if (!is_compared_output(outputs_, entry.name)) {
      omit(entry.name, "it has 'compare: false'");
      if (!links_.empty()) omit(links_.front(), "it leads to a file with 'compare: false'");
    } else if (entry.kind == base::TreeEntryKind::file) {
      passed_.files.push_back({.name = name,
                               .path = result_.directory + '/' + entry.name,
                               .sha256 = entry.sha256,
                               .executable = entry.executable,
                               .from_job = true});
    } else if (follows_links_) {
      links_.push_back(entry.name);
      add(entry.name, name);
      links_.pop_back();
    }
  }

  const IntactResult& result_;
  const std::vector<core::JobOutput>& outputs_;
  bool follows_links_;
  PassedFiles& passed_;
  std::vector<std::string> links_;  ///< that have led to the current entry
  std::size_t visits_ = 0;
};

}  // namespace

core::Result<void> add_passed_files(const IntactResult& result,
                                    const std::vector<core::JobOutput>& outputs,
                                    const PassedPart& part, PassedFiles& passed) {
  ResultWalk walk(result, outputs, part.follows_links, passed);
  walk.add(part.path, part.name);
  if (!walk.is_too_large()) return {};
  return core::make_error(
      core::ErrorCode::limit_exceeded,
      fmt::format("the job takes more than {} files from earlier jobs", base::most_packed_files));
}

bool is_optional_output(const std::vector<core::JobOutput>& outputs, const std::string& path) {
  if (path.empty()) return std::ranges::any_of(outputs, &core::JobOutput::optional);
  const auto match = formats::job::output_for(outputs, path);
  return match && outputs[match->index].optional;
}

bool is_compared_output(const std::vector<core::JobOutput>& outputs, const std::string& file) {
  const auto match = formats::job::output_for(outputs, file);
  return !match || outputs[match->index].compare;
}

}  // namespace nexa::daemon
