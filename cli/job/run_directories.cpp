#include "cli/job/run_directories.hpp"

#include <utility>

#include "base/text/words.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/task_listing.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::cli {

RunDirectories::RunDirectories(std::string name, std::string output, std::uint32_t array,
                               formats::job::TaskTable table, const Answered& waited)
    : name_(std::move(name)),
      output_(std::move(output)),
      table_(std::move(table)),
      table_name_(formats::job::task_table_name) {
  if (output_.empty() && table_.is_named) output_ = own_name(array);
  // Not `NAME-…`, which scripts use to find the results.
  if (output_.empty())
    table_name_ = free_folder(name_ + '.' + std::to_string(array) + '.' + table_name_);
  auto ended = ended_jobs(waited);
  for (const auto& [job, row] : ended)
    directories_[job] = output_.empty() ? own_name(job) : std::to_string(job);
  for (formats::job::TaskRow& task : table_.rows) {
    note_end(ended[task.job], task);
    if (table_.is_named) directories_[task.job] = task.directory;
    task.directory = is_flat() ? "." : directories_[task.job];
  }
}

std::string RunDirectories::own_name(std::uint32_t job) const {
  return free_folder(name_ + '-' + std::to_string(job));
}

std::string RunDirectories::of_job(std::uint32_t job) const {
  return is_flat() ? output_ : prefix() + directories_.at(job);
}

std::string RunDirectories::pattern() const {
  return output_.empty() ? name_ + "-JOB" : prefix() + (table_.is_named ? "NAME" : "JOB");
}

core::Result<void> RunDirectories::write_table_before() const {
  if (table_.rows.empty() || is_flat()) return {};
  return write_new_output(output_.empty() ? "." : output_, table_name_, to_csv(table_));
}

core::Result<void> RunDirectories::write_table_after() const {
  if (table_.rows.empty() || !is_flat()) return {};
  auto written = write_task_table(table_, output_);
  if (written || written.error().code != core::ErrorCode::conflict) return written;
  base::print_note("note", table_path() + " exists, so the task is not listed in it");
  return {};
}

}  // namespace nexa::cli
