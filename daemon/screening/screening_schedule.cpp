#include "daemon/screening/screening_schedule.hpp"

#include <algorithm>
#include <vector>

#include "daemon/backend/slurm_nodes.hpp"
#include "daemon/events/screening_request.hpp"
#include "daemon/verify/retest.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {

namespace {

constexpr core::Duration longest_between_passes = core::seconds(10);

bool is_in_any(const SlurmNode& node, const std::vector<std::string>& partitions) {
  return partitions.empty()
             ? !node.partitions.empty()
             : std::find_first_of(node.partitions.begin(), node.partitions.end(),
                                  partitions.begin(), partitions.end()) != node.partitions.end();
}

}  // namespace

std::optional<core::Duration> ScreeningSchedule::until_next_event() const {
  const formats::ClusterFile& setup = events_.cluster().setup();
  if (!setup.screening && !setup.slurm) return std::nullopt;
  return std::max(next_pass_ - events_.now(), core::Duration{});
}

void ScreeningSchedule::advance() {
  const Cluster& cluster = events_.cluster();
  const formats::ScreeningSettings settings =
      cluster.setup().screening.value_or(formats::ScreeningSettings{});
  const core::Duration interval = std::min(settings.check_interval(), longest_between_passes);
  next_pass_ = std::min(next_pass_, events_.now() + interval);  // the file may have changed
  if (events_.now() < next_pass_) return;
  next_pass_ = events_.now() + interval;
  std::set<core::NodeId> busy = cancel_waiting_screenings(settings.period);
  confirm_failures(settings, busy);
  if (!cluster.setup().screening || !settings.is_periodic()) return;
  if (!cluster.features().attributes_faults() || events_.is_private()) return;
  for (const NodeRecord& node : cluster.nodes()) {
    if (!busy.contains(node.id)) request_if_due(node, settings);
  }
}

bool ScreeningSchedule::can_screen(const NodeRecord& node, bool must_be_idle) const {
  if (node.removed || node.drained || node.quarantine || node.agent ||
      node.screening.fence.stage > FenceStage::noted)
    return false;
  const SlurmNode* const known = backends_.slurm_node(node.node.name);
  if (known == nullptr) return !events_.cluster().setup().slurm;
  return must_be_idle ? known->state == "idle" : !known->is_out_of_service();
}

void ScreeningSchedule::confirm_failures(const formats::ScreeningSettings& settings,
                                         std::set<core::NodeId>& busy) {
  // With more failures, the test is probably broken. Periodic screenings will tell.
  constexpr std::ptrdiff_t most_open_failures = 2;
  const Cluster& cluster = events_.cluster();
  const validator::evidence::TestBook& book = cluster.controls().tests;
  for (const core::SiteTest& test : settings.tests) {
    const auto open_failure = [&](const NodeRecord& node) -> std::optional<core::JobId> {
      const auto record = book.of(node.id).find(test.name);
      if (record == book.of(node.id).end() || !record->second.failure ||
          record->second.failure->result.is_conclusive || !can_screen(node, false))
        return std::nullopt;
      return record->second.failure->job;
    };
    const auto has_failed = [&](const NodeRecord& node) { return open_failure(node).has_value(); };
    const auto is_reference = [&](const NodeRecord& node) {
      return !busy.contains(node.id) && can_screen(node, true) && !has_failed(node) &&
             is_planned(settings, as_tested(node), test.name);
    };
    const auto failures = test.drain ? std::ranges::count_if(cluster.nodes(), has_failed) : 0;
    for (std::size_t i = 0; failures != 0 && i < cluster.nodes().size(); ++i) {
      const NodeRecord& node = cluster.nodes()[i];
      const auto job = open_failure(node);
      if (!job || busy.contains(node.id)) continue;
      const std::pair step(*job, book.is_failure_confirmable(node.id, test.name));
      auto& last = followed_[{node.id, test.name}];
      if (last == step || (!step.second && failures > most_open_failures)) continue;
      const auto other = std::ranges::find_if(cluster.nodes(), is_reference);
      if (!step.second && other == cluster.nodes().end()) continue;
      const NodeRecord& next = step.second ? node : *other;
      last = step;
      busy.insert(next.id);
      static_cast<void>(request_screening(events_, next, "schedule").has_value());
    }
  }
}

std::set<core::NodeId> ScreeningSchedule::cancel_waiting_screenings(core::Duration longest_wait) {
  const Cluster& cluster = events_.cluster();
  std::set<core::NodeId> busy;
  std::vector<core::JobId> overdue;
  for (const auto& [id, job] : cluster.jobs()) {
    if (!job.control || job.decided) continue;
    const NodeRecord& node = cluster.nodes()[job.control->node.value];
    if (node.screening.fence.stage == FenceStage::drained) continue;  // a retest will replace it
    busy.insert(node.id);
    if (job.queued.empty() || job.description.name != protocol::screening_name) continue;
    const SlurmNode* const known = backends_.slurm_node(node.node.name);
    if (known == nullptr || known->state == "idle" || known->is_out_of_service()) continue;
    const auto standing = cluster.coordinator().validator().standing(job.control->node);
    if (standing->attribution.suspect || events_.now() - job.submitted > longest_wait) {
      overdue.push_back(id);
      stayed_busy_.insert(node.id);
    }
  }
  // The validator then asks for another control job, which takes a single core.
  for (const core::JobId id : overdue) {
    static_cast<void>(
        events_.tell(JobWithdrawn{id, "nexad, since the node stayed busy"}).has_value());
  }
  return busy;
}

void ScreeningSchedule::request_if_due(const NodeRecord& node,
                                       const formats::ScreeningSettings& settings) {
  if (node.removed || node.drained || node.quarantine || is_drained_for_repair(node)) return;
  if (node.agent && !node.agent->takes_work()) return;
  const auto requested = requested_.find(node.id);
  const NodeFence& fence = node.screening.fence;
  const core::Time last =
      std::max({node.screening.last_screening, fence.since,
                requested == requested_.end() ? core::Time{} : requested->second});
  const std::size_t nodes = events_.cluster().nodes().size();
  const core::Time first = started_ + settings.first_delay(node.id.value, nodes);
  if (events_.now() < std::max(last + settings.period, first)) return;
  const bool is_fenced = fence.stage == FenceStage::drained || fence.stage == FenceStage::testing;
  if (events_.cluster().setup().slurm && !node.agent) {
    const SlurmNode* const known = backends_.slurm_node(node.node.name);
    if (known == nullptr || !is_in_any(*known, settings.partitions)) return;
    if (known->is_out_of_service() && !(is_fenced && known->is_drained_by_nexad())) return;
  }
  requested_[node.id] = events_.now();
  due_.insert(node.id);
  const auto told =
      is_fenced ? start_retest(events_, node) : request_screening(events_, node, "schedule");
  if (!told) due_.erase(node.id);
}

}  // namespace nexa::daemon
