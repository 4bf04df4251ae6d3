// What jobs pay and contributors earn.

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "coordinator/replica_use.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/state/node_prices.hpp"
#include "daemon/state/paid_time.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// A replica's run time as far as it counts: on an agent, what its heartbeats prove.
Json payment_json(const EventSink& events, const Backends& backends, const JobRecord& job,
                  const ReplicaRecord& replica) {
  const Cluster& cluster = events.cluster();
  const NodeRecord& node = cluster.nodes()[replica.node.value];
  core::Duration time = replica.left.value_or(events.now()) - replica.started;
  Json json{{"replica", replica.replica.value},
            {"node", node.node.name},
            {"started_us", cluster.calendar().date_us(replica.started)}};
  if (replica.left) json["ended_us"] = cluster.calendar().date_us(*replica.left);
  if (node.agent) {
    const auto* const running =
        backends.agents().find({job.id, replica.replica, replica.attempt}, node.id);
    time =
        core::seconds(static_cast<std::int64_t>(running != nullptr ? running->tick : replica.tick));
    if (const auto& word = running != nullptr ? running->word : replica.word)
      json["word"] = core::to_hex(*word);
  }
  json["seconds"] = time / core::seconds(1);
  if (replica.left) time = paid_time(job, replica, node.agent.has_value(), *replica.left);
  const auto earned_after = [&](core::Duration run_time) {
    ledger::ReplicaReport use;
    use.replica = replica.replica;
    const ReplicaPrice price = price_at_start(cluster, job, replica);
    use.tier = price.tier;
    use.price_ppm = price.ppm;
    use.usage = coordinator::usage_of(job.plan.request, job.plan.request.cores(), run_time);
    use.work = coordinator::work_of(job.plan.request, run_time, price.speed_permille);
    return credit_text(cluster.price_of(job, use));
  };
  if (!job.decided) json["earned"] = earned_after(time);
  constexpr std::int64_t most_points = 300;
  const std::int64_t seconds = time / core::seconds(1);
  Json& accrual = json["accrual"];
  for (std::int64_t second = 0; second < seconds; second += seconds / most_points + 1) {
    accrual.push_back({{"second", second}, {"credits", earned_after(core::seconds(second))}});
  }
  accrual.push_back({{"second", seconds}, {"credits", earned_after(time)}});
  json["held"] = credit_text(job.plan.quote.most);
  return json;
}

struct Contributor {
  std::string owner;
  bool is_listed = false;
  bool is_shown = false;  ///< with its name and earnings
  std::uint64_t nodes = 0;
  std::uint64_t valid = 0;
  ledger::Amount earned = 0;
};

/// Private earnings count as none, so that a rank does not reveal them.
std::vector<Contributor> ranked_contributors(const Cluster& cluster, const Caller& viewer) {
  std::map<std::string, Contributor> by_owner;
  for (const NodeRecord& node : cluster.nodes()) {
    if (!node.agent) continue;
    Contributor& sum = by_owner[node.node.owner];
    sum.owner = node.node.owner;
    sum.is_listed = sum.is_listed || (node.agent->offer.is_listed && !node.removed);
    sum.nodes += node.removed ? 0 : 1;
    if (const auto standing = cluster.coordinator().validator().standing(node.id))
      sum.valid += standing->valid;
    const bool sees_all = sum.owner == viewer.user || viewer.is_admin;
    sum.is_shown = sum.is_listed || sees_all;
    if (node.agent->offer.is_listed || sees_all) sum.earned += earned_by(cluster, node);
  }
  std::vector<Contributor> ranked;
  for (auto& [owner, sum] : by_owner) {
    if (!sum.is_shown) sum.earned = 0;
    ranked.push_back(std::move(sum));
  }
  std::stable_sort(ranked.begin(), ranked.end(), [](const Contributor& a, const Contributor& b) {
    return std::tie(a.earned, a.valid) > std::tie(b.earned, b.valid);
  });
  return ranked;
}

}  // namespace

void call_job_escrow(Call&& call) {
  if (const JobRecord* job = job_of(call))
    answer_with(call, escrow_json(call.events.cluster(), *job));
}

void call_job_stream(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  const ledger::StreamMode mode = call.events.cluster().setup().credits.stream;
  Json result{{"job", job->id.value},
              {"mode", mode == ledger::StreamMode::none     ? "none"
                       : mode == ledger::StreamMode::vested ? "vested"
                                                            : "immediate"},
              {"replicas", Json::array()}};
  for (const ReplicaRecord& replica : job->replicas) {
    result["replicas"].push_back(payment_json(call.events, call.backends, *job, replica));
  }
  answer_with(call, std::move(result));
}

void call_bounty_list(Call&& call) {
  const auto page = page_of(call);
  if (!page) return;
  const auto& jobs = call.events.cluster().jobs();
  Json result;
  // The cursor is a job ID. Those before the first live job need no look.
  Page from = *page;
  const auto first = jobs.lower_bound(core::JobId{page->cursor.value_or(0)});
  const std::size_t end = first == jobs.end() ? 0 : jobs.rbegin()->first.value + 1;
  from.cursor = first == jobs.end() ? 0 : first->first.value;
  add_page(result, "bounties", from, end, [&](std::size_t id) {
    const auto found = jobs.find(core::JobId{static_cast<std::uint32_t>(id)});
    if (found == jobs.end() || found->second.decided) return Json();
    const core::JobDescription& job = found->second.description;
    if (job.money.bounty.micro() == 0) return Json();
    return Json{{"job", id},
                {"bounty", base::to_text(job.money.bounty)},
                {"tier", job.tier},
                {"cores", job.resources.cores},
                {"offsite", job.offsite}};
  });
  answer_with(call, std::move(result));
}

void call_sponsor_list(Call&& call) {
  const ledger::Ledger& ledger = call.events.cluster().ledger();
  Json sponsors = Json::array();
  for (const core::SponsorPurse& purse : call.events.cluster().setup().sponsors) {
    const auto account = ledger.names().find("sponsor:" + purse.name);
    sponsors.push_back(
        {{"name", purse.name},
         {"available", credit_text(account ? ledger.account(*account).available().magnitude : 0)},
         {"per_job", base::to_text(purse.per_job)},
         {"per_user", base::to_text(purse.per_user)}});
  }
  answer_with(call, {{"sponsors", std::move(sponsors)}});
}

void call_leaderboard(Call&& call) {
  const auto page = page_of(call);
  if (!page) return;
  const std::vector<Contributor> ranked = ranked_contributors(call.events.cluster(), call.caller);
  Json result;
  add_page(result, "contributors", *page, ranked.size(), [&](std::size_t index) {
    const Contributor& one = ranked[index];
    Json row{{"rank", index + 1},
             {"nodes", one.nodes},
             {"valid_results", one.valid},
             {"listed", one.is_listed}};
    if (one.is_shown) row.update({{"earned", credit_text(one.earned)}, {"owner", one.owner}});
    return row;
  });
  answer_with(call, std::move(result));
}

}  // namespace nexa::daemon
