#include "isolation/sandbox/sandbox_arguments.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "isolation/sandbox/sandbox_support.hpp"
#include "isolation/sandbox/system_files.hpp"

namespace nexa::isolation {

namespace {

namespace fs = std::filesystem;

constexpr const char* program_inside = "/program";
constexpr const char* nobody_inside = "65534";

class Arguments {
 public:
  void add(const std::vector<std::string>& words) {
    words_.insert(words_.end(), words.begin(), words.end());
  }
  [[nodiscard]] std::vector<std::string> take() { return std::move(words_); }

 private:
  std::vector<std::string> words_;
};

}  // namespace

// Debian's /bin, /lib and so on are links into /usr; elsewhere they may be folders.
std::vector<std::string> system_folder_arguments() {
  Arguments arguments;
  arguments.add({"--ro-bind", "/usr", "/usr"});
  for (const char* const name : {"/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32"}) {
    std::error_code error;
    const fs::path target = fs::read_symlink(name, error);
    if (!error) {
      arguments.add({"--symlink", target.string(), name});
    } else if (fs::is_directory(name, error)) {
      arguments.add({"--ro-bind", name, name});
    }
  }
  // By these awk and the numeric libraries are found.
  for (const char* const name : {"/etc/alternatives", "/etc/ld.so.cache"}) {
    arguments.add({"--ro-bind-try", name, name});
  }
  for (const std::string& path : software_data_directories()) {
    arguments.add({"--ro-bind-try", path, path});
  }
  return arguments.take();
}

std::vector<std::string> isolation_arguments() {
  Arguments arguments;
  arguments.add({"--unshare-all", "--unshare-user", "--die-with-parent", "--new-session",
                 "--cap-drop", "ALL", "--uid", nobody_inside, "--gid", nobody_inside, "--hostname",
                 "sandbox"});
  if (sandbox_support().has_recent_bwrap) arguments.add({"--disable-userns"});
  if (!sandbox_support().has_network_namespaces) arguments.add({"--share-net"});
  arguments.add({"--seccomp", std::to_string(sandbox_filter_fd)});
  arguments.add({"--json-status-fd", std::to_string(sandbox_status_fd), "--block-fd",
                 std::to_string(sandbox_block_fd)});
  return arguments.take();
}

std::vector<std::string> sandbox_arguments(const SandboxRun& run) {
  Arguments arguments;
  arguments.add(isolation_arguments());
  arguments.add({"--clearenv", "--setenv", "PATH", "/usr/bin:/bin", "--setenv", "HOME", "/tmp",
                 "--setenv", "LC_ALL", "C.UTF-8"});
  for (const char* const threads : {"OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"}) {
    arguments.add({"--setenv", threads, "1"});
  }
  arguments.add(system_folder_arguments());
  for (const std::string& name : software_config_in("/etc")) {
    arguments.add({"--ro-bind-try", "/etc/" + name, "/etc/" + name});
  }
  arguments.add({"--proc", "/proc", "--dev", "/dev"});
  if (sandbox_support().has_recent_bwrap) {
    arguments.add({"--size", std::to_string(run.limits.disk_bytes), "--tmpfs", "/tmp"});
  } else {
    arguments.add({"--bind", sandbox_spare_tmpfs, "/tmp"});
  }
  for (const SandboxInput& input : run.inputs) {
    arguments.add({"--ro-bind", input.path, input.inside});
  }
  arguments.add(
      {"--perms", "0555", "--ro-bind-data", std::to_string(sandbox_program_fd), program_inside});
  // What bubblewrap itself makes lies in memory and would otherwise be room without a limit.
  arguments.add({"--remount-ro", "/dev", "--remount-ro", "/", "--chdir", "/tmp", "--",
                 sandbox_launcher, program_inside});
  for (const std::string& argument : run.arguments) arguments.add({argument});
  return arguments.take();
}

}  // namespace nexa::isolation
