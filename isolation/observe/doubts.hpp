#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <cstdint>
#include "isolation/native/view.hpp"
#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/file_past.hpp"
#include "isolation/observe/trace.hpp"

namespace nexa::isolation::observe {

/// Why the replica of a check may differ from a job that was computed correctly.
struct Doubt {
  enum class Kind : std::uint8_t { blocked, input_changed, not_kept, other_writers };
  Kind kind = Kind::blocked;
  std::string reason;
};

/// The real files and directories (`DIRECTORY/.`) that a replica has used, and that the job may
/// have written. It may have taken its result from them, and must run again with these in its
/// copies.
std::vector<std::string> possible_results(const native::View& view, const JobTrace& trace);

/// The kept files that the job or the replica has used, and that were deleted from a real directory
/// after the view was built. The replica may have missed them. A new view restores them.
std::vector<std::string> vanished_inputs(const native::View& view, const JobTrace& trace,
                                         const BlobDirectory& blobs);

/// The job's trace, with what a replica has shown: overwritten files, and unobserved places.
JobTrace completed_trace(const native::View& view, JobTrace trace);

/// What the monitors of a replica have recorded (`native::Touch`).
class SeenFiles {
 public:
  /// All must outlive this. `changes` are the replica's.
  SeenFiles(const native::View& view, const JobTrace& trace, const PathStates& changes,
            const std::vector<std::string>& caches);

  /// The first reason to doubt that the replica saw what the job saw.
  [[nodiscard]] std::optional<Doubt> doubt(const BlobDirectory& blobs) const;
  /// Why a replica that agrees with the job may have found less work to do. `has_files`: whether
  /// any file was compared.
  [[nodiscard]] std::optional<Doubt> missing_work(bool has_files) const;
  /// Whether it has listed a directory or updated a file that others may have been changing.
  [[nodiscard]] bool shares_files() const;
  /// Whether it has listed a directory in which entries were deleted or replaced, by the job or
  /// since. The real directory then no longer shows the order that the job saw.
  [[nodiscard]] bool has_unknown_order() const;
  /// Whether it has written a file after finding it missing, or has deleted it, where no event
  /// shows that the job did so. Another job may have been first, and this one have done other work.
  [[nodiscard]] bool has_found_undone(const std::string& path) const;
  /// The files that it has only read, each with a text that changes with its content.
  [[nodiscard]] std::map<std::string, std::string> sources() const;
  /// The paths whose earlier content it has used.
  [[nodiscard]] std::vector<std::string> inputs() const;
  /// The files to which it has only appended.
  [[nodiscard]] std::set<std::string> appended() const;

 private:
  [[nodiscard]] bool is_changed_by_others(const std::string& path) const;
  [[nodiscard]] bool is_newer_original(const std::string& path) const;
  [[nodiscard]] bool is_unobserved_result(const std::string& path) const;
  [[nodiscard]] std::optional<Doubt> doubt_about_past(const std::string& path,
                                                      const std::string& touches) const;
  [[nodiscard]] std::optional<Doubt> doubt_about(const std::string& path,
                                                 const std::string& touches) const;

  const native::View& view_;
  const JobTrace& trace_;
  const PathStates& changes_;
  const std::vector<std::string>& caches_;
  FilePast past_;
  std::map<std::string, std::string> touches_;  ///< by path, in the order of their first use
  std::set<std::string> stand_ins_;
  std::set<std::string> hidden_;
};

}  // namespace nexa::isolation::observe
