#include "experiment/run/sim_fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/byte_source.hpp"
#include "base/os/line_reader.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::experiment {

namespace {

constexpr std::size_t processors_field = 7;  // counted from 0
constexpr std::size_t longest_line = std::size_t{64} << 10;

using scheduler::RejectCode;

RejectCode obstacle_on(const core::NodeSpec& node, const core::Request& request,
                       const core::Site* site) {
  const RejectCode of_batch =
      request.batch_class == 0
          ? RejectCode::none
          : scheduler::suitability(site->classes[request.batch_class], request, node);
  return of_batch != RejectCode::none ? of_batch : scheduler::suitability(request, node);
}

/// Why no node can host a slot.
std::string cause_of_misfit(const core::Platform& platform, const core::Request& request,
                            const core::Site* site) {
  core::Resources need = request.per_slot;
  if (request.batch_class != 0) need += site->classes[request.batch_class].per_node();
  core::Resources largest;
  for (const core::NodeGroup& group : platform.groups) {
    const RejectCode obstacle = obstacle_on(group.spec, request, site);
    if (obstacle == RejectCode::wrong_partition || obstacle == RejectCode::wrong_tier) continue;
    const core::Resources& has = group.spec.capacity;
    largest = {std::max(largest.cores, has.cores), std::max(largest.gpus, has.gpus),
               std::max(largest.memory_kib, has.memory_kib)};
  }
  constexpr std::string_view form =
      "needs {} per slot, but the largest node that it may use has {}";
  if (largest.cores == 0) return "is allowed on no node by its partition, limits, features or tier";
  if (need.memory_kib > largest.memory_kib) {
    return fmt::format(form, base::memory_text(need.memory_kib) + " of memory",
                       base::memory_text(largest.memory_kib));
  }
  if (need.gpus > largest.gpus)
    return fmt::format(form, base::counted(need.gpus, "GPU"), largest.gpus);
  if (need.cores > largest.cores)
    return fmt::format(form, base::counted(need.cores, "core"), largest.cores);
  return "needs a combination of cores, GPUs and memory that no node has";
}

std::uint64_t slots_on(const core::Platform& platform, const core::Request& request,
                       const core::Site* site) {
  std::uint64_t slots = 0;
  for (const core::NodeGroup& group : platform.groups) {
    if (obstacle_on(group.spec, request, site) != RejectCode::none) continue;
    const std::uint64_t per_node = request.sharing == core::Sharing::whole_nodes
                                       ? 1
                                       : slots_that_fit(group.spec.capacity, request.per_slot);
    slots += per_node * group.count;
  }
  return slots;
}

/// Where the field of that position starts, or the end of the line.
std::size_t field_start(std::string_view line, std::size_t field) {
  constexpr std::string_view blanks = " \t\r";
  std::size_t at = line.find_first_not_of(blanks);
  for (; field > 0 && at != std::string_view::npos; --field) {
    at = line.find_first_not_of(blanks, line.find_first_of(blanks, at));
  }
  return std::min(at, line.size());
}

bool is_job(std::string_view line, std::uint32_t number) {
  const std::size_t start = field_start(line, 0);
  std::uint32_t found = 0;
  const auto parsed = std::from_chars(line.data() + start, line.data() + line.size(), found);
  return parsed.ec == std::errc{} && found == number;
}

}  // namespace

MisfitJobs find_misfits(const core::Workload& workload, const core::Platform& platform,
                        const core::Site* site) {
  std::vector<std::uint64_t> capacity;
  capacity.reserve(workload.request_classes.size());
  for (const core::Request& request : workload.request_classes) {
    capacity.push_back(slots_on(platform, request, site));
  }
  MisfitJobs misfits;
  for (std::size_t i = 0; i < workload.jobs.size(); ++i) {
    const core::WorkloadJob& job = workload.jobs[i];
    if (job.slots <= capacity[job.request_class]) continue;
    if (misfits.count++ == 0) {
      misfits.first = i;
      misfits.slots_at_most = capacity[job.request_class];
      if (misfits.slots_at_most == 0)
        misfits.cause = cause_of_misfit(platform, workload.request_of(job), site);
    }
  }
  return misfits;
}

std::string misfit_message(const MisfitJobs& misfits, const core::Workload& workload,
                           const core::Platform& platform) {
  const core::WorkloadJob& job = workload.jobs[misfits.first];
  const std::string id =
      workload.ids.empty() ? std::to_string(job.number) : workload.ids[misfits.first];
  if (!misfits.cause.empty()) return fmt::format("job {} {}", id, misfits.cause);
  return fmt::format("job {} needs {} slots at once, but platform '{}' has capacity for {}", id,
                     job.slots, platform.name, misfits.slots_at_most);
}

core::Error misfit_error(const MisfitJobs& misfits, const core::Workload& workload,
                         const core::Platform& platform, const std::string& trace) {
  const bool all = misfits.count == workload.jobs.size();
  std::string hint = all ? "none of the jobs can ever run there; use a larger platform"
                         : fmt::format(
                               "{} of the jobs can never run there; use a larger platform, "
                               "or disable strict mode to have them rejected and counted",
                               misfits.count);
  return {.code = core::ErrorCode::unsatisfiable,
          .message = misfit_message(misfits, workload, platform),
          .hint = std::move(hint),
          .where = find_job_line(trace, workload.jobs[misfits.first].number)};
}

core::SourcePos find_job_line(const std::string& trace, std::uint32_t number) {
  core::SourcePos where{.file = trace, .line = 0, .column = 0};
  auto source = base::open_bytes(trace);
  if (!source) return where;
  base::LineReader lines(std::move(*source), longest_line);
  std::string line;
  for (auto more = lines.next(line); more && *more; more = lines.next(line)) {
    if (line.starts_with(';') || !is_job(line, number)) continue;
    where.line = static_cast<int>(lines.number());
    where.column = static_cast<int>(field_start(line, processors_field)) + 1;
    return where;
  }
  return where;
}

}  // namespace nexa::experiment
