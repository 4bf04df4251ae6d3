#include "scheduler/queue/ordered_queue.hpp"

#include <algorithm>
#include <cmath>

#include "core/assert.hpp"

namespace nexa::scheduler {

double OrderedQueue::key_of(const JobView& view, core::Time now) const {
  const double key =
      usage_ == nullptr ? order_->key(view, now) : order_->key(usage_->complete(view, now), now);
  NEXA_ASSERT(!std::isnan(key), "an order policy returned a key that is not a number");
  return key;
}

[[gnu::flatten]] void OrderedQueue::insert(JobSlot slot, const JobRecord& record, core::Time now,
                                           std::uint32_t kind) {
  const core::Job& job = record.job;
  const JobView view{job.submit, job.time_limit, record.cores, job.request.slots, job.user};
  if (slot >= entry_of_.size()) entry_of_.resize(std::size_t{slot} + 1);
  QueueEntry& entry = entry_of_[slot];
  entry = {0,
           record.arrival,
           job.time_limit,
           record.cores,
           job.request.slots,
           record.request_class,
           slot,
           kind};
  entry.key = key_of(view, now);
  ++kind_counts_[kind];
  kinds_ |= std::uint64_t{1} << kind;
  entries_.insert(entry);
  jobs_before_.clear();
  if (!keys_depend_on_time_) return;
  if (slot >= view_of_.size()) view_of_.resize(std::size_t{slot} + 1);
  view_of_[slot] = view;
}

[[gnu::flatten]] void OrderedQueue::erase(JobSlot slot) {
  jobs_before_.clear();
  const std::uint32_t kind = entry_of_[slot].kind;
  if (--kind_counts_[kind] == 0) kinds_ &= ~(std::uint64_t{1} << kind);
  // Most jobs leave from the front, which needs no search.
  if (front().job == slot) return entries_.pop_front();
  entries_.erase(entry_of_[slot]);
}

void OrderedQueue::sort_anew(core::Time now) {
  scratch_.clear();
  entries_.for_each([&](const QueueEntry& entry) {
    QueueEntry& kept = entry_of_[entry.job];
    kept.key = key_of(view_of_[entry.job], now);
    scratch_.push_back(kept);
    return true;
  });
  std::sort(scratch_.begin(), scratch_.end(), EarlierInQueue{});
  entries_.assign_sorted(scratch_);
  jobs_before_.clear();
}

std::size_t OrderedQueue::position(JobSlot slot) const {
  const QueueEntry& entry = entry_of_[slot];
  const auto& chunks = entries_.chunks();
  const auto own = std::partition_point(chunks.begin(), chunks.end(), [&](const auto& chunk) {
    return EarlierInQueue{}(chunk->items().back(), entry);
  });
  const auto index = static_cast<std::size_t>(own - chunks.begin());
  for (std::size_t at = jobs_before_.size(); at <= index; ++at)
    jobs_before_.push_back(at == 0 ? 0 : jobs_before_.back() + chunks[at - 1]->items().size());
  const std::size_t before = jobs_before_[index];
  if (own == chunks.end()) return before;
  const auto& items = (*own)->items();
  const auto found = std::lower_bound(items.begin(), items.end(), entry, EarlierInQueue{});
  return before + static_cast<std::size_t>(found - items.begin());
}

}  // namespace nexa::scheduler
