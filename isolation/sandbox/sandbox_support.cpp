#include "isolation/sandbox/sandbox_support.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstddef>

#include "base/os/read_file.hpp"
#include "base/os/run_program.hpp"

namespace nexa::isolation {
namespace {

bool has_sysctl(const std::string& proc, std::string name, const std::string& value) {
  std::replace(name.begin(), name.end(), '.', '/');
  const auto text = base::read_file(proc + "/sys/" + name, 64);
  return text && *text == value + '\n';
}

std::string sandbox_obstacle(const std::string& proc) {
  for (const std::string kind : {"user", "mnt", "pid", "ipc", "uts"}) {
    const std::string name = "user.max_" + kind + "_namespaces";
    if (has_sysctl(proc, name, "0")) return name + " is 0: set it to 10000 with sysctl";
  }
  if (has_sysctl(proc, "kernel.unprivileged_userns_clone", "0")) {
    return "kernel.unprivileged_userns_clone is 0: set it to 1 with sysctl";
  }
  if (!has_sysctl(proc, "kernel.apparmor_restrict_unprivileged_userns", "1")) return "";
  const auto profile = base::read_file(proc + "/self/attr/current", 4096);
  if (profile && profile->starts_with("nexa")) return "";
  return "kernel.apparmor_restrict_unprivileged_userns is 1: copy share/nexapod/apparmor/nexapod "
         "to "
         "/etc/apparmor.d, load it with 'apparmor_parser -r', and restart nexad";
}

/// Running `bwrap --help` would slow every short job. A wrapper script counts as an old bubblewrap,
/// which is safe, because the methods for that work with every version.
bool knows_option(const std::string& program, const char* option) {
  const auto bytes = base::read_file(program, std::size_t{16} << 20);
  return bytes && bytes->find(option) != std::string::npos;
}

SandboxSupport present_support() {
  return find_sandbox_support(base::find_in_path("bwrap", base::PathFolders::absolute), "/proc");
}

SandboxSupport& known_support() {
  static SandboxSupport support = present_support();
  return support;
}

}  // namespace

SandboxSupport find_sandbox_support(const std::string& bwrap, const std::string& proc) {
  return {.bwrap = bwrap,
          .has_network_namespaces = ::access((proc + "/self/ns/net").c_str(), F_OK) == 0 &&
                                    !has_sysctl(proc, "user.max_net_namespaces", "0"),
          .has_recent_bwrap = knows_option(bwrap, "--disable-userns"),
          .obstacle = sandbox_obstacle(proc)};
}

const SandboxSupport& sandbox_support() {
  return known_support();
}

void renew_sandbox_support() {
  known_support() = present_support();
}

std::string sandbox_hint(const SandboxSupport& support, const std::string& error) {
  if (error.find("Unknown option") != std::string::npos) {
    return support.bwrap + " is too old: install bubblewrap 0.6 or newer";
  }
  if (!support.obstacle.empty()) return support.obstacle;
  if (error.find("ENOSPC") != std::string::npos || error.find("No space") != std::string::npos) {
    return "a limit user.max_*_namespaces is reached, here or in the container's host";
  }
  return "the kernel must allow user and mount namespaces; containers often forbid them";
}

}  // namespace nexa::isolation
