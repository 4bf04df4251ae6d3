#include "cli/job/job_selection.hpp"

#include <CLI/CLI.hpp>
#include <set>
#include <utility>

#include "base/text/words.hpp"
#include "cli/sim/scenario_options.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::cli {

CLI::Validator job_or_tasks() {
  const auto check = [](std::string& text) -> std::string {
    if (is_task_selector(text)) return "";
    std::string problem = whole_number(0, UINT32_MAX)(text);
    if (problem.empty()) return "";
    return problem + "; tasks of an array are written " + formats::job::selector_examples;
  };
  return {check, ""};
}

void add_rerun_option(CLI::App& command, std::uint32_t& array) {
  command.add_option("--rerun", array, "Run only the failed and cancelled tasks of this array")
      ->check(whole_number(1, UINT32_MAX))
      ->type_name("ARRAY");
}

void add_force_option(CLI::App& command, std::vector<std::string>& steps) {
  command.add_option("--force", steps, "Run this step of a workflow even if it is unchanged")
      ->allow_extra_args(false)
      ->type_name("STEP");
}

core::Error force_without_workflow() {
  return core::make_error(core::ErrorCode::invalid_argument, "--force applies only to a workflow",
                          "a job file always runs");
}

bool is_task_selector(const std::string& argument) {
  return formats::job::parse_task_selector(argument).has_value();
}

bool may_select_several(const std::string& argument) {
  const auto selector = formats::job::parse_task_selector(argument);
  return selector && !selector->is_one_task;
}

core::Result<Answered> show_array(protocol::Client& client, const std::string& selector) {
  auto answer = client.call("array.show", Answered{{"tasks", selector}});
  if (!answer) return answer.error();
  if (auto complete = need(answer->result, {"array", "tasks"}); !complete) return complete.error();
  return std::move(answer->result);
}

void note_first_task(protocol::Client& client, const std::string& argument,
                     const GlobalOptions& options) {
  if (options.quiet || options.json || is_task_selector(argument)) return;
  const auto array = show_array(client, argument + "_all");
  if (!array || number_in(*array, "size") == 1) return;
  base::print_note("note", "job " + argument + " is only the first task; the whole array is " +
                               argument + "_all");
}

core::Result<std::vector<std::uint32_t>> selected_jobs(protocol::Client& client,
                                                       const std::vector<std::string>& arguments) {
  std::vector<std::uint32_t> jobs;
  std::set<std::uint32_t> seen;
  const auto add = [&](std::int64_t id) {
    const auto job = static_cast<std::uint32_t>(id);
    if (seen.insert(job).second) jobs.push_back(job);
  };
  for (const std::string& argument : arguments) {
    if (!is_task_selector(argument)) {
      add(std::stoll(argument));  // `job_or_tasks` has checked it
      continue;
    }
    const auto array = show_array(client, argument);
    if (!array) return array.error();
    for (const Answered& task : rows_in(*array, "tasks")) add(number_in(task, "job").value_or(0));
  }
  return jobs;
}

core::Result<std::uint32_t> selected_job(protocol::Client& client, const std::string& argument) {
  const auto jobs = may_select_several(argument) ? std::vector<std::uint32_t>()
                                                 : selected_jobs(client, {argument});
  if (!jobs) return jobs.error();
  if (jobs->size() == 1) return jobs->front();
  return core::make_error(core::ErrorCode::invalid_argument,
                          "this needs one job, and " + argument + " may be several",
                          "'nexa queue " + argument + "' lists them");
}

}  // namespace nexa::cli
