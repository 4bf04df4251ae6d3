#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/sandbox/software_directory.hpp"

namespace nexa::isolation {

/// A file or folder of this machine that a job may read.
struct StageInput {
  std::string name;  ///< its path below `/input`
  std::string path;  ///< where it lies
  bool executable = false;
};

/// What a job's sandbox is made of besides this machine's programs or an image.
struct StagePlan {
  std::vector<StageInput> inputs;
  std::string root;                ///< an image's files, see `OciImage`; empty: none
  std::string script;              ///< may be empty
  std::uint64_t disk_bytes = 0;    ///< of `/work` and `/tmp` together
  std::uint64_t files = 0;         ///< files and folders there
  std::uint64_t shared_bytes = 0;  ///< of `/dev/shm`
  bool network = false;
  std::vector<std::string> used;  ///< absolute paths that this process goes on to use
  bool software_config = false;   ///< copy the configuration of the node's software into `/etc`
  std::vector<SoftwareDirectory> software{};
  std::vector<std::string> secrets{};  ///< paths that no software directory may contain
  std::string cached_etc{};            ///< the path of a `CachedEtc`; may be empty
};

/// Which limit of the job's disk has been reached.
enum class DiskFull : std::uint8_t { no, bytes, files };

/// The places of a job's files, which only this process and its descendants see, and which are gone
/// with the last of them, however it ends: they are mounted in a mount namespace of their own. What
/// the job writes lies in memory, and the kernel holds it to the plan's bytes and files.
class JobStage {
 public:
  /// Makes a mount namespace for this process, and for an ordinary user also a user namespace, in
  /// which the user has the number as outside; this is for good, so a process does it once. Inputs
  /// that are to be executable and are not get a copy in memory.
  ///
  /// Errors: `unsupported` where the kernel forbids it; `not_found`, `io` for inputs; `refused`
  /// for software directories.
  static core::Result<JobStage> enter(const StagePlan& plan);

  /// An image's files, which are to be the root; empty: there is none.
  [[nodiscard]] const std::string& root() const { return root_; }
  [[nodiscard]] std::string work() const { return folder_ + "/disk/work"; }
  /// Paths that bubblewrap binds, and where: source, then destination.
  struct Binding {
    std::string source;
    std::string inside;
    bool read_only = true;
  };
  [[nodiscard]] const std::vector<Binding>& bindings() const { return bindings_; }

  /// A software directory of the plan, as it is mounted.
  struct Software {
    std::string source;     ///< where this process finds it
    std::string path;       ///< as the job names it
    std::string real_path;  ///< the same without symbolic links
  };
  [[nodiscard]] const std::vector<Software>& software() const { return software_; }

  [[nodiscard]] DiskFull disk_full() const;
  /// Bytes that lie in `/dev/shm`.
  [[nodiscard]] std::uint64_t shared_bytes() const;

 private:
  explicit JobStage(std::string folder) : folder_(std::move(folder)) {}
  core::Result<void> build(const StagePlan& plan, const std::vector<int>& inputs);
  core::Result<void> make_disk(const StagePlan& plan);
  core::Result<void> make_system_files(const StagePlan& plan, int cached_etc);
  core::Result<void> make_software_config();
  core::Result<void> place_root(int tree);
  core::Result<void> place_software(const std::string& path, const OpenSoftware& tree);
  core::Result<void> place_input(const StageInput& input, int tree, const std::string& target);

  std::string folder_;
  std::string root_;
  std::vector<Binding> bindings_;
  std::vector<Software> software_;
};

}  // namespace nexa::isolation
