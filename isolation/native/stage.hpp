#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace nexa::isolation::native {

/// The directory for stages, inside each directory that native replicas may change.
inline constexpr std::string_view stages_name = ".nexapod";

/// Starts the name of a backup in that directory.
inline constexpr std::string_view backup_prefix = "backup-";

/// Starts the name of the directory with the files of a job without a verdict.
inline constexpr std::string_view unverified_prefix = "nexapod-unverified-";

/// Where one job keeps its copies of one directory. It lies inside that directory, so that every
/// node finds it and results are delivered by renaming. A check delivers nothing, so its stages lie
/// below a `store` instead. Only the job's user reads or writes a stage.
class Stage {
 public:
  Stage(std::string directory, const std::string& name, const std::string& store = {})
      : directory_(std::move(directory)),
        path_(store + directory_ + '/' + std::string(stages_name) + '/' + name) {}

  [[nodiscard]] const std::string& directory() const { return directory_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string name() const { return path_.substr(path_.rfind('/') + 1); }
  /// The name holds Slurm's ID of the job, which for such a task is `ARRAY_TASK`.
  [[nodiscard]] bool is_of_array_task() const { return name().find('_') != std::string::npos; }
  /// Keeps what the delivery has replaced or deleted. It outlasts the stage.
  [[nodiscard]] std::string backup() const {
    return Stage(directory_, std::string(backup_prefix) + name()).path();
  }
  /// The copy from which every replica starts.
  [[nodiscard]] std::string snapshot() const { return path_ + "/snapshot"; }
  /// The `FileList` of the directory when the snapshot was taken.
  [[nodiscard]] std::string origin() const { return path_ + "/origin"; }
  /// The paths that are mounted read-only instead of copied, each followed by NUL.
  [[nodiscard]] std::string shared() const { return path_ + "/shared"; }
  /// The job's variables as `NAME=value`, each followed by NUL.
  [[nodiscard]] std::string environment() const { return path_ + "/environment"; }
  /// See `file_pool.hpp`.
  [[nodiscard]] std::string pool() const { return path_ + "/pool"; }
  /// A link whose target is the number of the replica that shows its log.
  [[nodiscard]] std::string live() const { return path_ + "/live"; }
  /// Records: the directories that any replica has captured.
  [[nodiscard]] std::string all_captured() const { return path_ + "/captured"; }
  /// Exists if the directory itself was created in order to capture it.
  [[nodiscard]] std::string created() const { return path_ + "/created"; }
  /// Records: why earlier runs of the job were not delivered.
  [[nodiscard]] std::string reruns() const { return path_ + "/reruns"; }
  /// Exists if the script names the job's file for `stream`, and has what that held before.
  [[nodiscard]] std::string named_log(const std::string& stream) const {
    return path_ + "/named-" + stream;
  }
  /// Exists if the delivery has failed. Only the user deletes such a stage.
  [[nodiscard]] std::string undelivered() const { return path_ + "/undelivered"; }

  [[nodiscard]] std::string replica(std::uint32_t number) const {
    return path_ + "/replica-" + std::to_string(number);
  }
  /// What the replica sees in place of the directory.
  [[nodiscard]] std::string work(std::uint32_t number) const { return replica(number) + "/work"; }
  [[nodiscard]] std::string input(std::uint32_t number) const { return replica(number) + "/input"; }
  /// The `FileList` of `work` before the script ran, and of what the script changed.
  [[nodiscard]] std::string baseline(std::uint32_t number) const {
    return replica(number) + "/baseline";
  }
  [[nodiscard]] std::string changes(std::uint32_t number) const {
    return replica(number) + "/changes";
  }
  /// `stream` is `stdout` or `stderr`.
  [[nodiscard]] std::string log(std::uint32_t number, const std::string& stream) const {
    return replica(number) + '/' + stream;
  }
  /// What a recorded replica has read from clocks and random sources.
  [[nodiscard]] std::string readings(std::uint32_t number) const { return log(number, "readings"); }
  /// Records in pairs: a placeholder and what is mounted on it, relative to the directory.
  [[nodiscard]] std::string mounts(std::uint32_t number) const { return log(number, "mounts"); }

  // Records about a whole replica, in the stage of the working directory.

  [[nodiscard]] std::string refusals(std::uint32_t number) const { return log(number, "refusals"); }
  /// `SIZE PATH` when the script first appends to a file, and `-1 PATH` if it rewrites that later.
  [[nodiscard]] std::string appends(std::uint32_t number) const { return log(number, "appends"); }
  /// Paths that an array task has looked for. One that it has listed ends with a slash.
  /// For a check, see `Touch`.
  [[nodiscard]] std::string lookups(std::uint32_t number) const { return log(number, "lookups"); }
  /// The `LargeInputs` that it has read.
  [[nodiscard]] std::string read_inputs(std::uint32_t number) const {
    return log(number, "read-inputs");
  }
  /// Of a check: the second effects that were prevented, as parts of a sentence.
  [[nodiscard]] std::string blocked(std::uint32_t number) const { return log(number, "blocked"); }
  /// Of a check: `ADDRESS`, `ADDRESS PORT` or `all` where it may connect, and `node ADDRESS` for
  /// its own nodes.
  [[nodiscard]] std::string addresses(std::uint32_t number) const {
    return log(number, "addresses");
  }
  /// Of a check: when the job started, in nanoseconds.
  [[nodiscard]] std::string started(std::uint32_t number) const { return log(number, "started"); }
  /// Of a check, in pairs: a directory, and that time by the clock of its file system.
  [[nodiscard]] std::string clocks(std::uint32_t number) const { return log(number, "clocks"); }
  /// The automounted file systems that it has used.
  [[nodiscard]] std::string automounts(std::uint32_t number) const {
    return log(number, "automounts");
  }
  /// The job ID that its script sees, and the `scratch_name` of its own Slurm job.
  [[nodiscard]] std::string job_ids(std::uint32_t number) const { return log(number, "job-ids"); }
  /// The paths of its `JobScratch` directories.
  [[nodiscard]] std::string job_scratch(std::uint32_t number) const {
    return log(number, "job-scratch");
  }
  /// Patterns for `cache_of`.
  [[nodiscard]] std::string caches(std::uint32_t number) const { return log(number, "caches"); }
  /// Lines for the job's output file.
  [[nodiscard]] std::string notes(std::uint32_t number) const { return log(number, "notes"); }
  /// In pairs: an output file of the job, and where the script has moved it.
  [[nodiscard]] std::string moved_logs(std::uint32_t number) const { return log(number, "moved"); }
  /// The directories that it has captured, and those of them that it has left unchanged.
  [[nodiscard]] std::string captured(std::uint32_t number) const { return log(number, "captured"); }
  [[nodiscard]] std::string released(std::uint32_t number) const { return log(number, "released"); }

 private:
  std::string directory_;
  std::string path_;
};

}  // namespace nexa::isolation::native
