#include "daemon/events/disk_space.hpp"

#include <sys/statvfs.h>

#include <algorithm>

#include "base/os/posix_file.hpp"

namespace nexa::daemon {

Shortage DiskSpace::shortage(Shortage known) const {
  if (bytes.is_too_low(known == Shortage::bytes)) return Shortage::bytes;
  return inodes.is_too_low(known == Shortage::inodes) ? Shortage::inodes : Shortage::none;
}

std::optional<DiskSpace> disk_space_of(const std::string& path) {
  constexpr std::uint64_t upload_piece = std::uint64_t{8} << 20;
  constexpr std::uint64_t most_reserved_inodes = 10'000;
  struct statvfs found {};
  if (::statvfs(path.c_str(), &found) != 0) return std::nullopt;
  const std::uint64_t total = std::uint64_t{found.f_blocks} * found.f_frsize;
  const std::uint64_t kept = base::bytes_kept_free(total);
  // Uploads stop just short of what is kept free.
  return DiskSpace{{std::uint64_t{found.f_bavail} * found.f_frsize, total,
                    kept + std::min(upload_piece, kept / 2)},
                   {found.f_favail, found.f_files,
                    std::min<std::uint64_t>(most_reserved_inodes, found.f_files / 10)}};
}

}  // namespace nexa::daemon
