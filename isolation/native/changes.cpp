#include "isolation/native/changes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "base/tree/file_digest.hpp"
#include "base/tree/tree_walk.hpp"
#include "formats/job/output_patterns.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/file_list.hpp"

namespace nexa::isolation::native {
namespace {

using core::Result;

// Small files are uploaded, so that nexad can say where two of them differ.
constexpr std::uint64_t small_file_bytes = std::uint64_t{4} << 20;
constexpr std::uint64_t most_small_bytes = std::uint64_t{16} << 20;
constexpr std::uint64_t most_small_files = 200;
/// The lines of a larger standard output are not sorted.
constexpr std::uint64_t largest_text_bytes = std::uint64_t{256} << 20;

/// One line of valid UTF-8 that differs for different texts.
std::string escaped(const std::string& text) {
  if (base::plain_line(text) == text && text.find('\\') == std::string::npos) return text;
  std::string line;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    line += byte < ' ' || byte > '~' || c == '\\' ? fmt::format("\\x{:02x}", byte) : std::string{c};
  }
  return line;
}

/// The replica's copy, with the entry `.` if the baseline has one.
Result<FileList> list_copy(const std::string& work, const FileList& baseline) {
  auto files = list_files(work);
  if (files && baseline.contains(".")) files->emplace(".", entry_at(work));
  return files;
}

class Summary {
 public:
  Summary(const ComparedChanges& rules, std::string directory)
      : rules_(rules), directory_(std::move(directory)) {}

  Result<void> add_stage(const Stage& stage, std::uint32_t replica, const Stage& first) {
    const auto before = read_list(stage.baseline(replica));
    if (!before) return before.error();
    const auto after = list_copy(stage.work(replica), *before);
    if (!after) return after.error();
    const FileList changes = changes_between(*before, *after);
    for (const auto& [name, entry] : *after) note_found(result_name(first, stage, name));
    for (const auto& [name, entry] : changes) {
      if (is_bookkeeping_of(first.directory(), stage.directory() + '/' + name, rules_.caches))
        continue;
      const std::string result = result_name(first, stage, name);
      changes_[{result.starts_with("@/"), result}] = {stage.work(replica) + '/' + name, entry};
    }
    if (auto done = write_list(stage.changes(replica), changes); !done) return done;
    // Copies are deleted fastest while they are young, and by all replicas at once.
    for (const auto& [name, entry] : *after) {
      const bool is_needed = entry.kind != FileKind::file || changes.contains(name);
      if (!is_needed) ::unlink((stage.work(replica) + '/' + name).c_str());
    }
    return {};
  }

  Result<void> add_changes() {
    for (const auto& [key, change] : changes_) {
      if (auto done = add(key.second, change.first, change.second); !done) return done;
    }
    return {};
  }

  Result<void> finish(const std::string& printed) {
    for (std::size_t i = 0; i < rules_.outputs.size(); ++i) {
      if (rules_.outputs[i].optional || rules_.outputs[i].path == "." || found_.contains(i))
        continue;
      return core::make_error(core::ErrorCode::not_found, rules_.outputs[i].path);
    }
    if (!has_result_) {
      if (auto done = add_printed(printed); !done) return done;
    }
    if (digests_.empty()) return {};
    const std::string file = directory_ + '/' + digests_name;
    if (auto made = base::make_folder_of(file); !made) return made;
    return base::write_file(file, digests_);
  }

 private:
  void note_found(const std::string& name) {
    for (std::size_t i = 0; i < rules_.outputs.size(); ++i) {
      const core::JobOutput& output = rules_.outputs[i];
      if (!output.optional && !found_.contains(i) &&
          formats::job::glob_matches(output.path, name)) {
        found_.insert(i);
      }
    }
  }

  bool is_uploaded(const std::string& name, const FileEntry& entry, const core::JobOutput& rule) {
    constexpr std::size_t longest_name = 1024;
    constexpr std::ptrdiff_t deepest = 32;
    const bool has_plain_name = base::name_problem(name).empty() && name.size() <= longest_name &&
                                std::count(name.begin(), name.end(), '/') < deepest;
    if (!has_plain_name) return false;
    if (rule.comparator != "exact" || rule.unpack || !rule.ignore_lines.empty() ||
        !rule.print.empty())
      return true;
    if (entry.bytes > std::min(small_file_bytes, bytes_left_) || files_left_ == 0) return false;
    bytes_left_ -= entry.bytes;
    --files_left_;
    return true;
  }

  Result<void> add(const std::string& name, const std::string& path, const FileEntry& entry) {
    const core::JobOutput* const rule = comparing_rule(rules_.outputs, name);
    if (rule == nullptr || entry.kind == FileKind::directory) return {};
    if (entry.kind == FileKind::file && entry.bytes != 0) {
      has_result_ = true;
      return add_content(name, path, entry, *rule);
    }
    std::error_code ignored;
    const std::string what =
        entry.kind == FileKind::link
            ? "link to " + escaped(std::filesystem::read_symlink(path, ignored))
        : entry.kind == FileKind::deleted ? "deleted"
                                          : "empty";
    digests_ += escaped(name) + ": " + what + '\n';
    return {};
  }

  Result<void> add_content(const std::string& name, const std::string& path, const FileEntry& entry,
                           const core::JobOutput& rule) {
    if (is_uploaded(name, entry, rule)) {
      const std::string copy = directory_ + '/' + name;
      if (auto made = base::make_folder_of(copy); !made) return made;
      return copy_entry(path, copy, entry);
    }
    const base::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    if (!file.is_open()) return base::system_error("read", path, errno);
    const auto state = base::state_of(file, path);
    const auto digest = state ? hasher_.hash(file, *state, path) : state.error();
    if (!digest) return digest.error();
    digests_ +=
        fmt::format("{}: {} bytes, sha256 {}\n", escaped(name), entry.bytes, core::to_hex(*digest));
    return {};
  }

  Result<void> add_printed(const std::string& path) {
    const core::JobOutput* const rule = comparing_rule(rules_.outputs, printed_name);
    if (rule == nullptr) return {};
    const FileEntry entry = entry_at(path);
    if (!rules_.sorts_printed || entry.bytes > largest_text_bytes) {
      return add_content(printed_name, path, entry, *rule);
    }
    const auto text = base::read_file(path, largest_text_bytes);
    if (!text) return text.error();
    const std::string sorted = path + ".sorted";
    if (auto done = base::write_file(sorted, sorted_lines(*text)); !done) return done;
    return add_content(printed_name, sorted, entry_at(sorted), *rule);
  }

  const ComparedChanges& rules_;
  std::string directory_;
  base::FileHasher hasher_;
  /// Paths and entries by name, those of the working directory first. The order does not depend on
  /// the order in which a replica has captured directories.
  std::map<std::pair<bool, std::string>, std::pair<std::string, FileEntry>> changes_;
  std::string digests_;
  std::set<std::size_t> found_;  ///< required outputs that exist
  std::uint64_t bytes_left_ = most_small_bytes;
  std::uint64_t files_left_ = most_small_files;
  bool has_result_ = false;
};

}  // namespace

Result<FileList> changes_of(const Stage& stage, std::uint32_t replica) {
  if (auto recorded = read_list(stage.changes(replica))) return recorded;
  const auto before = read_list(stage.baseline(replica));
  const auto after = before ? list_copy(stage.work(replica), *before) : before.error();
  if (!after) return after.error();
  return changes_between(*before, *after);
}

std::string result_name(const Stage& first, const Stage& stage, const std::string& name) {
  const std::string path = stage.directory() + '/' + name;
  const bool is_inside = path.starts_with(first.directory() + '/');
  return is_inside ? path.substr(first.directory().size() + 1) : '@' + path;
}

const core::JobOutput* comparing_rule(const std::vector<core::JobOutput>& outputs,
                                      const std::string& name) {
  const auto match = formats::job::output_for(outputs, name);
  return match && outputs[match->index].compare ? &outputs[match->index] : nullptr;
}

bool is_slurm_log(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  return name.starts_with("slurm-") && name.ends_with(".out");
}

std::string sorted_lines(const std::string& text) {
  std::vector<std::string_view> lines;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    lines.push_back(std::string_view(text).substr(begin, end - begin));
    begin = end + 1;
  }
  std::sort(lines.begin(), lines.end());
  std::string sorted;
  for (const std::string_view line : lines) sorted.append(line).push_back('\n');
  return sorted;
}

Result<void> summarize_changes(const std::vector<Stage>& stages, std::uint32_t replica,
                               const ComparedChanges& rules, const std::string& summary) {
  Summary made(rules, summary);
  for (const Stage& stage : stages) {
    auto done = made.add_stage(stage, replica, stages.front());
    if (done && &stage == &stages.back()) done = made.add_changes();
    if (done) continue;
    // `not_found` is reserved for outputs.
    return core::make_error(core::ErrorCode::io, done.error().message, done.error().hint);
  }
  return made.finish(stages.front().log(replica, "stdout"));
}

}  // namespace nexa::isolation::native
