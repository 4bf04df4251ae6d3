#include "formats/results/jobs_table.hpp"

namespace nexa::formats::hdf5 {
namespace {

using core::JobState;
using core::Result;
using core::SelectedBy;
using Names = std::vector<std::pair<std::string, std::int8_t>>;

constexpr std::int8_t none = -1;

Names state_names() {
  return {{"completed", static_cast<std::int8_t>(JobState::completed)},
          {"timed_out", static_cast<std::int8_t>(JobState::timed_out)},
          {"cancelled", static_cast<std::int8_t>(JobState::cancelled)},
          {"rejected", static_cast<std::int8_t>(JobState::rejected)},
          {"unfinished", static_cast<std::int8_t>(JobState::unfinished)},
          {"failed", static_cast<std::int8_t>(JobState::failed)}};
}

Names selector_names() {
  return {{"none", none},
          {"order", static_cast<std::int8_t>(SelectedBy::order)},
          {"backfill", static_cast<std::int8_t>(SelectedBy::backfill)},
          {"reservation", static_cast<std::int8_t>(SelectedBy::reservation)}};
}

Names tier_names(const std::vector<std::string>& tiers) {
  Names names = {{"none", none}};
  for (std::size_t i = 0; i < tiers.size(); ++i) {
    names.emplace_back(tiers[i], static_cast<std::int8_t>(i));
  }
  return names;
}

}  // namespace

void JobsTable::add_request_columns() {
  rows_.number<std::uint32_t>({"job_id", "", "identifier of the job within the run"},
                              [](const Row& row) { return row.outcome.id.value; });
  rows_.number<std::uint32_t>(
      {"number", "", "job number in the workload file"},
      [](const Row& row) { return row.job != nullptr ? row.job->number : row.outcome.id.value; });
  rows_.number<std::uint32_t>({"user", "", "user number in the workload file"}, [](const Row& row) {
    return row.job != nullptr ? row.job->user : 0;
  });
  rows_.number<std::uint32_t>(
      {"workload_index", "", "position in the workload, sorted by submission"},
      [](const Row& row) { return row.outcome.workload_index; });
  rows_.number<std::int64_t>(
      {"submit_us", "us", "submission, since the first submission"},
      [](const Row& row) { return row.outcome.submit.time_since_epoch().count(); });
  rows_.number<std::int64_t>({"start_us", "us", "start; -1: never started"}, [](const Row& row) {
    return row.outcome.started ? row.outcome.start.time_since_epoch().count() : -1;
  });
  rows_.number<std::int64_t>({"end_us", "us", "end; -1: never ended"}, [](const Row& row) {
    return row.outcome.started && row.outcome.state != JobState::unfinished
               ? row.outcome.end.time_since_epoch().count()
               : -1;
  });
  rows_.number<std::int64_t>(
      {"wait_us", "us", "start - submission; -1: never started"}, [](const Row& row) {
        return row.outcome.started ? (row.outcome.start - row.outcome.submit).count() : -1;
      });
  rows_.number<std::int64_t>({"time_limit_us", "us", "requested time limit"},
                             [](const Row& row) { return row.outcome.time_limit.count(); });
  rows_.number<std::uint32_t>({"slots", "", "number of slots"},
                              [](const Row& row) { return row.outcome.request.slots; });
  rows_.number<std::uint64_t>({"cores", "cores", "requested cores"},
                              [](const Row& row) { return row.outcome.request.cores(); });
  rows_.number<std::uint32_t>({"gpus", "GPUs", "requested GPUs"}, [](const Row& row) {
    return row.outcome.request.slots * row.outcome.request.per_slot.gpus;
  });
}

void JobsTable::add_result_columns(const std::vector<std::string>& tiers) {
  rows_.choice("state", "final state of the job", enum_type(state_names()),
               [](const Row& row) { return row.outcome.state; });
  rows_.choice(
      "selected_by", "rule that started the job", enum_type(selector_names()), [](const Row& row) {
        return row.outcome.started ? static_cast<std::int8_t>(row.outcome.selected_by) : none;
      });
  rows_.choice(
      "tier", "lowest tier among its nodes", enum_type(tier_names(tiers)), [](const Row& row) {
        return row.outcome.started ? static_cast<std::int8_t>(row.outcome.tier.value) : none;
      });
  rows_.number<std::uint64_t>(
      {"cores_held", "cores", "cores held by the allocation"},
      [](const Row& row) { return row.outcome.started ? row.outcome.cores_held : 0; });
  rows_.number<std::int32_t>(
      {"node_class", "", "row in /nodes of its first node; -1: never started"}, [](const Row& row) {
        return row.outcome.started ? static_cast<std::int32_t>(row.outcome.node_class) : none;
      });
  rows_.number<std::uint64_t>({"nodes_offset", "rows", "first of its rows in /allocations"},
                              [](const Row& row) { return row.first_interval; });
  rows_.number<std::uint32_t>({"nodes_count", "rows", "number of its rows in /allocations"},
                              [](const Row& row) { return row.outcome.nodes.size(); });
}

Result<void> JobsTable::create(const Handle& file, std::span<const core::WorkloadJob> jobs,
                               const std::vector<std::string>& tiers) {
  jobs_ = jobs;
  rows_.create(file, "jobs", jobs.size());
  add_request_columns();
  add_result_columns(tiers);
  if (!rows_.status()) return rows_.status();
  allocations_.create(file, "allocations", jobs.size());
  allocations_.number<std::uint32_t>({"first", "", "first node of the interval"},
                                     &core::Interval::first);
  allocations_.number<std::uint32_t>({"last", "", "last node of the interval"},
                                     &core::Interval::last);
  return allocations_.status();
}

Result<void> JobsTable::append(const core::JobOutcome& outcome) {
  const bool is_known = outcome.workload_index < jobs_.size();
  Result<void> done =
      rows_.append({outcome, is_known ? &jobs_[outcome.workload_index] : nullptr, intervals_});
  intervals_ += outcome.nodes.size();
  for (const core::Interval& interval : outcome.nodes) {
    if (done) done = allocations_.append(interval);
  }
  return done;
}

Result<void> JobsTable::flush() {
  if (auto done = rows_.flush(); !done) return done;
  return allocations_.flush();
}

}  // namespace nexa::formats::hdf5
