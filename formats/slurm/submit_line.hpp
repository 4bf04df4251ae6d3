#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace nexa::formats {

/// The options in sacct's `SubmitLine` that bear on scheduling. Those of `#SBATCH` lines are not in
/// it. Values are empty if the option is absent, and point into the line.
struct SubmitOptions {
  std::string_view nodes;
  std::string_view tasks;
  std::string_view tasks_per_node;
  std::string_view cpus_per_task;
  std::string_view memory;
  std::string_view memory_per_cpu;
  std::string_view gres;
  std::string_view gpus;
  std::string_view gpus_per_node;
  std::string_view gpus_per_task;
  std::string_view constraint;
  std::string_view partition;
  std::string_view array;
  std::string_view dependency;
  std::string_view exclude;
  std::string_view nodelist;
  std::string_view reservation;
  std::string_view nice;
  std::string_view exclusive;
  std::string_view oversubscribe;
  std::string_view licenses;
  std::string_view time;
  std::string_view requeue;
  std::string_view no_requeue;
  std::vector<std::string_view> not_modelled;  ///< long names
};

/// Reads up to the script or the command, since sacct has dropped the quotes.
SubmitOptions parse_submit_line(std::string_view line);

/// Whether it starts with sbatch, srun or salloc.
bool is_submit_line(std::string_view line);

/// A line with nothing but these options, and so without names, paths or commands.
std::string to_submit_line(const SubmitOptions& options);

}  // namespace nexa::formats
