#include "io/native/delivery.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "io/compare/output_comparer.hpp"
#include "io/native/file_list.hpp"
#include "io/os/posix_file.hpp"

namespace nexa::io::native {
namespace {

using core::Result;

bool has_same_content(const std::string& left, const std::string& right, FileKind kind) {
  std::error_code ignored;
  if (entry_at(right).kind != kind) return false;
  if (kind == FileKind::link) {
    return std::filesystem::read_symlink(left, ignored) ==
           std::filesystem::read_symlink(right, ignored);
  }
  return kind == FileKind::file && compare::have_same_bytes(left, right).value_or(false);
}

/// Renames without replacing, so that of two jobs that deliver one name at once, one notices.
bool rename_to_new(const std::string& from, const std::string& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  if (errno == EEXIST) return false;
  // NFS and Lustre lack that flag.
  if (::link(from.c_str(), to.c_str()) == 0) return ::unlink(from.c_str()) == 0;
  return errno != EEXIST && std::rename(from.c_str(), to.c_str()) == 0;
}

class Delivery {
 public:
  Delivery(const Stage& stage, std::uint32_t replica, FileList origin, std::string suffix)
      : stage_(stage),
        work_(stage.work(replica) + '/'),
        origin_(std::move(origin)),
        suffix_(std::move(suffix)) {}

  Result<std::vector<Conflict>> run(const FileList& changes) {
    for (const auto& [name, entry] : changes) {
      const FileEntry now = entry_at(work_ + name);
      if (entry.kind != FileKind::file || now.kind == FileKind::deleted) continue;
      if (now.looks_like(entry)) continue;
      return core::make_error(core::ErrorCode::corrupt,
                              "'" + work_ + name + "' was modified after it was verified");
    }
    for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
      clear(change->first, change->second);
    }
    for (const auto& [name, entry] : changes) {
      if (entry.kind == FileKind::deleted) continue;
      if (auto done = place(name, entry); !done) return done.error();
    }
    return conflicts_;
  }

 private:
  [[nodiscard]] std::string real(const std::string& name) const {
    for (const auto& [directory, renamed] : diverted_) {
      if (name.starts_with(directory + '/')) return renamed + name.substr(directory.size());
    }
    return stage_.directory() + '/' + name;
  }

  [[nodiscard]] bool is_untouched(const std::string& name) const {
    const auto before = origin_.find(name);
    return before != origin_.end() && entry_at(real(name)).looks_like(before->second);
  }

  /// Removes what the script deleted, or replaced by something of another kind.
  void clear(const std::string& name, const FileEntry& entry) {
    const auto before = origin_.find(name);
    if (before == origin_.end() || before->second.kind == entry.kind) return;
    if (before->second.kind == FileKind::directory) {
      ::rmdir(real(name).c_str());  // it stays if others have put files there
    } else if (is_untouched(name)) {
      ::unlink(real(name).c_str());
    } else if (entry.kind == FileKind::deleted && entry_at(real(name)).kind != FileKind::deleted) {
      conflicts_.push_back({real(name), {}});
    }
  }

  Result<void> place(const std::string& name, const FileEntry& entry) {
    const std::string from = work_ + name;
    const std::string to = real(name);
    if (auto made = make_folder_of(to); !made) return made;
    if (entry.kind == FileKind::directory) {
      ::chmod(from.c_str(), entry.mode | S_IRWXU);  // so that its files can be moved
      std::error_code ignored;
      if (copy_entry({}, to, entry) || std::filesystem::is_directory(to, ignored)) return {};
      diverted_.emplace(name, to + suffix_);
      conflicts_.push_back({to, to + suffix_});
      return make_folders(to + suffix_);
    }
    if (entry_at(from).kind == FileKind::deleted) return {};  // by an earlier call
    if (is_untouched(name) ? std::rename(from.c_str(), to.c_str()) == 0 : rename_to_new(from, to)) {
      return {};
    }
    if (errno != EEXIST) return system_error("write", to, errno);
    if (has_same_content(from, to, entry.kind)) return {};
    conflicts_.push_back({to, to + suffix_});
    if (std::rename(from.c_str(), (to + suffix_).c_str()) == 0) return {};
    return system_error("write", to + suffix_, errno);
  }

  const Stage& stage_;
  std::string work_;
  FileList origin_;
  std::string suffix_;
  std::map<std::string, std::string> diverted_;  ///< new directories whose name was taken
  std::vector<Conflict> conflicts_;
};

}  // namespace

Result<std::vector<Conflict>> deliver_changes(const Stage& stage, std::uint32_t replica,
                                              const std::string& suffix) {
  auto origin = read_list(stage.origin());
  if (!origin) return origin.error();
  const auto changes = read_list(stage.changes(replica));
  if (!changes) return changes.error();
  return Delivery(stage, replica, std::move(*origin), suffix).run(*changes);
}

Result<std::uint64_t> keep_changes(const Stage& stage, std::uint32_t replica,
                                   const std::string& to) {
  const auto before = read_list(stage.baseline(replica));
  if (!before) return std::uint64_t{0};  // the script never started
  const auto after = list_files(stage.work(replica));
  if (!after) return after.error();
  std::uint64_t count = 0;
  for (const auto& [name, entry] : changes_between(*before, *after)) {
    const std::string from = stage.work(replica) + '/' + name;
    if (entry.kind == FileKind::directory) ::chmod(from.c_str(), entry.mode | S_IRWXU);
    if (entry.kind == FileKind::deleted || entry.kind == FileKind::directory) continue;
    const std::string path = to + '/' + name;
    if (auto made = make_folder_of(path); !made) return made.error();
    if (std::rename(from.c_str(), path.c_str()) != 0) return system_error("write", path, errno);
    ++count;
  }
  return count;
}

}  // namespace nexa::io::native
