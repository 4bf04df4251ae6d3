#include "daemon/screening/job_watcher.hpp"

#include <spdlog/spdlog.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cstdlib>

namespace nexa::daemon {
namespace {

using validator::evidence::RecordFinding;
using validator::evidence::Standing;

constexpr core::Duration least_between_polls = core::seconds(15);
/// A poll takes at most one part in so many of the time, within these limits. slurmctld forgets a
/// job after five minutes by default.
constexpr int poll_spacing = 25;
constexpr core::Duration most_between_polls = core::seconds(3600);
constexpr core::Duration most_without_accounting = core::seconds(120);
constexpr core::Duration between_updates_of_text = core::seconds(3600);

}  // namespace

JobWatcher::JobWatcher(EventSink& events, base::Poller& poller)
    : events_(events), poller_(poller), next_poll_(events.now() + least_between_polls) {}

JobWatcher::~JobWatcher() {
  if (cancel_.is_open()) ::eventfd_write(cancel_.get(), 1);
}

bool JobWatcher::is_enabled() const {
  const formats::ClusterFile& setup = events_.cluster().setup();
  return setup.slurm && events_.cluster().features().adds_up_evidence() &&
         (!setup.screening || setup.screening->watch_jobs);
}

std::optional<core::Duration> JobWatcher::until_next_event() const {
  if (is_running_ || !is_enabled()) return std::nullopt;
  return std::max(next_poll_ - events_.now(), core::Duration{});
}

void JobWatcher::advance() {
  const core::Time start = events_.now();
  if (is_running_ || !is_enabled() || start < next_poll_) return;
  next_poll_ = start + least_between_polls;
  const Calendar& calendar = events_.cluster().calendar();
  if (calendar.is_doubted()) return;
  // The first poll reads a month, so its time says nothing about later ones.
  const int spacing = thread_ ? poll_spacing : 0;
  if (!thread_) {
    auto created = base::Workers::create(poller_, 1);
    if (!created) return spdlog::error("watching jobs: {}", created.error().message);
    thread_ = std::move(*created);
    cancel_.reset(::eventfd(0, EFD_CLOEXEC));
  }
  std::map<std::string, core::Time> pardons;
  for (const NodeRecord& node : events_.cluster().nodes()) {
    if (node.screening.pardon)
      pardons[node.node.name] = calendar.date_of(node.screening.pardon->time);
  }
  is_running_ = true;
  const auto ranking =
      std::make_shared<core::Result<OutcomeWindow::Ranking>>(OutcomeWindow::Ranking());
  thread_->run(
      [this, ranking, date = calendar.date_of(start), pardons = std::move(pardons)] {
        const auto fetched = window_.fetch(date, cancel_.get());
        *ranking = fetched ? window_.rank(pardons) : fetched.error();
      },
      [this, ranking, start, spacing] {
        is_running_ = false;
        const core::Time now = events_.now();
        next_poll_ = now + std::clamp(spacing * (now - start), least_between_polls,
                                      window_.has_accounting() ? most_between_polls
                                                               : most_without_accounting);
        const std::string error = *ranking ? "" : ranking->error().message;
        if (std::exchange(last_error_, error) != error && !error.empty())
          spdlog::warn("crashes and run times of jobs are not counted: {}", error);
        if (*ranking && is_enabled()) record(**ranking);
      });
}

void JobWatcher::record(const OutcomeWindow::Ranking& ranking) {
  const Cluster& cluster = events_.cluster();
  const auto& estimates = cluster.checks().history().estimates();
  const core::Time now = events_.now();
  NodesRanked fact;
  for (const NodeRecord& node : cluster.nodes()) {
    const auto found = ranking.nodes.find(node.node.name);
    // A pardon may have come while the thread was ranking.
    const auto& pardon = node.screening.pardon;
    if (found == ranking.nodes.end() ||
        (pardon && cluster.calendar().date_of(pardon->time) >= ranking.until))
      continue;
    RecordFinding next = found->second;
    // A score below the threshold matters only beside a wrong result.
    if (next.standing == Standing::normal && estimates.of(node.id).wrong_jobs.empty()) next = {};
    const auto known = estimates.findings().find(node.id);
    const RecordFinding last =
        known == estimates.findings().end() ? RecordFinding() : known->second;
    // Jobs that have been lost since cannot acquit.
    const bool is_covered = ranking.from <= cluster.calendar().date_of(last.since) ||
                            now - last.since > OutcomeWindow::longest_period;
    if (next.standing > last.standing && !is_covered) continue;
    const bool has_changed =
        next.standing != last.standing ||
        (next.standing == Standing::normal
             ? std::abs(std::int64_t{next.score_tenths} - last.score_tenths) >= 5 ||
                   (next.score_tenths == 0 && last.score_tenths != 0)
             : next.text != last.text && now - recorded_[node.id] > between_updates_of_text);
    if (!has_changed) continue;
    recorded_[node.id] = now;
    fact.changes.push_back({node.node.name, std::move(next)});
  }
  if (!fact.changes.empty()) static_cast<void>(events_.tell(fact).has_value());
}

}  // namespace nexa::daemon
