// The tables that define the tasks of an array, and those that list them.

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <utility>

#include "daemon/api/array_calls.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_admission.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/table_tasks.hpp"

namespace nexa::daemon {
namespace {

core::Result<base::FileDescriptor> task_lines_of_table(const std::string& path,
                                                       const std::string& scratch) {
  auto table = formats::read_strict_table(path);
  auto tasks = table ? formats::job::tasks_of_table(std::move(*table), path) : table.error();
  if (!tasks) {
    const core::Error& error = tasks.error();
    return core::make_error(
        core::ErrorCode::invalid_argument,
        "line " + std::to_string(std::max(error.where.line, 1)) + ": " + error.message, error.hint);
  }
  auto file = base::make_unnamed_file(scratch);
  if (file && (!base::write_all(file->get(), formats::task_lines({.tasks = std::move(*tasks)})) ||
               ::lseek(file->get(), 0, SEEK_SET) != 0))
    return base::system_error("write", "the list of tasks", errno);
  return file;
}

}  // namespace

void call_table_read(Call&& call) {
  const auto digest = text_of(call, "sha256");
  if (!digest) return;
  const auto path = uploaded_path(call, *digest, "the table");
  if (!path) return refuse(call, path.error(), "/sha256");
  const auto file = std::make_shared<core::Result<base::FileDescriptor>>(base::FileDescriptor());
  const auto asked = std::make_shared<const Call>(std::move(call));
  asked->workers.run(
      [file, path = *path, scratch = asked->events.state().path()] {
        *file = task_lines_of_table(path, scratch);
      },
      [file, asked] {
        if (!*file) return refuse(*asked, file->error());
        answer_with(*asked, nlohmann::ordered_json::object(), std::move(**file));
      });
}

void call_array_table(Call&& call) {
  constexpr std::size_t most_rows = 2000;
  constexpr std::size_t most_bytes = std::size_t{1} << 20;
  const auto selected = tasks_of_call(call);
  const auto page = selected ? page_of(call) : std::nullopt;
  if (!page) return;
  const auto& [id, array] = *selected;
  const Cluster& cluster = call.events.cluster();
  const core::TaskNaming naming = naming_of(cluster, array);
  formats::job::TaskTable table{!naming.name_by.empty(), naming.variables, {}, {}, id};
  std::size_t bytes = 0;
  for (const ArrayTask& task : array.tasks) {
    // The cursor is an index, since a selector by state may select other tasks by the next page.
    const JobRecord* const job =
        task.index < page->cursor.value_or(0) ? nullptr : cluster.find(task.job);
    if (job == nullptr) continue;
    if (table.rows.size() == page->limit.value_or(most_rows) || bytes > most_bytes) {
      table.next_cursor = std::to_string(task.index);
      break;
    }
    table.rows.push_back(task_row(*job, task.index, naming));
    if (job->phase() == JobPhase::accepted && job->purged && job->purged->outputs)
      table.rows.back().state = formats::job::purged_state;
    for (const std::string& value : table.rows.back().values)
      bytes += value.size() + sizeof(std::string);
  }
  auto result = nlohmann::ordered_json::object();
  base::JsonRecord record(result);
  task_table_fields(record, table);
  answer_with(call, std::move(result));
}

}  // namespace nexa::daemon
