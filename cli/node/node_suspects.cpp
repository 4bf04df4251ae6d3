#include "cli/node/node_suspects.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/slurm_command.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/node/suspects_report.hpp"
#include "formats/results/output_guard.hpp"
#include "formats/results/report_json.hpp"
#include "formats/results/report_template.hpp"

namespace nexa::cli {
namespace {

struct SuspectsArguments {
  std::string file;
  std::string since = "now-30days";
  std::string page;
  bool lists_all = false;
};

core::Result<formats::SacctOutcomes> outcomes_for(const SuspectsArguments& given) {
  core::Result<std::string> exported = std::string();
  if (given.file.empty()) {
    exported = base::run_slurm_command({"SLURM_TIME_FORMAT=standard", "sacct", "--allusers",
                                        "--duplicates", "--parsable2", "--local",
                                        "--starttime=" + given.since,
                                        "--format=" + std::string(formats::outcome_columns)});
  }
  if (!exported) {
    return core::make_error(exported.error().code, exported.error().message,
                            "name a file with the output of sacct; --help shows how to export one");
  }
  auto text = given.file.empty() ? base::open_text(base::memory_bytes(*exported, "sacct"))
                                 : base::open_text(given.file);
  if (!text) return text.error();
  return formats::read_sacct_outcomes(std::move(*text));
}

core::Result<void> list_suspects(const SuspectsArguments& given, const GlobalOptions& options) {
  const auto safe = formats::check_replaceable({{given.page, formats::OutputKind::suspects_report}},
                                               {&given.file, 1});
  if (!safe) return safe;
  const auto outcomes = outcomes_for(given);
  if (!outcomes) return outcomes.error();
  const SuspectsReport report(*outcomes);
  for (const std::string& warning : report.warnings()) base::print_note("warning", warning);
  if (std::ranges::all_of(outcomes->record.runs, &validator::evidence::JobRun::has_failed)) {
    return core::make_error(core::ErrorCode::corrupt, "no job in the record has completed",
                            "export the jobs of all users and states, for a longer period");
  }
  if (!given.page.empty()) {
    std::string page(formats::suspects_template);
    page.replace(page.find(formats::data_marker), formats::data_marker.size(),
                 formats::text_for_page(report.document()));
    if (auto written = base::write_file(given.page, page); !written) return written;
  }
  base::print(options.json ? document_text(report.document())
                           : report.text(given.lists_all, options));
  return {};
}

}  // namespace

void add_node_suspects_command(CLI::App& node, CommandContext& context) {
  CLI::App* const command = add_command(
      node, "suspects", "Find nodes on which jobs fail or run slowly",
      "Compares each job in Slurm's accounting with runs of the same program on other nodes.\n"
      "It needs neither nexad nor a plugin, and changes nothing.\n\n"
      "Examples:\n"
      "  nexa node suspects --html suspects.html\n"
      "  nexa node suspects jobs.txt\n\n"
      "To export jobs.txt, run 'sacct -aDP -S now-30days' with these columns for --format:\n"
      "  "
      "JobID,User,Partition,Submit,Start,Elapsed,Timelimit,State,ExitCode,AllocTRES,NodeList,"
      "JobName");
  const auto given = std::make_shared<SuspectsArguments>();
  CLI::Option* const file =
      command->add_option("file", given->file, "Output of sacct (default: run sacct)")
          ->type_name("FILE");
  command->add_option("--since", given->since, "Start time for sacct (default: now-30days)")
      ->type_name("TIME")
      ->excludes(file);
  command->add_option("--html", given->page, "Also write a page with charts")->type_name("FILE");
  command->add_flag("--all", given->lists_all, "List the other nodes too");
  command->callback([given, &context] {
    const auto done = list_suspects(*given, context.options);
    context.exit_code = done ? exit_done : report_error(done.error(), context.options);
  });
}

}  // namespace nexa::cli
