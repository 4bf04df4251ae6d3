// The shares of owners in a replica that spans their nodes.

#include <algorithm>
#include <string>
#include <utility>

#include "ledger/accounts/id_text.hpp"
#include "ledger/escrow/job_money.hpp"

namespace nexa::ledger {

core::Result<void> JobMoney::add_partners(core::JobId id, core::ReplicaId replica,
                                          std::vector<Partner> partners, core::Time now) {
  const auto found = job(id);
  if (!found) return found.error();
  const auto known = (*found)->replicas.find(replica);
  if (known == (*found)->replicas.end()) {
    return core::make_error(core::ErrorCode::not_found,
                            "unknown replica " + text_of(replica) + " of job " + text_of(id),
                            "assign it before it starts");
  }
  if (partners.size() > most_partners) {
    return core::make_error(core::ErrorCode::limit_exceeded,
                            "replica " + text_of(replica) + " of job " + text_of(id) +
                                " has more than " + std::to_string(most_partners) + " partners");
  }
  for (const Partner& partner : partners) {
    if (const auto opened = node(partner.node, now); !opened) return opened.error();
  }
  if (!known->second.partners.has_value()) known->second.partners.emplace() = std::move(partners);
  return {};
}

void JobMoney::pay_partners(core::ReplicaId replica, Amount amount, JobRecord& next) {
  ReplicaMoney& money = next.replicas.at(replica);
  if (!money.partners.has_value()) return;
  TransferId id = next.key(MoneyKind::share, replica.value);
  for (Partner& partner : *money.partners) {
    const Amount share = partner.share_of(amount);
    draft_.move(id, nodes_.at(money.node).account, nodes_.at(partner.node).account, share,
                Reason::reward);
    partner.paid += share;
    ++id.value;
  }
}

void JobMoney::claw_back_from_partners(core::ReplicaId replica, Amount amount, JobRecord& next) {
  ReplicaMoney& money = next.replicas.at(replica);
  if (!money.partners.has_value()) return;
  TransferId id = next.key(MoneyKind::share_back, replica.value);
  for (Partner& partner : *money.partners) {
    const Amount owed = std::min(partner.paid, partner.share_of(amount));
    const Amount taken = claw_back(nodes_.at(partner.node).account, owed, id, next);
    partner.paid -= taken;
    money.paid -= taken;
    ++id.value;
  }
}

}  // namespace nexa::ledger
