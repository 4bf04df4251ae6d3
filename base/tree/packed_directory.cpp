#include "base/tree/packed_directory.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <fstream>
#include <optional>

#include "base/os/posix_file.hpp"
#include "base/text/source.hpp"

namespace nexa::base {
namespace {

using core::Result;

constexpr std::string_view packed_header = "nexa.directory/1";
constexpr std::size_t longest_packed_name = 2048;
constexpr std::size_t packed_piece_bytes = std::size_t{256} << 10;

struct PackedFile {
  std::string name;
  std::uint64_t bytes = 0;
  bool is_executable = false;
};

bool is_packable_name(std::string_view name) {
  const std::string parts = '/' + std::string(name) + '/';
  const auto has = [&](std::string_view text) { return parts.find(text) != std::string::npos; };
  return name.size() <= longest_packed_name && !has("//") && !has("/./") && !has("/../") &&
         !has("\n") && !has(std::string_view("\0", 1));
}

std::optional<PackedFile> parse_packed_line(std::string_view line) {
  PackedFile entry;
  const auto [stop, error] = std::from_chars(line.data(), line.data() + line.size(), entry.bytes);
  line.remove_prefix(static_cast<std::size_t>(stop - line.data()));
  entry.is_executable = line.starts_with(" x ");
  if (error != std::errc{} || (!entry.is_executable && !line.starts_with(" - "))) {
    return std::nullopt;
  }
  entry.name = line.substr(3);
  return is_packable_name(entry.name) ? std::optional(entry) : std::nullopt;
}

/// Calls `visit` for each file, with the stream at its first byte. `visit` moves past the last.
Result<void> each_packed_file(
    const std::string& file,
    const std::function<Result<void>(const PackedFile&, std::ifstream&)>& visit) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return system_error("open", file, errno);
  auto left = static_cast<std::uint64_t>(in.tellg());
  in.seekg(0);
  std::array<char, longest_packed_name + 32> buffer{};
  const auto next_line = [&]() -> std::string_view {
    if (!in.getline(buffer.data(), buffer.size()) || in.eof()) return {};
    left -= static_cast<std::uint64_t>(in.gcount());
    return {buffer.data(), static_cast<std::size_t>(in.gcount()) - 1};
  };
  const auto invalid = [](const std::string& where) {
    return core::make_error(core::ErrorCode::corrupt, "the packed directory is invalid " + where);
  };
  if (next_line() != packed_header) return invalid("in its first line");
  for (std::size_t count = 1; left > 0; ++count) {
    const auto entry = parse_packed_line(next_line());
    if (!entry || entry->bytes > left || count > most_packed_files) {
      return invalid("at file " + std::to_string(count));
    }
    if (auto done = visit(*entry, in); !done) return done;
    left -= entry->bytes;
  }
  return {};
}

std::string_view packed_parent(std::string_view name) {
  return name.substr(0, name.rfind('/') + 1);
}

/// The job runs as another user, so the modes do not depend on the umask.
Result<void> make_public_directory(const std::string& path) {
  const bool is_made = ::mkdir(path.c_str(), 0700) == 0 && ::chmod(path.c_str(), 0755) == 0;
  return is_made || errno == EEXIST ? Result<void>() : system_error("create", path, errno);
}

Result<void> unpack_file(const PackedFile& entry, std::ifstream& in, const std::string& path,
                         std::string& buffer) {
  const FileDescriptor to(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!to.is_open() && (errno == EEXIST || errno == ENOTDIR || errno == ENAMETOOLONG)) {
    return core::make_error(core::ErrorCode::corrupt,
                            "the packed directory cannot contain " + in_quotes(entry.name));
  }
  if (!to.is_open() || ::fchmod(to.get(), entry.is_executable ? 0755 : 0644) != 0) {
    return system_error("create", path, errno);
  }
  for (std::uint64_t left = entry.bytes; left > 0;) {
    const std::size_t bytes = std::min<std::uint64_t>(left, buffer.size());
    if (!in.read(buffer.data(), static_cast<std::streamsize>(bytes)) ||
        !write_all(to.get(), {buffer.data(), bytes})) {
      return system_error("unpack", path, errno);
    }
    left -= bytes;
  }
  return {};
}

}  // namespace

Result<void> pack_directory(const std::string& directory, const std::vector<std::string>& names,
                            const std::function<Result<void>(std::string_view)>& write) {
  std::vector<FileToPack> files;
  const std::string prefix = directory + '/';
  for (const std::string& name : names) files.push_back({name, prefix + name});
  return pack_files(files, write);
}

Result<void> pack_files(const std::vector<FileToPack>& files,
                        const std::function<Result<void>(std::string_view)>& write) {
  if (auto done = write(std::string(packed_header) + '\n'); !done) return done;
  std::string buffer(packed_piece_bytes, '\0');
  for (const auto& [name, path, is_executable] : files) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK));
    struct stat status {};
    if (!file.is_open() || ::fstat(file.get(), &status) != 0) {
      return system_error("open the input", path, errno);
    }
    if (!S_ISREG(status.st_mode) || !is_packable_name(name)) {
      return core::make_error(core::ErrorCode::unsupported,
                              in_quotes(path) + " is not a regular file with a usable name",
                              "remove or rename it");
    }
    auto left = static_cast<std::uint64_t>(status.st_size);
    const char* const mode = is_executable || (status.st_mode & S_IXUSR) != 0 ? " x " : " - ";
    if (auto done = write(std::to_string(left) + mode + name + '\n'); !done) return done;
    while (left > 0) {
      const ssize_t count =
          ::read(file.get(), buffer.data(), std::min<std::uint64_t>(left, buffer.size()));
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) return system_error("read", path, errno);
      if (count == 0) {
        return core::make_error(core::ErrorCode::conflict,
                                in_quotes(path) + " changed while it was read");
      }
      if (auto done = write({buffer.data(), static_cast<std::size_t>(count)}); !done) return done;
      left -= static_cast<std::uint64_t>(count);
    }
  }
  return {};
}

Result<void> unpack_directory(const std::string& file, const std::string& directory) {
  if (::mkdir(directory.c_str(), 0700) != 0 || ::chmod(directory.c_str(), 0755) != 0) {
    return system_error("create", directory, errno);
  }
  std::string buffer(packed_piece_bytes, '\0');
  std::string parent;
  return each_packed_file(file, [&](const PackedFile& entry, std::ifstream& in) -> Result<void> {
    if (packed_parent(entry.name) != parent) {
      parent = packed_parent(entry.name);
      for (std::size_t end = parent.find('/'); end != std::string::npos;
           end = parent.find('/', end + 1)) {
        if (auto made = make_public_directory(directory + '/' + parent.substr(0, end)); !made) {
          return made;
        }
      }
    }
    return unpack_file(entry, in, directory + '/' + entry.name, buffer);
  });
}

Result<std::uint64_t> unpacked_bytes(const std::string& file) {
  constexpr std::uint64_t block = 4096;
  std::uint64_t bytes = block;
  std::string parent;
  const auto done = each_packed_file(file, [&](const PackedFile& entry, std::ifstream& in) {
    bytes += (entry.bytes / block + 1) * block;
    const std::string_view next = packed_parent(entry.name);
    const auto* const first_new =
        std::mismatch(next.begin(), next.end(), parent.begin(), parent.end()).first;
    bytes += block * static_cast<std::uint64_t>(std::count(first_new, next.end(), '/'));
    parent = next;
    in.seekg(static_cast<std::streamoff>(entry.bytes), std::ios::cur);
    return Result<void>();
  });
  return done ? Result<std::uint64_t>(bytes) : done.error();
}

}  // namespace nexa::base
