#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "verify/compare/diagnosis/file_diagnosis.hpp"
#include "verify/compare/output_comparer.hpp"
#include "verify/judge/judgement.hpp"
#include "verify/judge/text_judge.hpp"

namespace nexa::verify::judge {

/// Nothing is excused in a larger file, except by the user's rules.
inline constexpr std::size_t largest_excused = (std::size_t{16} << 20) + 1024;

/// Gives each version the first run that it equals. The reference comes before all others.
void group_versions(Part& part, const std::function<bool(std::size_t, std::size_t)>& are_equal);

/// For a difference that was not examined field by field.
Remainder remainder_by_versions(const Part& part, std::span<const Run> runs);

/// Judges the content of regular files.
class FileJudge {
 public:
  /// It leaves the files of `Version::path` in the workplace.
  FileJudge(const Context& context, const compare::Workplace& workplace, Lessons& lessons,
            std::function<std::string(std::string)> without_site)
      : context_(context),
        diagnosis_{workplace, context.runs[reference].end_s, compare::WorkBudget(60), false},
        lessons_(lessons),
        without_site_(std::move(without_site)) {}

  /// `paths` has an element for each run.
  Part judge(const std::vector<std::string>& paths, const core::JobOutput& rule, TextRules rules);

  /// Replaces the part's votes by those on its versions as a whole. `file` is that of `TextRules`;
  /// zero: the family does not remember that it varies.
  void vote_by_versions(Part& part, std::uint64_t file);

  /// Returns its path; empty if the workplace is full.
  std::string store(std::string_view content);

 private:
  struct Task {
    const std::vector<std::string>& paths;
    core::JobOutput rule;
    TextRules rules;
    int depth = 0;
  };

  core::Result<Part> judge_any(const Task& task);
  core::Result<Part> judge_printed(Task task);
  core::Result<Part> judge_members(const Task& task);
  /// Returns whether it has changed any of the texts.
  bool remove_ignored(const base::LineFilter& filter, std::vector<std::string>& texts,
                      Part& part) const;
  /// Returns whether the file is a text.
  core::Result<bool> excuse_fields(const Task& task, Part& part);
  void compare_versions(const Task& task, const compare::FileComparer& comparer, bool is_text,
                        Part& part);
  compare::FileFindings findings_of(const std::string& a, const std::string& b,
                                    const core::JobOutput& rule);

  const Context& context_;
  compare::DiagnosisContext diagnosis_;
  Lessons& lessons_;
  std::function<std::string(std::string)> without_site_;
  compare::UnpackLimits limits_;
  std::size_t stored_ = 0;
};

}  // namespace nexa::verify::judge
