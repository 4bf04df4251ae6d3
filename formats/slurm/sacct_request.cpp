#include "formats/slurm/sacct_request.hpp"

#include <algorithm>
#include <cmath>

#include "base/text/loose_text.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::formats {
namespace {

std::uint32_t count_or_zero(std::string_view text) {
  return parse_slurm_count(text).value_or(0);
}

void read_layout(const SubmitOptions& options, std::uint32_t allocated_nodes,
                 LoggedRequest& request) {
  request.cpus_per_task = count_or_zero(options.cpus_per_task);
  const std::uint32_t tasks = count_or_zero(options.tasks);
  if (request.cpus_per_task == 0 && tasks != 0) request.cpus_per_task = request.cpus / tasks;
  if (request.cpus_per_task != 0 && request.cpus % request.cpus_per_task != 0)
    request.cpus_per_task = 0;
  const bool is_described = !options.nodes.empty() || tasks != 0 || !options.tasks_per_node.empty();
  const bool has_spread = !is_described && allocated_nodes > request.nodes;
  const bool has_free_tasks =
      tasks > 1 || (!options.gpus.empty() && request.gpus > 1 && request.cpus_per_task == 0);
  if ((has_free_tasks && options.tasks_per_node.empty()) || has_spread)
    request.layout = TaskLayout::free;
  const bool names_nodes = !options.nodes.empty() || request.nodes > 1;
  const std::uint32_t most = count_or_zero(options.nodes.substr(options.nodes.find('-') + 1));
  if ((names_nodes && !has_spread) || request.layout == TaskLayout::even) {
    request.max_nodes = std::max(request.nodes, most);
  }
}

void read_gpus(const SacctAmounts& columns, const SubmitOptions& options, const Tres& tres,
               LoggedRequest& request) {
  const auto counted = [](std::string_view option) {
    return option.empty() ? std::vector<GpuCount>() : gpus_in_gres("gpu:" + std::string(option));
  };
  std::vector<GpuCount> per_node = gpus_in_gres(options.gres);
  if (per_node.empty()) per_node = counted(options.gpus_per_node);
  if (per_node.empty()) per_node = gpus_in_gres(columns.gres);
  std::vector<GpuCount> per_job = counted(options.gpus);
  const std::vector<GpuCount> per_task = counted(options.gpus_per_task);
  std::uint64_t typed = 0;
  for (const GpuCount& some : tres.typed_gpus) typed += some.count;
  std::uint64_t count = tres.gpus.value_or(0) != 0 ? *tres.gpus : typed;
  if (count == 0 && !per_job.empty()) count = per_job.front().count;
  if (count == 0 && !per_node.empty())
    count = std::uint64_t{per_node.front().count} * request.nodes;
  if (count == 0 && !per_task.empty()) {
    count = std::uint64_t{per_task.front().count} *
            (request.cpus / std::max(request.cpus_per_task, 1U));
  }
  request.gpus = static_cast<std::uint32_t>(std::min<std::uint64_t>(count, LoggedJobs::most_cpus));
  request.has_gpus_per_node = request.gpus != 0 && per_job.empty() && per_task.empty();
  for (const std::vector<GpuCount>& named : {tres.typed_gpus, per_node, per_job, per_task}) {
    if (request.gpu_types.empty() && !named.empty()) request.gpu_types = named.front().type;
  }
}

/// With `--gpus`, the nodes of a job can have unequal numbers of GPUs. Each GPU then becomes a
/// task, with its share of the CPUs.
void spread_gpus(const Tres& allocated, std::uint32_t held_nodes, LoggedRequest& request) {
  const bool is_total =
      allocated.gpus.value_or(held_nodes == request.nodes ? request.gpus : 0) == request.gpus;
  if (request.gpus < held_nodes || held_nodes < 2 || !is_total || request.is_exclusive) return;
  if (request.gpus % held_nodes == 0 && held_nodes <= request.nodes) return;
  if (request.requested_cpus == 0) request.requested_cpus = request.cpus;
  request.cpus_per_task = std::max(request.cpus / request.gpus, 1U);
  request.cpus = request.cpus_per_task * request.gpus;
  request.layout = TaskLayout::free;
  request.has_gpus_per_node = false;
  if (request.max_nodes < held_nodes) request.max_nodes = 0;
}

/// Up to Slurm 20.11, ReqMem ends with `c` (per CPU) or `n` (per node). Since, it is the total.
bool read_memory(std::string_view text, const SubmitOptions& options, const Tres& tres,
                 LoggedRequest& request) {
  const char per = text.ends_with('c') || text.ends_with('n') ? text.back() : '\0';
  if (per != '\0') text.remove_suffix(1);
  const auto kib = text.empty() || text.ends_with('?') ? 0 : parse_slurm_memory_kib(text);
  if (!kib) return false;
  const std::uint64_t times = per == 'c' ? request.cpus : per == 'n' ? request.nodes : 1;
  if (*kib > LoggedJobs::most_memory_kib / times) return false;
  request.memory_kib = per != '\0' ? *kib * times : tres.memory_kib.value_or(*kib);
  const auto per_node = parse_slurm_memory_kib(options.memory);
  const auto per_cpu = parse_slurm_memory_kib(options.memory_per_cpu);
  // The columns are rounded to three digits, and the options are not.
  if (per_node && *per_node <= LoggedJobs::most_memory_kib / request.nodes) {
    request.memory_kib = *per_node * request.nodes;
  } else if (per_cpu && *per_cpu <= LoggedJobs::most_memory_kib / request.cpus) {
    request.memory_kib = *per_cpu * request.cpus;
  }
  request.has_memory_per_node = per == 'n' || per_node;
  request.names_memory = per_node || per_cpu;
  request.knows_memory = !text.empty() || tres.cpus;
  request.takes_all_memory = request.has_memory_per_node && request.memory_kib == 0;
  return true;
}

/// The request can differ from AllocTRES: scontrol, a job_submit plugin or MaxMemPerCPU may have
/// changed it, and ReqTRES counts only the requested CPUs and nodes.
void follow_allocated_memory(const Tres& requested, const Tres& allocated, LoggedRequest& request) {
  const std::uint64_t held_kib = allocated.memory_kib.value_or(0);
  const std::uint32_t held_nodes = allocated.nodes.value_or(0);
  if (held_kib == 0 || held_nodes == 0 || request.memory_kib == 0) return;
  const auto is_held = [held_kib](std::uint64_t kib, double factor) {
    return std::abs(static_cast<double>(kib) * factor / static_cast<double>(held_kib) - 1) < 0.01;
  };
  const double node_factor = static_cast<double>(held_nodes) / request.nodes;
  if (request.has_memory_per_node) {
    const std::uint64_t kib = held_kib / held_nodes * std::min(request.nodes, held_nodes);
    // A larger amount on several nodes may be all memory of unlike nodes.
    if (!is_held(request.memory_kib, node_factor) && (held_nodes == 1 || kib < request.memory_kib))
      request.memory_kib = kib;
    return;
  }
  if (request.is_exclusive) return;
  request.has_memory_for_extra_cpus =
      request.requested_cpus != 0 &&
      is_held(requested.memory_kib.value_or(0),
              static_cast<double>(request.cpus) / request.requested_cpus);
  if (is_held(request.memory_kib, 1)) return;
  if (request.names_memory || request.has_memory_for_extra_cpus) {
    request.memory_kib = held_kib;
  } else if (is_held(request.memory_kib, node_factor)) {
    request.has_memory_per_node = true;
  }
}

}  // namespace

std::optional<std::string_view> read_amounts(const SacctAmounts& columns,
                                             const SubmitOptions& options, LoggedRequest& request) {
  const auto requested = parse_tres(columns.requested_tres);
  const auto allocated = parse_tres(columns.allocated_tres);
  if (!requested) return "ReqTRES";
  if (!allocated) return "AllocTRES";
  for (const std::string_view count : {columns.requested_cpus, columns.allocated_cpus}) {
    if (!count.empty() && !parse_slurm_count(count)) return "the CPU count";
  }
  if (!columns.allocated_nodes.empty() && !parse_slurm_count(columns.allocated_nodes))
    return "NNodes";
  const std::uint32_t asked_cpus = requested->cpus.value_or(count_or_zero(columns.requested_cpus));
  const std::uint32_t held_cpus = allocated->cpus.value_or(count_or_zero(columns.allocated_cpus));
  const std::uint32_t held_nodes =
      allocated->nodes.value_or(count_or_zero(columns.allocated_nodes));
  std::uint32_t asked_nodes = requested->nodes.value_or(count_or_zero(columns.requested_nodes));
  if (asked_nodes == 0 && !options.tasks.empty() && options.tasks_per_node.empty()) {
    asked_nodes = std::max(count_or_zero(options.nodes.substr(0, options.nodes.find('-'))), 1U);
  }
  request.is_exclusive = options.exclusive == "yes";
  // More CPUs than requested are whole cores, or whole nodes of an `#SBATCH --exclusive`.
  const bool was_given_more = held_cpus > asked_cpus && (asked_cpus == 0 || !request.is_exclusive);
  request.cpus = std::max(was_given_more ? held_cpus : asked_cpus, 1U);
  request.requested_cpus = was_given_more ? asked_cpus : 0;
  if (request.requested_cpus != 0) {
    request.held_nodes = held_nodes;
    request.held_gpus = allocated->gpus.value_or(0);
  }
  request.nodes = std::clamp(asked_nodes != 0 ? asked_nodes : held_nodes, 1U, request.cpus);
  read_layout(options, held_nodes, request);
  Tres tres = columns.requested_tres.empty() ? *allocated : *requested;
  // The type of an allocated GPU was not necessarily asked for.
  if (columns.requested_tres.empty() && tres.gpus && !options.gres.empty()) tres.typed_gpus.clear();
  request.licenses = options.licenses.empty() ? tres.licenses : std::string(options.licenses);
  request.oversubscribes = !options.oversubscribe.empty();
  request.names_nodes = !options.nodes.empty();
  request.names_time_limit = !options.time.empty();
  if (!options.requeue.empty() || !options.no_requeue.empty())
    request.may_requeue = options.no_requeue.empty();
  read_gpus(columns, options, tres, request);
  if (!read_memory(columns.requested_memory, options, tres, request)) return "ReqMem";
  follow_allocated_memory(*requested, *allocated, request);
  if (options.gpus_per_task.empty()) spread_gpus(*allocated, held_nodes, request);
  return std::nullopt;
}

}  // namespace nexa::formats
