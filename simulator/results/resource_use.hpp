#pragma once

#include <cstddef>

#include "core/model/platform.hpp"
#include "core/model/site.hpp"
#include "core/model/workload.hpp"
#include "simulator/results/statistics.hpp"

namespace nexa::simulator {

/// Adds up for how long jobs hold GPUs and memory. A job on whole nodes counts with what it has
/// asked for, so that the idle rest of its nodes shows.
class ResourceUse {
 public:
  /// `site` may be null, and must outlive this.
  ResourceUse(const core::Platform& platform, const core::Workload& workload,
              const core::Site* site)
      : site_(site) {
    for (const core::NodeGroup& group : platform.groups) {
      gpus_ += static_cast<double>(group.count) * group.spec.capacity.gpus;
      memory_kib_ += group.count * static_cast<double>(group.spec.capacity.memory_kib);
    }
    for (const core::Request& request : workload.request_classes) {
      counts_memory_ =
          counts_memory_ || request.per_slot.memory_kib + per_node(request).memory_kib != 0;
    }
  }

  [[nodiscard]] bool is_wanted() const { return gpus_ > 0 || counts_memory_; }

  void add(const core::Request& request, std::size_t nodes, core::Duration duration) {
    const auto held = [&](std::uint64_t per_slot, std::uint64_t per_node) {
      return (static_cast<double>(per_slot) * request.slots +
              static_cast<double>(per_node * nodes)) *
             core::to_seconds(duration);
    };
    gpu_s_ += held(request.per_slot.gpus, per_node(request).gpus);
    memory_kib_s_ += held(request.per_slot.memory_kib, per_node(request).memory_kib);
  }

  void summarise(JobStatistics& jobs) const {
    if (jobs.period_s <= 0) return;
    if (gpus_ > 0) jobs.gpu_utilization = gpu_s_ / (gpus_ * jobs.period_s);
    if (counts_memory_ && memory_kib_ > 0) {
      jobs.memory_utilization = memory_kib_s_ / (memory_kib_ * jobs.period_s);
    }
  }

 private:
  [[nodiscard]] core::Resources per_node(const core::Request& request) const {
    return site_ == nullptr ? core::Resources{} : site_->classes[request.batch_class].per_node();
  }

  const core::Site* site_;
  double gpus_ = 0;
  double memory_kib_ = 0;
  bool counts_memory_ = false;
  double gpu_s_ = 0;
  double memory_kib_s_ = 0;
};

}  // namespace nexa::simulator
