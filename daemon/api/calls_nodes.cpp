#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text/json_record.hpp"
#include "base/text/values.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/named_checks.hpp"
#include "daemon/api/node_idleness.hpp"
#include "daemon/api/node_query.hpp"
#include "daemon/api/owner_notices.hpp"
#include "daemon/backend/slurm_nodes.hpp"
#include "daemon/backend/slurm_replicas.hpp"
#include "daemon/events/screening_request.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "daemon/verify/node_assessment.hpp"
#include "daemon/verify/retest.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// Empty if no control job waits. An agent's owner must not learn of one.
std::string control_wait_reason(const Call& call, const NodeRecord& node) {
  const Cluster& cluster = call.events.cluster();
  if (!call.caller.is_admin) return {};
  const CheckRecord* const repeat = open_repeat(cluster, node);
  if (repeat != nullptr && repeat->wanted && repeat->wanted->nodes.empty() &&
      call.backends.slurm() != nullptr) {
    return "repeats job " + repeat->job.slurm_name() + ", whose " +
           call.backends.slurm()->checks().pending_reason(*repeat);
  }
  const auto id = cluster.coordinator().validator().control_job_of(node.id);
  const JobRecord* const job = id ? cluster.find(*id) : nullptr;
  if (job == nullptr || job->queued.empty()) return {};
  const auto& first = job->queued.front();
  return call.backends.pending_reason({job->id, first.replica, first.attempt});
}

Json with_assessment(Json json, const Call& call, const NodeRecord& node) {
  json["drained"] = node.drained;
  if (const SlurmNode* const known = call.backends.slurm_node(node.node.name)) {
    json["slurm_state"] = known->state;
    if (!known->reason.empty()) json["slurm_reason"] = known->reason;
    json["state"] = service_state(call.backends, node);
  }
  if (node.agent && node.node.owner == call.caller.user) {
    const Cluster& cluster = call.events.cluster();
    const AgentBackend& agents = call.backends.agents();
    json["earnings"] = earnings_outlook(cluster, node);
    if (std::string why = idle_reason(cluster, node, agents.rest_of(node.id)); !why.empty()) {
      json["idle"] = std::move(why);
    }
    if (const auto speed = cluster.paymaster().speed_ppm(node.id)) {
      json["measured_speed"] = base::decimal_text(*speed / 1000, 3);
    }
  }
  if (node.agent && (node.node.owner == call.caller.user || call.caller.is_admin)) {
    const core::Time seen = call.backends.agents().last_seen(node.id);
    if (seen != core::Time{})
      json["agent"]["seen_us"] = call.events.cluster().calendar().date_us(seen);
  }
  if (!may_see_earnings(call.caller, node)) {
    json.erase("accounts");
    json.erase("pending_rewards");
  }
  json.update(assessment_json(call.events.cluster(), node,
                              call.caller.is_admin ? std::string() : call.caller.user));
  if (std::string why = control_wait_reason(call, node); !why.empty())
    json["controls"]["waiting"] = std::move(why);
  return json;
}

/// Null after an answer.
const NodeRecord* node_called(const Call& call, const std::string& name, const char* pointer) {
  const NodeRecord* node = call.events.cluster().find_node(name);
  if (node != nullptr) return node;
  refuse(call, core::ErrorCode::not_found, "unknown node '" + name + '\'',
         "'nexa node list' shows all nodes", pointer);
  return nullptr;
}

/// Nothing after an answer.
std::optional<std::set<core::NodeId>> nodes_to_screen(const Call& call) {
  const auto all = flag_of(call, "all");
  if (!all) return std::nullopt;
  std::set<core::NodeId> nodes;
  if (*all) {
    for (const NodeRecord& node : call.events.cluster().nodes()) nodes.insert(node.id);
    return nodes;
  }
  const auto names = call.params.find("nodes");
  if (names == call.params.end() || !names->is_array() || names->empty() ||
      !std::all_of(names->begin(), names->end(),
                   [](const Json& name) { return name.is_string(); })) {
    refuse(call, core::ErrorCode::invalid_argument, "'nodes' is not a list of names", {}, "/nodes");
    return std::nullopt;
  }
  for (const Json& name : *names) {
    const NodeRecord* node = node_called(call, name.get<std::string>(), "/nodes");
    if (node == nullptr) return std::nullopt;
    nodes.insert(node->id);
  }
  return nodes;
}

/// A row of `node.screen`, with the counts of control jobs before the request.
Json screening_row(const Call& call, const NodeRecord& node, bool is_retest) {
  Json known = assessed_row(call, node);
  Json row{{"name", node.node.name}, {"result", "requested"}};
  if (node.removed || node.drained) {
    row["result"] = "skipped";
    row["detail"] = node.removed ? "removed from the cluster file" : "drained";
  } else if (node.agent && !node.quarantine && !node.agent->takes_work()) {
    row["result"] = "skipped";
    row["detail"] = known["state"];
  } else if (is_retest && is_drained_as_suspect(call.events.cluster(), node.id)) {
    row["result"] = "drained";
    row["detail"] =
        "no test can clear a suspect under 'drain_suspects'; after the repair, run: "
        "nexa node pardon " +
        node.node.name + " --reason TEXT";
  } else if (node.quarantine && !is_retest) {
    row["result"] = known["state"];
    row["detail"] = known["assessment"]["evidence"];
  } else if (const SlurmNode* const slurm = call.backends.slurm_node(node.node.name);
             slurm != nullptr && slurm->is_out_of_service() &&
             !(is_retest && slurm->is_drained_by_nexad())) {
    row["result"] = slurm->is_drained_by_nexad() ? "drained" : "skipped";
    row["detail"] = slurm->state + " in Slurm: " + slurm->reason;
    if (slurm->is_drained() && !slurm->is_drained_by_nexad() && !node.agent) {
      row["hint"] = "to retest " + node.node.name + " before it takes jobs, " +
                    (node.screening.fence.is_closed()
                         ? ""
                         : "run 'nexa node drain " + node.node.name + " --for-repair', and then ") +
                    "resume it in Slurm";
    }
  }
  row["controls"] = known["controls"];
  return row;
}

/// False after an answer.
bool demand_control_jobs(const Call& call) {
  if (call.events.cluster().features().attributes_faults()) return true;
  refuse(call, core::ErrorCode::unsupported, "the rule set 'strikes' has no control jobs",
         "remove 'rules' from 'validation' in the cluster file");
  return false;
}

void answer_drain_for_repair(const Call& call, const std::string& name) {
  const NodeRecord* const node = node_called(call, name, "/node");
  if (node == nullptr || !demand_control_jobs(call)) return;
  if (node->removed || node->agent || call.backends.slurm_node(name) == nullptr) {
    return refuse(call, core::ErrorCode::unsupported,
                  "Slurm has not reported the node '" + name + '\'',
                  "to keep replicas off any other node: nexa node drain " + name);
  }
  if (const auto told = drain_for_repair(call.events, *node, call.caller.user); !told)
    return refuse(call, told.error());
  answer_with(call, assessed_row(call, *node));
}

/// The checked jobs on the node that replicas have outvoted, as far as they are in memory.
Json outvoted_checks_json(const Call& call, const NodeRecord& node) {
  Json rows = Json::array();
  for (const auto& [id, check] : call.events.cluster().checks().records()) {
    if (!check.is_outvoted() || check.repeat || std::ranges::count(check.nodes, node.id) == 0 ||
        !may_see(call.caller, check))
      continue;
    rows.push_back({{"job", check.job.slurm_name()},
                    {"outcome", name_of(check.outcome)},
                    {"user", check.job.user},
                    {"name", check.job.name},
                    {"start_us", (check.job.ended - check.job.ran).count()},
                    {"end_us", check.job.ended.count()}});
  }
  return rows;
}

}  // namespace

std::string_view service_state(const Backends& backends, const NodeRecord& node) {
  const std::string_view state = state_word(node);
  const SlurmNode* const known = state == "up" ? backends.slurm_node(node.node.name) : nullptr;
  return known != nullptr && known->is_out_of_service() ? known->state : state;
}

Json assessed_row(const Call& call, const NodeRecord& node) {
  return with_assessment(node_row_json(call.events.cluster(), node), call, node);
}

void call_node_list(Call&& call) {
  const auto page = page_of(call);
  NodeQuery query;
  if (!page || !read_params(call, [&](base::JsonRecord& json) { node_query_fields(json, query); }))
    return;
  const auto nodes = call.events.cluster().nodes();
  const std::vector<core::NodeId> order = ordered_nodes(call.events.cluster(), query.order);
  CallAnswer answer;
  add_page(answer.result, "nodes", *page, order.size(), [&](std::size_t index) {
    const NodeRecord& node = nodes[order[index].value];
    return matches_query(call.events, call.backends, node, query) ? assessed_row(call, node)
                                                                  : Json();
  });
  call.answer(std::move(answer));
}

void call_node_reputation(Call&& call) {
  const NodeRecord* const node = node_of(call);
  if (node == nullptr) return;
  std::vector<ReputationPoint> points = node->reputation;
  if (const auto ppm = call.events.cluster().coordinator().validator().reputation(node->id))
    points.push_back({call.events.now(), *ppm});
  Json result{{"points", Json::array()}};
  for (const ReputationPoint& point : points) {
    result["points"].push_back({{"time_us", call.events.cluster().calendar().date_us(point.time)},
                                {"reputation_ppm", point.ppm}});
  }
  answer_with(call, std::move(result));
}

void call_node_show(Call&& call) {
  const NodeRecord* node = node_of(call);
  if (node == nullptr) return;
  CallAnswer answer;
  answer.result = with_assessment(node_json(call.events.cluster(), *node), call, *node);
  for (const core::JobId id : node->wrong_in) {
    const JobRecord* const job = call.events.cluster().find(id);
    answer.result["wrong_results"].push_back(
        {{"job", id.value}, {"visible", job != nullptr && may_see(call.caller, *job)}});
  }
  if (Json checks = outvoted_checks_json(call, *node); !checks.empty())
    answer.result["outvoted_checks"] = std::move(checks);
  if (Json tests = tests_json(call.events.cluster(), *node); !tests.empty())
    answer.result["tests"] = std::move(tests);
  if (auto notices = owner_notices(call.events.cluster(), *node);
      !notices.empty() && may_see_earnings(call.caller, *node))
    answer.result["notices"] = notices;
  // The public key, which whoever checks an attestation of the node needs.
  if (const auto key = call.keys.of_node(node->node.name)) answer.result["key"] = key->to_text();
  call.answer(std::move(answer));
}

void call_node_drain(Call&& call) {
  if (!demand_admin(call)) return;
  const auto name = text_of(call, "node");
  if (!name) return;
  const auto undo = flag_of(call, "undo");
  if (!undo) return;
  const auto for_repair = flag_of(call, "for_repair");
  if (!for_repair) return;
  if (*for_repair && !*undo) return answer_drain_for_repair(call, *name);
  if (!tell(call, NodeDrained{.node = *name, .undo = *undo, .by = call.caller.user})) return;
  const NodeRecord& node = *call.events.cluster().find_node(*name);
  if (*undo && is_drained_for_repair(node)) {
    if (const auto told = start_retest(call.events, node); !told) return refuse(call, told.error());
  }
  answer_with(call, assessed_row(call, node));
}

void call_node_screen(Call&& call) {
  if (!demand_admin(call)) return;
  const auto nodes = nodes_to_screen(call);
  if (!nodes) return;
  if (!demand_control_jobs(call)) return;
  CallAnswer answer;
  answer.result["nodes"] = Json::array();
  for (const core::NodeId id : *nodes) {
    const NodeRecord& node = call.events.cluster().nodes()[id.value];
    // Only a node that is named gets the chance to return.
    const bool is_retest =
        !flag_of(call, "all").value_or(false) && node.screening.fence.is_closed();
    Json row = screening_row(call, node, is_retest);
    if (row["result"] == "requested") {
      core::Result<void> told;
      if (is_retest) {
        told = start_retest(call.events, node);
      } else if (!awaits_screening(call.events.cluster(), node)) {
        told = call.record(ScreeningAsked{.node = node.node.name, .by = call.caller.user});
      }
      if (!told) return refuse(call, told.error());
      // The client waits for these counts to grow, and a retest may have cancelled a control job.
      row["controls"] = assessed_row(call, node)["controls"];
    }
    answer.result["nodes"].push_back(std::move(row));
  }
  call.answer(std::move(answer));
}

void call_node_pardon(Call&& call) {
  if (!demand_admin(call)) return;
  const NodeRecord* node = node_of(call);
  if (node == nullptr) return;
  const auto reason = text_of(call, "reason");
  if (!reason) return;
  if (!verify::is_short_text(*reason)) {
    refuse(call, core::ErrorCode::invalid_argument,
           "the reason must be one line of at most 1024 bytes", {}, "/reason");
    return;
  }
  const NodeScreening before = node->screening;
  if (!tell(call,
            PardonGranted{.node = node->node.name, .reason = *reason, .by = call.caller.user}))
    return;
  // The administrator will look for the refund in the ledger's file.
  if (const auto done = call.events.commit(); !done) return refuse(call, done.error());
  if (const auto done = call.events.commit_ledger(); !done) return refuse(call, done.error());
  CallAnswer answer;
  answer.result = assessed_row(call, *node);
  if (before.fence.stage > FenceStage::noted &&
      (before.is_retest_blocked || before.owed_repeats != node->screening.owed_repeats))
    answer.result["waived"] = before.last_problem;
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
