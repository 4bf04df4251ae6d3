#include "cli/node/node_screen.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/common/wait_notices.hpp"

namespace nexa::cli {
namespace {

struct ScreenArguments {
  DaemonChoice daemon;
  std::vector<std::string> nodes;
  bool all = false;
  bool wait = false;
};

struct PardonArguments {
  DaemonChoice daemon;
  std::string node;
  std::string reason;
};

/// Updates a row of `node.screen` from the node's current row of `node.list`.
void follow_screening(Answered& row, const Answered& node) {
  const Answered& controls = member(node, "controls");
  const auto has_grown = [&](const char* count) {
    return number_in(controls, count) > number_in(member(row, "controls"), count);
  };
  const std::string state = text_in(node, "state");
  const std::string stage = text_in(member(node, "fence"), "stage");
  const bool is_retested = stage == "testing" && state != "down";
  if (has_grown("failed") || has_grown("inconclusive")) {
    row["result"] = has_grown("failed") ? "failed" : "inconclusive";
    row["detail"] = text_in(controls, "problem");
  } else if (has_grown("passed") && !is_retested && stage != "to_drain" && stage != "drained") {
    row["result"] = "passed";
    if (controls.contains("summary")) row["detail"] = text_in(controls, "summary");
  } else if (!is_retested && state != "up" && (state != "draining" || flag_in(node, "drained"))) {
    row["result"] = "inconclusive";
    row["detail"] = "the node is now " + state;
  } else {
    return;
  }
  row["controls"] = controls;
}

/// Polls until each requested screening has a result.
core::Result<void> wait_for_screening(protocol::Client& client, Answered& rows, bool is_quiet) {
  WaitNotices notices;
  const auto is_open = [](const Answered& row) { return text_in(row, "result") == "requested"; };
  constexpr std::chrono::milliseconds longest_pause{1000};
  std::chrono::milliseconds pause{50};
  while (std::any_of(rows.begin(), rows.end(), is_open)) {
    std::this_thread::sleep_for(pause);
    pause = std::min(pause + pause / 8, longest_pause);
    if (StopSignals::stop_wanted()) {
      return core::make_error(core::ErrorCode::conflict, "interrupted; the screening continues");
    }
    const auto listed = client.call("node.list", Answered::object());
    if (!listed) return listed.error();
    std::map<std::string, Answered> nodes;
    for (const Answered& node : rows_in(listed->result, "nodes")) {
      nodes.emplace(text_in(node, "name"), node);
    }
    for (Answered& row : rows) {
      const Answered& node = nodes[text_in(row, "name")];
      if (is_open(row)) follow_screening(row, node);
      if (is_open(row) && !is_quiet) {
        notices.update("the screening of " + cell(node, "name"),
                       text_in(member(node, "controls"), "waiting"));
      }
    }
  }
  return {};
}

std::string screening_text(const Answered& answer, const GlobalOptions& options) {
  if (options.quiet) return {};
  Table table({"NODE", "RESULT", "DETAIL"});
  std::string hint;
  for (const Answered& row : rows_in(answer, "nodes")) {
    table.add({cell(row, "name"), cell(row, "result"), cell(row, "detail")});
    if (hint.empty() && row.contains("hint")) hint = base::labelled_line("hint", cell(row, "hint"));
  }
  return table.text(options) + (options.parsable ? "" : hint);
}

int screen_nodes(const ScreenArguments& given, const GlobalOptions& options) {
  if (given.nodes.empty() && !given.all) {
    return report_error(core::make_error(core::ErrorCode::invalid_argument, "no node specified",
                                         "specify the nodes to screen, or use --all"),
                        options);
  }
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto asked =
      link->client.call("node.screen", Answered{{"nodes", given.nodes}, {"all", given.all}});
  if (!asked) return report_call_error(asked.error(), options);
  Answered rows = rows_in(asked->result, "nodes");
  if (given.wait) {
    const auto waited = wait_for_screening(link->client, rows, options.quiet || options.json);
    if (!waited) return report_call_error(waited.error(), options);
  }
  const Question question{
      .call = "node.screen",
      .schema = "nexa.node_screen/1",
      .needs = {"nodes"},
      .text = [&](const Answered& answer) { return screening_text(answer, options); }};
  const int code = print_answer(question, Answered{{"nodes", rows}}, options);
  const bool all_passed = std::all_of(rows.begin(), rows.end(), [&](const Answered& row) {
    const std::string result = text_in(row, "result");
    return result == "passed" || (given.all && result == "skipped");
  });
  return given.wait && !all_passed ? exit_failed : code;
}

int pardon_node(const PardonArguments& given, const GlobalOptions& options) {
  const Question question{
      .call = "node.pardon",
      .with = Answered{{"node", given.node}, {"reason", given.reason}},
      .schema = "nexa.node_pardon/1",
      .needs = {"pardon"},
      .text = [&](const Answered& answer) {
        if (options.quiet) return std::string();
        return fmt::format("node {}: pardoned, {}; {} credits refunded\n", shown(given.node),
                           cell(answer, "state"), cell(member(answer, "pardon"), "refund")) +
               (answer.contains("waived") ? base::labelled_line("waived", cell(answer, "waived"))
                                          : "");
      }};
  return ask_daemon(given.daemon, question, options);
}

void add_screen(CLI::App& node, CommandContext& context) {
  CLI::App* screen = add_command(
      node, "screen", "Test the hardware of nodes now",
      "For administrators. A node that computes wrongly is quarantined, and drained in Slurm.\n"
      "Name such a node to retest it. 'nexa node show' lists the result of each test. With --wait\n"
      "the exit code is 1 unless every node passes; --all skips nodes that are out of service.\n\n"
      "Examples:\n"
      "  nexa node screen n03 n04\n"
      "  nexa node screen --all --wait");
  const auto given = std::make_shared<ScreenArguments>();
  CLI::Option* nodes =
      screen->add_option("node", given->nodes, "Names of the nodes")->type_name("NODE");
  screen->add_flag("--all", given->all, "Screen every node")->excludes(nodes);
  screen->add_flag("--wait", given->wait, "Wait for the results");
  add_daemon_options(*screen, given->daemon);
  screen->callback(
      [given, &context] { context.exit_code = screen_nodes(*given, context.options); });
}

void add_pardon(CLI::App& node, CommandContext& context) {
  CLI::App* pardon = add_command(
      node, "pardon", "Restore a penalized node and refund its stake",
      "For administrators. Ends a quarantine or expulsion and drops the evidence against the\n"
      "node. The ledger records the refund, the reason and your name.\n\n"
      "Examples:\n"
      "  nexa node pardon n03 --reason \"DIMM replaced\"");
  const auto given = std::make_shared<PardonArguments>();
  pardon->add_option("node", given->node, "Name of the node")->required()->type_name("NODE");
  pardon->add_option("--reason", given->reason, "Reason to record in the ledger")
      ->required()
      ->type_name("TEXT");
  add_daemon_options(*pardon, given->daemon);
  pardon->callback([given, &context] { context.exit_code = pardon_node(*given, context.options); });
}

}  // namespace

void add_node_screening_commands(CLI::App& node, CommandContext& context) {
  add_screen(node, context);
  add_pardon(node, context);
}

}  // namespace nexa::cli
