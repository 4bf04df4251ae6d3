#include "formats/slurm/submit_line.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text/loose_text.hpp"

namespace nexa::formats {
namespace {

struct SubmitOption {
  std::string_view name;
  char letter = 0;
  std::string_view SubmitOptions::*member = nullptr;  ///< null: not modelled
};

constexpr std::array<SubmitOption, 34> submit_options{{
    {"nodes", 'N', &SubmitOptions::nodes},
    {"ntasks", 'n', &SubmitOptions::tasks},
    {"ntasks-per-node", 0, &SubmitOptions::tasks_per_node},
    {"tasks-per-node", 0, &SubmitOptions::tasks_per_node},
    {"cpus-per-task", 'c', &SubmitOptions::cpus_per_task},
    {"mem", 0, &SubmitOptions::memory},
    {"mem-per-cpu", 0, &SubmitOptions::memory_per_cpu},
    {"gres", 0, &SubmitOptions::gres},
    {"gpus", 'G', &SubmitOptions::gpus},
    {"gpus-per-node", 0, &SubmitOptions::gpus_per_node},
    {"gpus-per-task", 0, &SubmitOptions::gpus_per_task},
    {"constraint", 'C', &SubmitOptions::constraint},
    {"partition", 'p', &SubmitOptions::partition},
    {"array", 'a', &SubmitOptions::array},
    {"dependency", 'd', &SubmitOptions::dependency},
    {"depend", 0, &SubmitOptions::dependency},
    {"exclude", 'x', &SubmitOptions::exclude},
    {"nodelist", 'w', &SubmitOptions::nodelist},
    {"reservation", 0, &SubmitOptions::reservation},
    {"nice", 0, &SubmitOptions::nice},
    {"exclusive", 0, &SubmitOptions::exclusive},
    {"licenses", 'L', &SubmitOptions::licenses},
    {"time", 't', &SubmitOptions::time},
    {"requeue", 0, &SubmitOptions::requeue},
    {"no-requeue", 0, &SubmitOptions::no_requeue},
    {"contiguous"},
    {"switches"},
    {"time-min"},
    {"deadline"},
    {"spread-job"},
    {"oversubscribe", 's', &SubmitOptions::oversubscribe},
    {"overcommit", 'O'},
    {"prefer"},
    {"core-spec", 'S'},
}};

/// Options that take no separate value, each between blanks.
constexpr std::string_view long_flags =
    " exclusive nice hold requeue no-requeue parsable wait contiguous overcommit oversubscribe "
    "spread-job use-min-nodes quiet verbose pty label no-kill get-user-env ignore-pbs reboot x11 "
    "unbuffered kill-on-bad-exit propagate immediate no-shell overlap exact ";
constexpr std::string_view short_flags = "EHIKOQWXZklsuv";

std::string_view take_argument(std::string_view& line) {
  line = base::without_blanks(line);
  const auto size = std::find_if(line.begin(), line.end(), base::is_blank) - line.begin();
  const std::string_view argument = line.substr(0, static_cast<std::size_t>(size));
  line.remove_prefix(argument.size());
  return argument;
}

bool is_long_flag(std::string_view name) {
  return long_flags.find(' ' + std::string(name) + ' ') != std::string_view::npos;
}

}  // namespace

bool is_submit_line(std::string_view line) {
  const std::string_view program = take_argument(line);
  return program.ends_with("sbatch") || program.ends_with("srun") || program.ends_with("salloc");
}

SubmitOptions parse_submit_line(std::string_view line) {
  SubmitOptions options;
  // Slurm requeues only batch jobs.
  const std::string_view program = take_argument(line);
  if (program.ends_with("srun") || program.ends_with("salloc")) options.no_requeue = "yes";
  for (std::string_view value = take_argument(line); value.size() >= 2 && value[0] == '-';
       value = take_argument(line)) {
    const bool is_long = value[1] == '-';
    const char letter = is_long ? '-' : value[1];
    value.remove_prefix(2);
    const std::string_view name = is_long ? base::take_until(value, '=') : "";
    if (name == "wrap" || (is_long && name.empty())) break;
    if (value.empty()) {
      const bool is_flag =
          is_long ? is_long_flag(name) : short_flags.find(letter) != short_flags.npos;
      value = is_flag ? "yes" : take_argument(line);
    }
    const auto* const known = std::find_if(
        submit_options.begin(), submit_options.end(),
        [&](const SubmitOption& option) { return option.name == name || option.letter == letter; });
    if (known == submit_options.end()) continue;
    if (known->member == nullptr) {
      options.not_modelled.push_back(known->name);
    } else {
      options.*known->member = value;
    }
  }
  return options;
}

std::string to_submit_line(const SubmitOptions& options) {
  std::string line = "sbatch";
  std::string_view SubmitOptions::*last = nullptr;
  for (const SubmitOption& option : submit_options) {
    const bool is_alias = std::exchange(last, option.member) == option.member;
    if (option.member == nullptr || is_alias || (options.*option.member).empty()) continue;
    line.append(" --").append(option.name);
    if (options.*option.member != "yes") line.append("=").append(options.*option.member);
  }
  for (const std::string_view name : options.not_modelled)
    line.append(" --").append(name).append("=x");
  return line;
}

}  // namespace nexa::formats
