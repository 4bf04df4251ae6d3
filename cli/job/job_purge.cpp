#include "cli/job/job_purge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/sim/scenario_options.hpp"

namespace nexa::cli {
namespace {

struct PurgeArguments {
  DaemonChoice daemon;
  std::vector<std::uint32_t> jobs;
};

/// Stops at the first job that cannot be purged.
int purge_jobs(const PurgeArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  Answered purged = Answered::array();
  for (const std::uint32_t job : given.jobs) {
    const auto answer = link->client.call("job.purge", Answered{{"job", job}});
    if (!answer) return report_call_error(answer.error(), options);
    purged.push_back(answer->result);
    if (options.json || options.quiet) continue;
    std::string deferred;
    for (const Answered& kind : member(answer->result, "deferred")) {
      deferred +=
          (deferred.empty() ? "" : " and ") + std::string(kind == "inputs" ? "inputs" : "outputs");
    }
    base::print(
        deferred.empty()
            ? fmt::format("job {}: purged\n", job)
            : fmt::format(
                  "job {}: purged; its {} are kept until no job, dispute or audit can need them\n",
                  job, deferred));
  }
  if (options.json)
    base::print(document_text(Answered{{"schema", "nexa.job_purge/1"}, {"purged", purged}}));
  return exit_done;
}

}  // namespace

void add_job_purge_command(CLI::App& group, CommandContext& context) {
  CLI::App* purge =
      add_command(group, "purge", "Delete the outputs, logs and inputs of finished jobs",
                  "The verdict, the attestations and the ledger entries are kept.\n\n"
                  "Examples:\n"
                  "  nexa job purge 17\n"
                  "  nexa job purge 17 18 19");
  const auto given = std::make_shared<PurgeArguments>();
  purge->add_option("job", given->jobs, "Job IDs")
      ->required()
      ->check(whole_number(0, UINT32_MAX))
      ->type_name("JOB");
  add_daemon_options(*purge, given->daemon);
  purge->callback([given, &context] { context.exit_code = purge_jobs(*given, context.options); });
}

std::string purged_line(const Answered& job) {
  const Answered& purged = member(job, "purged");
  if (!purged.is_object()) return {};
  std::vector<const char*> kinds;
  for (const char* const kind : {"outputs", "logs", "inputs"}) {
    if (member(purged, kind) == true) kinds.push_back(kind);
  }
  const std::string by =
      text_in(purged, "by").empty() ? "the retention limits" : cell(purged, "by");
  return base::labelled_line("purged", fmt::format("{}, by {} at {}", fmt::join(kinds, ", "), by,
                                                   time_cell(purged, "time_us")));
}

}  // namespace nexa::cli
