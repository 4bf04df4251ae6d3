#include "cli/sim/replay.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/sim/replay_explain.hpp"
#include "core/bytes/digest.hpp"
#include "experiment/replay/daemon_replay.hpp"
#include "experiment/replay/job_history.hpp"
#include "experiment/replay/replay.hpp"

namespace nexa::cli {

namespace {

using Json = nlohmann::ordered_json;

Json to_json(const experiment::Divergence& divergence) {
  return {{"line", divergence.line},
          {"time_us", divergence.time.time_since_epoch().count()},
          {"logged", divergence.logged},
          {"replayed", divergence.replayed},
          {"logged_hash", divergence.logged_hash},
          {"replayed_hash", divergence.replayed_hash}};
}

std::string to_json(const experiment::ReplayResult& result) {
  Json document{{"schema", "nexa.replay/1"},
                {"identical", !result.divergence.has_value()},
                {"events", result.events},
                {"steps", result.steps},
                {"commands", result.commands},
                {"command_hash", result.hash},
                {"policy", result.header.policy},
                {"seed", result.header.seed},
                {"logged_commit", result.header.commit},
                {"log_has_end", result.has_end},
                {"last_line_is_torn", result.last_line_is_torn},
                {"run_was_complete", result.was_complete}};
  document["divergence"] = result.divergence ? to_json(*result.divergence) : Json();
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

std::string command_list(const char* label, const std::vector<std::string>& commands,
                         std::size_t same) {
  std::string text = fmt::format("  {} ({}):\n", label, base::counted(commands.size(), "command"));
  constexpr std::size_t most_shown = 10;
  // What both have in common at the front says nothing.
  for (std::size_t i = same; i < commands.size(); ++i) {
    if (i == same + most_shown) {
      return text + fmt::format("    … and {} more\n", commands.size() - i);
    }
    text += fmt::format("    [{}] {}\n", i, commands[i]);
  }
  return text;
}

std::string to_text(const experiment::Divergence& divergence, const std::string& path) {
  std::string text = fmt::format("{}:{}: the replay diverges from the log at {} us\n", path,
                                 divergence.line, divergence.time.time_since_epoch().count());
  std::size_t same = 0;
  while (same < divergence.logged.size() && same < divergence.replayed.size() &&
         divergence.logged[same] == divergence.replayed[same]) {
    ++same;
  }
  if (same > 0 && same == divergence.logged.size() && same == divergence.replayed.size()) {
    return text +
           fmt::format("  the commands match but their hashes differ: logged {}, replayed {}\n",
                       divergence.logged_hash, divergence.replayed_hash);
  }
  text += command_list("logged", divergence.logged, same);
  text += command_list("replayed", divergence.replayed, same);
  return text;
}

std::string to_text(const experiment::ReplayResult& result, const std::string& path) {
  if (result.divergence) return to_text(*result.divergence, path);
  return fmt::format("identical: {} events, {} steps, {} commands, command hash {}\n",
                     result.events, result.steps, result.commands, result.hash);
}

void print_notes(const experiment::ReplayResult& result, const GlobalOptions& options) {
  if (options.quiet || result.divergence) return;
  if (result.last_line_is_torn) {
    std::fputs("note: ignored the truncated last line of the log\n", stderr);
  }
  if (!result.has_end) {
    std::fputs("note: the log has no end record; the run was killed\n", stderr);
  } else if (!result.was_complete) {
    std::fputs("note: the logged run was stopped before completion\n", stderr);
  }
}

struct ReplayArguments {
  std::string path;
  std::optional<std::uint32_t> job;
  std::string at;
};

int run_explain(const ReplayArguments& arguments, const GlobalOptions& options) {
  std::optional<core::Time> at;
  if (!arguments.at.empty()) {
    auto since_origin = base::parse_duration(arguments.at);
    if (!since_origin) {
      core::Error error = since_origin.error();
      error.message = "--at: " + error.message;
      return report_error(error, options);
    }
    at = core::Time{*since_origin};
  }
  const auto history = experiment::job_history(arguments.path, core::JobId{*arguments.job}, at);
  if (!history) return report_error(history.error(), options);
  const experiment::ReplayResult& replayed = history->replayed;
  std::string text;
  if (replayed.divergence) {
    text = options.json ? to_json(replayed) : to_text(replayed, arguments.path);
  } else {
    text = options.json ? history_json(*history, at.has_value())
                        : history_text(*history, at.has_value());
  }
  base::print(text);
  return replayed.divergence ? exit_failed : exit_done;
}

/// The journal of a daemon, whose cluster decides again on what really happened.
int run_fact_replay(const std::string& path, const GlobalOptions& options) {
  const auto replayed = experiment::replay_daemon_log(path);
  if (!replayed) return report_error(replayed.error(), options);
  if (options.json) {
    Json document{{"schema", "nexa.fact_replay/1"},
                  {"identical", !replayed->divergence.has_value()},
                  {"cluster", replayed->cluster},
                  {"facts", replayed->events},
                  {"jobs", replayed->jobs},
                  {"decisions", core::to_hex(replayed->decisions)},
                  {"ledger_entries", replayed->ledger_entries}};
    document["divergence"] = Json();
    if (replayed->divergence) {
      document["divergence"] = {{"line", replayed->divergence->line},
                                {"what", replayed->divergence->what}};
    }
    base::print(document.dump(2) + '\n');
  } else if (replayed->divergence) {
    base::print(fmt::format("{}:{}: the recorded {} differ from the replayed ones\n", path,
                            replayed->divergence->line, replayed->divergence->what));
  } else {
    base::print(fmt::format(
        "identical: {}, {}, {}, decisions {}\n", base::counted(replayed->events, "event"),
        base::counted(replayed->jobs, "job"),
        base::counted(replayed->ledger_entries, "ledger line"), core::to_hex(replayed->decisions)));
  }
  return replayed->divergence ? exit_failed : exit_done;
}

int run_replay(const std::string& path, const GlobalOptions& options) {
  if (experiment::is_daemon_log(path)) return run_fact_replay(path, options);
  const auto result = experiment::replay(path);
  if (!result) return report_error(result.error(), options);
  const std::string text = options.json ? to_json(*result) : to_text(*result, path);
  base::print(text);
  print_notes(*result, options);
  return result->divergence ? exit_failed : exit_done;
}

}  // namespace

void add_replay_command(CLI::App& root, CommandContext& context) {
  CLI::App* command =
      root.add_subcommand("replay", "Replay an event log and compare the engine's commands");
  command->fallthrough();
  const auto arguments = std::make_shared<ReplayArguments>();
  command
      ->add_option("log", arguments->path,
                   "Event log from 'nexa sim run --event-log', or nexad's facts.jsonl")
      ->type_name("LOG.jsonl")
      ->required();
  CLI::Option* explain =
      command->add_option("--explain", arguments->job, "Explain the scheduling history of this job")
          ->type_name("JOB");
  command->add_option("--at", arguments->at, "Explain the state of the job at this time of the run")
      ->type_name("TIME")
      ->needs(explain);
  command->footer(
      "Exit code 0: the commands are identical; 1: they differ. With --explain, the replay\n"
      "reports on one job, selected by its job ID in the log.\n\n"
      "Examples:\n"
      "  nexa replay /var/lib/nexad/facts.jsonl\n"
      "  nexa replay run.jsonl --explain 17 --at '1d 3h' --json");
  command->callback([arguments, &context] {
    context.exit_code = arguments->job ? run_explain(*arguments, context.options)
                                       : run_replay(arguments->path, context.options);
  });
}

}  // namespace nexa::cli
