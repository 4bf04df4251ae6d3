// How the books of a large run forget what is final, so that memory follows the live jobs.

#include <algorithm>

#include "simulator/credits/books.hpp"

namespace nexa::simulator {

void Books::set_thresholds(std::size_t sweep, std::size_t packing) {
  sweep_threshold_ = sweep;
  paymaster_.set_packing_threshold(packing);
  // Only a journal shows the names of accounts.
  bank_.share_escrow(journals_.empty() && workload_.jobs.size() > sweep);
}

void Books::drop_final_jobs(const Population& population,
                            std::span<const core::RequesterGroup> groups, core::Time now) {
  const ledger::JobMoney& money = paymaster_.money();
  std::vector<core::JobId> final_jobs;
  for (const core::JobId id : money.known_jobs()) {
    if (workload_.jobs[id.value].submit + setup_.dispute_window > now) break;
    if (paymaster_.follows(id) || !paymaster_.is_final(id, now)) continue;
    const ledger::JobRecord& job = *money.peek(id);
    sum_job(job, population, groups);
    if (!bank_.shares_escrow()) finished_escrows_.push_back(job.escrow);
    final_jobs.push_back(id);
  }
  paymaster_.drop(final_jobs);
}

void Books::save_memory(const Population& population, std::span<const core::RequesterGroup> groups,
                        core::Time now) {
  constexpr std::size_t transfers_per_job = 8;
  if (workload_.jobs.size() <= sweep_threshold_) return;
  const ledger::JobMoney& money = paymaster_.money();
  if (money.job_count() > sweep_at_) {
    drop_final_jobs(population, groups, now);
    sweep_at_ = money.job_count() + std::max(sweep_threshold_, money.job_count() / 8);
  }
  const ledger::Books& books = ledger_.books();
  if (books.size() <= compact_at_) return;
  sum_arbitrations(population, groups);
  figures_.transfers += books.size();
  std::sort(finished_escrows_.begin(), finished_escrows_.end());
  ledger_.compact(finished_escrows_);
  finished_escrows_.clear();
  figures_.transfers -= books.size();
  compact_at_ = books.size() + std::max<std::size_t>(transfers_per_job * sweep_threshold_,
                                                     (books.size() + books.names().count()) / 6);
}

void Books::prefetch(core::NodeId node, core::Prefetch what) const {
  paymaster_.prefetch(node, what);
  if (what == core::Prefetch::record) return core::prefetch_element(nodes_, node.value);
  if (node.value < nodes_.size())
    core::prefetch_element(machines_, nodes_[node.value].machine.value);
}

void Books::prefetch_payees(core::JobId job) const {
  const ledger::JobRecord* const record = paymaster_.money().find_unpacked(job);
  if (record == nullptr) return;
  for (const auto& [replica, money] : record->replicas) {
    core::prefetch_element(nodes_, money.node.value);
    core::prefetch_element(machines_, money.node.value);  // most keep their first identity
  }
}

}  // namespace nexa::simulator
