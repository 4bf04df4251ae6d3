#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemon/state/job_record.hpp"
#include "daemon/tasks/passed_files.hpp"

namespace nexa::daemon {

class EventSink;

/// The files behind a job's `job://` inputs. They are listed once, so that all replicas get the
/// same.
struct StagedInputs {
  std::vector<protocol::TaskInput> files;
  std::vector<std::string> omitted;
};

/// Checks the stored results that a job reads, and writes their list into a directory. It also
/// holds the tables of gathered arrays, and packed copies where the files are too many to mount.
/// The tasks of an array share it if they read the same results.
class InputStaging {
 public:
  /// The directory of all such directories.
  static std::string root(const EventSink& events);
  static std::string directory_of(const EventSink& events, const JobRecord& job);

  /// The jobs that `job` reads must be accepted. It keeps no reference.
  InputStaging(const EventSink& events, const JobRecord& job);

  /// Reads every file, unless the list exists. It may run in any thread. Errors: `not_found` for a
  /// missing output; `corrupt`; `limit_exceeded`; `io`.
  [[nodiscard]] core::Result<StagedInputs> run() const;

 private:
  struct Source {
    core::JobId job;
    StoredResult stored;
    PassedPart part;
  };
  struct Input {
    std::string name;
    bool is_executable = false;
    std::vector<Source> sources{};
    std::string table{};  ///< of a gathered array
  };

  void add_input(const EventSink& events, const JobRecord& job, const core::JobInput& input);
  [[nodiscard]] core::Result<PassedFiles> files_of(std::size_t input) const;
  [[nodiscard]] std::string list_path() const { return directory_ + "/list.json"; }

  std::string state_;
  std::string directory_;
  std::optional<core::Result<StagedInputs>> known_;
  std::vector<Input> inputs_;
};

}  // namespace nexa::daemon
