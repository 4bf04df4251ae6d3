#include "isolation/sandbox/job_stage.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/os/posix_file.hpp"
#include "formats/job/software_rules.hpp"
#include "isolation/sandbox/job_defaults.hpp"
#include "isolation/sandbox/job_etc.hpp"
#include "isolation/sandbox/private_mounts.hpp"
#include "isolation/sandbox/sandbox_process.hpp"
#include "isolation/sandbox/sandbox_support.hpp"

namespace nexa::isolation {
namespace {

using core::Result;

constexpr std::uint64_t page_bytes = 4096;

core::Error stage_forbidden(const std::string& what, int error_number) {
  const std::string error = base::system_error(what, "its files", error_number).message;
  return sandbox_unsupported("cannot set up the sandbox: " + error,
                             sandbox_hint(sandbox_support(), error));
}

std::string real_path(const std::string& path) {
  const std::unique_ptr<char, void (*)(void*)> real(::realpath(path.c_str(), nullptr), std::free);
  return real != nullptr ? std::string(real.get()) : path;
}

/// A folder that everybody can enter and that nothing of this process lies in: what is mounted
/// there hides what was there before.
std::string place_of_stage(const std::vector<std::string>& used) {
  for (const char* const folder : {"/mnt", "/media", "/srv", "/opt", "/tmp"}) {
    struct stat status {};
    if (::lstat(folder, &status) != 0 || !S_ISDIR(status.st_mode)) continue;
    const bool is_used = std::any_of(used.begin(), used.end(), [&](const std::string& path) {
      return formats::job::is_within(path, folder) ||
             formats::job::is_within(real_path(path), folder);
    });
    if (!is_used) return folder;
  }
  return {};
}

Result<void> mount_memory(const std::string& folder, std::uint64_t bytes, std::uint64_t files) {
  const std::string options = "mode=0755,size=" + std::to_string(std::max(bytes, page_bytes)) +
                              ",nr_inodes=" + std::to_string(files);
  const auto flags = static_cast<unsigned long>(MS_NOSUID) | MS_NODEV;
  if (::mount("nexa", folder.c_str(), "tmpfs", flags, options.c_str()) != 0) {
    return stage_forbidden("mount", errno);
  }
  return {};
}

/// A folder of the sandbox's user: nobody where root makes it.
bool make_open_folder(const std::string& path, mode_t mode) {
  if (::mkdir(path.c_str(), 0700) != 0 || ::chmod(path.c_str(), mode) != 0) return false;
  return ::geteuid() != 0 || ::chown(path.c_str(), sandbox_user, sandbox_user) == 0;
}

Result<void> copy_program(int from, std::uint64_t bytes, const std::string& path) {
  const base::FileDescriptor to(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!to.is_open()) return base::system_error("create", path, errno);
  while (bytes > 0) {
    const ssize_t count = ::sendfile(to.get(), from, nullptr, bytes);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("copy to", path, errno);
    if (count == 0) break;
    bytes -= static_cast<std::uint64_t>(count);
  }
  if (::fchmod(to.get(), 0755) != 0) return base::system_error("create", path, errno);
  return {};
}

/// The mounts of inputs, taken before anything hides their paths.
struct InputTrees {
  std::vector<base::FileDescriptor> owned;
  std::vector<int> numbers;
  std::uint64_t copied_bytes = 0;  ///< of those that need a copy
};

bool needs_copy(const StageInput& input, const struct stat& status) {
  return input.executable && S_ISREG(status.st_mode) && (status.st_mode & 0111) == 0;
}

Result<InputTrees> take_inputs(const std::vector<StageInput>& inputs) {
  InputTrees trees;
  for (const StageInput& input : inputs) {
    trees.owned.emplace_back(copy_mount(AT_FDCWD, input.path.c_str(), false));
    const int tree = trees.owned.back().get();
    struct stat status {};
    if (tree < 0 || ::fstat(tree, &status) != 0)
      return base::system_error("read", input.path, errno);
    if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) {
      return core::make_error(core::ErrorCode::io,
                              "the input '" + input.path + "' is neither a file nor a directory");
    }
    if (needs_copy(input, status)) trees.copied_bytes += static_cast<std::uint64_t>(status.st_size);
    trees.numbers.push_back(tree);
  }
  return trees;
}

/// The same for software directories, with the file systems that are mounted below them.
Result<std::vector<OpenSoftware>> take_software(const StagePlan& plan) {
  std::vector<OpenSoftware> trees;
  for (const SoftwareDirectory& software : plan.software) {
    auto opened = open_software(software, plan.secrets);
    if (!opened) return std::move(opened).error();
    opened->directory = base::FileDescriptor(copy_mount(opened->directory.get(), "", true));
    if (!opened->directory.is_open()) return stage_forbidden("mount", errno);
    trees.push_back(std::move(*opened));
  }
  return trees;
}

/// The mount of the plan's cached `/etc`, or -1 if this job needs one of its own.
int take_cached_etc(const StagePlan& plan, const std::vector<OpenSoftware>& software) {
  if (plan.cached_etc.empty() || !plan.software_config || plan.network) return -1;
  for (std::size_t i = 0; i < software.size(); ++i) {
    for (const std::string& inside : {plan.software[i].path, software[i].real_path}) {
      if (formats::job::is_within(inside, "/etc")) return -1;
    }
  }
  return copy_mount(AT_FDCWD, plan.cached_etc.c_str(), false);
}

/// Makes the files of the stage readable for the job, whatever umask nexad was started with.
class PublicUmask {
 public:
  PublicUmask() = default;
  PublicUmask(const PublicUmask&) = delete;
  PublicUmask& operator=(const PublicUmask&) = delete;
  ~PublicUmask() { ::umask(before_); }

 private:
  mode_t before_ = ::umask(0022);
};

}  // namespace

Result<JobStage> JobStage::enter(const StagePlan& plan) {
  sandbox_support();
  if (!enter_private_mounts()) return stage_forbidden("mount", errno);
  auto trees = take_inputs(plan.inputs);
  if (!trees) return std::move(trees).error();
  const auto software = take_software(plan);
  if (!software) return software.error();
  const base::FileDescriptor root(
      plan.root.empty() ? -1 : copy_mount(AT_FDCWD, plan.root.c_str(), false));
  if (!plan.root.empty() && !root.is_open()) return base::system_error("read", plan.root, errno);
  const base::FileDescriptor etc(take_cached_etc(plan, *software));
  JobStage stage(place_of_stage(plan.used));
  if (stage.folder_.empty()) {
    return sandbox_unsupported("no mount point is available for the sandbox's files",
                               "one of the directories /mnt, /media, /srv, /opt and /tmp must "
                               "exist and contain no nexapod files");
  }
  constexpr std::uint64_t own_pages = 64;
  const std::uint64_t inputs = plan.inputs.size();
  const std::uint64_t bytes = trees->copied_bytes + plan.script.size() + pipe_library.size() +
                              (own_pages + inputs) * page_bytes;
  if (auto done = mount_memory(stage.folder_, bytes, own_pages + 2 * inputs + software->size());
      !done) {
    return done.error();
  }
  const PublicUmask mask;
  if (auto done = stage.make_system_files(plan, etc.get()); !done) return done.error();
  if (auto done = stage.build(plan, trees->numbers); !done) return done.error();
  for (std::size_t i = 0; i < software->size(); ++i) {
    const auto done = stage.place_software(plan.software[i].path, (*software)[i]);
    if (!done) return done.error();
  }
  if (root.is_open()) {
    if (auto done = stage.place_root(root.get()); !done) return done.error();
  }
  return stage;
}

Result<void> JobStage::build(const StagePlan& plan, const std::vector<int>& inputs) {
  if (auto done = make_disk(plan); !done) return done;
  if (::mkdir((folder_ + "/input").c_str(), 0755) != 0) return stage_forbidden("create", errno);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const std::string target = folder_ + "/input/" + std::to_string(i);
    if (auto done = place_input(plan.inputs[i], inputs[i], target); !done) return done;
    bindings_.push_back({.source = target, .inside = "/input/" + plan.inputs[i].name});
  }
  if (plan.script.empty()) return {};
  const std::string script = folder_ + "/script";
  if (!write_public_file(script, plan.script, 0555)) return stage_forbidden("write", errno);
  bindings_.push_back({.source = script, .inside = "/script"});
  const std::string library = folder_ + "/pipes.so";
  if (!write_public_file(library, pipe_library, 0555)) return stage_forbidden("write", errno);
  bindings_.push_back({.source = library, .inside = pipe_library_path});
  return {};
}

Result<void> JobStage::make_disk(const StagePlan& plan) {
  const std::string disk = folder_ + "/disk";
  const std::string shared = folder_ + "/shm";
  if (::mkdir(disk.c_str(), 0755) != 0 || ::mkdir(shared.c_str(), 0755) != 0) {
    return stage_forbidden("create", errno);
  }
  constexpr std::uint64_t own_folders = 3;
  // With one spare page, a full disk means that the job wrote more than its limit.
  const std::uint64_t bytes = plan.disk_bytes + page_bytes;
  if (auto done = mount_memory(disk, bytes, plan.files + own_folders); !done) return done;
  constexpr std::uint64_t most_shared_files = 4096;
  if (auto done = mount_memory(shared, plan.shared_bytes, most_shared_files); !done) return done;
  if (!make_open_folder(disk + "/work", 0700) || !make_open_folder(disk + "/tmp", 01777) ||
      !make_open_folder(shared + "/all", 01777)) {
    return stage_forbidden("create", errno);
  }
  bindings_.push_back({.source = work(), .inside = "/work", .read_only = false});
  bindings_.push_back({.source = disk + "/tmp", .inside = "/tmp", .read_only = false});
  bindings_.push_back({.source = shared + "/all", .inside = "/dev/shm", .read_only = false});
  return {};
}

Result<void> JobStage::make_system_files(const StagePlan& plan, int cached_etc) {
  const std::string etc = folder_ + "/etc";
  if (::mkdir(etc.c_str(), 0755) != 0) return stage_forbidden("create", errno);
  if (cached_etc < 0 || !attach_mount(cached_etc, etc.c_str())) {
    if (plan.software_config) {
      if (auto done = make_software_config(); !done) return done;
    }
    if (auto done = write_basic_etc(etc, plan.network); !done) return done;
  }
  if (plan.root.empty()) {
    bindings_.push_back({.source = etc, .inside = "/etc"});
    return {};
  }
  // Of an image's own `/etc` a job needs the rest: where its libraries and certificates are.
  for (const char* const name : {"/passwd", "/group", "/hosts", "/nsswitch.conf"}) {
    bindings_.push_back({.source = etc + name, .inside = std::string("/etc") + name});
  }
  return {};
}

Result<void> JobStage::make_software_config() {
  const std::string etc = folder_ + "/etc";
  constexpr std::uint64_t most_bytes = std::uint64_t{256} << 20;
  constexpr std::uint64_t most_etc_files = 100'000;
  if (auto done = mount_memory(etc, most_bytes, most_etc_files); !done) return done;
  const auto bind = [](const std::string& from, const std::string& to) {
    return ::mount(from.c_str(), to.c_str(), nullptr, MS_BIND, nullptr) == 0;
  };
  return write_software_etc("/etc", etc, bind);
}

Result<void> JobStage::place_software(const std::string& path, const OpenSoftware& tree) {
  const std::string source = folder_ + "/software-" + std::to_string(software_.size());
  if (::mkdir(source.c_str(), 0755) != 0) return stage_forbidden("create", errno);
  if (!attach_mount(tree.directory.get(), source.c_str())) {
    return stage_forbidden("mount", errno);
  }
  // Bubblewrap cannot create a mount point in the read-only /etc. It reports what is missing.
  for (const std::string& inside : {path, tree.real_path}) {
    std::error_code ignored;
    if (!formats::job::is_within(inside, "/etc")) continue;
    std::filesystem::create_directories(folder_ + inside, ignored);
  }
  software_.push_back({.source = source, .path = path, .real_path = tree.real_path});
  return {};
}

Result<void> JobStage::place_root(int tree) {
  root_ = folder_ + "/root";
  if (::mkdir(root_.c_str(), 0755) != 0) return stage_forbidden("create", errno);
  if (!attach_mount(tree, root_.c_str())) {
    return stage_forbidden("mount", errno);
  }
  return {};
}

Result<void> JobStage::place_input(const StageInput& input, int tree, const std::string& target) {
  struct stat status {};
  if (::fstat(tree, &status) != 0) return base::system_error("read", input.path, errno);
  if (needs_copy(input, status)) {
    const base::FileDescriptor from(
        ::open(("/proc/self/fd/" + std::to_string(tree)).c_str(), O_RDONLY | O_CLOEXEC));
    if (!from.is_open()) return base::system_error("read", input.path, errno);
    return copy_program(from.get(), static_cast<std::uint64_t>(status.st_size), target);
  }
  const bool is_made =
      S_ISDIR(status.st_mode) ? ::mkdir(target.c_str(), 0755) == 0 : write_public_file(target, "");
  if (!is_made) return stage_forbidden("create", errno);
  if (!attach_mount(tree, target.c_str())) {
    return stage_forbidden("mount", errno);
  }
  return {};
}

DiskFull JobStage::disk_full() const {
  struct statvfs status {};
  if (::statvfs((folder_ + "/disk").c_str(), &status) != 0) return DiskFull::no;
  if (status.f_bfree == 0) return DiskFull::bytes;
  return status.f_ffree == 0 ? DiskFull::files : DiskFull::no;
}

std::uint64_t JobStage::shared_bytes() const {
  struct statvfs status {};
  if (::statvfs((folder_ + "/shm").c_str(), &status) != 0) return 0;
  return (status.f_blocks - status.f_bfree) * status.f_frsize;
}

}  // namespace nexa::isolation
