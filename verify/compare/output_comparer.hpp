#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/text/line_filter.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "verify/compare/archive_pair.hpp"
#include "verify/compare/printed_file.hpp"
#include "verify/compare/result_comparer.hpp"

namespace nexa::verify::compare {

/// Archives inside archives are unpacked down to this depth.
inline constexpr int deepest_archive = 3;

/// What the comparison of one output file found.
struct FileOutcome {
  bool equal = true;
  double distance = 0;  ///< as in `Comparison`
  /// Why the files differ. For equal ones: a remark, if they are equal only by being identical.
  std::string reason;
  validator::compare::Comparison comparison{};  ///< of the comparator; not under `unpack`
};

/// Compares two files by the rules of one entry of a job's `outputs`.
class FileComparer {
 public:
  /// Errors: those of `parse_comparator`,
  /// `ResultComparer::prepare` and `LineFilter::compile`.
  static core::Result<FileComparer> prepare(const core::JobOutput& rules, Workplace workplace);

  /// Identical files are equal even if they contain NaN, unless the comparator spells out
  /// `nan=reject`. Errors are those of this machine; a damaged archive or an exceeded limit makes
  /// the files differ.
  [[nodiscard]] core::Result<FileOutcome> compare(const std::string& a, const std::string& b) const;

  /// Whether the comparator is a program, which gets a directory as a whole.
  [[nodiscard]] bool is_script() const;

 private:
  FileComparer(core::JobOutput rules, ResultComparer comparer, base::LineFilter filter,
               Workplace workplace);
  [[nodiscard]] core::Result<FileOutcome> compare_printed(const std::string& a,
                                                          const std::string& b) const;
  [[nodiscard]] core::Result<FileOutcome> compare_at(const std::string& a, const std::string& b,
                                                     int depth, UnpackLimits& limits) const;
  [[nodiscard]] core::Result<FileOutcome> compare_members(const std::string& a,
                                                          const std::string& b, int depth,
                                                          UnpackLimits& limits) const;
  [[nodiscard]] core::Result<FileOutcome> compare_content(const std::string& a,
                                                          const std::string& b) const;

  core::JobOutput rules_;
  ResultComparer comparer_;
  base::LineFilter filter_;
  Workplace workplace_;
};

/// One path of two results, and how it compares.
struct ComparedPath {
  std::string name;
  std::size_t output = 0;  ///< index of the entry of `outputs` that applies
  /// What each result has there: `a file`, `an executable file`, `a link to 'x'`, `missing` …
  std::string kind_a, kind_b;
  bool is_file = false;  ///< a regular file in both
  FileOutcome outcome;   ///< equal for an output that is not compared
};

/// Compares the outputs of two replicas of a job.
class OutputComparer {
 public:
  OutputComparer(std::vector<core::JobOutput> outputs, Workplace workplace);

  enum class Until : std::uint8_t { first_difference, end };

  /// The files and links of two directories of outputs, by name, and the directories that only one
  /// of them has. Errors: those of `FileComparer` and of listing.
  core::Result<std::vector<ComparedPath>> compare(const std::string& a, const std::string& b,
                                                  Until until);

 private:
  core::Result<const FileComparer*> comparer_of(std::size_t output);

  std::vector<core::JobOutput> outputs_;
  Workplace workplace_;
  std::map<std::size_t, FileComparer> comparers_;
};

/// Whether two regular files have the same bytes. Errors: those of `open_result_file`.
core::Result<bool> have_same_bytes(const std::string& a, const std::string& b);

/// The sizes of two files together; a file that cannot be read counts as empty.
std::uint64_t size_of_both(const std::string& a, const std::string& b);

}  // namespace nexa::verify::compare
