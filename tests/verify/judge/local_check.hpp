#pragma once

#include <string>
#include <vector>

#include "tests/base/scratch.hpp"
#include "verify/judge/experiments.hpp"
#include "verify/judge/judge.hpp"

namespace nexa::verify::judge::testing {

/// Checks scripts on this machine, with the real library and without Slurm. The job has
/// `SLURMD_NODENAME=node0`, and its replicas have the following numbers.
class LocalCheck {
 public:
  LocalCheck();

  /// `confirmed`, `partly`, `constants`, `outvoted`, `differs` if that would blame no node, or the
  /// name of a `Variation`. Later checks use the lessons of earlier ones.
  std::string check(const std::string& script, bool replays = false);
  /// The same as `--nexa-redundancy=2` on node0 and node1.
  std::string verify(const std::string& script);
  /// Adds those that the last check has not needed.
  void add_experiments();
  /// The last judgement, and where the runs differ from the first replica.
  [[nodiscard]] std::string report() const;
  [[nodiscard]] std::size_t replicas() const { return runs.size() - 1; }

  base::testing::Scratch scratch;
  Rules rules;
  std::vector<Run> runs;
  Judgement judgement;

 private:
  void add_run(Mode mode, bool preloads);
  std::string outcome_of(const Conclusion& conclusion, Lessons& remembered) const;

  std::string record_;
  Lessons of_verified_jobs_;
};

/// Checks each script of a directory of tests/data/programs/ several times, and then with one
/// changed digit or letter at a time.
void check_programs(const std::string& directory, int checks, int changes);

}  // namespace nexa::verify::judge::testing
