#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/bytes/bytes.hpp"
#include "core/result.hpp"

// What all sandboxes have in common: a bubblewrap that is started, waits until its limits are set,
// says how its program ended, and never outlives this process.

namespace nexa::isolation {

/// The user and the group of nobody on Debian, who root's sandboxes run as.
inline constexpr unsigned sandbox_user = 65534;

/// The descriptors that bubblewrap inherits besides standard input, output and error.
inline constexpr int sandbox_status_fd = 3;
inline constexpr int sandbox_block_fd = 4;
inline constexpr int sandbox_first_free_fd = 5;

/// Where a tmpfs is mounted for a bubblewrap that cannot limit the size of its own. No input lies
/// there, and the mount is private to that bubblewrap.
inline constexpr const char* sandbox_spare_tmpfs = "/dev/pts";

/// Limits of each process of a sandbox, but for `processes`, which counts all of them.
struct ProcessLimits {
  static constexpr rlim_t none = RLIM_INFINITY;
  rlim_t cpu_s = none;
  rlim_t address_bytes = none;  ///< of memory that is mapped in any way
  rlim_t file_bytes = none;
  rlim_t open_files = none;
  rlim_t processes = none;  ///< and threads
};

/// How a bubblewrap is to be started.
struct SandboxLaunch {
  std::vector<std::string> arguments;  ///< without the command's name
  std::vector<std::string> readable;   ///< paths that the sandbox's user must be able to read
  std::vector<int> passed;  ///< descriptors, as `sandbox_first_free_fd` and the ones behind it
  ProcessLimits limits;
  std::uint64_t spare_tmpfs_bytes = 0;  ///< if not zero, `sandbox_spare_tmpfs` gets this size
  std::vector<gid_t> groups{};          ///< that `nobody` gets, if the caller is root
};

core::Error sandbox_unsupported(std::string message, std::string hint);

/// An open file in memory that holds these bytes, at its beginning; not open if it cannot be made.
/// It is out of the way of the descriptors that a sandbox gets.
base::FileDescriptor memory_file(core::Bytes bytes);
/// The same for a program, whose bytes nobody can change.
base::FileDescriptor sealed_program(std::string_view bytes);

/// A pipe or a pair of sockets between this process and a sandbox.
struct SandboxChannel {
  base::FileDescriptor ours;
  base::FileDescriptor theirs;

  /// Through which they say something.
  bool open_pipe();
  /// To which we can write without being killed by a signal.
  bool open_sockets();

 private:
  bool keep(int our_end, int their_end);
};

/// A bubblewrap that runs. Its first process has all others of the sandbox below it, and with it
/// the kernel kills all of them.
class SandboxProcess {
 public:
  /// Errors: `unsupported` where bubblewrap is missing; `io`.
  static core::Result<SandboxProcess> start(const SandboxLaunch& launch);

  [[nodiscard]] int output() const { return output_.ours.get(); }
  [[nodiscard]] int errors() const { return errors_.ours.get(); }
  [[nodiscard]] int status() const { return status_.ours.get(); }

  /// Reads what bubblewrap says of itself from `status()`, and lets the program start as soon as
  /// its limits are set; without them it never starts. False at the end.
  bool read_status();

  /// Kills all processes of the sandbox, and bubblewrap itself where `with_monitor`, after which
  /// nobody says how the program ended. Before `read_status` knows of the sandbox's first process
  /// this waits until it does; the program does not start then.
  void kill(bool with_monitor);

  /// Waits for the end of bubblewrap and of all processes of the sandbox, and returns what they
  /// used. The caller has read the pipes to their end.
  rusage wait();

  /// The program's exit status, 128 + n where signal n killed it; nothing if bubblewrap did not
  /// say.
  [[nodiscard]] std::optional<int> exit_code() const;
  /// The first process of the sandbox; zero as long as there is none.
  [[nodiscard]] pid_t first() const { return first_; }
  /// Whether the program was allowed to start.
  [[nodiscard]] bool is_started() const { return is_started_ && limits_are_set_; }

  /// Why the program did not start, after `wait`; `said` is what bubblewrap wrote to its standard
  /// error, `user` whose fault an unreadable path is.
  [[nodiscard]] core::Error not_started(const std::string& said, const std::string& what,
                                        const std::string& hint) const;

 private:
  SandboxProcess() = default;
  core::Result<void> prepare(const SandboxLaunch& launch);
  [[noreturn]] void become(const SandboxLaunch& launch, const std::string& command,
                           char* const* arguments, pid_t parent) const;
  void start_if_ready();

  SandboxChannel output_, errors_, status_, block_;
  base::FileDescriptor nothing_;
  base::FileDescriptor first_handle_;
  ProcessLimits limits_;
  std::string said_;  ///< bubblewrap's status, JSON of its own making
  pid_t process_ = 0;
  pid_t first_ = 0;
  int wait_status_ = 0;
  bool drop_root_ = false;
  bool is_started_ = false;
  bool limits_are_set_ = false;
  bool is_killed_ = false;
};

}  // namespace nexa::isolation
