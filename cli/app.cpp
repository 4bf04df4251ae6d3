#include "cli/app.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <span>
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
#include "cli/ledger/attest.hpp"
#include "cli/ledger/key.hpp"
#include "cli/ledger/ledger.hpp"
#include "cli/manual/help.hpp"
#include "cli/manual/manual.hpp"
#include "cli/manual/usage_errors.hpp"
#include "cli/node/backup.hpp"
#include "cli/node/cluster_init.hpp"
#include "cli/node/node.hpp"
#include "cli/result/result.hpp"
#include "cli/sim/policy.hpp"
#include "cli/sim/replay.hpp"
#include "cli/sim/schema.hpp"
#include "cli/sim/sim.hpp"
#include "cli/sim/site_export.hpp"
#include "cli/sim/tune.hpp"
#include "cli/slurm/check.hpp"
#include "cli/slurm/rehearse.hpp"
#include "cli/slurm/slurm_job.hpp"
#include "cli/slurm/slurm_step.hpp"
#include "core/build_info.hpp"

namespace nexa::cli {

namespace {

std::string version_text() {
  return "nexa " + std::string(core::build_version()) + " (commit " +
         std::string(core::build_commit()) + ", " + std::string(core::build_compiler()) + ")";
}

void add_global_options(CLI::App& root, GlobalOptions& options) {
  root.add_flag("--json", options.json, "Print one JSON document instead of text");
  root.add_flag("--parsable", options.parsable, "Separate table columns with '|'");
  root.add_flag("--no-header", options.no_header, "Omit table headers");
  root.add_option("--color", options.color, "When to use colour: auto, always or never")
      ->check(CLI::IsMember({"auto", "always", "never"}))
      ->option_text("WHEN")
      ->type_name("WHEN");
  root.add_flag("-q,--quiet", options.quiet, "Suppress notes and progress");
  root.add_flag("-v,--verbose", options.verbose, "Print more detail to standard error");
  protocol::ApiServer& server = server_options();
  root.add_option("--server", server.url, "Use nexad's HTTP API (default: $NEXA_SERVER)")
      ->type_name("URL");
  root.add_option("--token", server.token, "Token for --server (default: $NEXA_TOKEN)")
      ->type_name("TOKEN");
  root.add_option("--fingerprint", server.fingerprint,
                  "Fingerprint of the server's self-signed certificate")
      ->type_name("PIN");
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

/// `nexa job list`, `submit`, `cancel` and `explain`: the commands `nexa queue` and so on.
void add_job_aliases(CLI::App& job, CommandContext& context) {
  const std::size_t own = job.get_subcommands({}).size();
  add_submit_command(job, context);
  add_queue_commands(job, context);
  const std::vector<CLI::App*> commands = job.get_subcommands({});
  for (CLI::App* alias : std::span(commands).subspan(own)) {
    const std::string original = "nexa " + alias->get_name();
    if (alias->get_name() == "queue") alias->name("list");
    alias->description("Same as '" + original + '\'');
    std::string footer = alias->get_footer();
    for (std::size_t at = 0; (at = footer.find("  " + original, at)) != std::string::npos;) {
      at += 2;
      footer.replace(at, original.size(), "nexa job " + alias->get_name());
    }
    alias->footer(footer);
  }
}

int print_help(const CLI::App& root, int argc, char** argv, GlobalOptions& options) {
  std::vector<std::string> words(argv + 2, argv + argc);
  std::erase_if(words, [](const std::string& word) { return word.starts_with('-'); });
  const auto text = help_text(root, words);
  options.json = wants_json(argc, argv);
  if (!text) return report_error(text.error(), options);
  base::print(*text);
  return flushed(exit_done);
}

}  // namespace

int run_app(int argc, char** argv) {
  if (const auto status = run_agent_helper(argc, argv)) return *status;
  CommandContext context;
  CLI::App root(
      "nexapod: run batch jobs on independent nodes, verify their results, and simulate policies",
      "nexa");
  root.set_help_flag("-h,--help", "Print this help and exit");
  root.set_version_flag("--version", version_text, "Print the version and exit");
  root.get_formatter()->column_width(34);
  root.require_subcommand(0, 1);
  add_global_options(root, context.options);
  add_run_command(root, context);
  add_submit_command(root, context);
  add_queue_commands(root, context);
  add_job_commands(root, context);
  add_job_aliases(*root.get_subcommand("job"), context);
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
  add_backup_command(root, context);
  add_site_commands(root, context);
  add_attest_commands(root, context);
  add_key_commands(root, context);
  add_ledger_commands(root, context);
  add_schema_command(root, context);
  add_doctor_command(root, context);
  add_manual_commands(root, context);
  add_check_command(root, context);
  add_rehearse_command(root, context);
  add_slurm_job_command(root, context);
  add_slurm_step_command(root, context);
  root.footer(
      "Examples:\n"
      "  nexa run examples/01-monte-carlo/job.yaml\n"
      "  nexa sim run configs/scenarios/demo.yaml");
  arrange_help(root);
  if (argc > 1 && std::string_view(argv[1]) == "help")
    return print_help(root, argc, argv, context.options);
  try {
    root.parse(argc, argv);
  } catch (const CLI::Success& success) {
    return flushed(root.exit(success));
  } catch (const CLI::ParseError& error) {
    context.options.json = wants_json(argc, argv);
    return report_error(usage_error_of(root, error, {argv + 1, argv + argc}), context.options);
  }
  if (root.get_subcommands().empty()) std::fputs(root.help().c_str(), stdout);
  return flushed(context.exit_code);
}

}  // namespace nexa::cli
