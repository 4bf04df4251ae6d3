#include "isolation/sandbox/oci_image.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include <sys/stat.h>
#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/run_program.hpp"
#include "base/text/hex.hpp"
#include "base/text/strict_json.hpp"
#include "base/tree/live_copy.hpp"
#include "core/bytes/hex.hpp"
#include "isolation/sandbox/sandbox_process.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;
using core::ErrorCode;
using core::Result;

constexpr core::Duration longest_pull = core::seconds(1800);
constexpr std::size_t most_configuration = std::size_t{4} << 20;
constexpr std::string_view digest_mark = "@sha256:";
/// `digest_of_image`, and a random name of the copy. An image without it is unpacked again.
constexpr const char* checksum_file = "/checksum";

/// What each job gets of its own, see `JobStage`: places to mount it at.
constexpr std::array<const char*, 7> own_folders{"proc",  "dev", "tmp", "work",
                                                 "input", "etc", "sys"};
constexpr std::array<const char*, 6> own_files{"script",    "etc/passwd",        "etc/group",
                                               "etc/hosts", "etc/nsswitch.conf", "etc/resolv.conf"};

/// Under root, jobs run as `nobody`, who must be able to read all of an image, such as its /root.
Result<void> give_to_sandbox_user(const fs::path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return base::system_error("read", path, errno);
  std::error_code error;
  if (S_ISDIR(status.st_mode)) {
    for (fs::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
      if (auto done = give_to_sandbox_user(at->path()); !done) return done;
    }
  }
  if (!error && ::lchown(path.c_str(), sandbox_user, sandbox_user) == 0) return {};
  return base::system_error("change the owner of", path, error ? error.value() : errno);
}

/// Also through directories that may not be written.
void remove_image(const fs::path& directory) {
  std::error_code ignored;
  for (fs::recursive_directory_iterator in(directory, ignored), last; in != last;
       in.increment(ignored)) {
    if (fs::is_directory(in->symlink_status(ignored)))
      fs::permissions(in->path(), fs::perms::owner_all, ignored);
  }
  fs::remove_all(directory, ignored);
}

/// Of the names and contents of the files that this user can read, in any order.
std::string digest_of_image(const fs::path& directory) {
  core::Digest sum;
  std::error_code error;
  for (fs::recursive_directory_iterator
           at(directory, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    const std::string name = at->path().string().substr(directory.string().size());
    std::error_code unreadable;
    const auto kind = at->symlink_status(unreadable).type();
    // A sandbox may add empty places for its mounts.
    const bool is_file = kind == fs::file_type::regular && at->file_size(unreadable) > 0;
    if (name == checksum_file || (!is_file && kind != fs::file_type::symlink)) continue;
    const core::Digest one =
        base::sha256(name + '\0' +
                     (is_file ? core::to_hex(base::sha256_file(at->path()).value_or({}))
                              : fs::read_symlink(at->path(), unreadable).string()));
    for (std::size_t i = 0; i < sum.bytes.size(); ++i) sum.bytes[i] ^= one.bytes[i];
  }
  return core::to_hex(sum);
}

std::string stored_checksum(const std::string& directory) {
  return base::read_file(directory + checksum_file, 4096).value_or("");
}

class Preparation {
 public:
  Preparation(std::string folder, std::string name, int cancel_fd)
      : folder_(std::move(folder)),
        partial_(folder_ + ".partial"),
        name_(std::move(name)),
        cancel_fd_(cancel_fd) {}

  Result<void> prepare() {
    std::error_code error;
    remove_image(partial_);
    remove_image(folder_);
    fs::create_directories(partial_ + "/root", error);
    if (error) return base::system_error("create", partial_, error.value());
    auto image = pull();
    if (!image) return image.error();
    auto environment = podman({"image", "inspect", "--format", "{{json .Config.Env}}", *image});
    if (!environment) return environment.error();
    if (auto done = base::write_file(partial_ + "/environment.json", *environment); !done)
      return done;
    if (auto done = copy_files(*image); !done) return done;
    if (auto done = make_places(partial_ + "/root"); !done) return done;
    if (::geteuid() == 0) {
      if (auto done = give_to_sandbox_user(partial_ + "/root"); !done) return done;
    }
    const std::string checksum =
        digest_of_image(partial_) + ' ' + core::to_hex(base::random_digest());
    if (auto done = base::write_file(partial_ + checksum_file, checksum); !done) return done;
    if (auto done = base::sync_file_system(partial_); !done) return done;
    fs::rename(partial_, folder_, error);
    if (error) return base::system_error("name", folder_, error.value());
    return {};
  }

 private:
  [[nodiscard]] Result<std::string> podman(std::vector<std::string> words) const {
    words.insert(words.begin(), "podman");
    auto said = run(std::move(words), cancel_fd_);
    if (!said && said.error().code == ErrorCode::not_found) {
      return core::make_error(
          ErrorCode::unsupported,
          "this node cannot run the container image '" + name_ + "': podman was not found",
          "install the Debian package 'podman'; the job is never run outside the requested image");
    }
    return said;
  }

  [[nodiscard]] Result<std::string> run(std::vector<std::string> words, int cancel_fd) const {
    return base::run_program({.words = std::move(words),
                              .folder = partial_,
                              .longest = longest_pull,
                              .cancel_fd = cancel_fd});
  }

  /// A user without subordinate ids can own files as nobody else, and podman refuses an image with
  /// files of others. Only their contents matter here. The option has this form for all storage
  /// drivers, and is not given at once since it puts those of the user's configuration aside.
  [[nodiscard]] Result<std::string> fetch(const std::string& source) const {
    auto image = podman({"pull", "--quiet", source});
    if (image || image.error().message.find("insufficient UIDs or GIDs") == std::string::npos) {
      return image;
    }
    return podman({"--storage-opt", ".ignore_chown_errors=true", "pull", "--quiet", source});
  }

  /// The image's number among podman's.
  [[nodiscard]] Result<std::string> pull() const {
    const bool is_layout = name_.starts_with("oci:");
    const std::string layout = name_.substr(0, name_.rfind(digest_mark));
    // What a registry sends, podman holds to the digest.
    if (!is_layout) return fetch(name_);
    // podman makes a name of the path, and there are paths that it can make none of.
    std::error_code error;
    fs::create_directory_symlink(layout.substr(4), partial_ + "/layout", error);
    if (error) return base::system_error("link to", layout.substr(4), error.value());
    auto image = fetch("oci:layout");
    if (!image) return image;
    const auto digest = podman({"image", "inspect", "--format", "{{.Digest}}", *image});
    if (!digest) return digest.error();
    if ('@' + *digest == name_.substr(layout.size())) return image;
    return core::make_error(ErrorCode::corrupt, "the image in '" + layout.substr(4) +
                                                    "' has the digest " + *digest + ", not " +
                                                    name_.substr(layout.size() + 1));
  }

  /// By a container that is never started.
  [[nodiscard]] Result<void> copy_files(const std::string& image) const {
    const auto container = podman({"create", "--network", "none", image, "/nothing"});
    if (!container) return container.error();
    const std::string archive = partial_ + "/files.tar";
    const auto exported = podman({"export", "--output", archive, *container});
    // Who stops the replica must not leave the container behind.
    const auto removed = run({"podman", "rm", *container}, -1);
    if (!exported) return exported.error();
    if (!removed) return removed.error();
    // Owners are those of the job's user anyway, and devices are its sandbox's own.
    const auto unpacked = run({"tar", "--extract", "--file", archive, "--directory",
                               partial_ + "/root", "--no-same-owner", "--delay-directory-restore",
                               "--anchored", "--exclude=dev/*", "--exclude=./dev/*"},
                              cancel_fd_);
    if (!unpacked) return unpacked.error();
    std::error_code error;
    fs::remove(archive, error);
    if (error) return base::system_error("remove", archive, error.value());
    return {};
  }

  /// Whatever else the image has there goes: a link would lead a mount astray.
  [[nodiscard]] static Result<void> make_places(const fs::path& root) {
    std::error_code error;
    for (const char* const name : own_folders) {
      if (!fs::is_directory(fs::symlink_status(root / name, error))) {
        fs::remove(root / name, error);
      }
      fs::create_directory(root / name, error);
      if (error) return base::system_error("create", root / name, error.value());
    }
    for (const char* const name : own_files) {
      if (fs::is_regular_file(fs::symlink_status(root / name, error))) continue;
      fs::remove_all(root / name, error);
      if (auto done = base::write_file((root / name).string(), ""); !done) return done;
    }
    fs::permissions(root, fs::perms{0755}, error);
    if (error) return base::system_error("open", root, error.value());
    return {};
  }

  std::string folder_;
  std::string partial_;  ///< what will be it
  std::string name_;
  int cancel_fd_;
};

/// Waits until nobody else holds the lock.
Result<base::FileDescriptor> take_lock(const std::string& path, int cancel_fd) {
  base::FileDescriptor lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!lock.is_open()) return base::system_error("open", path, errno);
  constexpr int pause_ms = 50;
  while (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK && errno != EINTR) return base::system_error("lock", path, errno);
    pollfd polled{cancel_fd, POLLIN, 0};
    if (::poll(&polled, 1, pause_ms) > 0) {
      return core::make_error(ErrorCode::io, "interrupted while waiting for an image");
    }
  }
  return lock;
}

bool is_mounted_anywhere(const std::string& image) {
  constexpr std::size_t most_bytes = std::size_t{16} << 20;
  std::error_code error;
  for (fs::directory_iterator at("/proc", error), end; !error && at != end; at.increment(error)) {
    if (base::read_file(at->path() / "mountinfo", most_bytes)
            .value_or("")
            .contains(image + "/root"))
      return true;
  }
  return false;
}

/// Up to release 0.4.0, an image was named by its digest alone, and its directories named `dev`
/// were empty. A replica that started before an upgrade may still use one.
void remove_incomplete_images(const std::string& store) {
  std::error_code error;
  for (fs::directory_iterator at(store, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (!base::digest_of_hex(name) || is_mounted_anywhere(name)) continue;
    std::error_code ignored;
    remove_image(at->path());
    fs::remove(at->path().string() + ".lock", ignored);
  }
}

core::Error damaged_image() {
  return core::make_error(ErrorCode::io, "this node's copy of the container image was damaged");
}

Result<OciImage> read_image(const std::string& folder) {
  OciImage image{.root = folder + "/root",
                 .environment = {},
                 .directory = folder,
                 .checksum = stored_checksum(folder)};
  const auto text = base::read_file(folder + "/environment.json", most_configuration);
  if (!text) return text.error();
  const auto list = base::parse_strict_json(*text, folder + "/environment.json");
  if (!list) return list.error();
  for (const auto& one : *list) {  // none of the "null" of an image without an environment
    if (!one.is_string()) continue;
    const auto& word = one.get_ref<const std::string&>();
    const std::size_t equals = word.find('=');
    // Of a job, HOME is where it can write.
    if (equals == std::string::npos || equals == 0 || word.starts_with("HOME=")) continue;
    image.environment.emplace_back(word.substr(0, equals), word.substr(equals + 1));
  }
  return image;
}

}  // namespace

Result<OciImage> provide_image(const std::string& store, const std::string& name, int cancel_fd) {
  const std::size_t mark = name.rfind(digest_mark);
  const auto digest =
      mark == std::string::npos
          ? std::nullopt
          : base::digest_of_hex(std::string_view(name).substr(mark + digest_mark.size()));
  if (!digest) {
    return core::make_error(ErrorCode::invalid_argument,
                            "the image '" + name + "' has no SHA-256 digest after its name");
  }
  const std::string folder = store + '/' + core::to_hex(*digest) + "-2";
  remove_incomplete_images(store);
  if (!fs::exists(folder + checksum_file)) {
    std::error_code error;
    fs::create_directories(store, error);
    const auto lock = take_lock(folder + ".lock", cancel_fd);
    if (!lock) return lock.error();
    if (!fs::exists(folder + checksum_file)) {
      if (auto done = Preparation(folder, name, cancel_fd).prepare(); !done) return done.error();
    }
  }
  auto image = read_image(folder);
  if (image || is_image_intact(folder)) return image;
  ::unlink((folder + checksum_file).c_str());
  return damaged_image();
}

bool is_image_intact(const std::string& directory) {
  return !fs::exists(directory + checksum_file) ||
         stored_checksum(directory).starts_with(digest_of_image(directory));
}

Result<void> verify_image(const OciImage& image) {
  const bool is_intact = image.checksum.starts_with(digest_of_image(image.directory));
  if (stored_checksum(image.directory) != image.checksum) return damaged_image();
  if (is_intact) return {};
  ::unlink((image.directory + checksum_file).c_str());
  return damaged_image();
}

}  // namespace nexa::isolation
