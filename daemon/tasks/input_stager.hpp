#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/os/workers.hpp"
#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Runs `InputStaging` in worker threads for the jobs that are held for it, and deletes the
/// directories that no job needs any more.
class InputStager {
 public:
  /// `events` must outlive this.
  InputStager(EventSink& events, std::unique_ptr<base::Workers> workers)
      : events_(events), workers_(std::move(workers)) {}

  /// Call it after each commit. It sends no event itself.
  void advance();

 private:
  void stage(const JobRecord& job);
  void sweep();

  EventSink& events_;
  std::unique_ptr<base::Workers> workers_;
  std::map<std::string, std::vector<core::JobId>> running_;  ///< by directory
  std::set<core::JobId> taken_;                              ///< the same jobs
  core::Time next_sweep_{};
  bool is_sweeping_ = false;
};

}  // namespace nexa::daemon
