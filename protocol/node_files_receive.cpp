// What the receiver of files does: all that it is told is told by a stranger.

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <optional>
#include <string_view>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/json_fields.hpp"
#include "protocol/node_files.hpp"
#include "protocol/node_link.hpp"

namespace nexa::protocol {
namespace {

using base::JsonFields;
using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

/// Of commit.json, reveal.json and failed.json each, as their readers have it.
constexpr std::uint64_t most_record_bytes = std::uint64_t{8} << 20;
constexpr std::string_view outputs_folder = "outputs";
/// What the disk may lag behind with one file. Others wait for all of that with their own files.
constexpr std::uint64_t most_unwritten = std::uint64_t{64} << 20;

core::Error refused_file(const std::string& name, const std::string& why) {
  std::string shown;
  for (const char c : std::string_view(name).substr(0, 120)) shown += c >= ' ' && c < 127 ? c : '?';
  return make_error(ErrorCode::corrupt, "'" + shown + "' " + why,
                    "a correctly working node does not send such a file");
}

core::Error no_room() {
  return make_error(ErrorCode::limit_exceeded,
                    "not enough disk space on nexad's machine for the result",
                    "the node keeps the result until space is available");
}

/// A file that grows by what the stream brings.
class GrowingFile {
 public:
  /// Makes it at a name of a folder, where nothing may be.
  static Result<GrowingFile> make(int folder, const std::string& leaf, mode_t mode) {
    base::FileDescriptor file(
        ::openat(folder, leaf.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode));
    if (!file.is_open()) return base::system_error("create", leaf, errno);
    return GrowingFile(std::move(file), leaf);
  }

  Result<void> write(std::uint64_t at, std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t count =
          ::pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(at));
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) return base::system_error("write", name_, errno);
      bytes.remove_prefix(static_cast<std::size_t>(count));
      at += static_cast<std::uint64_t>(count);
      unwritten_ += static_cast<std::uint64_t>(count);
    }
    if (unwritten_ < most_unwritten) return {};
    unwritten_ = 0;
    if (::fdatasync(file_.get()) != 0) return base::system_error("write", name_, errno);
    return {};
  }

  Result<void> set_size(std::uint64_t size) {
    if (::ftruncate(file_.get(), static_cast<off_t>(size)) == 0) return {};
    return base::system_error("write", name_, errno);
  }

 private:
  GrowingFile(base::FileDescriptor file, std::string name)
      : file_(std::move(file)), name_(std::move(name)) {}

  base::FileDescriptor file_;
  std::string name_;
  std::uint64_t unwritten_ = 0;
};

class ReplicaReceiver {
 public:
  ReplicaReceiver(NodeStream& stream, base::FileDescriptor root, const TaskLimits& limits)
      : stream_(stream), root_(std::move(root)), limits_(limits) {}

  Result<void> receive() {
    while (true) {
      const auto entry = read_message(stream_);
      if (!entry) return entry.error();
      if (entry->contains("end")) return check_whole();
      if (auto taken = take(*entry); !taken) return taken;
    }
  }

 private:
  struct Place {
    int folder = -1;
    std::string leaf;
  };

  Result<void> take(const Json& entry) {
    JsonFields fields(entry, what_, "");
    if (fields.has("at")) return take_part(fields);
    file_.reset();
    // Folders above an output that a job declares are sent too, and the node did not count them.
    if (++entries_ > 2 * std::uint64_t{limits_.files} + 16) {
      return make_error(
          ErrorCode::limit_exceeded,
          "the result has more than " + std::to_string(limits_.files) + " files and directories");
    }
    if (fields.has("file")) {
      const auto executable = entry.find("executable");
      return take_file(fields, executable != entry.end() && *executable == true);
    }
    if (fields.has("folder")) return take_folder(fields.text("folder"));
    const std::string name = fields.text("link");
    const std::string target = fields.text("target");
    if (fields.error()) return *fields.error();
    return take_link(name, target);
  }

  Result<void> take_folder(const std::string& name) {
    if (name == outputs_folder) {
      if (::mkdirat(root_.get(), name.c_str(), 0700) == 0) return {};
      return base::system_error("create", name, errno);
    }
    const auto place = place_of(name);
    if (!place) return place.error();
    if (::mkdirat(place->folder, place->leaf.c_str(), 0700) == 0) return {};
    return base::system_error("create", name, errno);
  }

  Result<void> take_link(const std::string& name, const std::string& target) {
    const auto place = place_of(name);
    if (!place) return place.error();
    if (::symlinkat(target.c_str(), place->folder, place->leaf.c_str()) == 0) return {};
    return base::system_error("create", name, errno);
  }

  Result<void> take_file(JsonFields& fields, bool executable) {
    const std::string name = fields.text("file");
    size_ = fields.number("size");
    at_ = 0;
    if (fields.error()) return *fields.error();
    const auto most = room_for(name);
    if (!most) return most.error();
    if (size_ > *most) {
      return make_error(ErrorCode::limit_exceeded,
                        "the result file '" + name + "' has " + std::to_string(size_) +
                            " bytes, but there is space for only " + std::to_string(*most));
    }
    const auto place = name.find('/') == std::string::npos ? Result<Place>(Place{root_.get(), name})
                                                           : place_of(name);
    if (!place) return place.error();
    auto made = GrowingFile::make(place->folder, place->leaf, executable ? 0700 : 0600);
    if (!made) return made.error();
    file_ = std::move(*made);
    const bool is_all = fields.number("bytes") == size_;
    if (auto sized = is_all ? Result<void>() : file_->set_size(size_); !sized) return sized;
    return take_bytes(fields);
  }

  /// One more part of a file with holes.
  Result<void> take_part(JsonFields& fields) {
    const std::uint64_t at = fields.number("at");
    if (!file_ || at < at_ || at >= size_)
      fields.fail("at", "an offset after the data already received");
    if (fields.number("bytes") == 0) fields.fail("bytes", "a positive integer");
    at_ = at;
    if (fields.error()) return *fields.error();
    return take_bytes(fields);
  }

  Result<void> take_bytes(JsonFields& fields) {
    const std::uint64_t count = fields.number("bytes");
    if (count > size_ - at_) fields.fail("bytes", "within the size of the file");
    if (fields.error()) return *fields.error();
    const std::uint64_t end = at_ + count;
    return stream_.read_bytes(count, [this, end](std::string_view bytes) -> Result<void> {
      // A full disk would end nexad.
      if (!has_room(root_.get(), end - at_, true)) return no_room();
      auto written = file_->write(at_, bytes);
      at_ += bytes.size();
      return written;
    });
  }

  /// How large a file of that name may be.
  Result<std::uint64_t> room_for(const std::string& name) {
    if (name == "stdout" || name == "stderr") return limits_.log_bytes;
    if (name == "commit.json") has_commit_ = true;
    if (name == "reveal.json") has_reveal_ = true;
    if (name == "failed.json") has_failure_ = true;
    if (name == "commit.json" || name == "reveal.json" || name == "failed.json" ||
        name == job_log_file || name == run_notes_file) {
      return most_record_bytes;
    }
    if (name.find('/') == std::string::npos)
      return refused_file(name, "is not allowed in a result");
    const std::uint64_t left = limits_.disk_bytes - output_bytes_;
    output_bytes_ += std::min(size_, left);
    return left;
  }

  /// Where something below `outputs` goes. Each folder on the way is opened from the one above it,
  /// so that a link which came before leads nowhere.
  Result<Place> place_of(const std::string& name) {
    const std::size_t slash = name.rfind('/');
    const std::string above = name.substr(0, slash == std::string::npos ? 0 : slash);
    std::string leaf = name.substr(above.size() + (above.empty() ? 0 : 1));
    if (!is_plain_part(leaf) || name.size() >= PATH_MAX ||
        (above != outputs_folder && !above.starts_with("outputs/"))) {
      return refused_file(name, "is not a path in the outputs directory");
    }
    if (above != parent_name_ || !parent_.is_open()) {
      auto opened = open_folder(above);
      if (!opened) return opened.error();
      parent_ = std::move(*opened);
      parent_name_ = above;
    }
    return Place{parent_.get(), std::move(leaf)};
  }

  Result<base::FileDescriptor> open_folder(const std::string& name) const {
    base::FileDescriptor folder;
    std::string_view rest = name;
    while (true) {
      const std::size_t slash = rest.find('/');
      const std::string part(rest.substr(0, slash));
      if (!is_plain_part(part)) return refused_file(name, "is not a path in the outputs directory");
      const int above = folder.is_open() ? folder.get() : root_.get();
      folder = base::FileDescriptor(
          ::openat(above, part.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
      if (!folder.is_open())
        return refused_file(name, "is not in a directory that was sent earlier");
      if (slash == std::string_view::npos) return folder;
      rest.remove_prefix(slash + 1);
    }
  }

  static bool is_plain_part(std::string_view part) {
    return !part.empty() && part != "." && part != ".." && part.find('\0') == std::string::npos;
  }

  [[nodiscard]] Result<void> check_whole() const {
    if (has_failure_ != (has_commit_ && has_reveal_)) return {};
    return make_error(ErrorCode::corrupt, "the upload is neither a result nor a failure report",
                      "a node sends commit.json and reveal.json, or failed.json");
  }

  const std::string what_ = "the result file";
  NodeStream& stream_;
  base::FileDescriptor root_;
  const TaskLimits& limits_;
  std::uint64_t entries_ = 0;
  std::uint64_t output_bytes_ = 0;
  std::string parent_name_;
  base::FileDescriptor parent_;
  std::optional<GrowingFile> file_;  ///< that came last
  std::uint64_t size_ = 0;           ///< of it
  std::uint64_t at_ = 0;             ///< where its next bytes go
  bool has_commit_ = false;
  bool has_reveal_ = false;
  bool has_failure_ = false;
};

}  // namespace

bool has_room(int file, std::uint64_t bytes, bool of_result) {
  struct statvfs found {};
  if (::fstatvfs(file, &found) != 0) return true;
  const std::uint64_t free = std::uint64_t{found.f_bavail} * found.f_frsize;
  const std::uint64_t kept =
      base::bytes_kept_free(std::uint64_t{found.f_blocks} * found.f_frsize) / (of_result ? 2 : 1);
  return free >= kept && free - kept >= bytes;
}

Result<void> receive_replica_files(NodeStream& stream, const std::string& folder,
                                   const TaskLimits& limits) {
  if (::mkdir(folder.c_str(), 0700) != 0) return base::system_error("create", folder, errno);
  base::FileDescriptor root(
      ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!root.is_open()) return base::system_error("open", folder, errno);
  return ReplicaReceiver(stream, std::move(root), limits).receive();
}

Result<void> receive_input(NodeStream& stream, const TaskInput& input, std::uint64_t most_bytes) {
  const auto message = read_message(stream);
  if (!message) return message.error();
  const std::string what = "the input header";
  JsonFields fields(*message, what, "");
  const std::uint64_t count = fields.number("bytes");
  if (count > most_bytes) fields.fail("bytes", "the size that was announced");
  if (fields.error()) return *fields.error();
  // A job is another user than root.
  auto file = GrowingFile::make(AT_FDCWD, input.path, input.executable ? 0555 : 0444);
  if (!file) return file.error();
  base::Sha256Stream digest;
  std::uint64_t at = 0;
  auto received = stream.read_bytes(count, [&](std::string_view bytes) {
    digest.add(bytes);
    auto written = file->write(at, bytes);
    at += bytes.size();
    return written;
  });
  if (!received) return received;
  if (digest.finish() == input.sha256) return {};
  return make_error(ErrorCode::corrupt,
                    "the input '" + input.name + "' does not match the digest in the task",
                    "the input was modified in nexad's storage or in transit");
}

}  // namespace nexa::protocol
