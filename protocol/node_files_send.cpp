// What the sender of files does; see node_files_receive.cpp for the other side.

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <vector>

#include "base/os/chunk_bytes.hpp"
#include "protocol/node_files.hpp"
#include "protocol/node_link.hpp"

namespace nexa::protocol {
namespace {

namespace fs = std::filesystem;
using core::Result;
using Json = nlohmann::ordered_json;

std::string line_of_entry(const Json& entry) {
  return entry.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
}

struct OpenFile {
  base::FileDescriptor file;
  struct stat status {};
};

Result<OpenFile> open_to_send(const std::string& path) {
  OpenFile opened;
  opened.file.reset(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!opened.file.is_open() || ::fstat(opened.file.get(), &opened.status) != 0) {
    return base::system_error("open", path, errno);
  }
  if (S_ISREG(opened.status.st_mode)) return opened;
  return core::make_error(core::ErrorCode::io, "'" + path + "' is not a regular file");
}

bool has_holes(const struct stat& status) {
  constexpr off_t block_bytes = 512;
  return status.st_blocks * block_bytes < status.st_size;
}

class FolderSender {
 public:
  FolderSender(NodeStream& stream, std::string folder)
      : stream_(stream), folder_(std::move(folder)) {}

  /// Whatever is at a name below the folder; nothing where there is nothing.
  Result<void> send(const std::string& name) {
    const std::string path = folder_ + '/' + name;
    std::error_code error;
    const fs::file_status status = fs::symlink_status(path, error);
    if (status.type() == fs::file_type::not_found) return {};
    if (fs::is_regular_file(status)) return send_file(name, path);
    if (fs::is_symlink(status)) return send_link(name, path);
    if (fs::is_directory(status)) return send_folder(name, path);
    return base::system_error("send", path, error ? error.value() : EINVAL);
  }

 private:
  Result<void> send_link(const std::string& name, const std::string& path) {
    std::error_code error;
    const fs::path target = fs::read_symlink(path, error);
    if (error) return base::system_error("read the link", path, error.value());
    return stream_.write(line_of_entry({{"link", name}, {"target", target.string()}}));
  }

  Result<void> send_folder(const std::string& name, const std::string& path) {
    if (auto sent = stream_.write(line_of_entry({{"folder", name}})); !sent) return sent;
    std::error_code error;
    fs::directory_iterator at(path, error);
    for (; !error && at != fs::directory_iterator(); at.increment(error)) {
      if (auto sent = send(name + '/' + at->path().filename().string()); !sent) return sent;
    }
    if (error) return base::system_error("read the directory", path, error.value());
    return {};
  }

  Result<void> send_file(const std::string& name, const std::string& path) {
    const auto opened = open_to_send(path);
    if (!opened) return opened.error();
    const bool in_parts = has_holes(opened->status);
    const off_t size = opened->status.st_size;
    Json entry{{"file", name}, {"size", size}, {"bytes", in_parts ? 0 : size}};
    if ((opened->status.st_mode & S_IXUSR) != 0) entry["executable"] = true;
    if (auto sent = stream_.write(line_of_entry(entry)); !sent) return sent;
    return in_parts ? send_parts(*opened, path) : send_part(stream_, opened->file, path, 0, size);
  }

  Result<void> send_parts(const OpenFile& opened, const std::string& path) {
    off_t at = 0;
    while (at < opened.status.st_size) {
      const off_t begin = ::lseek(opened.file.get(), at, SEEK_DATA);
      if (begin < 0 && errno == ENXIO) return {};
      const off_t end = begin < 0 ? -1 : ::lseek(opened.file.get(), begin, SEEK_HOLE);
      if (end < 0) return base::system_error("read", path, errno);
      at = std::min(end, opened.status.st_size);
      auto sent = stream_.write(line_of_entry({{"at", begin}, {"bytes", at - begin}}));
      if (sent) sent = send_part(stream_, opened.file, path, begin, at);
      if (!sent) return sent;
    }
    return {};
  }

  NodeStream& stream_;
  std::string folder_;
};

}  // namespace

Result<void> send_part(NodeStream& stream, const base::FileDescriptor& file,
                       const std::string& path, off_t at, off_t end) {
  std::vector<char> buffer(
      static_cast<std::size_t>(std::min<off_t>(end - at, static_cast<off_t>(base::chunk_bytes))));
  while (at < end) {
    const auto wanted = std::min<std::size_t>(buffer.size(), static_cast<std::size_t>(end - at));
    const ssize_t count = ::pread(file.get(), buffer.data(), wanted, at);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return base::system_error("read", path, count < 0 ? errno : EIO);
    auto sent = stream.write({buffer.data(), static_cast<std::size_t>(count)});
    if (!sent) return sent;
    at += count;
  }
  return {};
}

Result<void> send_replica_files(NodeStream& stream, const std::string& folder) {
  FolderSender sender(stream, folder);
  for (const char* const name : {"commit.json", "reveal.json", "failed.json", "stdout", "stderr",
                                 job_log_file, run_notes_file, "outputs"}) {
    if (auto sent = sender.send(name); !sent) return sent;
  }
  return stream.write(line_of_entry({{"end", true}}));
}

Result<void> send_input(NodeStream& stream, const std::string& path) {
  const auto opened = open_to_send(path);
  if (!opened) return opened.error();
  const off_t size = opened->status.st_size;
  if (auto sent = stream.write(line_of_entry({{"bytes", size}})); !sent) return sent;
  return send_part(stream, opened->file, path, 0, size);
}

}  // namespace nexa::protocol
