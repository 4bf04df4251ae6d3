#include "isolation/native/delivery.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>

#include "base/os/posix_file.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/file_pool.hpp"
#include "isolation/native/file_transfer.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"

namespace nexa::isolation::native {
namespace {

using core::Result;

class Delivery {
 public:
  Delivery(const Stage& stage, std::uint32_t replica, FileList origin, const DeliveryRules& rules)
      : stage_(stage),
        work_(stage.work(replica) + '/'),
        origin_(std::move(origin)),
        baseline_(read_list(stage.baseline(replica)).value_or(FileList())),
        rules_(rules) {}

  /// All but the deletions that no new file needs.
  Result<void> place_all(const FileList& changes) {
    deliver_rights_of_directories();
    for (const auto& [name, entry] : changes | std::views::reverse) {
      if (!makes_room(changes, name)) continue;
      if (auto done = clear(name, entry); !done) return done;
    }
    // In the order of writing, since workflow engines wait for a marker that is written last.
    std::multimap<std::int64_t, const FileList::value_type*> files;
    for (const auto& change : changes) {
      const auto& [name, entry] = change;
      if (entry.kind == FileKind::directory) {
        if (auto done = place_directory(name, entry); !done) return done.error();
      } else if (entry.kind != FileKind::deleted) {
        files.emplace(entry.changed_ns + (name.starts_with('.') ? 1 : 0), &change);
      }
    }
    for (const auto& [time, change] : files) {
      if (auto done = place(change->first, change->second); !done) return done.error();
    }
    return {};
  }

  Result<Delivered> finish(const FileList& changes) {
    for (const auto& [name, entry] : changes | std::views::reverse) {
      if (makes_room(changes, name)) continue;
      if (auto done = clear(name, entry); !done) return done.error();
    }
    finish_directories(changes);
    std::sort(delivered_.replaced.begin(), delivered_.replaced.end());
    std::sort(delivered_.deleted.begin(), delivered_.deleted.end());
    return delivered_;
  }

 private:
  /// Whether something new takes the place of the path, or of a directory above it.
  static bool makes_room(const FileList& changes, const std::string& name) {
    if (changes.at(name).kind != FileKind::deleted) return true;
    for (std::size_t slash = 0; (slash = name.find('/', slash + 1)) != std::string::npos;) {
      const auto above = changes.find(name.substr(0, slash));
      if (above != changes.end() && above->second.kind != FileKind::deleted &&
          above->second.kind != FileKind::directory)
        return true;
    }
    return false;
  }

  [[nodiscard]] std::string real(const std::string& name) const {
    for (const auto& [directory, renamed] : diverted_) {
      if ((name + '/').starts_with(directory + '/')) return renamed + name.substr(directory.size());
    }
    return stage_.directory() + '/' + name;
  }

  [[nodiscard]] bool is_untouched(const std::string& name) const {
    const auto before = origin_.find(name);
    return before != origin_.end() && entry_at(real(name)).looks_like(before->second);
  }

  [[nodiscard]] bool is_result(const std::string& name) const {
    return !is_bookkeeping_of(rules_.working_directory, stage_.directory() + '/' + name,
                              rules_.caches);
  }

  /// `chgrp` and `setfacl` change the ctime alone, so the list of changes may lack them.
  void deliver_rights_of_directories() const {
    for (const auto& [name, before] : baseline_) {
      if (before.kind != FileKind::directory || is_placeholder(before)) continue;
      const FileEntry now = entry_at(work_ + name);
      if (now.kind == before.kind && now.changed_ns != before.changed_ns &&
          entry_at(real(name)).kind == before.kind &&
          (now.mode != before.mode || now.changed_ns != now.modified_ns)) {
        // The mode follows at the end, since it may forbid writing.
        const std::uint32_t of_owner = entry_at(real(name)).mode & S_IRWXU;
        copy_access_rights(work_ + name, real(name));
        ::chmod(real(name).c_str(), entry_at(real(name)).mode | of_owner);
      }
    }
  }

  /// Sets their times, and the modes that the script has chosen.
  void finish_directories(const FileList& changes) const {
    for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
      auto [name, entry] = *change;
      if (entry.kind != FileKind::directory) continue;
      if (is_only_touched(baseline_, name, entry)) entry.mode = entry_at(real(name)).mode;
      copy_attributes(entry, real(name));
    }
  }

  /// Keeps the present content of a file.
  Result<void> back_up(const std::string& name, std::vector<std::string>& list,
                       bool may_link = true) {
    // The suffix keeps it from matching the patterns by which later jobs find their inputs.
    const bool has_room = std::filesystem::path(name).filename().native().size() < NAME_MAX;
    const std::string backup = stage_.backup() + '/' + name + (has_room ? "~" : "");
    const FileEntry entry = entry_at(real(name));
    if (!is_result(name) || entry.kind == FileKind::other) return {};
    list.push_back(name);
    if (auto made = base::make_folder(stage_.backup()); !made) return made;
    if (auto made = base::make_folder_of(backup); !made) return made;
    ::unlink(backup.c_str());
    if (may_link && ::link(real(name).c_str(), backup.c_str()) == 0) return {};
    return copy_entry(real(name), backup, entry);
  }

  /// Removes what the script deleted, or replaced by something of another kind.
  Result<void> clear(const std::string& name, const FileEntry& entry) {
    const auto before = origin_.find(name);
    if (before == origin_.end() || before->second.kind == entry.kind) return {};
    const bool is_deleted = entry.kind == FileKind::deleted;
    if (before->second.kind == FileKind::directory) {
      remove_stage_in(real(name));
      ::rmdir(real(name).c_str());  // it stays if others have put files there
    } else if (is_untouched(name)) {
      auto kept = back_up(name, is_deleted ? delivered_.deleted : delivered_.replaced);
      if (!kept) return kept;
      if (::unlink(real(name).c_str()) != 0) return base::system_error("delete", real(name), errno);
    } else if (is_deleted && is_result(name) && entry_at(real(name)).kind != FileKind::deleted) {
      delivered_.conflicts.push_back({real(name), {}});
    }
    return {};
  }

  /// A replica may have captured a directory before it captured the parent and deleted it.
  void remove_stage_in(const std::string& directory) const {
    const std::filesystem::path unused = Stage(directory, stage_.name()).path();
    remove_tree(unused);
    ::rmdir(unused.parent_path().c_str());
  }

  Result<void> place_directory(const std::string& name, const FileEntry& entry) {
    const std::string to = real(name);
    if (auto made = base::make_folder_of(to); !made) return made;
    ::chmod((work_ + name).c_str(), entry.mode | S_IRWXU);  // so that its files can be moved
    std::error_code ignored;
    if (copy_entry({}, to, entry)) copy_access_rights(work_ + name, to);
    if (std::filesystem::is_directory(to, ignored)) return {};
    diverted_.emplace(name, to + rules_.suffix);
    delivered_.conflicts.push_back({to, to + rules_.suffix});
    return base::make_folders(to + rules_.suffix);
  }

  Result<void> place(const std::string& name, const FileEntry& entry) {
    const std::string from = work_ + name;
    const std::string to = real(name);
    if (entry_at(from).kind == FileKind::deleted) return {};  // by an earlier call
    if (auto made = base::make_folder_of(to); !made) return made;
    auto moved = move_file(from, to, IfPresent::fail);
    if (moved || moved.error().code != core::ErrorCode::conflict) return moved;
    if (is_append(name, entry)) return move_tail(from, rules_.appends.at(to), to);
    if (has_same_content(from, to)) {
      // Two tasks that each take the first item off a list leave the same list, and one item
      // undone.
      if (origin_.contains(name) && !is_untouched(name) && is_new_content(name)) {
        delivered_.conflicts.push_back({to, to});
      }
      if (entry.kind == FileKind::file) copy_access_rights(from, to);
      copy_attributes(entry, to);
      return {};
    }
    if (is_untouched(name)) {
      const bool is_in_place = must_keep_owner(name, entry);
      if (auto kept = back_up(name, delivered_.replaced, !is_in_place); !kept) return kept;
      if (!is_in_place) return move_file(from, to, IfPresent::replace);
      if (::truncate(to.c_str(), 0) != 0) return base::system_error("write", to, errno);
      return move_tail(from, 0, to);
    }
    if (!is_new_content(name)) return {};
    delivered_.conflicts.push_back({to, to + rules_.suffix});
    return move_file(from, to + rules_.suffix, IfPresent::replace);
  }

  /// Whether the script has written into another user's file. A rename would take it from that
  /// user.
  [[nodiscard]] bool must_keep_owner(const std::string& name, const FileEntry& entry) const {
    const auto copy = baseline_.find(name);
    struct stat status {};
    return copy != baseline_.end() && copy->second.inode == entry.inode &&
           entry.kind == FileKind::file && ::lstat(real(name).c_str(), &status) == 0 &&
           S_ISREG(status.st_mode) && status.st_uid != ::geteuid() && status.st_nlink == 1 &&
           (status.st_mode & ALLPERMS) == entry.mode &&
           ::access(real(name).c_str(), R_OK | W_OK) == 0;
  }

  /// After `cp -r . $SCRATCH` and back, a job has rewritten files without changing them.
  [[nodiscard]] bool is_new_content(const std::string& name) const {
    const auto before = origin_.find(name);
    if (before == origin_.end()) return is_result(name);
    const std::string pooled = pooled_path(stage_, before->second, PoolUse::mounted);
    return is_result(name) && !has_same_content(work_ + name, pooled) &&
           !has_same_content(work_ + name, stage_.snapshot() + '/' + name);
  }

  /// Whether the script has only appended to what the file still begins with.
  [[nodiscard]] bool is_append(const std::string& name, const FileEntry& entry) const {
    const auto start = rules_.appends.find(real(name));
    if (start == rules_.appends.end() || entry.kind != FileKind::file) return false;
    const auto before = origin_.find(name);
    if (before != origin_.end() && start->second < before->second.bytes) return false;
    return entry_at(real(name)).mode == entry.mode &&
           has_same_start(work_ + name, real(name), start->second);
  }

  const Stage& stage_;
  std::string work_;
  FileList origin_;
  FileList baseline_;
  const DeliveryRules& rules_;
  std::map<std::string, std::string> diverted_;  ///< new directories whose name was taken
  Delivered delivered_;
};

}  // namespace

DeliveryRules delivery_rules(const Stage& stage, std::uint32_t replica, std::string suffix) {
  DeliveryRules rules{.suffix = std::move(suffix),
                      .caches = read_records(stage.caches(replica)),
                      .working_directory = stage.directory()};
  std::set<std::string> rewritten;
  for (const std::string& record : read_records(stage.appends(replica))) {
    const std::string path = record.substr(record.find(' ') + 1);
    if (record.starts_with('-')) rewritten.insert(path);
    const std::uint64_t size = std::strtoull(record.c_str(), nullptr, 10);
    std::uint64_t& first = rules.appends.try_emplace(path, size).first->second;
    first = std::min(first, size);
  }
  for (const std::string& path : rewritten) rules.appends.erase(path);
  return rules;
}

Result<void> check_unmodified(const Stage& stage, std::uint32_t replica, const FileList& changes) {
  for (const auto& [name, entry] : changes) {
    if (entry.kind != FileKind::file) continue;
    const std::string path = stage.work(replica) + '/' + name;
    const FileEntry now = entry_at(path);
    if (now.kind == FileKind::deleted || now.looks_like(entry)) continue;
    return core::make_error(core::ErrorCode::corrupt,
                            "'" + path + "' was modified after it was verified");
  }
  return {};
}

std::vector<base::FileDescriptor> lock_for_delivery(const std::vector<Stage>& stages) {
  // All jobs lock in the order of inodes, and two paths of one directory get one lock.
  std::map<std::pair<ino_t, dev_t>, base::FileDescriptor> directories;
  for (const Stage& stage : stages) {
    base::FileDescriptor directory(::open((stage.path() + "/..").c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status {};
    if (::fstat(directory.get(), &status) != 0) continue;
    directories.emplace(std::pair(status.st_ino, status.st_dev), std::move(directory));
  }
  std::vector<base::FileDescriptor> locks;
  for (auto& [identity, directory] : directories) {
    ::flock(directory.get(), LOCK_EX);
    locks.push_back(std::move(directory));
  }
  return locks;
}

Result<std::vector<Delivered>> deliver_changes(std::span<const Stage> stages, std::uint32_t replica,
                                               std::span<const FileList> changes,
                                               const DeliveryRules& rules) {
  std::vector<Delivery> deliveries;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    auto origin = read_list(stages[i].origin());
    if (!origin) return origin.error();
    if (auto checked = check_unmodified(stages[i], replica, changes[i]); !checked)
      return checked.error();
    deliveries.emplace_back(stages[i], replica, std::move(*origin), rules);
  }
  // The working directory comes last, since workflow engines look there for the job's end.
  for (std::size_t i = stages.size(); i-- > 0;) {
    if (auto placed = deliveries[i].place_all(changes[i]); !placed) return placed.error();
  }
  std::vector<Delivered> delivered(stages.size());
  for (std::size_t i = stages.size(); i-- > 0;) {
    auto finished = deliveries[i].finish(changes[i]);
    if (!finished) return finished.error();
    delivered[i] = std::move(*finished);
  }
  return delivered;
}

Result<std::uint64_t> keep_changes(const Stage& stage, std::uint32_t replica, const std::string& to,
                                   bool copies) {
  const bool has_started = entry_at(stage.baseline(replica)).kind == FileKind::file;
  const auto changes = has_started ? changes_of(stage, replica) : FileList();
  if (!changes) return changes.error();
  std::uint64_t count = 0;
  for (const auto& [name, entry] : *changes) {
    const std::string from = stage.work(replica) + '/' + name;
    if (entry.kind == FileKind::directory) ::chmod(from.c_str(), entry.mode | S_IRWXU);
    const FileKind kind = entry_at(from).kind;
    if (kind != FileKind::file && kind != FileKind::link) continue;
    const std::string path = to + '/' + name;
    if (auto made = base::make_folder_of(path); !made) return made.error();
    if (count == 0) ::chmod(to.c_str(), S_IRWXU);  // the files may come from private directories
    const auto kept =
        copies ? copy_entry(from, path, entry) : move_file(from, path, IfPresent::replace);
    if (!kept) return kept.error();
    ++count;
  }
  return count;
}

void remove_old_backups(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(fs::path(directory) / stages_name, error)) {
    if (!entry.path().filename().native().starts_with(backup_prefix)) continue;
    const auto written = entry.last_write_time(error);
    if (!error && written + backup_time < fs::file_time_type::clock::now())
      remove_tree(entry.path());
  }
}

}  // namespace nexa::isolation::native
