#include "verify/compare/printed_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "isolation/sandbox/sandbox.hpp"
#include "verify/compare/plain_files.hpp"

namespace nexa::verify::compare {
namespace {

/// Root's sandboxes run as `nobody`, who cannot reach nexad's directories.
class CopyForNobody {
 public:
  CopyForNobody() = default;
  CopyForNobody(const CopyForNobody&) = delete;
  CopyForNobody& operator=(const CopyForNobody&) = delete;
  ~CopyForNobody() {
    std::error_code ignored;
    if (!directory_.empty()) std::filesystem::remove_all(directory_, ignored);
  }

  core::Result<std::string> make(const std::string& path) {
    namespace fs = std::filesystem;
    constexpr uid_t nobody = 65'534;
    std::string directory = "/var/tmp/nexa-print.XXXXXX";
    if (::mkdtemp(directory.data()) == nullptr)
      return base::system_error("create", directory, errno);
    directory_ = directory;
    const std::string copy = directory + "/file";
    std::error_code error;
    fs::copy_file(path, copy, error);
    if (!error) fs::permissions(copy, fs::perms::owner_read, error);
    if (error) return base::system_error("copy", path, error.value());
    if (::chown(copy.c_str(), nobody, nobody) != 0 || ::chmod(directory.c_str(), 0711) != 0) {
      return base::system_error("copy", path, errno);
    }
    return copy;
  }

 private:
  std::string directory_;
};

/// Its arguments are the file and the search path.
std::string print_script(std::string command) {
  if (command.find("{}") == std::string::npos) command += " {}";
  for (std::size_t at = 0; (at = command.find("{}", at)) != std::string::npos;) {
    command.replace(at, 2, "\"$1\"");
  }
  return "#!/bin/bash\nset -eo pipefail\nPATH=$2\n" + command + '\n';
}

isolation::SandboxLimits print_limits(std::uint64_t file_bytes) {
  constexpr std::uint64_t gib = std::uint64_t{1} << 30;
  const std::uint64_t seconds = std::min<std::uint64_t>(60 + (file_bytes >> 20U), 1800);
  const std::uint64_t printed = std::clamp(100 * file_bytes, gib, 16 * gib);
  return {.wall = std::chrono::seconds(2 * seconds),
          .cpu_s = seconds,
          .memory_bytes = 4 * gib,
          .processes = 256,
          .open_files = 256,
          .disk_bytes = std::min(printed, 4 * gib),
          .output_bytes = printed};
}

core::Result<void> check_printing(const isolation::SandboxOutcome& outcome,
                                  const std::string& command, bool is_empty) {
  constexpr int not_found_status = 127;
  const auto failed = [&](core::ErrorCode code, const std::string& what) {
    return core::make_error(code, fmt::format("the command {} {}", shown(command), what));
  };
  if (outcome.end != isolation::SandboxEnd::exited) {
    const char* const limit = outcome.end == isolation::SandboxEnd::wall_limit     ? "time"
                              : outcome.end == isolation::SandboxEnd::memory_limit ? "memory"
                                                                                   : "output";
    return failed(core::ErrorCode::corrupt, fmt::format("exceeded its {} limit", limit));
  }
  if (outcome.exit_code == not_found_status) {
    return failed(core::ErrorCode::not_found, "is not installed on the machine of nexad");
  }
  if (outcome.exit_code != 0) {
    const std::string errors = outcome.errors.substr(0, outcome.errors.find_last_not_of('\n') + 1);
    return failed(core::ErrorCode::corrupt,
                  fmt::format("exited with status {}: {}", outcome.exit_code,
                              shown(errors.substr(errors.rfind('\n') + 1), 200)));
  }
  if (is_empty) return failed(core::ErrorCode::corrupt, "printed nothing");
  return {};
}

}  // namespace

core::Result<ScratchFile> print_file(const std::string& command, const std::string& path,
                                     const std::string& name, const Workplace& workplace) {
  auto printed = ScratchFile::create(workplace.scratch);
  if (!printed) return printed;
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(path, error);
  if (error) return base::system_error("read", path, error.value());
  CopyForNobody copy;
  const auto source =
      ::geteuid() == 0 ? copy.make(path)
                       : core::Result<std::string>(std::filesystem::absolute(path, error).string());
  if (!source) return source.error();
  const std::string script = print_script(command);
  const std::string inside = "/input/" + name.substr(name.rfind('/') + 1);
  isolation::SandboxRun run{.program = core::bytes_of(script),
                            .arguments = {inside, ""},
                            .inputs = {{*source, inside}},
                            .limits = print_limits(size)};
  for (const std::string& directory : workplace.software) {
    run.inputs.push_back({directory, directory});
    run.arguments.back() += directory + "/bin:";
  }
  run.arguments.back() += "/usr/local/bin:/usr/bin:/bin";
  core::Result<void> written;
  bool is_empty = true;
  run.take_output = [&](std::string_view bytes) {
    is_empty = false;
    if (written) written = printed->write(bytes);
  };
  const auto outcome = isolation::run_sandboxed(run);
  if (!outcome) return outcome.error();
  if (written) written = printed->finish();
  if (written) written = check_printing(*outcome, command, is_empty);
  if (!written) return written.error();
  return printed;
}

}  // namespace nexa::verify::compare
