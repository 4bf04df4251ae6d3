#include "isolation/native/file_transfer.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "base/os/posix_file.hpp"
#include "isolation/native/file_list.hpp"

namespace nexa::isolation::native {
namespace {

constexpr std::uint64_t transfer_chunk_bytes = std::uint64_t{1} << 20;

/// 0 or errno.
int rename_error(const std::string& from, const std::string& to, IfPresent if_present) {
  const bool is_done = if_present == IfPresent::fail ? rename_to_new(from, to)
                                                     : std::rename(from.c_str(), to.c_str()) == 0;
  return is_done ? 0 : errno;
}

}  // namespace

core::Result<void> move_file(const std::string& from, const std::string& to, IfPresent if_present) {
  const bool is_taken = if_present == IfPresent::fail && entry_at(to).kind != FileKind::deleted;
  int error = is_taken ? EEXIST : rename_error(from, to, if_present);
  if (error == EXDEV) {  // also within one file system: at bind mounts and project quotas
    const FileEntry entry = entry_at(from);
    const std::string partial = std::filesystem::path(to).replace_filename(
        ".nexapod-partial-" + std::to_string(entry.inode));
    ::unlink(partial.c_str());
    auto copied = copy_entry(from, partial, entry);
    if (copied) error = rename_error(partial, to, if_present);
    ::unlink((error == 0 ? from : partial).c_str());
    if (!copied) return copied;
  }
  if (error == EEXIST) return core::make_error(core::ErrorCode::conflict, "'" + to + "' exists");
  return error == 0 ? core::Result<void>() : base::system_error("write", to, error);
}

core::Result<void> move_tail(const std::string& from, std::uint64_t offset, const std::string& to) {
  const base::FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  if (!source.is_open()) return base::system_error("read", from, errno);
  const base::FileDescriptor target(::open(to.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  if (!target.is_open()) return base::system_error("write", to, errno);
  ::flock(target.get(), LOCK_EX);
  ::lseek(source.get(), static_cast<off_t>(offset), SEEK_SET);
  std::string chunk(transfer_chunk_bytes, '\0');
  for (ssize_t got = 0; (got = ::read(source.get(), chunk.data(), chunk.size())) != 0;) {
    if (got < 0) return base::system_error("read", from, errno);
    if (!base::write_all(target.get(), {chunk.data(), static_cast<std::size_t>(got)})) {
      return base::system_error("write", to, errno);
    }
  }
  ::unlink(from.c_str());
  return {};
}

bool has_same_content(const std::string& left, const std::string& right) {
  const FileEntry one = entry_at(left);
  const FileEntry other = entry_at(right);
  if (one.kind != other.kind || one.bytes != other.bytes) return false;
  if (one.kind == FileKind::link) return link_target(left) == link_target(right);
  return has_same_start(left, right, one.bytes);
}

bool has_same_start(const std::string& left, const std::string& right, std::uint64_t bytes) {
  if (entry_at(left).kind != FileKind::file || entry_at(right).kind != FileKind::file) return false;
  std::ifstream first(left, std::ios::binary);
  std::ifstream second(right, std::ios::binary);
  for (std::string one, other; bytes > 0; bytes -= one.size()) {
    one.resize(std::min(bytes, transfer_chunk_bytes));
    other.resize(one.size());
    if (!first.read(one.data(), std::ssize(one)) || !second.read(other.data(), std::ssize(other)) ||
        one != other) {
      return false;
    }
  }
  return true;
}

}  // namespace nexa::isolation::native
