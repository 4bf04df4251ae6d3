#include "isolation/sandbox/job_etc.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "base/crypto/sha256.hpp"
#include "base/os/boot_id.hpp"
#include "base/os/read_file.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;

void add_file_state(const std::string& path, std::string& states) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return;
  states += path + '\0' + std::to_string(status.st_ino) + ' ' + std::to_string(status.st_size) +
            ' ' + std::to_string(status.st_ctim.tv_sec) + ' ' +
            std::to_string(status.st_ctim.tv_nsec) + '\n';
  if (!S_ISDIR(status.st_mode)) return;
  std::error_code error;
  for (fs::directory_iterator at(path, error); !error && at != fs::directory_iterator();
       at.increment(error)) {
    add_file_state(at->path().native(), states);
  }
}

/// Changes with any file that is copied, with this program, and with a reboot: a copy is not
/// flushed to the disk.
std::string etc_version(const std::string& etc) {
  std::string states = base::boot_id();
  std::error_code ignored;
  add_file_state(fs::read_symlink("/proc/self/exe", ignored), states);
  for (const std::string& name : software_config_in(etc)) {
    states += name;
    add_file_state(fs::canonical(fs::path(etc) / name, ignored), states);
  }
  return core::to_hex(base::sha256(states)).substr(0, 32);
}

base::FileDescriptor locked_file(const std::string& path, int how) {
  base::FileDescriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  return file.is_open() && ::flock(file.get(), how) == 0 ? std::move(file) : base::FileDescriptor();
}

void remove_unused_copies(const std::string& cache) {
  std::error_code error;
  for (fs::directory_iterator at(cache, error); !error && at != fs::directory_iterator();
       at.increment(error)) {
    std::error_code ignored;
    if (locked_file(at->path() / "lock", LOCK_EX | LOCK_NB).is_open()) {
      fs::remove_all(at->path(), ignored);
    }
  }
}

bool make_etc_copy(const std::string& etc, const std::string& path) {
  const std::string draft = path + ".new";
  std::error_code ignored;
  fs::remove_all(draft, ignored);
  const auto never = [](const std::string&, const std::string&) { return false; };
  return ::mkdir(draft.c_str(), 0755) == 0 && ::chmod(draft.c_str(), 0755) == 0 &&
         write_software_etc(etc, draft, never) && write_basic_etc(draft, false) &&
         ::rename(draft.c_str(), path.c_str()) == 0;
}

}  // namespace

bool write_public_file(const std::string& path, std::string_view text, mode_t mode) {
  const base::FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, mode));
  if (!file.is_open() || !base::write_all(file.get(), text)) return false;
  return ::fchmod(file.get(), mode) == 0 || errno == EPERM;
}

// Libraries ask for the user's name and for the own host's number, and MPI needs both.
core::Result<void> write_basic_etc(const std::string& target, bool with_network) {
  bool is_done =
      ::mkdir((target + "/alternatives").c_str(), 0755) == 0 &&
      write_public_file(target + "/ld.so.cache", "") &&
      write_public_file(target + "/passwd",
                        "root:x:0:0:root:/:/usr/sbin/nologin\n"
                        "nobody:x:65534:65534:nobody:/work:/bin/sh\n") &&
      write_public_file(target + "/group", "root:x:0:\nnogroup:x:65534:\n") &&
      write_public_file(target + "/hosts", "127.0.0.1 localhost sandbox\n::1 localhost\n") &&
      write_public_file(target + "/nsswitch.conf",
                        "passwd: files\ngroup: files\nhosts: files dns\n");
  if (is_done && with_network) {
    std::error_code error;
    fs::create_directories(target + "/ssl/certs", error);
    is_done = !error && write_public_file(target + "/resolv.conf", "");
  }
  if (!is_done) return base::system_error("write", "the sandbox's /etc", errno);
  return {};
}

core::Result<void> write_software_etc(const std::string& etc, const std::string& target,
                                      const MountDirectory& mount) {
  if (auto done = copy_software_config(etc, target, mount); !done) return done;
  // Nodes in different time zones must print the same times.
  bool is_done = ::symlink("/usr/share/zoneinfo/Etc/UTC", (target + "/localtime").c_str()) == 0 &&
                 write_public_file(target + "/timezone", "Etc/UTC\n") &&
                 ::symlink("/proc/self/mounts", (target + "/mtab").c_str()) == 0;
  // Without a salt, matplotlib writes random IDs into SVG files.
  const std::string plots = target + "/matplotlibrc";
  const auto settings = base::read_file(plots, std::size_t{16} << 20);
  if (is_done && settings && settings->find("\nsvg.hashsalt") == std::string::npos) {
    is_done = ::unlink(plots.c_str()) == 0 &&
              write_public_file(plots, *settings + "\nsvg.hashsalt: nexapod\n");
  }
  if (!is_done) return base::system_error("write", "the sandbox's /etc", errno);
  return {};
}

std::optional<CachedEtc> CachedEtc::provide(const std::string& etc, const std::string& cache) {
  if (!base::make_folders(cache)) return std::nullopt;
  const base::FileDescriptor turn = locked_file(cache + "/lock", LOCK_EX | LOCK_NB);
  const std::string folder = cache + '/' + etc_version(etc);
  if (!turn.is_open() || !base::make_folder(folder)) return std::nullopt;
  CachedEtc copy(folder + "/etc", locked_file(folder + "/lock", LOCK_SH | LOCK_NB));
  if (!copy.lock_.is_open()) return std::nullopt;
  remove_unused_copies(cache);
  if (::access(copy.path_.c_str(), F_OK) != 0 && !make_etc_copy(etc, copy.path_)) {
    return std::nullopt;
  }
  return copy;
}

}  // namespace nexa::isolation
