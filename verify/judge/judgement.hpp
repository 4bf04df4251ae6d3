#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "verify/judge/excuse.hpp"
#include "verify/judge/run.hpp"
#include "verify/judge/votes.hpp"

namespace nexa::verify::judge {

/// One run's version of a file, a log or an exit status.
struct Version {
  std::size_t like = reference;  ///< the run whose version it equals, which may be its own
  std::string difference{};      ///< from the reference, for a person
  std::string path{};            ///< of its content after the excuses; empty: there is none
};

/// A part of a result that is not the same in all runs.
struct Part {
  std::string name;
  std::vector<Version> versions;
  std::vector<Excuse> excuses{};  ///< the subject's, as is all that follows
  Remainder remainder{};
  Votes votes{};
  bool is_log = false;
  bool is_lost = false;      ///< a version that would be needed cannot be read
  bool is_rounding = false;  ///< its difference is as small as that between unlike processors
  bool has_computed = true;  ///< see `ExcusedText`
  std::size_t foreign_lines = 0;
  std::string foreign_example{};
  bool has_foreign_lines_between = false;

  [[nodiscard]] bool differs(std::size_t run, std::size_t other = reference) const {
    return versions[run].like != versions[other].like;
  }
};

/// What the runs of a job have in common.
struct Judgement {
  std::vector<Part> parts;
  std::vector<std::string> equal;                   ///< the files that are no `parts`
  std::map<std::string, std::string> not_compared;  ///< by a rule, with the reason
  std::map<std::string, std::string> uncovered;     ///< what could not be, with the reason
  std::size_t runs = 0;
  std::uint64_t files = 0;        ///< that were compared
  std::uint64_t moves = 0;        ///< files that the runs have only moved or deleted
  bool has_log = false;           ///< a log that is not empty was compared
  bool has_computed = false;      ///< more than constants are left after the excuses
  bool has_solid_result = false;  ///< also without what only repeats the script
  bool has_failed_experiment = false;
  Lessons lessons;  ///< from its experiments

  [[nodiscard]] bool agree(std::size_t run, std::size_t other) const;
  [[nodiscard]] std::vector<const Part*> differing(std::size_t run) const;
  [[nodiscard]] std::vector<const Part*> contested() const;
  [[nodiscard]] Remainder remainder() const;
  /// Those of all parts.
  [[nodiscard]] Votes votes() const;
  /// Whether a result is confirmed. A constant, such as `done`, is none beside a file that varies.
  [[nodiscard]] bool has_result() const;
  /// For a person: what was compared.
  [[nodiscard]] std::string summary() const;
};

/// For a person: how a run differs from the reference in these parts.
std::string difference_text(const std::vector<const Part*>& parts, std::size_t run);

/// `{files, moves, log, differing, masked, disputed, unverified, excused, not_compared}`, with the
/// differences of `run`, and the lines of `quoted`, which is the subject or the reference. Each
/// list has a count, and at most 100 entries, or 1,000 for `excused`.
nlohmann::ordered_json to_json(const Judgement& judgement, std::size_t run,
                               std::size_t quoted = subject);

}  // namespace nexa::verify::judge
