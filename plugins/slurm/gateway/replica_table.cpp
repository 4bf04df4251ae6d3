// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/replica_table.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace nexa::slurm {
namespace {

bool is_open(const ReplicaJob& job) {
  return job.state != JobState::ended;
}

/// Nothing more will be told of it.
bool is_over(const ReplicaJob& job) {
  return !is_open(job) && job.ending != JobEnding::cancelling;
}

/// What a look between start and end would have shown.
ReplicaJob running_before_end(const ReplicaJob& job) {
  ReplicaJob running;
  running.key = job.key;
  running.id = job.id;
  running.user = job.user;
  running.state = JobState::running;
  running.node = job.node;
  running.launch = job.launch;
  return running;
}

}  // namespace

const ReplicaJob* ReplicaTable::find(const ReplicaAttempt& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second.told;
}

std::uint32_t ReplicaTable::priority_at_start(core::JobId job) const {
  std::uint32_t highest = 0;
  for (auto place = entries_.lower_bound({job, core::ReplicaId{0}, 0});
       place != entries_.end() && place->first.job == job; ++place) {
    const ReplicaJob& replica = place->second.told;
    if (replica.state != JobState::pending) highest = std::max(highest, replica.priority);
  }
  return highest;
}

const ReplicaJob* ReplicaTable::cancel(const ReplicaAttempt& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return nullptr;
  found->second.is_cancelled = true;
  return &found->second.told;
}

TableChanges ReplicaTable::compare(const Look& look, Instant now) {
  ++looks_;
  std::vector<ReplicaJob> jobs = look.jobs;
  std::sort(jobs.begin(), jobs.end(), [](const ReplicaJob& left, const ReplicaJob& right) {
    return std::tie(left.key, left.id) < std::tie(right.key, right.id);
  });
  TableChanges changes;
  for (std::size_t first = 0; first < jobs.size();) {
    std::size_t end = first + 1;
    while (end < jobs.size() && jobs[end].key == jobs[first].key) ++end;
    compare_one(std::span(jobs).subspan(first, end - first), now, changes);
    first = end;
  }
  age(look, now, changes);
  return changes;
}

void ReplicaTable::tell(Entry& entry, const ReplicaJob& job, Instant now, TableChanges& changes) {
  entry.told = job;
  entry.told_at = now;
  changes.jobs.push_back(job);
}

void ReplicaTable::vanish(Entry& entry, Instant now, TableChanges& changes) {
  ReplicaJob job = entry.told;
  job.state = JobState::ended;
  job.ending = JobEnding::vanished;
  job.reason.clear();
  job.site_factor = 0;
  tell(entry, job, now, changes);
}

/// Of several jobs of one replica the one stays that nexad knows, or else the first. One that has
/// run and waits again has been forgotten by the controller, and would run a second time.
void ReplicaTable::compare_one(std::span<const ReplicaJob> same_key, Instant now,
                               TableChanges& changes) {
  const auto added = entries_.try_emplace(same_key.front().key);
  const auto place = added.first;
  const bool is_new = added.second;
  Entry& entry = place->second;
  const auto known = std::find_if(same_key.begin(), same_key.end(),
                                  [&](const ReplicaJob& job) { return job.id == entry.told.id; });
  const ReplicaJob& own = known == same_key.end() ? same_key.front() : *known;
  entry.seen = looks_;
  entry.missing_since.reset();
  entry.told.priority = own.priority;  // it changes all the time, and nexad is not told
  for (const ReplicaJob& job : same_key) {
    if (&job != &own && is_open(job)) {
      changes.unwanted.push_back({job.id, job.key, true});
    }
  }
  if (!is_new && !is_open(entry.told)) {
    if (is_open(own)) changes.unwanted.push_back({own.id, own.key, true});
    const bool has_left = !is_over(entry.told) && own.id == entry.told.id && is_over(own);
    if (has_left) tell(entry, own, now, changes);
    return;
  }
  if (!is_new && entry.told.state == JobState::running && own.state == JobState::pending) {
    vanish(entry, now, changes);
    changes.unwanted.push_back({own.id, own.key, true});
    return;
  }
  if (is_new || entry.told != own) {
    if (!is_new && entry.told.state == JobState::pending && !is_open(own) && !own.node.empty()) {
      changes.jobs.push_back(running_before_end(own));
    }
    tell(entry, own, now, changes);
  }
  if (entry.is_cancelled && is_open(own)) {
    changes.unwanted.push_back({own.id, own.key, false});
  }
}

/// Looks after the jobs that this look has not shown.
void ReplicaTable::age(const Look& look, Instant now, TableChanges& changes) {
  missing_ = 0;
  for (auto place = entries_.begin(); place != entries_.end();) {
    Entry& entry = place->second;
    bool is_gone = false;
    if (entry.seen != looks_ && is_over(entry.told)) {
      is_gone = look.is_complete;
    } else if (entry.seen != looks_) {
      if (!entry.missing_since) entry.missing_since = now;
      is_gone = now - *entry.missing_since >= patience;
      if (is_gone) {
        vanish(entry, now, changes);
      } else {
        ++missing_;
      }
    }
    place = is_gone ? entries_.erase(place) : std::next(place);
  }
}

std::set<std::uint32_t> ReplicaTable::users(Instant now) const {
  std::set<std::uint32_t> users;
  for (const auto& [key, entry] : entries_) {
    if (!is_over(entry.told) || now - entry.told_at < patience) users.insert(entry.told.user);
  }
  return users;
}

}  // namespace nexa::slurm
