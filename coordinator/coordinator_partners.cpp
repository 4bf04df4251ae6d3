// Who checks whom, where nodes are drawn. A job's first replica follows the policy's scores.
// A replica that checks it is drawn among all eligible owners, whatever their nodes declare.

#include <algorithm>
#include <iterator>

#include "coordinator/coordinator_state.hpp"
#include "scheduler/placement/least_busy.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::coordinator {
namespace {

/// Draws that estimate the share of free owners.
constexpr std::uint32_t partner_samples = 8;
/// Of these, so many may replace a newcomer by an established node.
constexpr std::uint32_t established_samples = 4;
/// Every pass of the engine looks at each replica that waits for one node.
constexpr std::size_t most_partner_waits = 32;
constexpr core::Duration least_partner_wait = core::seconds(10);
constexpr auto established_bucket = static_cast<std::uint8_t>(validator::TrustBucket::established);

bool is_pinned(const WantedReplica& wanted) {
  return !wanted.avoid.empty() && wanted.avoid.back().kind == core::DomainKind::other_nodes;
}

/// Moves the preferred nodes of a rank to a new rank before it.
template <class Preferred>
void split_rank(std::vector<std::vector<core::NodeId>>& ranks, std::size_t index,
                Preferred is_preferred) {
  std::vector<core::NodeId> preferred;
  std::ranges::copy_if(ranks[index], std::back_inserter(preferred), is_preferred);
  std::erase_if(ranks[index], is_preferred);
  ranks.insert(ranks.begin() + static_cast<std::ptrdiff_t>(index), std::move(preferred));
}

}  // namespace

const Place* Coordinator::State::checked_place(const Contract& contract, core::ReplicaId replica) {
  const auto* const found = std::find_if(
      contract.placed.begin(), contract.placed.end(),
      [replica](const Place& place) { return !place.came_to_nothing && place.replica != replica; });
  return found == contract.placed.end() ? nullptr : found;
}

void Coordinator::State::mark_if_check(const Contract& contract, WantedReplica& wanted) const {
  const bool follows_another = checked_place(contract, wanted.replica) != nullptr ||
                               (delegated && contract.has_waiting_task());
  if (!follows_another && !is_for_judge(wanted.request)) return;
  wanted.request.ignores_scores = true;
  wanted.request.max_price = {};
}

bool Coordinator::State::avoid_paired(const Contract& contract,
                                      std::vector<core::FaultDomain>& avoid) const {
  const std::size_t before = avoid.size();
  for (const Place& place : contract.placed) {
    if (!place.came_to_nothing) meetings_.list_paired(nodes_[place.nodes.first].spec.owner, avoid);
  }
  if (avoid.size() == before) return false;
  core::canonicalise(avoid);
  return true;
}

core::Duration Coordinator::State::partner_wait(const Contract& contract, core::Time now) const {
  return std::min(std::max(now - contract.started, least_partner_wait),
                  validator.config().partner_wait);
}

std::optional<core::NodeId> Coordinator::State::draw_partner(const WantedReplica& wanted,
                                                             scheduler::Ticket ticket,
                                                             bool checks_newcomer) {
  std::optional<scheduler::DrawnNode> partner;
  std::uint32_t free = 0;
  bool has_choice = false;
  for (std::uint32_t sample = 0; sample < partner_samples; ++sample) {
    const auto drawn =
        engine.draw_any(wanted.request, wanted.avoid, scheduler::number_of(~ticket, sample));
    if (!drawn) return std::nullopt;
    const auto spec_of = [this](const scheduler::DrawnNode& one) -> const core::NodeSpec& {
      return nodes_[one.node.value].spec;
    };
    has_choice = has_choice || (partner && spec_of(*partner).owner != spec_of(*drawn).owner);
    const bool is_better = partner && checks_newcomer && sample < established_samples &&
                           spec_of(*partner).trust_bucket < spec_of(*drawn).trust_bucket;
    if (!partner || is_better) partner = drawn;
    // Where half of the owners are free, being free at most doubles the chance to be drawn.
    if (drawn->has_room && (sample == 0 || 2 * ++free >= partner_samples)) return std::nullopt;
  }
  return has_choice ? std::optional(partner->node) : std::nullopt;
}

bool Coordinator::State::is_open_to_newcomers(const WantedReplica& wanted,
                                              scheduler::Ticket ticket) {
  const auto draws_newcomer = [&](std::uint32_t sample) {
    const auto drawn = engine.draw_any(wanted.request, wanted.avoid,
                                       scheduler::number_of(~ticket, partner_samples + sample));
    return drawn && nodes_[drawn->node.value].spec.trust_bucket < established_bucket;
  };
  return draws_newcomer(0) && draws_newcomer(1);
}

void Coordinator::State::restrict_nodes(const Contract& contract, core::JobId task,
                                        WantedReplica& wanted, Choice choice, core::Time now) {
  const Place* const checked =
      is_for_judge(wanted.request) ? nullptr : checked_place(contract, wanted.replica);
  // A single newcomer among its nodes would have a replica on several nodes computed again.
  const bool is_single = wanted.request.slots == 1;
  const bool is_wide = !is_single && !is_for_judge(wanted.request);
  if ((checked == nullptr && !is_wide && engine.draws_in_passes()) || is_pinned(wanted) ||
      choice == Choice::unrestricted)
    return;
  const scheduler::Ticket ticket = validator.ticket(contract.job.id, wanted.replica);
  WantedReplica& unrestricted = scratch_unrestricted_ = wanted;
  const auto keep = [&](Choice next, std::optional<core::NodeId> node, core::Duration wait) {
    if (node) wanted.avoid.push_back(core::FaultDomain::all_but(*node));
    restrictions.add(task, {unrestricted, next, node, now, now + wait});
  };
  bool avoids_paired = checked != nullptr && avoid_paired(contract, wanted.avoid);
  if (avoids_paired && !engine.draw_any(wanted.request, wanted.avoid, ticket)) {
    wanted.avoid = unrestricted.avoid;  // no other owner is there
    avoids_paired = false;
  }
  const bool checks_newcomer =
      checked != nullptr && nodes_[checked->nodes.first].spec.trust_bucket < established_bucket;
  if (choice <= Choice::established &&
      (checks_newcomer || (is_wide && !is_open_to_newcomers(wanted, ticket)))) {
    core::Request request = wanted.request;
    request.min_trust = std::max(request.min_trust, established_bucket);
    if (const auto node = engine.draw_free(request, wanted.avoid, ticket)) {
      wanted.request = request;
      const bool must_pin = is_single && !engine.draws_in_passes();
      return keep(Choice::drawn, must_pin ? node : std::nullopt, {});
    }
  }
  const bool may_wait = restrictions.size() < most_partner_waits;
  if (choice <= Choice::drawn && checked != nullptr && is_single && may_wait) {
    if (const auto node = draw_partner(wanted, ticket, checks_newcomer)) {
      return keep(Choice::free, node, partner_wait(contract, now));
    }
  }
  if (choice <= Choice::free && is_single && !engine.draws_in_passes()) {
    if (const auto node = engine.draw_free(wanted.request, wanted.avoid, ticket)) {
      return keep(Choice::any, node, {});
    }
  }
  // The owners may no longer be paired by then.
  if (avoids_paired) keep(Choice::any, std::nullopt, core::seconds(600));
}

void Coordinator::State::lift_restriction(core::JobId task, core::Time now, bool was_in_vain) {
  std::optional<Restriction> restriction = restrictions.take(task);
  if (!restriction) return;
  Contract& contract = *jobs.find(jobs.job_of(task));
  tell_engine(scheduler::JobCancelled{task}, now);
  contract.tasks.erase_if([task](const Task& one) { return one.id == task; });
  const bool was_last = was_in_vain && restriction->next == Choice::any;
  submit(contract, restriction->unrestricted, now,
         was_last ? Choice::unrestricted : restriction->next);
}

bool Coordinator::State::end_waits(core::Time now) {
  bool has_ended = false;
  while (const auto task = restrictions.due(now)) {
    const Restriction& restriction = *restrictions.find(*task);
    const Contract& contract = *jobs.find(jobs.job_of(*task));
    // The wait costs the job little as long as the replica that is to be checked still runs.
    const bool may_go_on = restriction.next == Choice::free &&
                           std::any_of(contract.tasks.begin(), contract.tasks.end(),
                                       [](const Task& one) { return one.running; });
    const core::Time until = std::min(now + partner_wait(contract, now),
                                      restriction.since + validator.config().partner_wait);
    if (may_go_on && until > now) {
      restrictions.reschedule(*task, until);
    } else {
      lift_restriction(*task, now);
      has_ended = true;
    }
  }
  return has_ended;
}

bool Coordinator::State::end_attempts(core::Time now) {
  const std::vector<core::JobId> tasks = restrictions.take_attempts();
  for (const core::JobId task : tasks) lift_restriction(task, now);
  return !tasks.empty();
}

void Coordinator::State::note_start(Contract& contract, core::ReplicaId replica, core::NodeId node,
                                    core::Time now) {
  const Place* const checked = checked_place(contract, replica);
  if (checked == nullptr) {
    contract.started = now;
    return;
  }
  const core::NodeSpec& own = nodes_[node.value].spec;
  const core::NodeSpec& other = nodes_[checked->nodes.first].spec;
  if (!is_trusted(own) && !is_trusted(other)) meetings_.note(own.owner, other.owner);
}

std::vector<core::NodeId> Coordinator::State::draw_delegated(const HostDraw& draw) const {
  Contract* const contract = jobs.find(draw.job);
  const Task* const task = contract == nullptr ? nullptr : contract->find(draw.replica);
  if (!delegated || task == nullptr || task->running) return {};
  const core::Request& request = delegated->request_of(task->id);
  const auto own = delegated->domains_to_avoid(task->id);
  std::vector<core::FaultDomain> avoid(own.begin(), own.end());
  std::vector<core::FaultDomain> taken;
  list_domains_of_placed(*contract, request, task->purpose, taken);
  avoid.insert(avoid.end(), taken.begin(), taken.end());
  auto ranks = delegated->ranked_nodes(request, avoid);
  if (avoid_paired(*contract, avoid)) {
    if (auto apart = delegated->ranked_nodes(request, avoid); !apart.empty()) ranks = apart;
  }
  const Place* const checked = checked_place(*contract, draw.replica);
  if (checked != nullptr && !ranks.empty() &&
      nodes_[checked->nodes.first].spec.trust_bucket < established_bucket) {
    split_rank(ranks, 0, [this](core::NodeId node) {
      return nodes_[node.value].spec.trust_bucket >= established_bucket;
    });
  }
  for (std::size_t i = ranks.size(); request.slots == 1 && i-- > 0;) {
    const auto is_idle = [this](core::NodeId node) { return delegated->is_idle(node); };
    // A site's own scheduler has nodes whose cores are real, so it is enough to know the idle ones.
    scheduler::LeastBusy nodes(false);
    for (const core::NodeId node : ranks[i]) nodes.add(is_idle(node) ? 0 : 1, 1);
    if (nodes.preferred(request.ignores_scores)) split_rank(ranks, i, is_idle);
  }
  std::vector<core::NodeId> drawn;
  for (const std::vector<core::NodeId>& rank : ranks) {
    if (drawn.size() == draw.most) break;
    scheduler::NodeLottery lottery;
    for (const core::NodeId node : rank) lottery.add({nodes_[node.value].spec.owner, node});
    lottery.draw(
        validator.ticket(draw.job, draw.replica), rank.size(), draw.is_usable,
        [&lottery](auto visit) { lottery.for_each(visit); },
        [&](core::NodeId node) {
          drawn.push_back(node);
          return drawn.size() == draw.most;
        });
  }
  return drawn;
}

std::optional<core::NodeId> Coordinator::State::choose_direct(const HostDraw& draw,
                                                              core::Time since,
                                                              core::Time now) const {
  Contract* const contract = jobs.find(draw.job);
  const Task* const task = contract == nullptr ? nullptr : contract->find(draw.replica);
  if (!delegated || task == nullptr || task->running) return std::nullopt;
  const core::Duration wait =
      partner_wait(*contract, contract->placed.empty() ? contract->started : since);
  if (delegated->request_of(task->id).ignores_scores && now < since + wait) {
    const auto any = [](core::NodeId) { return true; };
    const std::vector<core::NodeId> partner = draw_delegated({draw.job, draw.replica, any, 1});
    if (partner.empty() || !draw.is_usable(partner.front())) return std::nullopt;
    return partner.front();
  }
  const std::vector<core::NodeId> drawn =
      draw_delegated({draw.job, draw.replica, draw.is_usable, 1});
  return drawn.empty() ? std::nullopt : std::optional(drawn.front());
}

std::optional<scheduler::RejectCode> Coordinator::State::why_not(core::JobId job,
                                                                 core::NodeId node) const {
  const Contract* const contract = jobs.find(job);
  if (contract == nullptr || !contract->has_waiting_task()) return std::nullopt;
  const Task& waiting = *std::find_if(contract->tasks.begin(), contract->tasks.end(),
                                      [](const Task& one) { return !one.running; });
  const core::JobId task = waiting.id;
  core::Request request;
  std::vector<core::FaultDomain> avoid;
  if (delegated) {
    request = delegated->request_of(task);
    list_domains_of_placed(*contract, request, waiting.purpose, avoid);
    const auto own = delegated->domains_to_avoid(task);
    avoid.insert(avoid.end(), own.begin(), own.end());
  } else {
    std::tie(request, avoid) = engine.wishes_of(task);
  }
  const core::NodeSpec& spec = nodes_[node.value].spec;
  const scheduler::RejectCode why = scheduler::suitability(request, spec);
  if (why != scheduler::RejectCode::none) return why;
  if (!scheduler::lies_in(node, spec, avoid)) return scheduler::RejectCode::none;
  const Restriction* const restriction = restrictions.find(task);
  const bool awaits = restriction != nullptr && restriction->node &&
                      !scheduler::lies_in(node, spec, restriction->unrestricted.avoid);
  return awaits ? scheduler::RejectCode::awaits_partner : scheduler::RejectCode::kept_apart;
}

void Coordinator::State::forget_place(core::JobId job, core::ReplicaId replica, core::Time now) {
  Contract* const contract = draws_nodes ? jobs.find(job) : nullptr;
  if (contract == nullptr) return;
  std::vector<core::FaultDomain> opened;
  contract->placed.erase_if([&](const Place& place) {
    if (place.replica != replica) return false;
    for (std::uint32_t node = place.nodes.first; node <= place.nodes.last; ++node) {
      const core::NodeSpec& spec = nodes_[node].spec;
      opened.insert(opened.end(),
                    {core::FaultDomain::of(core::NodeId{node}), core::FaultDomain::of(spec.owner),
                     core::FaultDomain::of(spec.site), core::FaultDomain::of(spec.rack)});
    }
    return true;
  });
  // `submit` adds the domains of the other replicas again.
  const auto open = [&opened](WantedReplica& wanted) {
    if (wanted.purpose == validator::Purpose::rerun) return false;
    return std::erase_if(wanted.avoid, [&opened](core::FaultDomain domain) {
             return std::find(opened.begin(), opened.end(), domain) != opened.end();
           }) > 0;
  };
  for (WantedReplica& wanted : contract->wanted) open(wanted);
  const auto waiting = std::find_if(contract->tasks.begin(), contract->tasks.end(),
                                    [](const Task& task) { return !task.running; });
  if (delegated || waiting == contract->tasks.end()) return;
  WantedReplica wanted = wishes_of(*waiting);
  if (open(wanted)) resubmit(*contract, *waiting, std::move(wanted), now);
}

}  // namespace nexa::coordinator
