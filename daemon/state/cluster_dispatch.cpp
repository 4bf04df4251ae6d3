#include <variant>

#include "core/assert.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/compaction.hpp"

namespace nexa::daemon {

/// Gives a fact to the part of the state that takes it alone, or else to `Cluster::on`.
class Cluster::Dispatch {
 public:
  using Done = core::Result<void>;

  Dispatch(Cluster& cluster, core::Time now) : to_(cluster), now_(now) {}

  Done operator()(const auto& fact) const { return to_.on(fact, now_); }
  Done operator()(const Woke& /*fact*/) const { return {}; }
  Done operator()(const Compacted& /*fact*/) const { return {}; }  // it follows the step
  Done operator()(const TokenCreated& fact) const { return to_.tokens_.apply(fact, now_); }
  Done operator()(const TokenRevoked& fact) const { return to_.tokens_.apply(fact, now_); }
  Done operator()(const Restarted& fact) const {
    if (fact.suspends) set_suspended(true);
    return to_.on(fact, now_);
  }
  Done operator()(const RestoreConfirmed& /*fact*/) const {
    set_suspended(false);
    return {};
  }
  Done operator()(const ValuesConcealed& fact) const {
    if (const FinalJob* const found = to_.find_final(fact.job)) {
      FinalJob changed = *found;
      fact.apply_to(changed.record);
      to_.stored_.put(std::move(changed));
    } else if (const auto live = to_.jobs_.find(fact.job); live != to_.jobs_.end()) {
      fact.apply_to(live->second);
    }
    ++to_.purge_count_;
    return {};
  }
  Done operator()(const AccountRestricted& fact) const { return to_.billing_.apply(fact); }
  Done operator()(const SlurmJobsBilled& fact) const {
    return to_.billing_.apply(fact, to_.setup_, to_.nodes_, to_.treasury_, now_);
  }
  Done operator()(const CheckObserved& fact) const { return to_checks(fact); }
  Done operator()(const CheckReplicaPlaced& fact) const { return to_checks(fact); }
  Done operator()(const CheckReplicaEnded& fact) const { return to_checks(fact); }
  Done operator()(const CheckRepeatAsked& fact) const {
    return to_checks(fact, to_.stored_.history());
  }
  Done operator()(const WorkflowDefined& fact) const {
    to_.arrays_.define(fact);
    return {};
  }
  Done operator()(const CallBegun& fact) const {
    to_.answered_calls_.apply(fact, now_);
    return {};
  }
  Done operator()(const CallAnswered& fact) const {
    to_.answered_calls_.apply(fact);
    return {};
  }

 private:
  [[nodiscard]] Done to_checks(const auto&... arguments) const {
    return to_.checks_.apply(arguments..., to_.around_checks(now_));
  }

  void set_suspended(bool is_suspended) const {
    to_.tokens_.set_suspended(is_suspended);
    for (NodeRecord& node : to_.nodes_) {
      if (!node.agent || node.removed) continue;
      node.agent->is_suspended = is_suspended;
      to_.tell_availability(node, now_);
    }
  }

  Cluster& to_;
  core::Time now_;
};

core::Result<void> Cluster::apply(const ClusterFact& fact, core::Time now) {
  NEXA_ASSERT(now >= time_, "facts come in the order of their times");
  time_ = now;
  effects_.clear();
  purges_.clear();
  if (paymaster_) advance(now);
  const core::Result<void> done = std::visit(Dispatch(*this, now), fact);
  if (coordinator_) step(now);
  if (std::holds_alternative<Compacted>(fact)) Compaction(*this, now).run();
  return done;
}

}  // namespace nexa::daemon
