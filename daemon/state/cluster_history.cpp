// Final jobs: how they leave a cluster's memory, how they are looked up, and how files are purged.

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

using core::Result;

bool Cluster::may_run_again(const JobRecord& job) const {
  return !job.decided || job.has_open_replica() || coordinator_->validator().knows(job.id);
}

Result<void> Cluster::on(const Compacted& /*fact*/, core::Time /*now*/) {
  return {};  // see `apply`: it follows the step
}

void Cluster::compact(core::Time now) {
  handovers_.settle({treasury_, *paymaster_, now}, true);
  // The history gets the last entries and totals of jobs whose credits are about to be forgotten.
  for (const core::JobId id : vesting_) {
    if (!paymaster_->is_final(id, now) || find_final(id) == nullptr) continue;
    keep({*find(id), totals_of(id), entries_of(id)});
    release_final_jobs();
  }
  move_final_jobs();
  checks_.compact(history_, nodes_);
  forget_final_credits(now);
  answered_calls_.expire(now);
  coordinator_->rebuild_engine();
}

void Cluster::move_final_jobs() {
  std::set<core::JobId> moved;
  for (auto& [id, job] : jobs_) {
    if (may_run_again(job)) continue;
    moved.insert(id);
    if (const auto deadline = job.deadline()) deadlines_.erase({*deadline, id});
    if (job.batch_job && history_ != nullptr) {
      const auto asked = batch_jobs_.find({job.user, job.batch_job->id});
      std::erase(asked->second, job.id);
      if (asked->second.empty()) batch_jobs_.erase(asked);
    }
    // What a re-run would have needed can go now.
    if (job.purged) purges_.push_back(id);
    for (const core::JobDependency& earlier : job.description.after) {
      purges_.emplace_back(earlier.job);
    }
    notes_->forget(id);
    keep({std::move(job), totals_of(id), entries_of(id)});
  }
  for (const core::JobId id : moved) jobs_.erase(id);
  entries_.keep_only([&](core::JobId id) { return !moved.contains(id); });
  vesting_.merge(moved);
}

void Cluster::forget_final_credits(core::Time now) {
  std::vector<core::JobId> finished;
  std::vector<ledger::AccountId> escrows;
  for (const core::JobId id : vesting_) {
    if (!paymaster_->is_final(id, now)) continue;
    finished.push_back(id);
    const auto escrow = ledger_.names().find("escrow:" + std::to_string(id.value));
    if (escrow) escrows.push_back(*escrow);
  }
  for (const core::JobId id : finished) vesting_.erase(id);
  entries_.keep_only(
      [this](core::JobId id) { return jobs_.contains(id) || vesting_.contains(id); });
  paymaster_->forget(finished);
  std::sort(escrows.begin(), escrows.end());
  ledger_.compact(escrows);
}

void Cluster::keep(FinalJob job) {
  const core::JobId id = job.record.id;
  if (history_ != nullptr) history_->put(job);
  if (history_ == nullptr || final_jobs_.contains(id)) final_jobs_[id] = std::move(job);
}

const FinalJob* Cluster::find_final(core::JobId id) const {
  if (const auto found = final_jobs_.find(id); found != final_jobs_.end()) return &found->second;
  // After an older backup was restored, the history may know more than the event log does.
  if (history_ == nullptr || id >= next_job() || jobs_.contains(id)) return nullptr;
  auto job = history_->get(id);
  return job ? &final_jobs_.emplace(id, std::move(*job)).first->second : nullptr;
}

void Cluster::release_final_jobs() const {
  if (history_ != nullptr) final_jobs_.clear();
}

const JobRecord* Cluster::find(core::JobId job) const {
  if (const auto found = jobs_.find(job); found != jobs_.end()) return &found->second;
  const FinalJob* const found = find_final(job);
  return found == nullptr ? nullptr : &found->record;
}

void Cluster::for_each_job(const std::function<void(const JobRecord&)>& visit) const {
  for (core::JobId id{job_ids_.at_least(1)}; id < next_job();
       id.value = job_ids_.at_least(id.value + 1)) {
    const bool was_in_memory = history_ == nullptr || final_jobs_.contains(id);
    if (const JobRecord* const job = find(id)) visit(*job);
    if (!was_in_memory) final_jobs_.erase(id);
  }
}

std::vector<JobEntry> Cluster::entries_of(core::JobId job) const {
  const FinalJob* const found = find_final(job);
  std::vector<JobEntry> entries = found == nullptr ? std::vector<JobEntry>() : found->entries;
  for (const JobEntry& entry : entries_.of(job)) {
    // After a crash the history may be ahead of the snapshot.
    if (entries.empty() || entry.number > entries.back().number) entries.push_back(entry);
  }
  return entries;
}

std::optional<ledger::JobTotals> Cluster::totals_of(core::JobId job) const {
  if (auto totals = paymaster_->money().totals(job)) return totals;
  const FinalJob* const found = find_final(job);
  return found == nullptr ? std::nullopt : found->totals;
}

std::vector<core::JobId> Cluster::final_jobs_asked_with(std::uint32_t batch_job) const {
  return history_ == nullptr ? std::vector<core::JobId>() : history_->asked_with(batch_job);
}

std::vector<core::JobId> Cluster::asked_with(const std::string& user,
                                             std::uint32_t batch_job) const {
  std::vector<core::JobId> jobs = final_jobs_asked_with(batch_job);
  std::erase_if(jobs, [&](core::JobId id) {
    const FinalJob* const job = find_final(id);
    return job == nullptr || job->record.user != user;
  });
  if (const auto live = batch_jobs_.find({user, batch_job}); live != batch_jobs_.end()) {
    jobs.insert(jobs.end(), live->second.begin(), live->second.end());
  }
  std::sort(jobs.begin(), jobs.end());
  jobs.erase(std::unique(jobs.begin(), jobs.end()), jobs.end());
  return jobs;
}

Result<void> Cluster::on(const JobPurged& fact, core::Time now) {
  const std::string name = "job " + std::to_string(fact.job.value);
  const JobRecord* const job = find(fact.job);
  if (job == nullptr) return core::make_error(core::ErrorCode::not_found, name + " not found");
  const auto is_over = [this](const ReplicaRecord& replica) {
    return replica.phase == ReplicaPhase::ended ||
           (features().purges_at_verdict() &&
            (replica.stopped || replica.phase == ReplicaPhase::committed));
  };
  if (!job->decided || !job->queued.empty() || !std::ranges::all_of(job->replicas, is_over)) {
    return core::make_error(core::ErrorCode::conflict, name + " has not finished",
                            "wait until all its replicas have ended, or cancel it");
  }
  PurgeRecord purged = job->purged.value_or(PurgeRecord{});
  purged = {.time = now,
            .by = fact.by,
            .outputs = purged.outputs || fact.outputs,
            .logs = purged.logs || fact.logs,
            .inputs = purged.inputs || fact.inputs};
  if (const FinalJob* const found = find_final(fact.job)) {
    FinalJob changed = *found;
    changed.record.purged = std::move(purged);
    keep(std::move(changed));
  } else {
    jobs_.at(fact.job).purged = std::move(purged);
  }
  purges_.push_back(fact.job);
  ++purge_count_;
  return {};
}

Result<void> Cluster::on(const JobRated& fact, core::Time /*now*/) {
  const JobRecord* const job = find(fact.job);
  if (job == nullptr || !job->decided) {
    return core::make_error(core::ErrorCode::conflict, "only a finished job can be rated");
  }
  for (const core::NodeId node : job->rating ? job->rating->nodes : std::vector<core::NodeId>()) {
    nodes_[node.value].rating_stars -= job->rating->stars;
    --nodes_[node.value].ratings;
  }
  JobRating rating{.stars = fact.stars, .comment = fact.comment, .nodes = {}};
  for (const ReplicaRecord& replica : job->replicas) {
    if (replica.verdict.state != validator::ReplicaState::valid) continue;
    rating.nodes.push_back(replica.node);
    nodes_[replica.node.value].rating_stars += fact.stars;
    ++nodes_[replica.node.value].ratings;
  }
  if (const FinalJob* const found = find_final(fact.job)) {
    FinalJob changed = *found;
    changed.record.rating = std::move(rating);
    keep(std::move(changed));
  } else {
    jobs_.at(fact.job).rating = std::move(rating);
  }
  return {};
}

}  // namespace nexa::daemon
