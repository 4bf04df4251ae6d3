#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/ids.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {

class ResultStage;

/// Where and when a replica of a native job of sbatch or srun ran.
struct NativeRunFacts {
  std::vector<std::string> hosts{};
  std::int64_t begin_s = 0;  ///< Unix time
  std::int64_t end_s = 0;
  isolation::readings::Mode mode = isolation::readings::Mode::record_job;  ///< that: untouched
  bool is_reference = false;  ///< the experiments replay it

  [[nodiscard]] bool is_experiment() const { return mode >= isolation::readings::Mode::shift; }
  friend bool operator==(const NativeRunFacts&, const NativeRunFacts&) = default;
};

/// A result that was shown before, with which a new one is compared.
struct EarlierResult {
  core::ReplicaId replica;
  std::string folder;  ///< of the replica
  core::Digest digest;
  bool is_of_other_class = false;
  NativeRunFacts run{};
  std::vector<ResultComparison> comparisons{};  ///< of a native job, as they stand
  friend bool operator==(const EarlierResult&, const EarlierResult&) = default;
};

/// What has to be looked at before a result counts.
struct Examination {
  std::string folder;  ///< of the replica, with `reveal.json` and `outputs/`
  core::Digest commitment;
  std::array<std::uint8_t, 32> node_key{};
  verify::Invocation invocation;
  verify::JobBinding binding;
  std::string node_uri;
  std::vector<core::JobOutput> outputs;  ///< comparators name their files by paths on this machine
  std::uint64_t files = 1'000'000;       ///< most entries of its outputs
  bool exact = true;                     ///< digests alone decide
  bool handed_in = false;  ///< came from another machine, and was on disk before it counted
  std::vector<EarlierResult> earlier;
  /// By index, the comparators of `outputs` that the job file spells differently.
  std::map<std::size_t, std::string> submitted_comparators{};
  /// Of a native job of sbatch or srun: the nodes of all its replicas. Empty for any other job.
  std::vector<std::string> hosts{};
  bool has_several_tasks = false;
  bool marks_rounding = false;  ///< not under released rule sets
  std::vector<isolation::SoftwareDirectory> software{};
  NativeRunFacts run{};
  std::string script{};   ///< the path of a native job's script
  std::string lessons{};  ///< the path of what the experiments of its family have shown
  bool has_failed_experiment = false;  ///< one has ended without a result
  /// The inputs that the comparison reads. Each is named by its digest, as in `base::ContentCache`.
  std::vector<std::string> inputs{};
  friend bool operator==(const Examination&, const Examination&) = default;
};

/// What came of it.
struct Examined {
  bool proven = false;
  std::string problem;  ///< why not, for a person
  core::Digest digest;
  std::string envelope;  ///< the node's signed statement, one line
  std::vector<ResultComparison> comparisons;
  std::vector<CorrectedComparison> corrections{};
  bool wants_tie_break = false;
  NextExperiment next_experiment = NextExperiment::none;
  std::string judged{};  ///< JSON for the findings of the same process: the states, by replica
  friend bool operator==(const Examined&, const Examined&) = default;
};

/// Checks that what a node has shown is what it committed to, that its statement is signed by its
/// key, made for this replica, and names the files that are there; puts the files on disk; compares
/// them with earlier results. Errors are those of this machine; what is wrong with the result is
/// part of the answer. Costs a pass over the outputs for their digest, and one per comparison.
core::Result<Examined> examine(const Examination& examination);
/// The same where comparators find outputs at other places than in the replicas' folders.
core::Result<Examined> examine(const Examination& examination, const ResultStage& stage);

/// As one JSON document, for an examination in a process of its own, and back. Errors: `corrupt`.
std::string to_json(const Examination& examination);
std::string to_json(const Examined& examined);
core::Result<Examination> parse_examination(std::string_view json);
core::Result<Examined> parse_examined(std::string_view json);

}  // namespace nexa::daemon
