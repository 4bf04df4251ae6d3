#include "cli/doctor/doctor_sandbox.hpp"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

#include "base/os/posix_file.hpp"
#include "base/os/run_program.hpp"
#include "cli/doctor/doctor_slurm_conf.hpp"
#include "isolation/sandbox/sandbox_support.hpp"
#include "worker/sandbox_trial.hpp"

namespace nexa::cli {
namespace {

namespace fs = std::filesystem;

constexpr core::Duration longest_trial = core::seconds(10);

/// Does what nexad does before it takes its first job.
Finding look_at_sandbox() {
  std::error_code ignored;
  const fs::path nexad = fs::read_symlink("/proc/self/exe", ignored).parent_path() / "nexad";
  std::string folder = (fs::temp_directory_path(ignored) / "nexa-doctor-XXXXXX").string();
  if (::mkdtemp(folder.data()) == nullptr) {
    return problem_of(base::system_error("create the directory", folder, errno));
  }
  // Where it fails it prints what is wrong, and in the next line what to do.
  const auto report = base::run_program(
      {.words = {"/bin/sh", "-c", R"("$0" "$1" "$2" 2>&1 || echo "it has failed")", nexad.string(),
                 std::string(worker::try_sandbox_mode), folder},
       .folder = "",
       .longest = longest_trial});
  fs::remove_all(folder, ignored);
  if (!report) return problem_of(report.error());
  if (report->empty()) return {Health::ok, "jobs can run in a sandbox", ""};
  const std::vector<std::string> lines = items_of(*report, '\n');
  return {Health::problem, "jobs cannot run in a sandbox: " + lines.front(),
          lines.size() > 2 ? lines[1] : ""};
}

Finding note_denied_sockets() {
  return {Health::warning,
          "network namespaces are disabled, so seccomp denies sockets; jobs cannot use loopback "
          "either, as MPI does, and can read the host's /proc/net",
          "to allow such jobs, set user.max_net_namespaces to 10000 with sysctl"};
}

Finding note_old_bubblewrap() {
  return {Health::ok, "older than 0.8, so seccomp denies nested user namespaces instead", ""};
}

}  // namespace

std::vector<Check> sandbox_checks() {
  const isolation::SandboxSupport& support = isolation::sandbox_support();
  std::vector<Check> checks{{"sandbox", look_at_sandbox}};
  if (!support.has_network_namespaces) checks.push_back({"sandbox network", note_denied_sockets});
  if (!support.bwrap.empty() && !support.has_recent_bwrap) {
    checks.push_back({"bubblewrap", note_old_bubblewrap});
  }
  return checks;
}

}  // namespace nexa::cli
