#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "core/result.hpp"

namespace nexa::worker {

/// Writes a file that appears whole under its name. It survives the end of this process, but maybe
/// not that of the machine: then it is made anew. Errors: `io`.
core::Result<void> write_record(const std::string& path, std::string_view text);

/// The folder of a replica, held by its executor as long as this object lives.
class ReplicaFolder {
 public:
  /// Takes the lock. Errors: `conflict` where another executor holds it or has ended there already;
  /// `not_found`, `io`.
  static core::Result<ReplicaFolder> take(const std::string& path);

  /// Absolute, without links.
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string file(std::string_view name) const {
    return path_ + '/' + std::string(name);
  }

  /// As `write_record` does.
  [[nodiscard]] core::Result<void> write(std::string_view name, std::string_view text) const {
    return write_record(file(name), text);
  }

 private:
  ReplicaFolder(std::string path, base::FileDescriptor lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;
  base::FileDescriptor lock_;
};

/// Whether this machine has run since the executor committed to its result. If not, outputs may
/// have been lost, because they are not synced.
bool is_of_this_boot(const std::string& folder);

/// The process ID that an executor has left in the lock of its folder.
std::optional<pid_t> last_holder_of(const std::string& folder);
/// The executor that holds the lock of a folder; nothing where nobody does.
std::optional<base::Subprocess> holder_of(const std::string& folder);

}  // namespace nexa::worker
