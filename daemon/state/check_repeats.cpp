// Jobs that run again on chosen nodes; see `CheckRepeat`.

#include <fmt/format.h>

#include <algorithm>

#include "base/crypto/sha256.hpp"
#include "daemon/state/checks.hpp"

namespace nexa::daemon {
namespace {

/// For a repeat with inherited replicas, whose own has ended.
void conclude_from_votes(CheckRecord& check, const std::string& chosen) {
  CheckRepeat& repeat = *check.repeat;
  const protocol::CheckReport& report = check.replicas.back().report;
  const validator::checks::Finding& finding = report.finding;
  check.outcome = validator::checks::Outcome::unchecked;
  check.obstacle = finding.obstacle;
  // A doubt about its inputs could explain a difference, but no agreement with the other replicas.
  if (finding.obstacle != validator::checks::Obstacle::none && !finding.matches_first) {
    repeat.outcome = RepeatOutcome::unchecked;
    check.reason = report.reason;
    return;
  }
  repeat.outcome = finding.matches_job ? RepeatOutcome::same : RepeatOutcome::different;
  repeat.is_right = finding.matches_first && !finding.matches_job;
  check.reason =
      chosen + (finding.matches_job     ? " gave the job's result, against the replicas"
                : finding.matches_first ? " gave the result of the replicas, against the job"
                                        : " gave a third result: " + report.reason);
}

/// For a repeat that was a whole check.
void conclude_from_ruling(CheckRecord& check, const validator::checks::Ruling& ruling) {
  CheckRepeat& repeat = *check.repeat;
  const bool is_confirmed = is_reproduced(ruling.outcome);
  repeat.outcome = ruling.outcome == validator::checks::Outcome::unchecked
                       ? RepeatOutcome::unchecked
                   : is_confirmed && !ruling.first_replica ? RepeatOutcome::same
                                                           : RepeatOutcome::different;
  if (is_confirmed || check.is_outvoted()) repeat.is_right = !ruling.first_replica;
  if (repeat.outcome == RepeatOutcome::same && !check.is_independent_repeat())
    check.reason += "; that is no confirmation, since the job ran there too";
}

}  // namespace

core::Result<void> CheckState::apply(const CheckRepeatAsked& fact, const JobHistory* archive,
                                     const Surroundings& around) {
  const CheckRecord* original = find(fact.check);
  const std::vector<CheckRecord> archived = original == nullptr && archive != nullptr
                                                ? archive->checks_of(fact.slurm_job)
                                                : std::vector<CheckRecord>();
  if (const auto found = std::ranges::find(archived, fact.check, &CheckRecord::id);
      found != archived.end())
    original = &*found;
  const auto nodes =
      fact.nodes.empty() ? std::vector<core::NodeId>() : known_nodes(fact.nodes, around.nodes);
  if (original == nullptr || nodes.empty() || nodes.size() != fact.nodes.size())
    return core::make_error(core::ErrorCode::not_found, "unknown check or node");
  if (original->outcome == validator::checks::Outcome::pending) {
    return core::make_error(core::ErrorCode::conflict,
                            "the check of job " + original->job.slurm_name() + " is pending");
  }
  const core::JobId id{validator::checks::first_check_id + count_++};
  CheckRecord& check = records_[id] = {
      .id = id, .job = original->job, .nodes = original->nodes, .observed = around.now};
  check.job.token = core::to_hex(base::sha256(fmt::format("{} {}", original->job.token, id.value)))
                        .substr(0, original->job.token.size());
  tokens_[check.job.token] = id;
  for (const CheckReplica& replica : original->replicas) {
    if (original->is_outvoted() && !replica.is_on_own_nodes) check.replicas.push_back(replica);
  }
  const auto inherited = static_cast<std::uint32_t>(check.replicas.size());
  check.repeat = {original->id, original->job.token, nodes, fact.by, inherited};
  want(check, {.number = inherited + 1, .is_on_own_nodes = inherited != 0}, around);
  return {};
}

void CheckState::decide_repeat(CheckRecord& check, const validator::checks::Ruling& ruling,
                               const Surroundings& around) {
  const CheckRepeat& repeat = *check.repeat;
  check.decided = around.now;
  if (repeat.inherited == 0) {
    conclude_from_ruling(check, ruling);
  } else {
    conclude_from_votes(check, names_of(check.replicas.back().nodes, around.nodes));
  }
  for (const core::NodeId node : repeat.nodes) {
    if (repeat.is_right == true) history_.note_right_result(node, check.job.family);
  }
  // Anybody can repeat a job at will, so only a new accusation is evidence.
  const auto is_same_accusation = [&](const auto& entry) {
    const CheckRecord& other = entry.second;
    return other.id != check.id && other.repeat && other.repeat->of == repeat.of &&
           other.outcome == check.outcome && other.repeat->is_right == repeat.is_right &&
           (check.is_outvoted() || other.repeat->nodes == repeat.nodes);
  };
  if (check.is_independent_repeat() && !repeat.is_retest() &&
      (check.is_outvoted() || ruling.first_replica) &&
      std::ranges::none_of(records_, is_same_accusation))
    add_to_history(check, ruling, around);
  if (repeat.is_retest()) around.retest_ended(check);
}

}  // namespace nexa::daemon
