#include "daemon/store/replica_files.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/read_file.hpp"
#include "base/os/storage.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// A file of the daemon that nobody can have replaced by a link.
base::FileDescriptor open_below(const std::string& folder, const std::string& name) {
  base::FileDescriptor at(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  std::string_view rest = name;
  while (at.is_open() && !rest.empty()) {
    const std::size_t end = rest.find('/');
    const std::string part(rest.substr(0, end));
    const bool is_last = end == std::string_view::npos;
    const bool is_name = !part.empty() && part != "." && part != "..";
    const int flags = is_last ? O_RDONLY | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK
                              : O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    at.reset(is_name ? ::openat(at.get(), part.c_str(), flags) : -1);
    if (is_last) return at;
    rest.remove_prefix(end + 1);
  }
  return {};
}

/// Runs `action` when the last copy ends.
template <class Action>
std::shared_ptr<void> at_last_copy(Action action) {
  return {nullptr, [action = std::move(action)](void* /*nothing*/) { action(); }};
}

std::string name_of_directory(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

}  // namespace

bool FileReaders::contains(core::JobId job) const {
  const std::lock_guard lock(mutex_);
  return counts_.contains(job);
}

void FileReaders::add(core::JobId job) {
  const std::lock_guard lock(mutex_);
  ++counts_[job];
}

void FileReaders::remove(core::JobId job) {
  const std::lock_guard lock(mutex_);
  if (--counts_[job] == 0) counts_.erase(job);
}

ReplicaFiles::ReplicaFiles(const StateFolder& state, const core::ReplicaAttempt& key,
                           const std::shared_ptr<FileReaders>& readers)
    : directory_(state.replica(key.job, key.replica, key.attempt)),
      pack_(state.pack(key.job)),
      scratch_(state.scratch()) {
  if (!readers) return;
  readers->add(key.job);
  reading_ = at_last_copy([readers, job = key.job] { readers->remove(job); });
}

bool ReplicaFiles::is_packed() const {
  return ::access(directory_.c_str(), F_OK) != 0 && ::access(pack_.c_str(), F_OK) == 0;
}

Result<std::vector<PackedFile>> ReplicaFiles::packed_files() const {
  const auto pack = JobPack::read(pack_);
  if (!pack) return pack.error();
  const PackedReplica* const replica = pack->find(name_of_directory(directory_));
  return replica == nullptr ? std::vector<PackedFile>() : replica->unpack();
}

Result<base::FileDescriptor> ReplicaFiles::open(const std::string& name) const {
  if (!is_packed()) return open_below(directory_, name);
  const auto files = packed_files();
  if (!files) return files.error();
  const auto found = std::ranges::find(*files, name, &PackedFile::name);
  if (found == files->end() || found->kind != PackedFile::Kind::file) return base::FileDescriptor();
  // In memory, so that results can be fetched from a full disk.
  base::FileDescriptor file(::memfd_create("packed", MFD_CLOEXEC));
  if (file.is_open() && base::write_all(file.get(), found->bytes) &&
      ::fchmod(file.get(), found->mode) == 0 && ::lseek(file.get(), 0, SEEK_SET) == 0)
    return file;
  return base::system_error("unpack", name, errno);
}

std::optional<std::string> ReplicaFiles::read(const std::string& name, std::size_t most) const {
  if (!is_packed()) {
    auto text = base::read_file(directory_ + '/' + name, most);
    return text ? std::optional(std::move(*text)) : std::nullopt;
  }
  for (PackedFile& file : packed_files().value_or(std::vector<PackedFile>())) {
    if (file.name == name && file.bytes.size() <= most) return std::move(file.bytes);
  }
  return std::nullopt;
}

std::optional<PackedFile::Kind> ReplicaFiles::kind_of(const std::string& name) const {
  const auto held = directory();
  struct stat status {};
  if (!held || ::lstat((held->path + '/' + name).c_str(), &status) != 0) return std::nullopt;
  return S_ISDIR(status.st_mode)   ? PackedFile::Kind::directory
         : S_ISLNK(status.st_mode) ? PackedFile::Kind::link
                                   : PackedFile::Kind::file;
}

Result<HeldDirectory> ReplicaFiles::unpack(const std::string& scratch, bool is_durable) const {
  const auto files = packed_files();
  if (!files) return files.error();
  std::string parent = scratch + "/unpacked.XXXXXX";
  if (::mkdtemp(parent.data()) == nullptr)
    return base::system_error("create a directory in", scratch, errno);
  HeldDirectory held{parent + "/replica", at_last_copy([parent] {
                       std::error_code ignored;
                       std::filesystem::remove_all(parent, ignored);
                     }),
                     true};
  if (auto done = write_replica_directory(*files, held.path, is_durable); !done)
    return done.error();
  return held;
}

Result<HeldDirectory> ReplicaFiles::directory(const std::string& scratch) const {
  if (!is_packed()) return HeldDirectory{directory_, reading_};
  auto held = unpack(scratch.empty() ? scratch_ : scratch, false);
  if (held || !scratch.empty() || held.error().code == core::ErrorCode::corrupt) return held;
  // Results must be readable from a full disk.
  std::error_code ignored;
  auto elsewhere = unpack(std::filesystem::temp_directory_path(ignored), false);
  return elsewhere ? elsewhere : held;
}

Result<void> ReplicaFiles::restore() const {
  if (!is_packed()) return {};
  // Beside its place, since the directory of jobs may be a link to another disk.
  const std::string job = directory_.substr(0, directory_.rfind('/'));
  if (auto made = base::make_folder(job); !made) return made;
  const auto held = unpack(job, true);
  return held ? base::posix_storage().rename(held->path, directory_) : held.error();
}

Result<void> pack_job(const StateFolder& state, core::JobId job, core::Time decided) {
  auto pack = JobPack::read(state.pack(job));
  if (!pack && pack.error().code != core::ErrorCode::not_found) return pack.error();
  if (!pack) pack = JobPack{};
  pack->written = decided;
  std::error_code error;
  for (std::filesystem::directory_iterator at(state.job(job), error), end; !error && at != end;
       at.increment(error)) {
    const std::string name = name_of_directory(at->path());
    if (name.starts_with("unpacked.")) continue;  // left by a crash
    if (at->symlink_status(error).type() != std::filesystem::file_type::directory)
      return core::make_error(core::ErrorCode::limit_exceeded, name + " is no directory");
    auto files = read_replica_directory(at->path());
    if (!files) return files.error();
    // Only the executor and the examiner read these, and nexad writes them before each start.
    std::erase_if(*files, [](const PackedFile& file) {
      return file.name == "task.json" || file.name == "examination.json";
    });
    std::erase_if(pack->replicas, [&](const PackedReplica& one) { return one.name == name; });
    pack->replicas.push_back(PackedReplica::of(name, *files));
  }
  if (error) return base::system_error("list", state.job(job), error.value());
  return pack->write(state.pack(job));
}

Result<void> purge_pack(const StateFolder& state, core::JobId job, bool outputs, bool logs) {
  auto pack = JobPack::read(state.pack(job));
  if (!pack) return pack.error().code == core::ErrorCode::not_found ? Result<void>() : pack.error();
  bool has_changed = false;
  for (PackedReplica& replica : pack->replicas) {
    auto files = replica.unpack();
    if (!files) return files.error();
    const auto goes = [&](const PackedFile& file) {
      return (outputs && is_output_file(file.name)) || (logs && is_log_file(file.name));
    };
    if (std::erase_if(*files, goes) == 0) continue;
    replica = PackedReplica::of(replica.name, *files);
    has_changed = true;
  }
  return has_changed ? pack->write(state.pack(job)) : Result<void>();
}

}  // namespace nexa::daemon
