#pragma once

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "core/model/workload.hpp"
#include "formats/traces/swf.hpp"
#include "formats/traces/swf_line.hpp"

namespace nexa::formats {

/// Turns records into jobs by the rules in swf.hpp.
class SwfBuilder {
 public:
  explicit SwfBuilder(const SwfOptions& options) : options_(options) {}

  SwfRepairLog& repairs() { return repairs_; }
  [[nodiscard]] const std::vector<core::WorkloadJob>& jobs() const { return workload_.jobs; }
  [[nodiscard]] bool needs_details() const {
    return options_.keep_labels || options_.follow_preceding;
  }
  void reserve(std::size_t jobs) { workload_.jobs.reserve(jobs); }

  /// False where the submit time lies before that of the job line above, which strict mode does
  /// not accept.
  bool add(const SwfRecord& record, std::uint64_t line) {
    const core::Duration run_time = time_of(record.run_time, record.run_time_us);
    if (run_time <= core::Duration{}) return repairs_.add(SwfRepair::run_time_unknown, line), true;
    const bool is_partial = record.status >= 2 && record.status <= 4;
    core::Time submit{time_of(record.submit, record.submit_us)};
    if (is_partial && submit < core::Time{}) submit = last_submit_;
    if (submit < core::Time{}) return repairs_.add(SwfRepair::submit_unknown, line), true;
    const bool in_order = submit >= last_submit_;
    if (!in_order) repairs_.add(SwfRepair::not_sorted, line);
    last_submit_ = submit;
    const std::int64_t slots = slots_of(record, line);
    if (slots <= 0) return in_order;
    if (workload_.jobs.empty()) first_submit_ = submit;
    sorted_ = sorted_ && submit >= last_kept_submit_;
    last_kept_submit_ = submit;
    workload_.jobs.push_back(core::WorkloadJob{
        .submit = core::Time{submit - first_submit_},
        .run_time = run_time,
        .time_limit = time_limit_of(record, run_time, line),
        .slots = static_cast<std::uint32_t>(slots),
        .request_class = options_.use_memory ? memory_class(record) : 0,
        .user = static_cast<std::uint32_t>(std::max<std::int64_t>(record.user, 0)),
        .number = static_cast<std::uint32_t>(std::max<std::int64_t>(record.number, 0))});
    if (record.wait >= 0) {
      workload_.recorded_wait_s.resize(workload_.jobs.size() - 1, -1);
      workload_.recorded_wait_s.push_back(static_cast<float>(record.wait));
    }
    if (is_partial || record.preceding > 0 || needs_details())
      add_details(record, is_partial, line);
    return in_order;
  }

  core::Workload finish();

 private:
  struct Partial {
    std::uint32_t job = 0;
    std::uint64_t line = 0;
  };

  static core::Duration time_of(std::int64_t seconds, std::int32_t microseconds) {
    return core::seconds(std::max<std::int64_t>(seconds, -1)) + core::Duration{microseconds};
  }

  /// 0 where the line is to be dropped.
  std::int64_t slots_of(const SwfRecord& record, std::uint64_t line) {
    std::int64_t slots = record.processors;
    if (slots <= 0 && record.processors_used > 0) {
      repairs_.add(SwfRepair::processors_from_use, line);
      slots = record.processors_used;
    }
    if (slots <= 0) return repairs_.add(SwfRepair::processors_unknown, line), 0;
    if (options_.max_processors != 0 && slots > std::int64_t{options_.max_processors}) {
      return repairs_.add(SwfRepair::too_many_processors, line), 0;
    }
    return slots;
  }

  core::Duration time_limit_of(const SwfRecord& record, core::Duration run_time,
                               std::uint64_t line) {
    if (options_.perfect_estimates) return run_time;
    const core::Duration estimate = time_of(record.estimate, record.estimate_us);
    if (estimate >= run_time) return estimate;
    const bool unknown = estimate <= core::Duration{};
    repairs_.add(unknown ? SwfRepair::estimate_unknown : SwfRepair::estimate_too_low, line);
    return run_time;
  }

  [[nodiscard]] core::Request request(std::uint64_t memory_kib) const;
  std::uint32_t memory_class(const SwfRecord& record);
  void add_details(const SwfRecord& record, bool is_partial, std::uint64_t line);
  void join_partial_executions();

  SwfOptions options_;
  SwfRepairLog repairs_;
  core::Workload workload_;
  std::unordered_map<std::uint64_t, std::uint32_t> class_of_memory_;
  std::unordered_map<std::int64_t, std::uint32_t> partition_labels_;
  std::unordered_map<std::int64_t, std::uint32_t> queue_labels_;
  std::unordered_map<std::int64_t, std::uint32_t> positions_;  ///< by job number
  std::vector<Partial> partials_;
  core::Time last_submit_{};
  core::Time last_kept_submit_{};
  core::Time first_submit_{};
  bool sorted_ = true;
};

}  // namespace nexa::formats
