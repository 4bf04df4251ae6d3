#include "cli/job/array_results.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "base/net/s3_upload.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/task_listing.hpp"

namespace nexa::cli {

int fetch_task_results(protocol::Client& client, const std::string& selector,
                       const std::string& directory, const std::vector<std::string>& only,
                       std::uint32_t replica, const GlobalOptions& options) {
  const auto is_free = check_is_free(directory);
  const auto table_of = [&](const std::string& tasks) {
    auto found = fetch_task_table(client, tasks);
    // The job's assurance says nothing about a replica that may have been outvoted.
    for (std::size_t i = 0; found && replica != 0 && i < found->rows.size(); ++i)
      found->rows[i].assurance = formats::job::assurance_word({});
    return found;
  };
  const auto table = is_free ? table_of(selector) : is_free.error();
  // First, so that S3 refuses a prefix with another array before the two can mix.
  const auto whole =
      table && base::is_s3_url(directory) ? table_of(std::to_string(table->array)) : table;
  const auto listed = whole ? write_task_table(*whole, directory) : whole.error();
  if (!listed) return report_call_error(listed.error(), options);
  Answered tasks = Answered::array();
  std::size_t fetched = 0;
  for (const formats::job::TaskRow& row : table->rows) {
    tasks.push_back({{"job", row.job}, {"index", row.index}, {"state", row.state}});
    Answered& task = tasks.back();
    if (row.state != "accepted" && replica == 0) continue;
    const auto written =
        write_outputs(client, row.job, directory + '/' + row.directory, replica, only);
    if (!written) {
      const core::ErrorCode code = written.error().code;
      if (code == core::ErrorCode::unreachable || code == core::ErrorCode::io ||
          code == core::ErrorCode::refused || StopSignals::stop_wanted()) {
        return report_call_error(written.error(), options);
      }
      task["error"] = written.error().message;
      base::print_note("warning", fmt::format("task {}: {}", row.index, cell(task, "error")));
      continue;
    }
    ++fetched;
    task["output"] = written->folder;
    task["files"] = written->names;
    for (const char* key : {"verified", "assurance", "warnings"}) {
      if (written->listing.contains(key)) task[key] = written->listing[key];
    }
    if (options.json) continue;
    fmt::print(stderr, "{}", listing_warning(written->listing) + warnings_text(written->listing));
  }
  if (options.json) {
    base::print(document_text(
        Answered{{"schema", "nexa.array_result/1"}, {"array", table->array}, {"tasks", tasks}}));
  } else if (!options.quiet) {
    base::print(fmt::format("wrote {} to {}/{}, listed in tasks.csv\n",
                            base::counted(fetched, "result"), directory,
                            table->is_named ? "NAME" : "INDEX") +
                tasks_summary(tasks, table->array));
  }
  return fetched == tasks.size() ? exit_done : exit_failed;
}

}  // namespace nexa::cli
