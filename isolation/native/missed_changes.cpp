#include "isolation/native/missed_changes.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <map>
#include <optional>
#include <system_error>
#include <utility>

#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/delivery.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/file_transfer.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/view.hpp"

namespace nexa::isolation::native {
namespace {

/// The innermost stage whose directory holds the path; null if none does.
const Stage* stage_holding(const std::vector<Stage>& stages, const std::string& path) {
  const Stage* found = nullptr;
  for (const Stage& stage : stages) {
    const bool is_deeper = found == nullptr || is_within(stage.directory(), found->directory());
    if (is_deeper && path.starts_with(stage.directory() + '/')) found = &stage;
  }
  return found;
}

/// The beginnings of the lines of a file, from an offset on.
class LineStarts {
 public:
  LineStarts(const std::string& file, std::uint64_t offset) : text_(file), offset_(offset) {
    text_.seekg(static_cast<std::streamoff>(offset));
  }

  /// Skips empty lines. Nothing at the end of the file, or from the offset `end` on.
  std::optional<std::string> next(std::uint64_t end = std::numeric_limits<std::uint64_t>::max()) {
    constexpr std::size_t longest = 4096;
    std::string line;
    for (char c = 0; offset_ < end && text_.get(c);) {
      ++offset_;
      if (c == '\n' && !line.empty()) break;
      if (c != '\n' && line.size() < longest) line += c;
    }
    return line.empty() ? std::nullopt : std::optional(line);
  }

  bool contain(const std::string& wanted,
               std::uint64_t end = std::numeric_limits<std::uint64_t>::max()) {
    for (auto line = next(end); line; line = next(end)) {
      if (*line == wanted) return true;
    }
    return false;
  }

 private:
  std::ifstream text_;
  std::uint64_t offset_;
};

/// What one replica has seen of one directory.
class SeenFiles {
 public:
  SeenFiles(const Stage& stage, std::uint32_t replica, const DeliveryRules& rules)
      : directory_(stage.directory()),
        origin_(read_list(stage.origin()).value_or(FileList())),
        changes_(changes_of(stage, replica).value_or(FileList())),
        rules_(rules) {}

  [[nodiscard]] bool has_missed(const std::string& path) const {
    const std::string name = path.substr(directory_.size() + 1);
    const FileEntry now = entry_at(path);
    if (now.kind == FileKind::deleted || !is_of_a_script(name)) return false;
    const auto before = origin_.find(name);
    if (!rules_.appends.contains(path)) return before == origin_.end() && !changes_.contains(name);
    return before == origin_.end() || !now.looks_like(before->second);
  }

 private:
  [[nodiscard]] bool is_of_a_script(const std::string& name) const {
    const std::string leaf = std::filesystem::path(name).filename();
    return !leaf.starts_with(stages_name) && !leaf.starts_with(unverified_prefix) &&
           !is_slurm_log(leaf) &&
           !is_bookkeeping_of(rules_.working_directory, directory_ + '/' + name, rules_.caches);
  }

  std::string directory_;
  FileList origin_;
  FileList changes_;
  const DeliveryRules& rules_;
};

/// A record of `Stage::lookups` names a file, or with a final slash all entries of a directory.
std::vector<std::string> paths_of_lookup(const std::string& record) {
  if (!record.ends_with('/')) return {record};
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator at(record, error), end; !error && at != end;
       at.increment(error)) {
    paths.push_back(at->path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

}  // namespace

std::string file_with_repeated_line(const std::vector<Stage>& stages, std::uint32_t replica,
                                    const std::vector<core::JobOutput>& outputs) {
  const DeliveryRules rules = delivery_rules(stages.front(), replica, {});
  for (const auto& [path, start] : rules.appends) {
    const Stage* const stage = stage_holding(stages, path);
    if (stage == nullptr || entry_at(path).kind != FileKind::file) continue;
    const std::string name = path.substr(stage->directory().size() + 1);
    const std::string own = stage->work(replica) + '/' + name;
    if (comparing_rule(outputs, result_name(stages.front(), *stage, name)) == nullptr ||
        is_bookkeeping_of(rules.working_directory, path, rules.caches) ||
        entry_at(own).kind != FileKind::file) {
      continue;
    }
    const auto first = LineStarts(own, start).next();
    if (first && LineStarts(path, start).contain(*first) &&
        !LineStarts(own, 0).contain(*first, start)) {
      return path;
    }
  }
  return {};
}

std::string file_made_twice(const std::vector<Stage>& stages, std::uint32_t replica,
                            const std::vector<core::JobOutput>& outputs) {
  const std::vector<std::string> lookups = read_records(stages.front().lookups(replica));
  const DeliveryRules rules = delivery_rules(stages.front(), replica, {});
  std::string first;
  bool has_own_result = false;
  for (const Stage& stage : stages) {
    const FileList origin = read_list(stage.origin()).value_or(FileList());
    for (const auto& [name, entry] : changes_of(stage, replica).value_or(FileList())) {
      if (entry.kind != FileKind::file ||
          is_bookkeeping_of(rules.working_directory, stage.directory() + '/' + name,
                            rules.caches) ||
          comparing_rule(outputs, result_name(stages.front(), stage, name)) == nullptr) {
        continue;
      }
      std::string path = stage.directory() + '/' + name;
      const bool is_repeated =
          !origin.contains(name) && has_same_content(stage.work(replica) + '/' + name, path);
      if (is_repeated && std::count(lookups.begin(), lookups.end(), path) != 0) return path;
      has_own_result = has_own_result || !is_repeated;
      if (first.empty()) first = std::move(path);
    }
  }
  return has_own_result ? std::string() : first;
}

std::string directory_claimed_twice(const std::vector<Stage>& stages, std::uint32_t replica) {
  constexpr std::size_t most_digits = 4;  // a longer number is a job ID or a date
  for (const std::string& path : read_records(stages.front().lookups(replica))) {
    const Stage* const stage = stage_holding(stages, path);
    if (stage == nullptr || path.ends_with('/') || entry_at(path).kind != FileKind::directory) {
      continue;
    }
    const std::string name = path.substr(stage->directory().size() + 1);
    const std::string own = stage->work(replica) + '/' + name;
    if (entry_at(own).kind != FileKind::directory ||
        entry_at(stage->snapshot() + '/' + name).kind != FileKind::deleted) {
      continue;
    }
    const std::size_t digits = path.size() - 1 - path.find_last_not_of("0123456789");
    std::error_code ignored;
    if ((digits != 0 && digits <= most_digits) || std::filesystem::is_empty(own, ignored)) {
      return path;
    }
  }
  return {};
}

std::string file_not_seen(const std::vector<Stage>& stages, std::uint32_t replica,
                          const std::vector<std::string>& own_logs) {
  const DeliveryRules rules = delivery_rules(stages.front(), replica, {});
  std::map<const Stage*, SeenFiles> seen;
  for (const std::string& record : read_records(stages.front().lookups(replica))) {
    for (const std::string& path : paths_of_lookup(record)) {
      const Stage* const stage = stage_holding(stages, path);
      if (stage == nullptr || std::count(own_logs.begin(), own_logs.end(), path) != 0) continue;
      const SeenFiles& files = seen.try_emplace(stage, *stage, replica, rules).first->second;
      // A listing shows only names.
      const bool is_own = record.ends_with('/') && rules.appends.contains(path);
      if (!is_own && files.has_missed(path)) return path;
    }
  }
  return {};
}

}  // namespace nexa::isolation::native
