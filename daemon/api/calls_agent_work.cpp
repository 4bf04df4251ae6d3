// What an agent has run and earned, for its owner.

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "ledger/contracts/money_id.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// Before the verdict, nothing shows how a result is checked.
std::string_view task_state(const JobRecord& job, const ReplicaRecord& replica) {
  if (replica.phase == ReplicaPhase::on_node) return "running";
  if (job.decided) return validator::to_text(replica.verdict.state);
  return replica.lost ? "error" : "pending";
}

/// The newest first, without the names of jobs and submitters.
Json recent_tasks(const Cluster& cluster, const AgentRecord& agent) {
  Json tasks = Json::array();
  for (auto one = agent.recent_replicas.rbegin(); one != agent.recent_replicas.rend(); ++one) {
    const JobRecord* const job = cluster.find(one->first);
    const ReplicaRecord* const replica = job == nullptr ? nullptr : job->find(one->second);
    if (replica == nullptr) continue;
    Json task{{"job", job->id.value},
              {"replica", replica->replica.value},
              {"cores", job->plan.request.cores()},
              {"state", task_state(*job, *replica)},
              {"started_us", cluster.calendar().date_us(replica->started)}};
    if (replica->left) task["ended_us"] = cluster.calendar().date_us(*replica->left);
    if (job->control && job->decided) task["control"] = true;
    if (replica->lost && replica->lost->ending != coordinator::ReplicaEnding::aborted) {
      task["failure"] = replica->lost->message;
    }
    tasks.push_back(std::move(task));
  }
  return tasks;
}

/// Adds the pay of each task, and the running total of `earned_by` at up to 200 times.
void add_earnings(Json& result, const ledger::Statement& statement, const EventSink& events) {
  const core::Time now = events.now();
  constexpr std::int64_t most_points = 200;
  std::map<core::JobId, ledger::Amount> by_job;
  std::map<core::Time, ledger::Amount> totals;
  ledger::Amount total = 0;
  for (const ledger::StatementLine& line : statement.lines) {
    const auto job =
        ledger::job_of(line.pending == ledger::TransferId{} ? line.transfer : line.pending);
    if (line.is_debit || !job) continue;
    const core::Duration step =
        (now - statement.lines.front().time) / most_points + core::Duration{1};
    total += line.moved + line.reserved - line.released;
    by_job[*job] += line.moved + line.reserved - line.released;
    totals[std::min(now, line.time + step - line.time.time_since_epoch() % step)] = total;
  }
  if (!totals.empty()) totals.emplace(totals.begin()->first - core::seconds(1), 0);
  totals[now] = total;
  for (const auto& [time, earned] : totals) {
    result["earned"].push_back(
        {{"time_us", events.cluster().calendar().date_us(time)}, {"credits", credit_text(earned)}});
  }
  for (Json& task : result["tasks"]) {
    task["earned"] = credit_text(by_job[core::JobId{task["job"].get<std::uint32_t>()}]);
  }
}

}  // namespace

void call_node_work(Call&& call) {
  const NodeRecord* const node = own_agent_of(call);
  if (node == nullptr) return;
  if (const auto done = call.events.commit_ledger(); !done) return refuse(call, done.error());
  const Cluster& cluster = call.events.cluster();
  const std::string account = "node:" + std::to_string(node->id.value);
  const auto asked = std::make_shared<Call>(std::move(call));
  const auto finish = [asked, known = Json{{"tasks", recent_tasks(cluster, *node->agent)}}](
                          const core::Result<journal::FileStatement>& read) {
    if (!read) return refuse(*asked, read.error());
    Json result = known;
    add_earnings(result, read->statement, asked->events);
    answer_with(*asked, std::move(result));
  };
  if (!cluster.ledger().names().find(account)) return finish(journal::FileStatement{});
  asked->api.lists().read_statement(account, {}, finish);
}

}  // namespace nexa::daemon
