#include "daemon/api/call_json.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text/values.hpp"
#include "daemon/api/job_waiting.hpp"
#include "daemon/api/node_idleness.hpp"
#include "daemon/api/shown_environment.hpp"
#include "daemon/state/effective_node.hpp"
#include "daemon/state/node_prices.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "protocol/node_tier_reply.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

const NodeRecord& node_of_replica(const Cluster& cluster, const ReplicaRecord& replica) {
  return cluster.nodes()[replica.node.value];
}

std::string_view state_of(const JobRecord& job, const ReplicaRecord& replica) {
  if (replica.phase == ReplicaPhase::on_node) return replica.stopped ? "stopping" : "running";
  if (job.decided) return validator::to_text(replica.verdict.state);
  if (replica.phase == ReplicaPhase::committed) return "committed";
  // Which of those that have ended failed is no secret; what the others have found is.
  return replica.lost
             ? coordinator::ReplicaEnding::aborted == replica.lost->ending ? "not_needed" : "error"
             : "revealed";
}

Json usage_json(const ReplicaUsage& usage) {
  return {{"wall_us", usage.wall.count()},
          {"core_us", usage.core_time.count()},
          {"memory_peak_kib", usage.memory_peak_kib}};
}

Json where_json(const Cluster& cluster, const ReplicaRecord& replica) {
  const core::VirtualNode& node = node_of_replica(cluster, replica).as_of(replica.started);
  Json json{{"replica", replica.replica.value},
            {"node", node.name},
            {"owner", node.owner},
            {"tier", node.tier}};
  for (const core::NodeId other : replica.other_nodes) {
    json["other_nodes"].push_back(cluster.nodes()[other.value].node.name);
  }
  return json;
}

void add_end(Json& json, const Cluster& cluster, const ReplicaRecord& replica) {
  json["started_us"] = cluster.calendar().date_us(replica.started);
  if (!replica.left) return;
  json["ended_us"] = cluster.calendar().date_us(*replica.left);
  json["usage"] = usage_json(replica.usage);
  // One that was stopped because it was not needed has not failed.
  if (replica.lost && replica.lost->ending != coordinator::ReplicaEnding::aborted) {
    json["exit_status"] = replica.lost->exit_status;
    json["failure"] = {{"how", replica.lost->how}, {"message", replica.lost->message}};
  } else if (!replica.problem.empty()) {
    json["failure"] = {{"how", "bad_proof"}, {"message", replica.problem}};
  }
}

Json purge_json(const Cluster& cluster, const PurgeRecord& purged) {
  Json json{{"time_us", cluster.calendar().date_us(purged.time)},
            {"outputs", purged.outputs},
            {"logs", purged.logs},
            {"inputs", purged.inputs}};
  if (!purged.by.empty()) json["by"] = purged.by;
  return json;
}

Json money_json(const Cluster& cluster, core::JobId job) {
  const auto totals = cluster.totals_of(job);
  if (!totals) return nullptr;
  return {{"held", credit_text(totals->held)},
          {"reward", credit_text(totals->reward)},
          {"pending", credit_text(totals->pending)},
          {"fee", credit_text(totals->fee)},
          {"arbitration", credit_text(totals->arbitration)},
          {"refund", credit_text(totals->refund)},
          {"in_escrow", credit_text(totals->in_escrow)},
          {"bounty_paid", credit_text(totals->bounty_paid)}};
}

Json comparisons_json(const JobRecord& job) {
  Json list = Json::array();
  for (const ReplicaRecord& replica : job.replicas) {
    for (const ResultComparison& one : replica.comparisons) {
      Json item{{"a", replica.replica.value}, {"b", one.other.value}, {"equal", one.equal}};
      if (one.distance != 0) item["distance_ppm"] = one.distance;
      if (one.is_rounding) item[one.is_unjudged ? "unjudged" : "rounding"] = true;
      if (!one.reason.empty()) item["reason"] = one.reason;
      list.push_back(std::move(item));
    }
  }
  return list;
}

Json verdict_replica_json(const Cluster& cluster, const ReplicaRecord& replica) {
  const validator::ReplicaVerdict& verdict = replica.verdict;
  Json json = where_json(cluster, replica);
  std::string name =
      node_of_replica(cluster, replica).host_class_at(replica.left.value_or(core::never));
  if (!name.empty()) json["host_class"] = std::move(name);
  json["purpose"] = validator::to_text(replica.purpose);
  json["state"] = validator::to_text(verdict.state);
  json["ground"] = validator::to_text(verdict.ground);
  if (verdict.against.value != 0) json["against"] = verdict.against.value;
  json["weight"] = verdict.weight;
  json["trusted"] = verdict.trusted;
  if (replica.digest) json["digest"] = core::to_hex(*replica.digest);
  if (replica.commitment) json["commitment"] = core::to_hex(*replica.commitment);
  add_end(json, cluster, replica);
  return json;
}

/// How many stand behind the result, of how many that handed one in.
Json quorum_json(const JobRecord& job) {
  std::uint32_t agreeing = 0;
  std::uint32_t of = 0;
  for (const ReplicaRecord& replica : job.replicas) {
    if ((!replica.digest && replica.problem.empty()) ||
        replica.purpose == validator::Purpose::experiment)
      continue;
    ++of;
    agreeing += replica.agrees() ? 1 : 0;
  }
  return {{"agreeing", agreeing}, {"of", of}};
}

/// That the next replica of a running job waits for a busy node is normal.
bool is_worth_showing(const Wait& wait, const JobRecord& job) {
  return wait.is_blocked || job.phase() == JobPhase::waiting;
}

/// Why a job waits; empty where it does not.
std::string waiting_text(const Cluster& cluster, const JobRecord& job) {
  if (cluster.held().unstaged().contains(job.id)) return "nexad prepares its inputs";
  if (job.held && cluster.held().awaits_credits(job)) {
    return "waits for " + credit_text(job.plan.quote.job) +
           " credits, from jobs that end or from a grant";
  }
  if (job.held) {
    constexpr std::size_t most_named = 8;
    std::string text = "waits for job";
    std::size_t open = 0;
    for (const core::JobDependency& one : job.description.after) {
      const auto earlier = cluster.jobs().find(core::JobId{one.job});
      const bool is_open = earlier != cluster.jobs().end() && !earlier->second.decided;
      if (is_open && ++open <= most_named) text += ' ' + std::to_string(one.job);
    }
    return open <= most_named ? text : text + " and " + std::to_string(open - most_named) + " more";
  }
  const auto wait = wait_of(cluster, job);
  return wait && is_worth_showing(*wait, job) ? wait->reason : std::string();
}

/// Adds `reason`, and what else is known of a wait.
void add_reason(Json& json, const Cluster& cluster, const JobRecord& job) {
  if (job.decided || job.held) {
    if (std::string text = reason_text(cluster, job); !text.empty())
      json["reason"] = std::move(text);
    return;
  }
  const auto wait = wait_of(cluster, job);
  if (!wait || !is_worth_showing(*wait, job)) return;
  json["reason"] = wait->reason;
  if (wait->is_blocked) json["blocked"] = true;
  if (wait->until) json["until_us"] = wait->until->time_since_epoch().count();
}

}  // namespace

std::string credit_text(ledger::Amount amount) {
  constexpr auto most = static_cast<ledger::Amount>(INT64_MAX);
  return base::to_text(
      core::Credits::from_micro(static_cast<std::int64_t>(std::min(amount, most))));
}

Json quote_json(const ledger::Quote& quote, std::uint32_t jobs) {
  return {{"worst_case", credit_text(quote.job * jobs)}, {"per_replica", credit_text(quote.most)}};
}

std::string reason_text(const Cluster& cluster, const JobRecord& job) {
  if (!job.decided) return waiting_text(cluster, job);
  if (!job.decided->reason.empty() || job.phase() != JobPhase::failed) return job.decided->reason;
  const validator::FailedBecause why = job.decided->why;
  if (why == validator::FailedBecause::unplaceable && !job.refused.empty()) return job.refused;
  // The last replica that failed says most: those before it failed likewise, or were replaced.
  for (auto replica = job.replicas.rbegin(); replica != job.replicas.rend(); ++replica) {
    const bool was_stopped =
        replica->lost && replica->lost->ending == coordinator::ReplicaEnding::aborted;
    if (replica->lost && !was_stopped) return replica->lost->message;
    if (!replica->problem.empty()) return replica->problem;
  }
  const bool differ = why == validator::FailedBecause::no_agreement ||
                      why == validator::FailedBecause::nondeterministic ||
                      why == validator::FailedBecause::arbiters_disagree;
  return differ ? "its results differ; a comparator can say which differences do not matter" : "";
}

Json row_json(const Cluster& cluster, const JobRecord& job) {
  Json json{{"job", job.id.value},
            {"name", job.description.name},
            {"user", job.user},
            {"state", to_text(job.phase())},
            {"submitted_us", cluster.calendar().date_us(job.submitted)}};
  add_reason(json, cluster, job);
  if (!job.replicas.empty())
    json["started_us"] = cluster.calendar().date_us(job.replicas.front().started);
  if (job.decided) json["ended_us"] = cluster.calendar().date_us(job.decided->time);
  json["cores"] = job.description.resources.cores;
  json["tier"] = job.description.tier;
  std::uint32_t running = 0;
  std::uint32_t committed = 0;
  std::uint32_t ended = 0;
  for (const ReplicaRecord& replica : job.replicas) {
    running += replica.phase == ReplicaPhase::on_node ? 1 : 0;
    committed += replica.phase == ReplicaPhase::committed ? 1 : 0;
    ended += replica.phase == ReplicaPhase::ended ? 1 : 0;
  }
  json["replicas"] = {{"running", running}, {"committed", committed}, {"ended", ended}};
  if (job.purged) json["purged"] = purge_json(cluster, *job.purged);
  if (job.array_first != 0) {
    json["array"] = {{"first", job.array_first}, {"index", job.array_index}};
    if (std::string values = cluster.arrays().values_text(job); !values.empty())
      json["values"] = std::move(values);
  }
  add_assurance(json, job, cluster.calendar());
  return json;
}

Json progress_json(const Cluster& cluster, const JobRecord& job) {
  Json json{{"job", job.id.value}, {"state", to_text(job.phase())}};
  add_reason(json, cluster, job);
  json["replicas"] = Json::array();
  for (const ReplicaRecord& replica : job.replicas) {
    Json one = where_json(cluster, replica);
    one["state"] = state_of(job, replica);
    one["started_us"] = cluster.calendar().date_us(replica.started);
    if (replica.lost && replica.lost->ending != coordinator::ReplicaEnding::aborted) {
      one["failure"] = replica.lost->message;
    }
    json["replicas"].push_back(std::move(one));
  }
  add_assurance(json, job, cluster.calendar());
  return json;
}

Json job_json(const Cluster& cluster, const JobRecord& job) {
  Json json = row_json(cluster, job);
  json["description"] =
      Json::parse(formats::to_json(formats::job::with_listed_tasks(job.description)));
  json["description"]["environment"] = hidden_environment(cluster, job);
  json["contract"] = core::to_hex(job.plan.contract_digest);
  json["quote"] = quote_json(job.plan.quote);
  if (!job.provider.empty()) json["provider"] = job.provider;
  if (job.rating) json["rating"] = {{"stars", job.rating->stars}, {"comment", job.rating->comment}};
  if (job.control) json["control_of"] = cluster.nodes()[job.control->node.value].node.name;
  const Json money = money_json(cluster, job.id);
  if (!money.is_null()) json["money"] = money;
  // In place of the counts of the row.
  json["replicas"] = Json::array();
  for (const ReplicaRecord& replica : job.replicas) {
    Json one = where_json(cluster, replica);
    one["state"] = state_of(job, replica);
    one["purpose"] = validator::to_text(replica.purpose);
    add_end(one, cluster, replica);
    json["replicas"].push_back(std::move(one));
  }
  return json;
}

Json entry_json(const Cluster& cluster, core::JobId job, const JobEntry& entry) {
  Json json{{"entry", entry.number}, {"what", entry.what}};
  if (entry.kind.empty()) return json;
  json["kind"] = entry.kind;
  json["amount"] = credit_text(entry.amount);
  const ledger::AccountNames& names = cluster.ledger().names();
  // The only account that the ledger drops is the escrow of a final job.
  const auto name_of = [&](ledger::AccountId account) {
    return names.contains(account) ? std::string(names[account])
                                   : "escrow:" + std::to_string(job.value);
  };
  if (entry.from != ledger::AccountId{}) json["from"] = name_of(entry.from);
  if (entry.to != ledger::AccountId{}) json["to"] = name_of(entry.to);
  return json;
}

Json escrow_json(const Cluster& cluster, const JobRecord& job) {
  Json json{{"job", job.id.value},
            {"state", to_text(job.phase())},
            {"quote", quote_json(job.plan.quote)}};
  if (Json money = money_json(cluster, job.id); !money.is_null()) json["money"] = std::move(money);
  json["entries"] = Json::array();
  for (const JobEntry& entry : cluster.entries_of(job.id)) {
    json["entries"].push_back(entry_json(cluster, job.id, entry));
  }
  return json;
}

Json verdict_json(const Cluster& cluster, const JobRecord& job, const std::string& journal) {
  const JobDecided& decided = *job.decided;
  Json json{{"job", job.id.value},
            {"name", job.description.name},
            {"outcome", validator::to_text(decided.outcome)},
            {"rule", validator::to_text(decided.rule)}};
  if (decided.why != validator::FailedBecause::none) {
    json["why"] = validator::to_text(decided.why);
  }
  if (std::string reason = reason_text(cluster, job); !reason.empty()) {
    json["reason"] = std::move(reason);
  }
  if (job.canonical().value != 0) {
    json["canonical"] = job.canonical().value;
    json["digest"] =
        core::to_hex(job.revisions.empty() ? decided.digest : job.revisions.back().digest);
    json["confirmed"] = decided.confirmed;
  }
  json["decided_us"] = cluster.calendar().date_us(decided.time);
  json["contract"] = core::to_hex(job.plan.contract_digest);
  json["quorum"] = quorum_json(job);
  json["replicas"] = Json::array();
  for (const ReplicaRecord& replica : job.replicas) {
    json["replicas"].push_back(verdict_replica_json(cluster, replica));
  }
  json["comparisons"] = comparisons_json(job);
  const Json money = money_json(cluster, job.id);
  if (!money.is_null()) json["money"] = money;
  json["ledger"] = {{"journal", journal}, {"entries", Json::array()}};
  for (const JobEntry& entry : cluster.entries_of(job.id)) {
    json["ledger"]["entries"].push_back(entry_json(cluster, job.id, entry));
  }
  if (job.purged) json["purged"] = purge_json(cluster, *job.purged);
  json["revised"] = Json::array();
  for (const JobRevised& revised : job.revisions) {
    json["revised"].push_back(
        {{"time_us", cluster.calendar().date_us(revised.time)},
         {"why",
          revised.why == validator::RevisedBecause::late_result ? "late_result" : "revalidation"},
         {"canonical_changed", revised.canonical_changed},
         {"canonical", revised.canonical.value}});
  }
  add_assurance(json, job, cluster.calendar());
  return json;
}

std::string_view state_word(const NodeRecord& node) {
  if (node.removed) return node.agent ? "revoked" : "removed";
  if (node.quarantine) {
    const bool for_ever = node.quarantine->why == validator::QuarantineReason::expelled;
    return for_ever ? "expelled" : "quarantined";
  }
  if (node.agent && !node.agent->online) return "offline";
  if (node.agent && (node.agent->paused || node.agent->resting)) return "paused";
  if (node.agent && node.agent->priced_out) return "priced_out";
  if (node.is_changing || (node.agent && node.agent->changing)) return "draining";
  return node.drained || node.without_stake ? "draining" : "up";
}

ledger::Amount stake_of(const Cluster& cluster, const NodeRecord& node) {
  const auto account = cluster.ledger().names().find("stake:" + std::to_string(node.id.value));
  return account ? cluster.ledger().account(*account).balance().magnitude : ledger::Amount{0};
}

ledger::Amount earned_by(const Cluster& cluster, const NodeRecord& node) {
  const auto own = cluster.ledger().names().find("node:" + std::to_string(node.id.value));
  const ledger::Amount received = own ? cluster.ledger().account(*own).credits_posted : 0;
  const core::Credits staked = node.agent ? node.agent->not_earned : node.node.stake;
  return received - std::min(received, static_cast<ledger::Amount>(staked.micro())) +
         cluster.paymaster().money().pending_rewards(node.id);
}

Json earnings_json(const Cluster& cluster, const NodeRecord& node) {
  const auto own = cluster.ledger().names().find("node:" + std::to_string(node.id.value));
  return {
      {"earned", credit_text(earned_by(cluster, node))},
      {"unvested", credit_text(cluster.paymaster().money().pending_rewards(node.id))},
      {"withdrawable", credit_text(own ? cluster.ledger().account(*own).available().magnitude : 0)},
      {"stake", credit_text(stake_of(cluster, node))}};
}

Json node_row_json(const Cluster& cluster, const NodeRecord& node) {
  Json json{{"name", node.node.name},
            {"tier", node.node.tier},
            {"owner", node.node.owner},
            {"site", node.node.site},
            {"cores", node.node.capacity.cores},
            {"gpus", node.node.capacity.gpus},
            {"memory_kib", node.node.capacity.memory_kib},
            {"state", state_word(node)},
            {"running", node.running},
            {"price", base::to_text(node.node.price_per_core_hour)},
            {"listed_price", base::to_text(listed_price(cluster, node))},
            {"stake", credit_text(stake_of(cluster, node))},
            {"rate", base::to_text(cluster.rate_of(node.node.tier))}};
  if (const auto standing = cluster.coordinator().validator().standing(node.id)) {
    json["trust"] = validator::to_text(standing->bucket);
    json["reputation_ppm"] = standing->reputation_ppm;
  }
  protocol::NodeTierReply tier{node.agent && !node.agent->lost_tier.empty()
                                   ? node.agent->lost_tier
                                   : node.as_declared().tier,
                               shortfall_text(cluster, node), node.is_changing};
  base::JsonRecord record(json);
  node_tier_fields(record, tier);
  if (node.ratings != 0) {
    json["rating"] = {
        {"stars", static_cast<double>(node.rating_stars) / static_cast<double>(node.ratings)},
        {"count", node.ratings}};
  }
  if (!node.agent) return json;
  json["agent"] = {{"claimed_tier", node.agent->claimed_tier},
                   {"containers", node.agent->offer.runs_containers},
                   {"paused", node.agent->paused},
                   {"resting", node.agent->resting},
                   {"listed", node.agent->offer.is_listed},
                   {"price", base::to_text(node.agent->offer.price)},
                   {"rate", base::to_text(cluster.rate_of(node.node.tier))}};
  if (node.agent->has_left) json["agent"]["left"] = true;
  if (node.agent->checked != core::Time{})
    json["agent"]["checked_us"] = cluster.calendar().date_us(node.agent->checked);
  return json;
}

Json node_json(const Cluster& cluster, const NodeRecord& node) {
  Json json = node_row_json(cluster, node);
  json["number"] = node.id.value;
  if (std::string why = idle_reason(cluster, node); !why.empty()) json["idle"] = std::move(why);
  if (const auto speed = cluster.paymaster().speed_ppm(node.id)) {
    json["measured_speed"] = base::decimal_text(*speed / 1000, 3);
  }
  json["matching_speed"] = base::decimal_text(cluster.coordinator().speed_permille(node.id), 3);
  if (const tier::RateBook::Record* const rates = cluster.rates().find(node.id)) {
    for (const tier::RateBook::Sample& sample : rates->samples)
      json["screening_rates"].push_back(base::decimal_text(sample.rate / 10'000, 2));
  }
  json["rack"] = node.node.rack;
  json["host_class"] = node.host_class();
  json["capabilities"] = node.node.capabilities;
  if (node.node.gpu_memory_mib != 0) json["gpu_memory_kib"] = node.node.gpu_memory_mib * 1024ULL;
  if (node.quarantine) {
    json["quarantine"] = {{"why", validator::to_text(node.quarantine->why)}};
    if (node.quarantine->until != core::never) {
      json["quarantine"]["until_us"] =
          cluster.calendar().confirmed_date_of(node.quarantine->until).time_since_epoch().count();
    }
  }
  const std::string number = std::to_string(node.id.value);
  for (const char* const kind : {"node", "vest", "stake"}) {
    const auto account = cluster.ledger().names().find(kind + (':' + number));
    if (!account) continue;
    json["accounts"][kind] = credit_text(cluster.ledger().account(*account).balance().magnitude);
  }
  json["pending_rewards"] = credit_text(cluster.paymaster().money().pending_rewards(node.id));
  const auto standing = cluster.coordinator().validator().standing(node.id);
  if (!standing) return json;
  json["results"] = {{"valid", standing->valid},
                     {"invalid", standing->invalid},
                     {"inconclusive", standing->inconclusive},
                     {"errors", standing->errors.total},
                     {"late", standing->late.total},
                     {"aborted", standing->aborted}};
  json["strikes"] = Json::array();
  for (const validator::Strike& strike : standing->strikes) {
    json["strikes"].push_back({{"kind", validator::to_text(strike.kind)},
                               {"job", strike.job.value},
                               {"replica", strike.replica.value},
                               {"against", strike.against.value},
                               {"time_us", cluster.calendar().date_us(strike.time)}});
  }
  json["expelled"] = standing->expelled;
  json["unvested"] = standing->unvested;
  return json;
}

}  // namespace nexa::daemon
