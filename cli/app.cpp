#include "cli/app.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/words.hpp"
#include "cli/agent/agent_commands.hpp"
#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/doctor/doctor.hpp"
#include "cli/job/credit.hpp"
#include "cli/job/dashboard.hpp"
#include "cli/job/dispute.hpp"
#include "cli/job/job.hpp"
#include "cli/job/queue.hpp"
#include "cli/job/run.hpp"
#include "cli/job/submit.hpp"
#include "cli/job/token.hpp"
#include "cli/ledger/ledger.hpp"
#include "cli/ledger/attest.hpp"
#include "cli/ledger/key.hpp"
#include "cli/manual/manual.hpp"
#include "cli/node/cluster_init.hpp"
#include "cli/node/node.hpp"
#include "cli/result/result.hpp"
#include "cli/sim/policy.hpp"
#include "cli/sim/replay.hpp"
#include "cli/sim/schema.hpp"
#include "cli/sim/sim.hpp"
#include "cli/sim/site_export.hpp"
#include "cli/sim/tune.hpp"
#include "cli/slurm/slurm_job.hpp"
#include "cli/slurm/slurm_step.hpp"
#include "core/build_info.hpp"
#include "core/suggest.hpp"

namespace nexa::cli {

namespace {

std::string version_text() {
  return "nexa " + std::string(core::build_version()) + " (commit " +
         std::string(core::build_commit()) + ", " + std::string(core::build_compiler()) + ")";
}

void add_global_options(CLI::App& root, GlobalOptions& options) {
  root.add_flag("--json", options.json, "Print one JSON document instead of text");
  root.add_flag("--parsable", options.parsable,
                "Separate table columns with '|'; --no-header omits headers");
  root.add_flag("--no-header", options.no_header, "Omit table headers");
  root.add_option("--color", options.color, "When to use colour: auto, always or never")
      ->check(CLI::IsMember({"auto", "always", "never"}))
      ->option_text("WHEN")
      ->type_name("WHEN");
  root.add_flag("-q,--quiet", options.quiet,
                "Suppress notes and progress; -v,--verbose prints more");
  root.add_flag("-v,--verbose", options.verbose, "Print more detail to standard error");
  protocol::ApiServer& server = server_options();
  root.add_option("--server", server.url,
                  "Use nexad's HTTP API, with --token and optionally --fingerprint")
      ->type_name("URL");
  root.add_option("--token", server.token)->group("");
  root.add_option("--fingerprint", server.fingerprint)->group("");
}

/// Keeps the list of commands on one screen: three options are described with their neighbours.
class RootFormatter final : public CLI::Formatter {
 public:
  std::string make_group(std::string group, bool is_positional,
                         std::vector<const CLI::Option*> options) const override {
    std::erase_if(options, [](const CLI::Option* option) {
      return option->check_lname("no-header") || option->check_lname("verbose") ||
             option->check_lname("version");
    });
    std::string text = CLI::Formatter::make_group(group, is_positional, options);
    text.pop_back();  // the hidden options add a line break
    return text;
  }
};

/// Every page of help says what is understood everywhere.
void mention_global_options(CLI::App& app) {
  for (CLI::App* sub : app.get_subcommands([](const CLI::App*) { return true; })) {
    const bool is_group = !sub->get_subcommands([](const CLI::App*) { return true; }).empty();
    if (!is_group) {
      sub->footer(
          "Global options: --json --quiet --verbose --color WHEN --parsable --no-header\n\n" +
          sub->get_footer());
    }
    mention_global_options(*sub);
  }
}

/// Output that is lost, for example on a full disk, is no success.
int flushed(int exit_code) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return exit_code;
  const core::Error error{.code = core::ErrorCode::io,
                          .message = "cannot write to standard output",
                          .hint = "free disk space or redirect the output elsewhere",
                          .where = {}};
  std::fputs(error_text(error).c_str(), stderr);
  return exit_code == exit_done ? exit_code_of(error.code) : exit_code;
}

/// The command that was meant last, e.g. `sim run`, and what it is called.
struct Command {
  const CLI::App* app = nullptr;
  std::string name = "nexa";
};

Command command_of(const CLI::App& root) {
  Command command{&root, "nexa"};
  while (!command.app->get_subcommands().empty()) {
    command.app = command.app->get_subcommands().front();
    command.name += ' ' + command.app->get_name();
  }
  return command;
}

std::vector<std::string> subcommands_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* sub : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(sub->get_name());
  }
  return names;
}

std::vector<std::string> flags_of(const Command& command) {
  std::vector<std::string> names;
  for (const CLI::App* app = command.app; app != nullptr; app = app->get_parent()) {
    for (const CLI::Option* option : app->get_options()) {
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
  }
  return names;
}

std::string nearest_or_help(const std::string& typed, const std::vector<std::string>& names,
                            const std::string& command) {
  const std::vector<std::string_view> candidates(names.begin(), names.end());
  const std::string_view near = core::nearest(typed, candidates);
  if (!near.empty()) return "did you mean '" + std::string(near) + "'?";
  return "'" + command + " --help' lists the commands and options";
}

core::Error usage_error(std::string message, std::string hint) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {}};
}

core::Error unknown_word(const Command& command, const std::string& typed) {
  if (typed.starts_with('-')) {
    const std::string flag = typed.substr(0, typed.find('='));
    return usage_error("unknown option '" + flag + "' for '" + command.name + "'",
                       nearest_or_help(flag, flags_of(command), command.name));
  }
  const std::vector<std::string> known = subcommands_of(*command.app);
  if (known.empty()) {
    return usage_error("'" + command.name + "' does not accept the argument '" + typed + "'",
                       "'" + command.name + " --help' shows the usage");
  }
  return usage_error("unknown command '" + command.name + ' ' + typed + "'",
                     nearest_or_help(typed, known, command.name));
}

/// True for `sm` in `nexa sm run`, where the parser has taken `run` for the command.
bool stands_before_command(const std::string& word, const CLI::App& root,
                           const std::vector<std::string>& words) {
  if (word.starts_with('-') || root.get_subcommands().empty()) return false;
  const std::string command = root.get_subcommands().front()->get_name();
  return std::find(words.begin(), words.end(), word) <
         std::find(words.begin(), words.end(), command);
}

/// The parser's own messages start in upper case and know no suggestions.
core::Error to_error(const CLI::App& root, const CLI::ParseError& error,
                     const std::vector<std::string>& words) {
  Command command = command_of(root);
  const std::vector<std::string> unknown = root.remaining(true);
  if (!unknown.empty() && stands_before_command(unknown.front(), root, words)) {
    command = Command{&root, "nexa"};
  }
  if (!unknown.empty()) return unknown_word(command, unknown.front());
  if (command.app->get_require_subcommand_min() > 0) {
    const std::vector<std::string> known = subcommands_of(*command.app);
    return usage_error("'" + command.name + "' requires a subcommand",
                       "one of: " + base::comma_separated(known));
  }
  std::string message = error.what();
  if (!message.empty() && message[0] >= 'A' && message[0] <= 'Z') {
    message[0] = static_cast<char>(message[0] - 'A' + 'a');
  }
  return usage_error(std::move(message), "'" + command.name + " --help' shows the usage");
}

bool wants_json(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    if (std::string_view(argv[i]) == "--json") return true;
  }
  return false;
}

std::string command_line(int argc, char** argv) {
  std::string text = "nexa";
  for (int i = 1; i < argc; ++i) text += ' ' + std::string(argv[i]);
  return text;
}

}  // namespace

int run_app(int argc, char** argv) {
  CommandContext context;
  CLI::App root("nexapod: a tier-aware batch scheduler", "nexa");
  root.set_help_flag("-h,--help", "Print this help and exit");
  root.set_version_flag("--version", version_text, "Print the version and exit");
  root.get_formatter()->column_width(34);
  root.require_subcommand(0, 1);
  add_global_options(root, context.options);
  add_run_command(root, context);
  add_submit_command(root, context);
  add_queue_commands(root, context);
  add_job_commands(root, context);
  add_credit_commands(root, context);
  add_dispute_commands(root, context);
  add_dashboard_command(root, context);
  add_tune_commands(root, context);
  add_sim_commands(root, context, command_line(argc, argv));
  add_replay_command(root, context);
  add_policy_commands(root, context);
  add_result_commands(root, context);
  add_node_commands(root, context);
  add_agent_commands(root, context);
  add_token_commands(root, context);
  add_cluster_commands(root, context);
  add_site_commands(root, context);
  add_attest_commands(root, context);
  add_key_commands(root, context);
  add_ledger_commands(root, context);
  add_schema_command(root, context);
  add_doctor_command(root, context);
  add_manual_commands(root, context);
  add_slurm_job_command(root, context);
  add_slurm_step_command(root, context);
  root.footer(
      "Examples:\n"
      "  nexa run examples/01-monte-carlo/job.yaml\n"
      "  nexa sim run configs/scenarios/demo.yaml");
  mention_global_options(root);
  root.get_help_ptr()->description("Print this help and exit; --version prints the version");
  root.formatter(std::make_shared<RootFormatter>());
  root.get_formatter()->column_width(34);
  try {
    root.parse(argc, argv);
  } catch (const CLI::Success& success) {
    return flushed(root.exit(success));
  } catch (const CLI::ParseError& error) {
    context.options.json = wants_json(argc, argv);
    return report_error(to_error(root, error, {argv + 1, argv + argc}), context.options);
  }
  if (root.get_subcommands().empty()) std::fputs(root.help().c_str(), stdout);
  return flushed(context.exit_code);
}

}  // namespace nexa::cli
