#include "cli/job/array_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/read_file.hpp"
#include "base/text/words.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::cli {
namespace {

/// nexad looks at the job's own script, but not at its inputs.
void warn_of_scripts_with(const PreparedJob& job, std::string_view variable,
                          std::string_view advice) {
  constexpr std::size_t largest_script = std::size_t{256} << 10;
  const core::JobDescription& description = job.description;
  const std::string program =
      fmt::format("{} {}", description.script, fmt::join(description.command, " "));
  if (program.find(variable) != std::string::npos) return;
  for (std::size_t i = 0; i < description.inputs.size(); ++i) {
    const std::string& name = description.inputs[i].name;
    if (program.find(name) == std::string::npos || job.files[i].path.empty()) continue;
    const auto text = base::read_file(job.files[i].path, largest_script);
    if (!text || text->find(variable) == std::string::npos) continue;
    base::print_note("warning", fmt::format("the input '{}' uses {}, {}", name, variable, advice));
  }
}

void warn_of_variable(const core::JobDescription& job, const std::string& name) {
  constexpr std::array<std::string_view, 12> of_shell{"PATH",    "HOME",   "PWD",    "IFS",
                                                      "UID",     "EUID",   "PPID",   "GROUPS",
                                                      "SECONDS", "LINENO", "RANDOM", "SHLVL"};
  if (std::find(of_shell.begin(), of_shell.end(), name) != of_shell.end()) {
    base::print_note("warning", "the shell sets or uses " + name + " itself; choose another name");
  }
  const bool has_shell = !job.command.empty() && job.command.front().ends_with("sh");
  const bool has_script_argument =
      std::find(job.command.begin(), job.command.end(), "-c") != job.command.end();
  const auto names_it = [&](const std::string& argument) {
    return argument.find('$' + name) != std::string::npos ||
           argument.find("${" + name) != std::string::npos;
  };
  if ((has_shell && has_script_argument) ||
      std::none_of(job.command.begin(), job.command.end(), names_it)) {
    return;
  }
  base::print_note("warning",
                   "'command' runs no shell, so $" + name + " is not replaced; use 'script'");
}

}  // namespace

void print_array_notes(const core::JobDescription& written, const PreparedJob& job) {
  if (!written.array) return;
  const std::vector<core::JobTask>& tasks = job.description.array->tasks;
  std::vector<std::string> names;
  for (std::size_t i = 0; !tasks.empty() && i < tasks.front().environment.size(); ++i) {
    names.push_back(tasks.front().environment[i].first);
  }
  // A table without a header would silently lose its first row.
  if (!written.array->csv.empty()) {
    base::print_note("note",
                     fmt::format("{}: {} with the variables {}", written.array->csv,
                                 base::counted(tasks.size(), "task"), fmt::join(names, ", ")));
  }
  names.emplace_back("NEXA_ARRAY_INDEX");
  for (const std::string& name : names) warn_of_variable(job.description, name);
  warn_of_scripts_with(
      job, "SLURM_ARRAY_TASK_ID",
      "which is not set; start the script with 'export SLURM_ARRAY_TASK_ID=$NEXA_ARRAY_INDEX'");
  if (!formats::job::gets_array_index(written)) {
    warn_of_scripts_with(
        job, "NEXA_ARRAY_INDEX",
        "which a named task gets only on request; start the script with 'export NEXA_ARRAY_INDEX'");
  }
}

}  // namespace nexa::cli
