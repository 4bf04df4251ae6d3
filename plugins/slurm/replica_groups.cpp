// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/replica_groups.hpp"

#include <algorithm>
#include <array>

#include "plugins/slurm/list_text.hpp"

namespace nexa::slurm {
namespace {

constexpr std::string_view trace_prefix = "nexapod:ran=";
constexpr std::string_view feature_prefix = "nexa_";
constexpr std::array<std::string_view, 3> feature_words{"owner", "rack", "site"};

/// `owner=alice-lab` for `nexa_owner_alice-lab`; empty for another feature.
std::string domain_of_feature(std::string_view feature) {
  if (!feature.starts_with(feature_prefix)) return {};
  feature.remove_prefix(feature_prefix.size());
  for (const std::string_view word : feature_words) {
    if (feature.size() > word.size() + 1 && feature.starts_with(word) &&
        feature[word.size()] == '_') {
      return std::string(word) + '=' + std::string(feature.substr(word.size() + 1));
    }
  }
  return {};
}

std::uint8_t kind_of_domain(std::string_view domain) {
  return fault_domain_kind(domain.substr(0, domain.find('=')));
}

}  // namespace

FaultDomains fault_domains(std::string_view node, std::string_view features) {
  FaultDomains domains{"machine=" + std::string(node)};
  while (!features.empty()) {
    std::string domain = domain_of_feature(take_part(features, ','));
    if (!domain.empty()) domains.push_back(std::move(domain));
  }
  return domains;
}

std::string to_trace(const FaultDomains& domains) {
  std::string text(trace_prefix);
  for (const std::string& domain : domains) {
    if (&domain != &domains.front()) text += ',';
    text += domain;
  }
  return text;
}

FaultDomains parse_trace(std::string_view system_comment) {
  FaultDomains domains;
  if (!system_comment.starts_with(trace_prefix)) return domains;
  system_comment.remove_prefix(trace_prefix.size());
  while (!system_comment.empty()) {
    const std::string_view domain = take_part(system_comment, ',');
    if (kind_of_domain(domain) != 0) domains.emplace_back(domain);
  }
  return domains;
}

void ReplicaGroups::take(const ReplicaMark& replica, const FaultDomains& domains) {
  std::vector<Taken>& taken = taken_[group_of(replica)];
  for (const std::string& domain : domains) {
    Taken one{replica.key.replica.value, replica.key.attempt, domain};
    if (std::find(taken.begin(), taken.end(), one) == taken.end()) taken.push_back(std::move(one));
  }
}

std::vector<std::string_view> ReplicaGroups::taken(const ReplicaMark& replica) const {
  const auto found = taken_.find(group_of(replica));
  if (replica.apart == 0 || found == taken_.end()) return {};
  std::vector<std::string_view> domains;
  domains.reserve(found->second.size());
  for (const auto& [number, attempt, domain] : found->second) {
    // nexad may cancel an attempt just as Slurm starts it. Its node is free again once a later
    // attempt has started elsewhere, or has found no other node.
    std::uint32_t latest = attempt;
    for (const Taken& other : found->second) {
      if (other.replica == number) latest = std::max(latest, other.attempt);
    }
    if (number == replica.key.replica.value ? latest + 1 < replica.key.attempt : attempt < latest)
      continue;
    // What an earlier attempt of the same replica has taken has come to nothing, too.
    const auto& failed = replica.failed;
    const bool has_failed = number == replica.key.replica.value ||
                            std::find(failed.begin(), failed.end(), number) != failed.end();
    const unsigned apart = has_failed ? unsigned{machine} : unsigned{machine} | replica.apart;
    if ((kind_of_domain(domain) & apart) != 0) domains.push_back(domain);
  }
  return domains;
}

void ReplicaGroups::keep_only(const std::unordered_set<ReplicaGroup>& jobs) {
  std::erase_if(taken_, [&jobs](const auto& entry) { return !jobs.contains(entry.first); });
}

}  // namespace nexa::slurm
