#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/file_past.hpp"
#include "isolation/observe/start_state.hpp"
#include "isolation/observe/survey.hpp"
#include "isolation/observe/trace.hpp"

namespace nexa::isolation::observe {

/// The rule for a file of a job's result; null if the file is not compared. `caches` are the
/// site's.
const core::JobOutput* rule_for(const Launch& launch, const std::string& path,
                                const std::vector<std::string>& caches);
/// What rules and reports call a file: as `native::result_name`.
std::string name_in_result(const Launch& launch, const std::string& path);

/// Completes the trace of a job that has ended. It runs as root, and reads the job's files with the
/// user's privileges.
class EndState {
 public:
  /// All must outlive this. `accesses` is the file with the records of all of the job's watchers.
  EndState(JobTrace& trace, std::string accesses, const BlobDirectory& blobs,
           const std::vector<std::string>& caches);

  /// Finds and hashes what the job has written. The job's successor waits for this.
  void record_result(const Surveyor& surveyor, Deadline deadline);
  /// Stores the earlier content of the files that the job has read or changed, and the list of its
  /// inputs. Errors: `io`.
  core::Result<void> store_inputs(const KeptFiles& kept);

  [[nodiscard]] bool has_overflowed() const { return has_overflowed_; }
  /// A file that it has read and changed, and whose earlier content is gone; empty if there is
  /// none.
  [[nodiscard]] const std::string& lost_input() const { return lost_input_; }
  /// The names of the programs that it has run, and for how many microseconds.
  [[nodiscard]] const std::map<std::string, std::uint64_t>& programs() const { return programs_; }

 private:
  void read_accesses();
  void find_changes(Deadline deadline);
  void find_renamed_files(Deadline deadline);
  void add_written(const std::string& path, const FilePast& past);
  void hash_files(PathStates& states, std::uint64_t most_bytes, Deadline deadline);
  /// Returns the digest; empty if the file cannot be read.
  [[nodiscard]] std::string record_log(std::string path, std::uint64_t offset) const;
  core::Result<void> store_input_list();

  JobTrace& trace_;
  std::string accesses_;
  const BlobDirectory& blobs_;
  const std::vector<std::string>& caches_;
  std::set<std::string> written_;
  std::set<std::uint64_t> own_files_;  ///< the identities of those
  std::set<std::string> renamed_;      ///< those that it has written under another name
  std::map<std::string, std::uint64_t> programs_;
  std::set<std::string> read_;  ///< of `JobTrace::before`
  std::string lost_input_;
  bool has_overflowed_ = false;
};

}  // namespace nexa::isolation::observe
