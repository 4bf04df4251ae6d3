#include "isolation/native/file_pool.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "base/os/posix_file.hpp"

namespace nexa::isolation::native {
namespace {

/// Each user of a pool has a directory below `users`. Removing `users` succeeds only when it is
/// empty and locks out further ones, which needs no file locks.
std::string pool_membership(const std::string& pool, const Stage& stage) {
  return pool + "/users/" + stage.name();
}

}  // namespace

core::Result<void> join_pool(const Stage& stage, const std::string& name) {
  if (name.empty()) return base::make_folder(stage.pool());
  const std::string pool = Stage(stage.directory(), name).path();
  // The pool appears together with its first user.
  const std::string first = stage.path() + "/new-pool";
  if (auto made = base::make_folder(first); !made) return made;
  if (auto made = base::make_folders(pool_membership(first, stage)); !made) return made;
  const bool has_joined = ::rename(first.c_str(), pool.c_str()) == 0 ||
                          base::make_folder(pool_membership(pool, stage)).has_value();
  if (!has_joined) return base::make_folder(stage.pool());
  if (::symlink(("../" + name).c_str(), stage.pool().c_str()) == 0) return {};
  return base::system_error("create", stage.pool(), errno);
}

bool shares_pool(const Stage& stage) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(stage.pool() + "/users", error), end;
       !error && at != end; at.increment(error)) {
    if (at->path().filename() != stage.name()) return true;
  }
  return false;
}

void leave_pool(const Stage& stage) {
  std::error_code error;
  const std::filesystem::path link = std::filesystem::read_symlink(stage.pool(), error);
  if (error) return;
  const std::string pool = Stage(stage.directory(), link.filename()).path();
  ::rmdir(pool_membership(pool, stage).c_str());
  // The marker keeps a new pool from replacing an empty one before that is moved away.
  ::mkdir((pool + "/left").c_str(), S_IRWXU);
  if (::rmdir((pool + "/users").c_str()) != 0) return;
  const std::string retired = stage.path() + "/old-pool";
  if (::rename(pool.c_str(), retired.c_str()) == 0) remove_tree(retired);
}

std::string pooled_path(const Stage& stage, const FileEntry& entry, PoolUse use) {
  return fmt::format("{}/{}{:x}-{:x}-{:x}-{:x}", stage.pool(), static_cast<char>(use), entry.inode,
                     entry.bytes, entry.modified_ns, entry.changed_ns);
}

core::Result<void> add_to_pool(const Stage& stage, const std::string& from, const FileEntry& entry,
                               PoolUse use) {
  const std::string path = pooled_path(stage, entry, use);
  base::FileDescriptor lock;
  if (use == PoolUse::mounted) {  // only saves tasks that start together from copying it too
    lock.reset(::open((stage.pool() + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    ::flock(lock.get(), LOCK_EX);
  }
  if (entry_at(path).kind == FileKind::file) return {};
  const std::string partial = stage.path() + "/partial";
  ::unlink(partial.c_str());
  if (auto done = copy_entry(from, partial, entry); !done) return done;
  if (rename_to_new(partial, path) || errno == EEXIST) return {};
  return base::system_error("create", path, errno);
}

}  // namespace nexa::isolation::native
