#include "coordinator/delegated_queue.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/assert.hpp"
#include "scheduler/placement/suitability.hpp"
#include "scheduler/queue/queue_rank.hpp"

namespace nexa::coordinator {
namespace {

/// A task starts once, as the coordinator numbers them.
constexpr core::ReplicaId only_run{1};

}  // namespace

void DelegatedQueue::apply(const scheduler::JobSubmitted& fact, core::Time /*now*/) {
  Job job{.request = fact.job.request,
          .avoid = {fact.avoid.begin(), fact.avoid.end()},
          .view = {.submit = fact.job.submit,
                   .time_limit = fact.job.time_limit,
                   .cores = fact.job.request.cores(),
                   .slots = fact.job.request.slots,
                   .user = fact.job.user},
          .place = fact.place,
          .node = {}};
  const bool is_new = jobs_.emplace(fact.job.id, std::move(job)).second;
  NEXA_ASSERT(is_new, "the job id is in use");
  to_ask_.push_back(fact.job.id);
}

void DelegatedQueue::apply(const scheduler::JobCancelled& fact, core::Time /*now*/) {
  const auto found = jobs_.find(fact.job);
  if (found == jobs_.end()) return;
  // What was placed since the last step has started for nobody yet, and is withdrawn as if it
  // waited.
  if (found->second.node && std::erase(to_start_, fact.job) > 0) {
    --nodes_[found->second.node->value].running;
    --running_;
    found->second.node.reset();
  }
  if (found->second.node) {
    to_cancel_.push_back(fact.job);
    return;
  }
  if (!found->second.is_new) to_withdraw_.push_back(fact.job);
  std::erase(to_ask_, fact.job);
  jobs_.erase(found);
}

void DelegatedQueue::apply(const scheduler::ReplicaEnded& fact, core::Time now) {
  const auto found = jobs_.find(fact.job);
  if (found == jobs_.end() || !found->second.node) return;
  --nodes_[found->second.node->value].running;
  --running_;
  if (std::erase(to_start_, fact.job) == 0)
    usage_.end(found->second.view.user, found->second.view.cores, now);
  std::erase(to_cancel_, fact.job);
  jobs_.erase(found);
}

void DelegatedQueue::apply(const scheduler::NodeAdded& fact, core::Time /*now*/) {
  if (fact.node.value >= nodes_.size()) nodes_.resize(fact.node.value + 1);
  Node& node = nodes_[fact.node.value];
  if (node.known) return;
  node = {.spec = fact.spec, .node_class = classes_.add(fact.spec), .known = true};
}

void DelegatedQueue::apply(const scheduler::NodeRemoved& fact, core::Time /*now*/) {
  if (find(fact.node) == nullptr) return;
  nodes_[fact.node.value].known = false;
  classes_.remove(nodes_[fact.node.value].node_class);
  nodes_changed_ = true;
}

void DelegatedQueue::apply(const scheduler::NodeStateChanged& fact, core::Time /*now*/) {
  if (find(fact.node) == nullptr) return;
  nodes_[fact.node.value].availability = fact.availability;
}

void DelegatedQueue::apply(const scheduler::NodeChanged& fact, core::Time /*now*/) {
  if (find(fact.node) == nullptr) return;
  Node& node = nodes_[fact.node.value];
  // Nodes earn trust all the time, which takes no job's last node away.
  node.spec.trust_bucket = std::max(node.spec.trust_bucket, fact.spec.trust_bucket);
  if (node.spec != fact.spec) nodes_changed_ = true;
  node.spec = fact.spec;
  classes_.remove(node.node_class);
  node.node_class = classes_.add(fact.spec);
}

void DelegatedQueue::apply(const scheduler::PolicyReloaded& fact, core::Time /*now*/) {
  auto policies = scheduler::parse_policy_set(fact.policies);
  NEXA_ASSERT(policies.has_value(), "a host checks the policies that it reloads");
  policies->tier_ranks = policies_.tier_ranks;
  policies_ = std::move(*policies);
  preference_ = scheduler::preference_of(policies_);
  nodes_changed_ = true;  // a filter may take a job's last node away
}

const DelegatedQueue::Node* DelegatedQueue::find(core::NodeId node) const {
  if (node.value >= nodes_.size() || !nodes_[node.value].known) return nullptr;
  return &nodes_[node.value];
}

bool DelegatedQueue::is_idle(core::NodeId node) const {
  const Node* known = find(node);
  return known == nullptr || known->running == 0;
}

bool DelegatedQueue::takes(core::NodeId id, std::span<const scheduler::NodeScore> scores,
                           std::span<const core::FaultDomain> avoid) const {
  const Node* node = find(id);
  return node != nullptr && node->availability == core::NodeAvailability::up &&
         scores[node->node_class].rejected == scheduler::RejectCode::none &&
         !scheduler::lies_in(id, node->spec, avoid);
}

std::vector<std::vector<core::NodeId>> DelegatedQueue::ranked_nodes(
    const core::Request& request, std::span<const core::FaultDomain> avoid) const {
  const std::vector<scheduler::NodeScore> scores = classes_.scores(preference_, request);
  std::map<double, std::vector<core::NodeId>, std::greater<>> by_score;
  for (std::uint32_t id = 0; id < nodes_.size(); ++id) {
    if (!takes(core::NodeId{id}, scores, avoid)) continue;
    by_score[scores[nodes_[id].node_class].score].emplace_back(id);
  }
  std::vector<std::vector<core::NodeId>> ranks;
  ranks.reserve(by_score.size());
  for (auto& [score, nodes] : by_score) ranks.push_back(std::move(nodes));
  return ranks;
}

bool DelegatedQueue::may_run_on(core::JobId id, core::NodeId node) const {
  const auto job = jobs_.find(id);
  return job != jobs_.end() && !job->second.node &&
         takes(node, classes_.scores(preference_, job->second.request), job->second.avoid);
}

void DelegatedQueue::place(core::JobId id, core::NodeId node) {
  NEXA_ASSERT(may_run_on(id, node), "the node takes the job");
  jobs_.at(id).node = node;
  ++nodes_[node.value].running;
  ++running_;
  to_start_.push_back(id);
}

void DelegatedQueue::ask_again(core::JobId id, std::vector<core::FaultDomain> avoid) {
  Job& job = jobs_.at(id);
  NEXA_ASSERT(!job.node, "the job waits");
  job.avoid = std::move(avoid);
  if (std::find(to_ask_.begin(), to_ask_.end(), id) == to_ask_.end()) to_ask_.push_back(id);
}

void DelegatedQueue::forget(core::JobId id) {
  std::erase(to_ask_, id);
  jobs_.erase(id);
}

std::vector<core::JobId> DelegatedQueue::in_order(core::Time now) const {
  std::vector<std::pair<scheduler::QueueRank, core::JobId>> ranked;
  for (const auto& [id, job] : jobs_) {
    if (job.node) continue;
    ranked.push_back({{policies_.order->key(usage_.complete(job.view, now), now), job.place}, id});
  }
  std::sort(ranked.begin(), ranked.end());
  std::vector<core::JobId> ids;
  ids.reserve(ranked.size());
  for (const auto& [rank, id] : ranked) ids.push_back(id);
  return ids;
}

/// Nodes that are kept out for a time count: they may come back.
scheduler::RejectCode DelegatedQueue::why_never(const Job& job) const {
  core::Request request = job.request;
  request.min_speed_permille = 0;  // the coordinator drops it if no node has it
  const std::vector<scheduler::NodeScore> scores = classes_.scores(preference_, request);
  scheduler::RejectCode why = scheduler::RejectCode::cluster_too_small;
  for (std::uint32_t id = 0; id < nodes_.size(); ++id) {
    const Node& node = nodes_[id];
    if (!node.known || scores[node.node_class].rejected != scheduler::RejectCode::none) continue;
    if (!scheduler::lies_in(core::NodeId{id}, node.spec, job.avoid))
      return scheduler::RejectCode::none;
    why = scheduler::RejectCode::too_few_domains;
  }
  return why;
}

void DelegatedQueue::reject_hopeless(const MayWait& may_wait) {
  const auto reject = [&](core::JobId id) {
    const auto job = jobs_.find(id);
    const scheduler::RejectCode why = why_never(job->second);
    if (why == scheduler::RejectCode::none || may_wait(id)) return false;
    commands_.emplace_back(scheduler::RejectJob{id, why});
    if (!job->second.is_new) to_withdraw_.push_back(id);
    jobs_.erase(job);
    return true;
  };
  if (!std::exchange(nodes_changed_, false)) {
    std::erase_if(to_ask_, reject);
    return;
  }
  std::vector<core::JobId> waiting;
  for (const auto& [id, job] : jobs_) {
    if (!job.node) waiting.push_back(id);
  }
  for (const core::JobId id : waiting) {
    if (reject(id)) std::erase(to_ask_, id);
  }
}

std::span<const scheduler::Command> DelegatedQueue::step(core::Time now, const MayWait& may_wait) {
  commands_.clear();
  shares_.clear();
  shares_.reserve(to_start_.size());  // the commands point into it
  for (const core::JobId id : to_start_) {
    const Job& job = jobs_.at(id);
    usage_.start(job.view.user, job.view.cores, now);
    shares_.push_back({{job.node->value, job.node->value}, job.request.slots});
    commands_.emplace_back(scheduler::StartReplica{.job = id,
                                                   .replica = only_run,
                                                   .nodes = std::span(&shares_.back(), 1),
                                                   .until = now + job.view.time_limit});
  }
  to_start_.clear();
  for (const core::JobId id : to_cancel_) {
    commands_.emplace_back(
        scheduler::CancelReplica{id, only_run, scheduler::CancelReason::job_cancelled});
  }
  to_cancel_.clear();
  reject_hopeless(may_wait);
  asked_ = std::exchange(to_ask_, {});
  for (const core::JobId id : asked_) jobs_.at(id).is_new = false;
  withdrawn_ = std::exchange(to_withdraw_, {});
  return commands_;
}

}  // namespace nexa::coordinator
