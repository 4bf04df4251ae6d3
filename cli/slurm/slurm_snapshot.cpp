#include "cli/slurm/slurm_snapshot.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <ctime>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "cli/slurm/slurm_submission.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/delivery.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/live_log.hpp"
#include "isolation/native/script_text.hpp"
#include "isolation/native/snapshot.hpp"
#include "isolation/native/view.hpp"

namespace nexa::cli {
namespace {

using core::Result;
namespace fs = std::filesystem;
namespace native = isolation::native;

/// No shell expands an `#SBATCH` line, so this replaces `~`, `$NAME` and `${NAME}`.
Result<std::string> with_variables(std::string path, const SlurmJob& job) {
  if (path == "~" || path.starts_with("~/")) path.replace(0, 1, "$HOME");
  for (std::size_t at = 0; (at = path.find('$', at)) != std::string::npos;) {
    const std::size_t braces = path.compare(at, 2, "${") == 0 ? 1 : 0;
    std::size_t end = at + 1 + braces;
    while (end < path.size() &&
           (std::isalnum(static_cast<unsigned char>(path[end])) != 0 || path[end] == '_'))
      ++end;
    const std::string name = path.substr(at + 1 + braces, end - at - 1 - braces);
    const std::string value = job.variable(name);
    if (value.empty()) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "--nexa-writable uses the variable '" + name + "', which is not set");
    }
    path.replace(at, end + braces - at, value);
    at += value.size();
  }
  return path;
}

/// Absolute and without links. A directory outside of the working directory is created.
Result<std::vector<std::string>> writable_paths(const SlurmJob& job, const std::string& directory) {
  std::vector<std::string> paths;
  for (const std::string& typed : job.wishes("WRITABLE")) {
    const auto expanded = with_variables(typed, job);
    if (!expanded) return expanded.error();
    std::error_code error;
    fs::path path = fs::weakly_canonical(fs::path(directory) / *expanded, error);
    if (!path.has_filename()) path = path.parent_path();
    if (!error && !native::is_within(path.native(), directory) && !fs::exists(path, error)) {
      fs::create_directories(path, error);
    }
    if (error) return base::system_error("make writable", typed, error.value());
    paths.push_back(path);
  }
  return paths;
}

/// Clusters may share a file system, and their job IDs overlap.
std::string stage_prefix(const SlurmJob& job) {
  return "slurm-" + core::to_hex(base::sha256(job.variable("SLURM_CLUSTER_NAME"))).substr(0, 6) +
         '-';
}

/// A cancelled job cannot remove its stage, so the user's next job in that directory does.
void remove_abandoned_stages(const std::string& directory, const std::string& prefix) {
  constexpr std::time_t least_age_s = 60;
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry :
       fs::directory_iterator(fs::path(directory) / native::stages_name, ignored)) {
    struct stat status {};
    const bool is_old = ::lstat(entry.path().c_str(), &status) == 0 &&
                        status.st_uid == ::getuid() &&
                        status.st_mtime + least_age_s < std::time(nullptr);
    const std::string name = entry.path().filename();
    if (is_old && name.starts_with(prefix)) names.push_back(name);
  }
  if (names.empty()) return;
  const auto queue = ask_slurm({"squeue", "--noheader", "--all", "--array", "--format=%i",
                                "--user=" + std::to_string(::getuid())});
  if (!queue) return;
  const std::string lines = '\n' + *queue + '\n';
  for (const std::string& name : names) {
    const std::string rest = name.substr(prefix.size());
    const std::string job = rest.substr(0, rest.find_first_of(".-"));
    const native::Stage stage(directory, name);
    if (lines.find('\n' + job + '\n') == std::string::npos &&
        !fs::exists(stage.undelivered(), ignored)) {
      native::remove_stage(stage);
    }
  }
}

/// The variables may hold secrets, so they stay in the user's own directory.
Result<void> save_environment(const native::Stage& stage, const SlurmJob& job) {
  auto variables = job.variables;
  const mode_t mask = ::umask(0);
  ::umask(mask);
  variables["SLURM_UMASK"] = fmt::format("{:04o}", mask);
  std::error_code ignored;
  const fs::path input = fs::read_symlink("/proc/self/fd/0", ignored);
  if (fs::is_regular_file(input, ignored)) variables[native::stdin_variable] = input;
  const std::array<std::string, 2> logs = own_log_files(job);
  for (std::size_t i = 0; i < logs.size(); ++i) variables[native::log_variables.at(i)] = logs.at(i);
  std::string text;
  for (const auto& [name, value] : variables) text += name + '=' + value + '\0';
  return base::write_file(stage.environment(), text);
}

/// Under `--open-mode=append`, a script may read what earlier jobs have printed.
Result<void> save_named_logs(const native::Stage& stage, const SlurmJob& job) {
  const auto script = base::read_file(job.script, native::largest_script_bytes);
  const std::array<std::string, 2> logs = own_log_files(job);
  for (std::size_t i = 0; script && i < (logs[0] == logs[1] ? 1U : 2U); ++i) {
    if (!native::names_log(*script, logs.at(i), job.variables)) continue;
    auto copied = native::copy_entry(logs.at(i), stage.named_log(i == 0 ? "stdout" : "stderr"),
                                     native::entry_at(logs.at(i)));
    if (!copied) return copied;
  }
  return {};
}

/// An input from elsewhere appears in the working directory under its last name.
Result<void> link_inputs(const native::Stage& stage, const SlurmJob& job) {
  for (const std::string& path : job.wishes("INPUT")) {
    std::error_code error;
    const fs::path file = fs::canonical(path, error);
    if (error) return base::system_error("read the input", path, error.value());
    const fs::path place =
        stage.snapshot() / fs::path(name_of_input(path)).lexically_relative("files");
    if (fs::path(path).is_relative() && !path.starts_with("..")) continue;
    fs::create_symlink(file, place, error);  // a file of that name in the directory stays
  }
  return {};
}

Result<void> fill_stages(const SlurmJob& job, const core::JobNative& areas,
                         const std::vector<std::string>& writable) {
  const std::vector<native::Stage> stages = stages_of(areas);
  for (const native::Stage& stage : stages) {
    const std::string& directory = stage.directory();
    native::SnapshotRequest request;
    for (const native::Stage& other : stages) request.separate.push_back(other.directory());
    for (const std::string& path : writable) {
      if (path == directory || !native::is_within(path, directory)) continue;
      request.writable.push_back(path.substr(directory.size() + 1));
    }
    // A rerun overwrites the outputs of the last one.
    for (const char* option : {"OUTPUT", "NO_COMPARE", "UNPACK"}) {
      if (&stage != &stages.front()) break;
      for (std::string& path : job.wishes(option)) request.writable.push_back(std::move(path));
    }
    if (!job.variable("SLURM_ARRAY_TASK_ID").empty()) {
      request.pool = "pool-" + job.wish("SUBMISSION").substr(0, 16);
    }
    for (const std::string& log : own_log_files(job)) request.omitted.push_back(log);
    native::remove_old_backups(directory);
    remove_abandoned_stages(directory, stage_prefix(job));
    if (auto taken = native::take_snapshot(stage, request); !taken) return taken;
  }
  if (auto linked = link_inputs(stages.front(), job); !linked) return linked;
  if (auto saved = save_named_logs(stages.front(), job); !saved) return saved;
  return save_environment(stages.front(), job);
}

}  // namespace

std::vector<native::Stage> stages_of(const core::JobNative& native) {
  std::vector<native::Stage> stages{{native.directory, native.snapshot}};
  for (const std::string& directory : native.writable)
    stages.emplace_back(directory, native.snapshot);
  return stages;
}

std::array<std::string, 2> own_log_files(const SlurmJob& job) {
  std::array<std::string, 2> files;
  for (std::size_t i = 0; i < files.size() && !job.step; ++i) {
    const std::string path = native::link_target("/proc/self/fd/" + std::to_string(i + 1));
    // A live log could not be removed from a file to which all tasks append.
    if (!job.shares_log() && native::entry_at(path).kind == native::FileKind::file)
      files.at(i) = path;
  }
  return files;
}

void remove_stages(const core::JobNative& native) {
  for (const native::Stage& stage : stages_of(native)) native::remove_stage(stage);
}

Result<core::JobNative> take_snapshots(const SlurmJob& job) {
  std::error_code error;
  core::JobNative areas{.directory = fs::current_path(error),
                        .snapshot = stage_prefix(job) + job.name(),
                        .writable = {}};
  if (job.step) areas.snapshot += '.' + std::to_string(*job.step);
  areas.snapshot += '-' + job.wish("SUBMISSION").substr(0, 8);
  if (job.run > 1) areas.snapshot += 'r' + std::to_string(job.run);
  const auto writable = writable_paths(job, areas.directory);
  if (!writable) return writable.error();
  std::set<std::string> others;
  for (const std::string& path : *writable) {
    const std::string directory =
        fs::is_directory(path, error) ? path : fs::path(path).parent_path().string();
    if (!native::is_within(path, areas.directory)) others.insert(directory);
  }
  areas.writable.assign(others.begin(), others.end());
  for (const native::Stage& stage : stages_of(areas)) {
    if (native::can_stage_in(stage.directory())) continue;
    return core::make_error(core::ErrorCode::refused,
                            "native replicas cannot work in '" + stage.directory() + "'",
                            "use a directory of your own, on a file system that all nodes share");
  }
  const auto filled = fill_stages(job, areas, *writable);
  if (filled) return areas;
  remove_stages(areas);
  return filled.error();
}

}  // namespace nexa::cli
