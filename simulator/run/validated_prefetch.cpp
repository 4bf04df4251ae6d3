// Prefetching for the ends of replicas; see core/containers/prefetch.hpp.

#include "simulator/run/validated_simulation.hpp"

namespace nexa::simulator {
namespace {

/// The records of fewer nodes, or of fewer running replicas, stay in the cache.
constexpr std::size_t least_prefetched_nodes = 1000;
constexpr std::size_t least_prefetched_runs = 100;

}  // namespace

void ValidatedSimulation::prefetch(core::NodeId node, core::Prefetch what) const {
  if (identities_.size() < least_prefetched_nodes) return;
  if (what == core::Prefetch::record) {
    core::prefetch_element(identities_, node.value);
    collector_.prefetch(node);
    // Most machines keep their first identity.
    population_.prefetch(node);
    core::prefetch_element(name_of_machine_, node.value);
  } else {
    core::prefetch_elements(population_.behaviours_of(identities_[node.value].machine));
  }
  coordinator_.prefetch(node, what);
  if (books_) books_->prefetch(node, what);
}

void ValidatedSimulation::prefetch(const Pending& event, core::Prefetch what) const {
  if (event.what != Happening::replica_ends) return;
  if (what == core::Prefetch::record) core::prefetch_object(runs_[event.subject]);
  if (const Job* const job = jobs_.prefetch(event.job.value, what))
    core::prefetch_elements(job->given);
  coordinator_.prefetch(event.job, what);
  if (books_) books_->paymaster().prefetch(event.job, what);
  prefetch(event.node, what);
}

void ValidatedSimulation::prefetch_next_events() const {
  if (pending_.size() < least_prefetched_runs) return;
  prefetch(pending_.second(), core::Prefetch::record);
  prefetch(pending_.front(), core::Prefetch::parts);
}

void ValidatedSimulation::prefetch_partners(const Run& run, core::Prefetch what) const {
  for (const Given& other : jobs_.at(run.job.value).given) {
    if (other.handed_in && other.replica != run.replica) prefetch(other.node, what);
  }
}

}  // namespace nexa::simulator
