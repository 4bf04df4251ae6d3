#include "cli/node/node_cluster.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/node/node_test.hpp"
#include "protocol/node_tier_reply.hpp"

namespace nexa::cli {
namespace {

struct ClusterNodeArguments {
  DaemonChoice daemon;
  std::string node;
  bool undo = false;
  bool for_repair = false;
};

std::string memory_cell(const Answered& node) {
  const auto kib = number_in(node, "memory_kib");
  return kib && *kib >= 0 ? base::memory_text(static_cast<std::uint64_t>(*kib)) : "-";
}

/// `0.987` of 987000 millionths.
std::string reputation_cell(const Answered& node) {
  const auto ppm = number_in(node, "reputation_ppm");
  return ppm ? base::decimal_text(*ppm, 6) : "-";
}

std::string tier_findings(const Answered& node) {
  protocol::NodeTierReply tier;
  if (!base::read_json(node, "the response",
                       [&](base::JsonRecord& json) { node_tier_fields(json, tier); }))
    return {};
  std::string text;
  if (tier.is_changing)
    text = cell(node, "name") + " changes when its running replicas have ended\n";
  if (tier.degraded.empty()) return text;
  const bool is_demoted = tier.declared_tier != text_in(node, "tier");
  return text + fmt::format("{} is {}: {}\n", cell(node, "name"),
                            is_demoted ? "demoted from " + shown(tier.declared_tier) : "degraded",
                            shown(tier.degraded));
}

/// Evidence is long: people get it below the table, programs in two more columns.
std::string nodes_text(const Answered& answer, const GlobalOptions& options) {
  const Answered nodes = rows_in(answer, "nodes");
  const bool in_columns = options.parsable && !nodes.empty() && nodes[0].contains("assessment");
  std::vector<std::string> header{"NODE",  "TIER",    "OWNER", "SITE",       "CORES", "MEMORY",
                                  "STATE", "RUNNING", "TRUST", "REPUTATION", "PRICE", "STAKE"};
  if (in_columns) header.insert(header.end(), {"STATUS", "EVIDENCE"});
  const bool has_slurm = std::any_of(nodes.begin(), nodes.end(), [](const Answered& node) {
    return node.contains("slurm_state");
  });
  if (has_slurm) header.emplace_back("SLURM");
  Table table(std::move(header));
  std::string findings;
  for (const Answered& node : nodes) {
    const char* const price =
        !options.parsable && node.contains("listed_price") ? "listed_price" : "price";
    std::vector<std::string> row{cell(node, "name"),    cell(node, "tier"),    cell(node, "owner"),
                                 cell(node, "site"),    cell(node, "cores"),   memory_cell(node),
                                 cell(node, "state"),   cell(node, "running"), cell(node, "trust"),
                                 reputation_cell(node), cell(node, price),     cell(node, "stake")};
    const Answered& assessment = member(node, "assessment");
    if (in_columns) {
      row.insert(row.end(), {cell(assessment, "status"), cell(assessment, "evidence")});
    } else if (!text_in(assessment, "evidence").empty()) {
      findings += fmt::format("{} is {}: {}\n", cell(node, "name"), cell(assessment, "status"),
                              cell(assessment, "evidence"));
    }
    if (!options.parsable) findings += tier_findings(node);
    if (has_slurm) row.push_back(cell(node, "slurm_state"));
    table.add(std::move(row));
  }
  return table.text(options) + (findings.empty() || options.no_header ? "" : '\n' + findings);
}

int list_nodes(const ClusterNodeArguments& given, const GlobalOptions& options) {
  const Question question{
      .call = "node.list",
      .schema = "nexa.nodes/1",
      .needs = {"nodes"},
      .text = [&](const Answered& answer) { return nodes_text(answer, options); }};
  return ask_daemon(given.daemon, question, options);
}

/// Members as lines, those of objects below their name.
std::string members_text(const Answered& object, const std::string& indent) {
  std::string text;
  for (const auto& [name, value] : object.items()) {
    if (value.is_object()) {
      text += indent + shown(name) + '\n' + members_text(value, indent + "  ");
    } else if (name.ends_with("_us") && value.is_number_integer()) {
      text += indent + base::labelled_line(shown(name.substr(0, name.size() - 3)),
                                           time_cell(object, name.c_str()));
    } else {
      text += indent + base::labelled_line(shown(name), cell(object, name.c_str()));
    }
  }
  return text;
}

int drain_for_repair(const ClusterNodeArguments& given, const GlobalOptions& options) {
  const auto text = [&](const Answered& node) {
    if (options.quiet) return std::string();
    return fmt::format("node {}: takes no new jobs until it has passed a retest\n",
                       cell(node, "name")) +
           base::labelled_line("hint", fmt::format("after the repair: nexa node pardon {0} "
                                                   "--reason TEXT && nexa node screen {0} --wait",
                                                   cell(node, "name")));
  };
  // An older nexad ignores the option, and answers without a fence.
  return ask_daemon(given.daemon,
                    {.call = "node.drain",
                     .with = Answered{{"node", given.node}, {"for_repair", true}},
                     .schema = "nexa.node_drain/1",
                     .needs = {"fence"},
                     .text = text},
                    options);
}

int drain_node(const ClusterNodeArguments& given, const GlobalOptions& options) {
  if (given.for_repair) return drain_for_repair(given, options);
  const Question question{
      .call = "node.drain",
      .with = Answered{{"node", given.node}, {"undo", given.undo}},
      .schema = "nexa.node_drain/1",
      .needs = {},
      .text = [&](const Answered& answer) {
        if (options.quiet) return std::string();
        return fmt::format("node {}: {}\n", shown(given.node),
                           member(answer, "state").is_null() ? (given.undo ? "up" : "draining")
                                                             : cell(answer, "state")) +
               (given.undo && text_in(member(answer, "fence"), "stage") == "testing"
                    ? base::labelled_line("note", "the node returns when it has passed its retest")
                    : "");
      }};
  return ask_daemon(given.daemon, question, options);
}

int revoke_agent(const ClusterNodeArguments& given, const GlobalOptions& options) {
  const auto text = [&](const Answered& node) {
    return options.quiet ? "" : "node " + cell(node, "name") + ": revoked\n";
  };
  return ask_daemon(given.daemon,
                    {"node.revoke", {{"node", given.node}}, "nexa.node_revoke/1", {"name"}, text},
                    options);
}

int withdraw_earnings(const ClusterNodeArguments& given, const GlobalOptions& options) {
  const auto text = [](const Answered& node) {
    return base::labelled_line("withdrawn", cell(node, "withdrawn")) +
           members_text(member(node, "earnings"), "");
  };
  return ask_daemon(
      given.daemon,
      {"node.withdraw", {{"node", given.node}}, "nexa.node_withdraw/1", {"earnings"}, text},
      options);
}

}  // namespace

int show_cluster_node(const DaemonChoice& daemon, const std::string& name,
                      const GlobalOptions& options) {
  const Question question{.call = "node.show",
                          .with = Answered{{"node", name}},
                          .schema = "nexa.node/1",
                          .needs = {},
                          .text = [&](Answered answer) {
                            const Answered tests = rows_in(answer, "tests");
                            answer.erase("tests");
                            std::string notices;
                            for (const Answered& notice : member(answer, "notices")) {
                              notices +=
                                  base::labelled_line("notice", shown(notice.get<std::string>()));
                            }
                            answer.erase("notices");
                            return members_text(answer, "") + notices +
                                   (tests.empty() ? "" : '\n' + tests_text(tests, options));
                          }};
  return ask_daemon(daemon, question, options);
}

void add_cluster_node_commands(CLI::App& node, CommandContext& context) {
  const auto given = std::make_shared<ClusterNodeArguments>();
  CLI::App* list = add_command(node, "list", "List the cluster's nodes and their status",
                               "Examples:\n"
                               "  nexa node list\n"
                               "  nexa node list --json");
  add_daemon_options(*list, given->daemon);
  list->callback([given, &context] { context.exit_code = list_nodes(*given, context.options); });
  CLI::App* drain = add_command(
      node, "drain", "Stop scheduling new replicas or jobs on a node",
      "For administrators. Without --for-repair, Slurm still starts ordinary jobs on the node.\n"
      "Running replicas and jobs are not affected.\n\n"
      "Examples:\n"
      "  nexa node drain n03 --for-repair\n"
      "  nexa node drain n03 --undo");
  drain->add_option("node", given->node, "Name of the node")->required()->type_name("NODE");
  CLI::Option* undo = drain->add_flag("--undo", given->undo,
                                      "Resume scheduling; after --for-repair, start the retest");
  drain
      ->add_flag("--for-repair", given->for_repair,
                 "Drain the node in Slurm, until it has passed a retest")
      ->excludes(undo);
  add_daemon_options(*drain, given->daemon);
  drain->callback([given, &context] { context.exit_code = drain_node(*given, context.options); });
  CLI::App* revoke =
      add_command(node, "revoke", "Revoke the key of an agent",
                  "For its owner and administrators. Its replicas move to other nodes.\n\n"
                  "Examples:\n  nexa node revoke laptop\n  nexa node revoke laptop --json");
  revoke->callback(
      [given, &context] { context.exit_code = revoke_agent(*given, context.options); });
  CLI::App* withdraw =
      add_command(node, "withdraw", "Move an agent's vested earnings to its owner",
                  "The stake follows once the agent is revoked and all its rewards have vested.\n\n"
                  "Examples:\n  nexa node withdraw laptop\n  nexa node withdraw laptop --json");
  withdraw->callback(
      [given, &context] { context.exit_code = withdraw_earnings(*given, context.options); });
  for (CLI::App* command : {revoke, withdraw}) {
    command->add_option("node", given->node, "Name of the agent")->required()->type_name("NODE");
    add_socket_option(*command, given->daemon.socket);
  }
}

}  // namespace nexa::cli
