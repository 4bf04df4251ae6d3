#include "daemon/state/checks.hpp"

#include <algorithm>

#include <string_view>
#include "base/crypto/sha256.hpp"
#include "base/text/name_list.hpp"
#include "base/text/values.hpp"
#include "daemon/state/job_family.hpp"

namespace nexa::daemon {
namespace {

using validator::checks::Obstacle;
using validator::checks::Outcome;

/// A task waits at most so long for the draw, since its inputs may change.
constexpr core::Duration sample_pause = core::seconds(20);
constexpr std::size_t closed_checks_in_memory = 1000;
constexpr std::size_t most_counted_programs = 10'000;

core::Error unwanted_replica(const core::ReplicaAttempt& key) {
  return core::make_error(core::ErrorCode::conflict, "replica " + to_text(key) + " is not wanted");
}

/// Empty if the site may repeat a job that a node has drawn.
std::string exclusion_of(const protocol::ObservedJob& job, const formats::CheckSettings& settings) {
  const validator::checks::OrdinaryJob ordinary{
      .partition = job.wishes.partition,
      .account = job.wishes.account,
      .nodes = static_cast<std::uint32_t>(job.nodes.size()),
      .cores = cores_of(job)};
  if (!admits(settings, ordinary) || job.ran > settings.max_time)
    return "it is beyond the limits of 'checks' in the cluster file";
  if (!job.wishes.licenses.empty()) return "a replica would take licences from other jobs";
  // Slurm lets only its user start steps in a job.
  if (job.has_steps && !job.wishes.account.empty() && settings.account.empty() &&
      settings.qos.empty()) {
    return "it runs srun, so a replica would count against its user; set 'checks.qos' or "
           "'checks.account'";
  }
  return {};
}

std::string reason_for(const CheckRecord& check, const validator::checks::Ruling& ruling,
                       std::span<const NodeRecord> nodes) {
  const auto last_where = [&](const auto& holds) -> const CheckReplica& {
    const auto found = std::find_if(check.replicas.rbegin(), check.replicas.rend(), holds);
    return found == check.replicas.rend() ? check.replicas.back() : *found;
  };
  const CheckReplica& first = check.replicas.front();
  const CheckReplica* const experiment = check.last_experiment();
  const std::string& difference = (experiment == nullptr ? first : *experiment).report.reason;
  if (ruling.outcome == Outcome::unchecked) {
    const CheckReplica& failed = last_where(
        [&](const CheckReplica& one) { return one.report.finding.obstacle == ruling.obstacle; });
    if (&failed == &first || &failed == experiment) return failed.report.reason;
    return "a replica on " + names_of(first.nodes, nodes) + " differs in " + difference +
           ", and no second one could decide: " +
           (experiment == nullptr ? failed.report.reason : "the partition has too few other nodes");
  }
  const CheckReplica& last =
      last_where([](const CheckReplica& one) { return one.report.finding.has_run; });
  const std::string own = names_of(check.nodes, nodes);
  if (is_reproduced(ruling.outcome)) {
    const CheckReplica& agreeing =
        experiment == nullptr ? last : check.replicas.at(ruling.first_replica ? 1 : 0);
    return names_of(agreeing.nodes, nodes) + " reproduced " + last.report.reason +
           (ruling.first_replica ? "; a replica on " + names_of(first.nodes, nodes) +
                                       " differed in " + first.report.reason
                                 : "");
  }
  if (ruling.outcome == Outcome::varies)
    return "two replicas differ from each other in " + last.report.reason;
  const validator::checks::Finding& next = check.replicas.at(1).report.finding;
  const CheckReplica& second = next.has_run && !next.is_on_first_nodes ? check.replicas[1] : last;
  return "replicas on " + names_of(first.nodes, nodes) + " and " + names_of(second.nodes, nodes) +
         " agree against the job on " + own + " in " + difference;
}

void add_to(CheckTally& tally, const CheckRecord& check) {
  ++tally.outcomes[check.outcome];
  if (check.outcome == Outcome::unchecked) ++tally.obstacles[check.obstacle];
  if (check.outcome == Outcome::confirmed)
    tally.confirmed_time += check.job.ran * cores_of(check.job);
  for (const CheckReplica& replica : check.replicas)
    tally.spent_time += replica.report.ran * cores_of(check.job);
}

}  // namespace

std::vector<core::NodeId> known_nodes(const std::vector<std::string>& names,
                                      std::span<const NodeRecord> nodes) {
  const std::set<std::string_view> wanted(names.begin() + 1, names.end());
  const NodeRecord* const first = find_node(nodes, names.front());
  if (first == nullptr) return {};
  std::vector<core::NodeId> ids{first->id};
  for (const NodeRecord& node : wanted.empty() ? std::span<const NodeRecord>() : nodes) {
    if (wanted.contains(node.node.name)) ids.push_back(node.id);
  }
  return ids;
}

std::string names_of(const std::vector<core::NodeId>& ids, std::span<const NodeRecord> nodes) {
  std::vector<std::string_view> names;
  for (const core::NodeId id : ids) names.emplace_back(nodes[id.value].node.name);
  return base::compress_names(names);
}

const NodeRecord* drained_node_of(const CheckRecord& check, std::span<const NodeRecord> nodes) {
  for (const core::NodeId id : check.nodes) {
    if (nodes[id.value].screening.fence.is_closed()) return &nodes[id.value];
  }
  return nullptr;
}

bool are_alike(const NodeRecord& a, const NodeRecord& b) {
  return a.node.capacity == b.node.capacity;
}

std::uint32_t cores_of(const protocol::ObservedJob& job) {
  const std::int64_t cores =
      base::parse_integer(core::value_in_request(job.wishes.request, "cpus")).value_or(1);
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(cores, 1, 100'000));
}

const CheckRecord* CheckState::find(core::JobId id) const {
  const auto found = records_.find(id);
  return found == records_.end() ? nullptr : &found->second;
}

const CheckRecord* CheckState::find(const core::ReplicaAttempt& key) const {
  const CheckRecord* const check = find(key.job);
  return check != nullptr && check->wanted && check->key() == key ? check : nullptr;
}

const CheckRecord* CheckState::find(const std::string& token) const {
  const auto found = tokens_.find(token);
  return found == tokens_.end() ? nullptr : find(found->second);
}

core::Result<void> CheckState::apply(const CheckObserved& fact, const Surroundings& around) {
  const protocol::ObservedJob& job = fact.observed;
  if (tokens_.contains(job.token))
    return core::make_error(core::ErrorCode::conflict, "the job was reported before");
  std::vector<core::NodeId> nodes = known_nodes(job.nodes, around.nodes);
  if (nodes.empty()) {
    return core::make_error(core::ErrorCode::not_found,
                            "unknown node '" + job.nodes.front() + '\'');
  }
  const core::JobId id{validator::checks::first_check_id + count_++};
  CheckRecord& check =
      records_[id] = {.id = id, .job = job, .nodes = std::move(nodes), .observed = around.now};
  tokens_[job.token] = id;
  const std::string exclusion = job.is_drawn() ? exclusion_of(job, around.settings) : "";
  const bool is_of_sample =
      job.array_job != 0 && !job.is_drawn() && job.share_ppm < validator::checks::whole_ppm;
  if (job.obstacle != Obstacle::none) {
    if (is_of_sample) sample_of(job).lose_task();
    decide(check, {.outcome = Outcome::unchecked, .obstacle = job.obstacle}, job.reason, around);
  } else if (!exclusion.empty()) {
    decide(check, {.outcome = Outcome::unchecked, .obstacle = Obstacle::excluded}, exclusion,
           around);
  } else if (is_of_sample) {
    sample(check, around);
  } else {
    want(check, {.number = 1}, around);
  }
  return {};
}

validator::checks::ArraySample& CheckState::sample_of(const protocol::ObservedJob& job) {
  return samples_.try_emplace({job.uid, job.array_job}, job.share_ppm, job.array_size)
      .first->second;
}

void CheckState::sample(CheckRecord& check, const Surroundings& around) {
  const core::Digest ticket =
      base::sha256(core::to_hex(around.secret) + "check sample" + std::to_string(check.id.value));
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < sizeof number; ++i) number = number << 8U | ticket.bytes.at(i);
  set_deadline(check, around.now + sample_pause);
  follow(sample_of(check.job).add(check.id, check.nodes.front(), number), around);
}

void CheckState::follow(const validator::checks::ArraySample::Draw& draw,
                        const Surroundings& around) {
  for (const core::JobId id : draw.chosen) {
    const auto found = records_.find(id);
    if (found == records_.end() || !found->second.is_open()) continue;
    CheckRecord& check = found->second;
    check.is_reserve = false;
    check.outcome = Outcome::pending;
    check.obstacle = Obstacle::none;
    check.reason.clear();
    want(check, {.number = 1}, around);
  }
  for (const core::JobId id : draw.passed_over) {
    CheckRecord& check = records_.at(id);
    check.is_reserve = true;
    check.outcome = Outcome::unchecked;
    check.obstacle = Obstacle::not_sampled;
    check.reason = "it is not in the sample";
    check.decided = around.now;
    set_deadline(check, around.now + around.settings.wait);
  }
}

void CheckState::want(CheckRecord& check, CheckReplica replica, const Surroundings& around) {
  replica.since = around.now;
  check.wanted = std::move(replica);
  const core::Duration wait = around.settings.wait;
  set_deadline(check, around.now + (check.seeks_cause()
                                        ? std::min(validator::checks::longest_for_own_nodes, wait)
                                        : wait));
  around.effects.emplace_back(CheckChanged{check.id});
}

void CheckState::set_deadline(CheckRecord& check, core::Time deadline) {
  deadlines_.erase({check.deadline, check.id});
  check.deadline = deadline;
  if (deadline != core::never) deadlines_.emplace(deadline, check.id);
}

core::Result<void> CheckState::apply(const CheckReplicaPlaced& fact, const Surroundings& around) {
  if (find(fact.key) == nullptr || fact.nodes.empty()) return unwanted_replica(fact.key);
  CheckRecord& check = records_.at(fact.key.job);
  check.wanted->nodes = known_nodes(fact.nodes, around.nodes);
  set_deadline(check, core::never);
  return {};
}

core::Result<void> CheckState::apply(const CheckReplicaEnded& fact, const Surroundings& around) {
  const CheckRecord* const check = find(fact.key);
  if (check == nullptr || (fact.report.finding.has_run && check->wanted->nodes.empty()))
    return unwanted_replica(fact.key);
  end_replica(records_.at(fact.key.job), fact.report, around);
  return {};
}

void CheckState::end_replica(CheckRecord& check, protocol::CheckReport report,
                             const Surroundings& around) {
  CheckReplica replica = *std::exchange(check.wanted, std::nullopt);
  set_deadline(check, core::never);
  around.effects.emplace_back(CheckChanged{check.id});
  if (report.may_retry && replica.attempt + 1 < validator::checks::most_attempts) {
    return want(check,
                {.number = replica.number,
                 .attempt = replica.attempt + 1,
                 .is_on_own_nodes = replica.is_on_own_nodes},
                around);
  }
  if (replica.number == protocol::notice_replica) return;
  validator::checks::Finding& finding = report.finding;
  if (!finding.has_run) {
    finding = {.obstacle = finding.obstacle == Obstacle::none ? Obstacle::replica_failed
                                                              : finding.obstacle};
  }
  finding.is_on_like_node = finding.has_run && are_alike(around.nodes[replica.nodes.front().value],
                                                         around.nodes[check.nodes.front().value]);
  finding.is_on_first_nodes =
      finding.experiment != validator::checks::Experiment::none && !check.replicas.empty() &&
      std::ranges::find_first_of(replica.nodes, check.replicas.front().nodes) !=
          replica.nodes.end();
  take_claims(check, report);
  replica.report = std::move(report);
  check.replicas.push_back(std::move(replica));
  if (check.repeat && check.repeat->inherited != 0) return decide_repeat(check, {}, around);
  std::vector<validator::checks::Finding> findings;
  for (const CheckReplica& one : check.replicas) findings.push_back(one.report.finding);
  const validator::checks::Ruling ruling =
      history_.rule(findings, check.job.family, check.nodes, check.replicas.front().nodes);
  if (ruling.outcome != Outcome::pending)
    return decide(check, ruling, reason_for(check, ruling, around.nodes), around);
  want(check,
       {.number = static_cast<std::uint32_t>(findings.size()) + 1,
        .is_on_own_nodes = ruling.next == validator::checks::Placement::own_nodes},
       around);
}

/// The replicas of jobs that share a work list all take its first item, which confirms only one.
void CheckState::take_claims(const CheckRecord& check, protocol::CheckReport& report) {
  const std::vector<std::string> claims = std::exchange(report.claims, {});
  if (!report.finding.matches_job) return;
  for (const std::string& claim : claims) {
    const auto taken = claims_.find(claim);
    const CheckRecord* const other = taken == claims_.end() ? nullptr : find(taken->second);
    if (other == nullptr || other->job.uid != check.job.uid ||
        (check.repeat && other->id == check.repeat->of))
      continue;
    report.finding.matches_job = false;
    report.finding.obstacle = Obstacle::other_writers;
    report.reason = "its replica and that of job " + other->job.slurm_name() +
                    " wrote the same file, and it is unknown which job did";
    return;
  }
  for (const std::string& claim : claims)
    claims_[claim] = check.repeat ? check.repeat->of : check.id;
}

void CheckState::decide(CheckRecord& check, const validator::checks::Ruling& ruling,
                        std::string reason, const Surroundings& around) {
  check.outcome = ruling.outcome;
  check.obstacle = ruling.obstacle;
  check.reason = std::move(reason);
  check.decided = around.now;
  around.effects.emplace_back(CheckChanged{check.id});
  if (check.repeat) return decide_repeat(check, ruling, around);
  count(check);
  add_to_history(check, ruling, around);
  const NodeRecord* const drained =
      check.outcome == Outcome::differs && around.rules.reports_outvoted_on_drained_nodes()
          ? drained_node_of(check, around.nodes)
          : nullptr;
  if (drained != nullptr)
    check.reason += "; nexad has drained " + drained->node.name + ", so run the job again";
  // A user who has not asked for a check hears only of a result that is probably wrong.
  if (check.outcome != Outcome::wrong && drained == nullptr &&
      (check.outcome != Outcome::differs || check.job.is_drawn()))
    return;
  want(check, {.number = protocol::notice_replica}, around);
  const auto sample = samples_.find({check.job.uid, check.job.array_job});
  if (sample != samples_.end())
    follow({.chosen = sample->second.take_all_of(check.nodes.front()), .passed_over = {}}, around);
}

void CheckState::add_to_history(const CheckRecord& check, const validator::checks::Ruling& ruling,
                                const Surroundings& around) {
  const validator::checks::DecidedCheck decided{
      .id = check.id,
      .user = check.job.uid,
      .submitter = around.number_of_user(check.job.user),
      .family = check.job.family,
      .nodes = check.nodes,
      .first_replica =
          check.replicas.empty() ? std::span<const core::NodeId>() : check.replicas.front().nodes,
      .ruling = ruling,
      .rules = around.rules};
  for (const validator::Fact& fact : history_.add(decided, around.now)) around.tell(fact);
}

bool CheckState::set_finding(core::NodeId node, validator::evidence::RecordFinding finding,
                             core::Time now) {
  if (finding.standing >= validator::evidence::Standing::normal && finding.score_tenths == 0)
    return history_.set_finding(node, std::nullopt);
  const auto& findings = history_.estimates().findings();
  const auto before = findings.find(node);
  const bool is_new = before == findings.end() || before->second.standing != finding.standing;
  finding.since = is_new ? now : before->second.since;
  return history_.set_finding(node, std::move(finding));
}

void CheckState::note_wide_losses(const JobRecord& job, core::Time now) {
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.other_nodes.empty() || replica.verdict.state != validator::ReplicaState::invalid)
      continue;
    std::vector<core::NodeId> nodes = replica.other_nodes;
    nodes.push_back(replica.node);
    history_.add_wrong_replica({job.id, program_of(job.description).value, std::move(nodes), now});
  }
}

void CheckState::count(const CheckRecord& check) {
  add_to(total_, check);
  for (const core::NodeId node : check.nodes) add_to(by_node_[node], check);
  std::pair program(check.job.user, check.job.program.empty() ? "(unknown)" : check.job.program);
  if (by_program_.size() >= most_counted_programs && !by_program_.contains(program))
    program.second = "(others)";
  add_to(by_program_[program], check);
}

void CheckState::advance(const Surroundings& around) {
  while (next_deadline() <= around.now) {
    CheckRecord& check = records_.at(deadlines_.begin()->second);
    set_deadline(check, core::never);
    if (check.wanted) {
      end_replica(check,
                  {.finding = {.obstacle = Obstacle::expired},
                   .reason = "no node was free for a replica in time",
                   .result = {}},
                  around);
    } else if (std::exchange(check.is_reserve, false)) {
      around.effects.emplace_back(CheckChanged{check.id});
    } else {
      follow(sample_of(check.job).finish(), around);
    }
  }
}

void CheckState::compact(JobHistory* archive, std::span<const NodeRecord> nodes) {
  if (archive == nullptr) return;
  std::set<core::JobId> accusing;
  for (const auto& result : history_.estimates().wrong_results()) accusing.insert(result.job);
  for (const NodeRecord& node : nodes)
    accusing.insert(node.screening.owed_repeats.begin(), node.screening.owed_repeats.end());
  std::size_t surplus = records_.size() - std::min(records_.size(), closed_checks_in_memory);
  std::set<std::pair<std::uint32_t, std::uint32_t>> arrays;
  for (auto at = records_.begin(); at != records_.end();) {
    const CheckRecord& check = at->second;
    const bool is_old = surplus != 0 && !check.is_open() && !accusing.contains(check.id);
    surplus -= surplus != 0 ? 1 : 0;
    if (is_old) {
      archive->put_check(check);
      tokens_.erase(check.job.token);
    } else {
      arrays.emplace(check.job.uid, check.job.array_job);
    }
    at = is_old ? records_.erase(at) : std::next(at);
  }
  std::erase_if(claims_, [&](const auto& claim) { return !records_.contains(claim.second); });
  std::erase_if(samples_, [&](const auto& sample) { return !arrays.contains(sample.first); });
}

}  // namespace nexa::daemon
