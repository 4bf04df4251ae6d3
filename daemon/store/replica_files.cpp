#include "daemon/store/replica_files.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/storage.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/store/checked_file.hpp"
#include "protocol/replica_task.hpp"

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
                           const std::shared_ptr<FileReaders>& readers,
                           std::shared_ptr<DamageLog> damage)
    : key_(key),
      damage_(std::move(damage)),
      directory_(state.replica(key.job, key.replica, key.attempt)),
      pack_(state.pack(key.job)),
      scratch_(state.scratch()) {
  if (!readers) return;
  readers->add(key.job);
  reading_ = at_last_copy([readers, job = key.job] { readers->remove(job); });
}

ReplicaFiles::ReplicaFiles(const StateFolder& state, const JobRecord& job,
                           const ReplicaRecord& replica,
                           const std::shared_ptr<FileReaders>& readers,
                           std::shared_ptr<DamageLog> damage)
    : ReplicaFiles(state, {job.id, replica.replica, replica.attempt}, readers, std::move(damage)) {
  if (job.purged && job.purged->outputs && job.purged->logs) return;
  if (replica.commitment) {
    last_record_ = "commit.json";
    commitment_ = core::to_hex(*replica.commitment);
  } else if (replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error &&
             protocol::is_failure_of_job(replica.lost->how)) {
    last_record_ = "failed.json";
  }
}

bool ReplicaFiles::is_packed() const {
  return ::access(directory_.c_str(), F_OK) != 0 && ::access(pack_.c_str(), F_OK) == 0;
}

core::Error ReplicaFiles::damaged(const std::string& what) const {
  if (damage_) damage_->suspect_in_use({StoredPart::job, key_.job});
  return core::make_error(
      core::ErrorCode::corrupt,
      fmt::format("the stored copy of {} of replica {} of job {} is damaged or missing", what,
                  key_.replica.value, key_.job.value),
      "use another replica, or ask the administrator to restore it from a backup");
}

Result<std::vector<PackedFile>> ReplicaFiles::packed_files() const {
  const auto pack = JobPack::read(pack_);
  if (!pack && pack.error().code != core::ErrorCode::corrupt) return pack.error();
  const PackedReplica* const replica = pack ? pack->find(name_of_directory(directory_)) : nullptr;
  if (replica == nullptr && pack && pack->lost == 0) return std::vector<PackedFile>();
  if (replica == nullptr) return damaged("the files");
  auto files = replica->unpack();
  if (!files) return damaged("the files");
  return files;
}

Result<base::FileDescriptor> ReplicaFiles::open_unverified(const std::string& name) const {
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

Result<ReplicaSeal> ReplicaFiles::seal() const {
  const auto text = read(seal_file, 4096);
  if (!text) return text.error();
  if (!*text) {
    if (last_record_.empty()) return ReplicaSeal();
    const auto record = open_unverified(last_record_);
    if (record && !record->is_open()) return damaged("the files");
    return ReplicaSeal();
  }
  const auto bytes = parse_checked_text(**text, seal_file);
  auto parsed = bytes ? parse_seal(*bytes, seal_file) : bytes.error();
  if (!parsed) return damaged("the checksums");
  if (commitment_.empty()) return parsed;
  // Those of another replica match their own checksums too.
  const auto record = open_unverified(last_record_);
  if (!record) return record.error();
  std::array<char, 4096> start{};
  if (::pread(record->get(), start.data(), start.size() - 1, 0) < 0 ||
      !std::string_view(start.data()).contains(commitment_))
    return damaged("the files");
  return parsed;
}

Result<base::FileDescriptor> ReplicaFiles::open(const std::string& name) const {
  auto file = open_unverified(name);
  if (!file || !std::ranges::contains(sealed_files, std::string_view(name))) return file;
  const auto digests = seal();
  if (!digests) return digests.error();
  const auto expected = digests->find(name);
  if (expected == digests->end() ||
      (file->is_open() && digest_of_open_file(*file).value_or({}) == expected->second))
    return file;
  return damaged('\'' + name + '\'');
}

Result<std::optional<std::string>> ReplicaFiles::read(const std::string& name,
                                                      std::size_t most) const {
  const auto file = open(name);
  if (!file) return file.error();
  std::optional<std::string> text;
  struct stat status {};
  if (!file->is_open() || ::fstat(file->get(), &status) != 0) return text;
  if (std::cmp_greater(status.st_size, most))
    return core::make_error(core::ErrorCode::limit_exceeded, '\'' + name + "' is too large");
  text.emplace(static_cast<std::size_t>(status.st_size), '\0');
  if (::pread(file->get(), text->data(), text->size(), 0) == status.st_size) return text;
  return base::system_error("read", name, errno);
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
  bool has_changed = pack->lost > 0;  // the unreadable bytes may hold what is purged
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
