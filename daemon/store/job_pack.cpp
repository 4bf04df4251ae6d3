#include "daemon/store/job_pack.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

#include "base/os/compression.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/storage.hpp"
#include "core/storage/stored_fields.hpp"
#include "daemon/log/format_header.hpp"
#include "daemon/store/checked_file.hpp"

namespace nexa::daemon {

/// The content of a frame. A pack without replicas has one frame, whose replica has no name.
struct PackFrame {
  core::Time written{};
  std::uint32_t count = 0;  ///< of the pack's replicas, including lost ones
  PackedReplica replica;
};

struct PackOfVersion1 {
  core::Time written{};
  std::vector<PackedReplica> replicas;
};

}  // namespace nexa::daemon

namespace nexa::core {

NEXA_STORED(daemon::PackedFile, name, kind, mode, bytes);
NEXA_STORED(daemon::PackedReplica, name, output_bytes, log_bytes, files);
NEXA_STORED(daemon::PackFrame, written, count, replica);
NEXA_STORED(daemon::PackOfVersion1, written, replicas);

}  // namespace nexa::core

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::string_view pack_format = "nexa.job-pack";
constexpr unsigned pack_version = 2;
constexpr std::uint32_t permission_bits = 0777;

bool is_plain_name(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\0", 2)) == std::string_view::npos;
}

Result<PackedFile> read_packed_file(const std::string& directory, std::string name,
                                    std::size_t most_bytes) {
  const std::string path = directory + '/' + name;
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return base::system_error("read", path, errno);
  PackedFile file{std::move(name), PackedFile::Kind::file, status.st_mode & permission_bits, {}};
  if (S_ISDIR(status.st_mode)) {
    file.kind = PackedFile::Kind::directory;
  } else if (S_ISLNK(status.st_mode)) {
    std::error_code error;
    file.kind = PackedFile::Kind::link;
    file.bytes = std::filesystem::read_symlink(path, error);
    if (error) return base::system_error("read", path, error.value());
  } else if (S_ISREG(status.st_mode) && std::cmp_less_equal(status.st_size, most_bytes)) {
    auto bytes = base::read_all(base::posix_storage(), path, most_bytes);
    if (!bytes) return bytes.error();
    file.bytes = std::move(*bytes);
  } else {
    return core::make_error(core::ErrorCode::limit_exceeded, path + " cannot be packed");
  }
  return file;
}

bool create_packed_file(const PackedFile& file, const std::string& path, bool is_durable) {
  if (file.kind == PackedFile::Kind::link) return ::symlink(file.bytes.c_str(), path.c_str()) == 0;
  // nexad must be able to fill and delete it.
  if (file.kind == PackedFile::Kind::directory)
    return ::mkdir(path.c_str(), (file.mode & permission_bits) | S_IRWXU) == 0;
  const base::FileDescriptor made(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
  return made.is_open() && base::write_all(made.get(), file.bytes) &&
         ::fchmod(made.get(), file.mode & permission_bits) == 0 &&
         (!is_durable || ::fsync(made.get()) == 0);
}

/// Nothing if no frame can be read.
std::optional<JobPack> read_pack_frames(std::string_view bytes) {
  std::optional<JobPack> pack;
  std::uint32_t count = 0;
  for (std::string_view frame; !(frame = base::find_frame(bytes)).empty();) {
    const auto content = base::decompress(frame, 4 * most_pack_bytes);
    PackFrame read;
    const bool is_sound = content && core::Serializer::read(*content, read);
    // Damage may have changed the length of a frame.
    bytes.remove_prefix(static_cast<std::size_t>(frame.data() - bytes.data()) +
                        (is_sound ? frame.size() : 1));
    if (!is_sound) continue;
    if (!pack) pack = JobPack{.written = read.written, .replicas = {}};
    count = read.count;
    if (is_plain_name(read.replica.name)) pack->replicas.push_back(std::move(read.replica));
  }
  if (pack && count > pack->replicas.size())
    pack->lost = count - static_cast<std::uint32_t>(pack->replicas.size());
  return pack;
}

}  // namespace

bool is_output_file(std::string_view name) {
  return name == "outputs" || name.starts_with("outputs/");
}

bool is_log_file(std::string_view name) {
  return name == "stdout" || name == "stderr" || name == "log.json";
}

PackedReplica PackedReplica::of(std::string name, const std::vector<PackedFile>& files) {
  PackedReplica replica{.name = std::move(name),
                        .files = base::compress(core::Serializer::write(files))};
  for (const PackedFile& file : files) {
    if (is_output_file(file.name)) replica.output_bytes += file.bytes.size();
    if (is_log_file(file.name)) replica.log_bytes += file.bytes.size();
  }
  return replica;
}

Result<std::vector<PackedFile>> PackedReplica::unpack() const {
  const auto bytes = base::decompress(files, 4 * most_pack_bytes);
  std::vector<PackedFile> list;
  const auto done = bytes ? core::Serializer::read(*bytes, list) : bytes.error();
  if (!done) return core::make_error(core::ErrorCode::corrupt, done.error().message);
  std::set<std::string_view> directories;
  for (const PackedFile& file : list) {
    const std::string_view path = file.name;
    const std::size_t slash = path.rfind('/');
    if (file.kind > PackedFile::Kind::link || !is_plain_name(path.substr(slash + 1)) ||
        (slash != std::string_view::npos && !directories.contains(path.substr(0, slash))))
      return core::make_error(core::ErrorCode::corrupt, "a packed file has an invalid name");
    if (file.kind == PackedFile::Kind::directory) directories.insert(path);
  }
  return list;
}

Result<JobPack> JobPack::parse(std::string_view bytes, const std::string& path) {
  const std::string_view header = bytes.substr(0, std::min<std::size_t>(bytes.find('\n'), 4096));
  const auto version = read_format_header(header, pack_format, pack_version, path);
  if (!version && version.error().code != core::ErrorCode::corrupt) return version.error();
  if (!version || *version > 1) {
    auto found = read_pack_frames(bytes);
    if (!found) return damage_in(path, "the packed files are damaged");
    found->has_damaged_header = !version;
    return std::move(*found);
  }
  PackOfVersion1 pack;
  auto done = core::Serializer::read(bytes.substr(std::min(header.size() + 1, bytes.size())), pack);
  if (done && !std::ranges::all_of(pack.replicas, is_plain_name, &PackedReplica::name))
    done = core::make_error(core::ErrorCode::corrupt, "a packed replica has an invalid name");
  if (done) {
    return JobPack{
        .written = pack.written, .replicas = std::move(pack.replicas), .is_of_version_1 = true};
  }
  return core::make_error(core::ErrorCode::corrupt, done.error().message, {},
                          {.file = path, .line = 0, .column = 0});
}

Result<JobPack> JobPack::read(const std::string& path) {
  const auto bytes = base::read_all(base::posix_storage(), path, 1024 * most_pack_bytes);
  if (!bytes) return bytes.error();
  return parse(*bytes, path);
}

Result<void> JobPack::write(const std::string& path) const {
  const std::string shard = path.substr(0, path.rfind('/'));
  if (::access(shard.c_str(), F_OK) != 0) {
    auto made = base::make_folder(shard);
    if (made) made = base::posix_storage().sync_folder_of(shard);
    if (!made) return made;
  }
  std::string bytes = format_header(pack_format, pack_version);
  const std::uint32_t count = lost + static_cast<std::uint32_t>(replicas.size());
  for (const PackedReplica& replica : replicas.empty() ? std::vector<PackedReplica>(1) : replicas)
    bytes += base::compress(core::Serializer::write(PackFrame{written, count, replica}));
  return base::replace_file(base::posix_storage(), path, bytes);
}

const PackedReplica* JobPack::find(std::string_view name) const {
  const auto found = std::ranges::find(replicas, name, &PackedReplica::name);
  return found == replicas.end() ? nullptr : &*found;
}

Result<std::vector<PackedFile>> read_replica_directory(const std::string& directory) {
  std::vector<PackedFile> files;
  std::size_t room = most_pack_bytes;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    if (files.size() == most_pack_entries)
      return core::make_error(core::ErrorCode::limit_exceeded, directory + " has too many files");
    auto file = read_packed_file(directory, at->path().string().substr(directory.size() + 1), room);
    if (!file) return file.error();
    room -= std::min(room, file->bytes.size());
    files.push_back(std::move(*file));
  }
  if (error) return base::system_error("list", directory, error.value());
  return files;
}

Result<void> write_replica_directory(const std::vector<PackedFile>& files,
                                     const std::string& directory, bool is_durable) {
  if (::mkdir(directory.c_str(), S_IRWXU) != 0)
    return base::system_error("create", directory, errno);
  for (const PackedFile& file : files) {
    const std::string path = directory + '/' + file.name;
    if (!create_packed_file(file, path, is_durable))
      return base::system_error("create", path, errno);
    if (auto done = is_durable ? base::posix_storage().sync_folder_of(path) : Result<void>(); !done)
      return done;
  }
  return {};
}

}  // namespace nexa::daemon
