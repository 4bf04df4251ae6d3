#include "cli/slurm/slurm_failed_job.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "cli/slurm/slurm_snapshot.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/file_transfer.hpp"
#include "isolation/native/records.hpp"
#include "verify/compare/output_comparer.hpp"

namespace nexa::cli {
namespace {

namespace native = isolation::native;

struct FailedReplica {
  std::uint32_t number = 0;
  std::string ending;
  std::map<std::string, std::string> paths;  ///< of its compared changes, by name
};

/// Nothing if the script did not run to an end of its own.
std::optional<FailedReplica> failed_replica(const core::JobDescription& job, const Answered& row) {
  FailedReplica replica{.number = static_cast<std::uint32_t>(number_in(row, "replica").value_or(0)),
                        .ending = text_in(member(row, "failure"), "how"),
                        .paths = {}};
  if (replica.ending == "exit_status" || replica.ending == "signal") {
    replica.ending += cell(row, "exit_status");
  } else if (replica.ending != "wall_limit") {
    return std::nullopt;
  }
  const auto stages = native::with_captured(stages_of(job.native), replica.number);
  // Release 0.2.0 does not detect refused writes, after which a script may have deleted anything.
  const std::string refusals = stages.front().refusals(replica.number);
  if (native::entry_at(refusals).kind != native::FileKind::file) return std::nullopt;
  const auto caches = native::read_records(stages.front().caches(replica.number));
  for (const native::Stage& stage : stages) {
    const auto changes = native::changes_of(stage, replica.number);
    // Recorded, so that files that the delivery has moved do not count as deleted.
    if (!changes || !native::write_list(stage.changes(replica.number), *changes)) {
      return std::nullopt;
    }
    for (const auto& [name, entry] : *changes) {
      const std::string result = native::result_name(stages.front(), stage, name);
      const bool is_compared = entry.kind != native::FileKind::directory &&
                               native::comparing_rule(job.outputs, result) != nullptr &&
                               !native::is_bookkeeping_of(stages.front().directory(),
                                                          stage.directory() + '/' + name, caches);
      if (is_compared) replica.paths[result] = stage.work(replica.number) + '/' + name;
    }
  }
  return replica;
}

bool changes_agree(const core::JobDescription& job, const std::string& name,
                   const std::string& left, const std::string& right) {
  const native::FileKind kind = native::entry_at(left).kind;
  if (kind != native::entry_at(right).kind) return false;
  if (kind == native::FileKind::link) return native::has_same_content(left, right);
  if (kind != native::FileKind::file || native::has_same_content(left, right)) return true;
  const auto comparer = verify::compare::FileComparer::prepare(
      *native::comparing_rule(job.outputs, name), stages_of(job.native).front().path());
  const auto outcome = comparer ? comparer->compare(left, right) : comparer.error();
  return outcome && outcome->equal;
}

FailedAlike compare_pair(const core::JobDescription& job, const FailedReplica& first,
                         const FailedReplica& second) {
  FailedAlike pair{first.number, second.number, {}};
  for (const auto& [name, path] : second.paths) pair.differing.insert(name);
  for (const auto& [name, path] : first.paths) {
    const bool is_in_both = !pair.differing.insert(name).second;
    if (is_in_both && changes_agree(job, name, path, second.paths.at(name))) {
      pair.differing.erase(name);
    }
  }
  return pair;
}

}  // namespace

FailedAlike compare_failed_replicas(const core::JobDescription& job, const Answered& verdict) {
  if (text_in(verdict, "outcome") != "failed") return {};
  std::vector<FailedReplica> earlier;
  FailedAlike best;
  for (const Answered& row : rows_in(verdict, "replicas")) {
    if (!text_in(row, "digest").empty()) return {};  // it has succeeded, so they do not agree
    auto replica = failed_replica(job, row);
    if (!replica) continue;
    for (const FailedReplica& other : earlier) {
      if (other.ending != replica->ending) continue;
      FailedAlike pair = compare_pair(job, other, *replica);
      if (best.replica == 0 || pair.differing.size() < best.differing.size())
        best = std::move(pair);
    }
    earlier.push_back(std::move(*replica));
  }
  return best;
}

}  // namespace nexa::cli
