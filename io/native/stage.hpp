#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace nexa::io::native {

/// The directory for stages, inside each directory that native replicas may change.
inline constexpr std::string_view stages_name = ".nexapod";

/// Where one job keeps its copies of one directory. It lies inside that directory, so that every
/// node finds it and results are delivered by renaming. Only the job's user reads or writes it.
class Stage {
 public:
  Stage(std::string directory, const std::string& name)
      : directory_(std::move(directory)),
        path_(directory_ + '/' + std::string(stages_name) + '/' + name) {}

  [[nodiscard]] const std::string& directory() const { return directory_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// The copy from which every replica starts.
  [[nodiscard]] std::string snapshot() const { return path_ + "/snapshot"; }
  /// The `FileList` of the directory when the snapshot was taken.
  [[nodiscard]] std::string origin() const { return path_ + "/origin"; }
  /// The paths that are mounted read-only instead of copied, each followed by NUL.
  [[nodiscard]] std::string shared() const { return path_ + "/shared"; }
  /// The job's variables as `NAME=value`, each followed by NUL.
  [[nodiscard]] std::string environment() const { return path_ + "/environment"; }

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

 private:
  std::string directory_;
  std::string path_;
};

}  // namespace nexa::io::native
