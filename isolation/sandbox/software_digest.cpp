#include "isolation/sandbox/software_digest.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <system_error>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/tree/file_digest.hpp"
#include "isolation/sandbox/sandbox_process.hpp"

namespace nexa::isolation {
namespace {

constexpr std::size_t most_software_files = 1'000'000;

/// The digests of one directory's files. Its file holds pairs of a key and a digest, and then the
/// SHA-256 of those. One that is damaged or cannot be written only costs time.
class FileDigestCache {
 public:
  explicit FileDigestCache(std::string path) : path_(std::move(path)) {
    const std::string bytes =
        base::read_file(path_, (4 * most_software_files + 1) * size).value_or("");
    if (bytes.size() % (2 * size) != size) return;
    const std::string_view pairs(bytes.data(), bytes.size() - size);
    if (base::sha256(pairs) != digest_at(bytes, pairs.size())) return;
    for (std::size_t at = 0; at < pairs.size(); at += 2 * size)
      entries_[digest_at(bytes, at)].digest = digest_at(bytes, at + size);
  }

  std::optional<core::Digest> find(const std::string& name, const base::FileState& state) {
    const auto found = entries_.find(key_of(name, state));
    if (found == entries_.end()) return std::nullopt;
    found->second.is_used = true;
    return found->second.digest;
  }

  void add(const std::string& name, const base::FileState& state, const core::Digest& digest) {
    // A second change within one tick of the file system's clock would leave the ctime as it is.
    if (std::chrono::nanoseconds(state.changed_ns) > settled_.time_since_epoch()) return;
    entries_[key_of(name, state)] = {digest, true};
    has_news_ = true;
    // The work on a large directory must outlast a replica that is cancelled meanwhile.
    if (std::chrono::steady_clock::now() - saved_ > std::chrono::seconds(5)) save();
  }

  /// Forgets the files that are gone.
  void finish() {
    std::erase_if(entries_, [](const auto& entry) { return !entry.second.is_used; });
    if (has_news_) save();
  }

 private:
  static constexpr std::size_t size = sizeof(core::Digest::bytes);
  struct Entry {
    core::Digest digest;
    bool is_used = false;
  };

  static core::Digest digest_at(const std::string& bytes, std::size_t at) {
    core::Digest digest;
    std::memcpy(digest.bytes.data(), &bytes[at], size);
    return digest;
  }

  static core::Digest key_of(const std::string& name, const base::FileState& state) {
    return base::sha256(fmt::format("{} {} {} {} {} {}", state.device, state.inode, state.bytes,
                                    state.modified_ns, state.changed_ns, name));
  }

  void save() {
    std::string bytes;
    const auto append = [&](const core::Digest& one) {
      bytes.append(one.bytes.begin(), one.bytes.end());
    };
    for (const auto& [key, entry] : entries_) {
      append(key);
      append(entry.digest);
    }
    append(base::sha256(bytes));
    static_cast<void>(base::write_file(path_, bytes).has_value());
    saved_ = std::chrono::steady_clock::now();
  }

  std::string path_;
  std::map<core::Digest, Entry> entries_;
  bool has_news_ = false;
  std::chrono::system_clock::time_point settled_ =
      std::chrono::system_clock::now() - std::chrono::seconds(2);
  std::chrono::steady_clock::time_point saved_ = std::chrono::steady_clock::now();
};

/// Under root a job runs as `nobody`. The digest must reveal nothing of what the job cannot read.
bool is_open_to_job(const struct stat& status, mode_t bit_of_others) {
  const unsigned shift = status.st_uid == sandbox_user ? 6 : status.st_gid == sandbox_user ? 3 : 0;
  return ::geteuid() != 0 || (status.st_mode & (bit_of_others << shift)) != 0;
}

class SoftwareListing {
 public:
  explicit SoftwareListing(std::string cache_file) : cache_(std::move(cache_file)) {}

  core::Result<void> add(const std::string& path, const std::string& name, struct stat status) {
    if (S_ISLNK(status.st_mode)) {
      std::error_code gone;
      lines_.push_back("link " + name + " -> " +
                       std::filesystem::read_symlink(path, gone).native());
    }
    if (!S_ISREG(status.st_mode) || !is_open_to_job(status, S_IROTH)) return {};
    std::optional<core::Digest> digest = cache_.find(name, base::state_of(status));
    if (!digest) {
      const base::FileDescriptor file(
          ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
      if (!file.is_open() && (errno == EACCES || errno == ENOENT)) return {};
      if (!file.is_open() || ::fstat(file.get(), &status) != 0)
        return base::system_error("read", path, errno);
      if (!S_ISREG(status.st_mode) || !is_open_to_job(status, S_IROTH)) return {};
      const base::FileState state = base::state_of(status);
      const auto hashed = hasher_.hash(file, state, path);
      if (!hashed && hashed.error().code != core::ErrorCode::conflict) return hashed.error();
      if (hashed) cache_.add(name, state, *hashed);
      // A file that is being written, such as a log, has no content that could be met again.
      digest = hashed ? *hashed : base::sha256(fmt::format("changing {}", state.changed_ns));
    }
    lines_.push_back(core::to_hex(*digest) + "  " + name);
    if ((status.st_mode & 0111) != 0) lines_.push_back("executable " + name);
    return {};
  }

  core::Digest finish() {
    cache_.finish();
    std::ranges::sort(lines_);
    std::string listing;
    for (const std::string& line : lines_) listing.append(line).push_back('\0');
    return base::sha256(listing);
  }

 private:
  FileDigestCache cache_;
  base::FileHasher hasher_;
  std::vector<std::string> lines_;
};

}  // namespace

core::Result<core::Digest> software_digest(const std::string& directory,
                                           const std::string& images) {
  namespace fs = std::filesystem;
  const auto refusal = [&](const std::string& why) {
    return core::make_error(core::ErrorCode::refused,
                            fmt::format("the software directory '{}' {}", directory, why),
                            "specify the subdirectories that the job needs");
  };
  static_cast<void>(base::make_folder(images).has_value());
  SoftwareListing listing(images + "/software-" + core::to_hex(base::sha256(directory)));
  std::size_t files = 0;
  std::error_code error;
  fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied,
                                      error);
  for (; !error && at != fs::recursive_directory_iterator(); at.increment(error)) {
    const std::string& path = at->path().native();
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) continue;
    if (S_ISDIR(status.st_mode)) {
      if (!is_open_to_job(status, S_IXOTH)) at.disable_recursion_pending();
      continue;
    }
    if (++files > most_software_files)
      return refusal(fmt::format("has more than {} files", most_software_files));
    if (auto added = listing.add(path, '.' + path.substr(directory.size()), status); !added)
      return refusal("cannot be read: " + added.error().message);
  }
  if (error) return refusal("cannot be read: " + error.message());
  return listing.finish();
}

}  // namespace nexa::isolation
