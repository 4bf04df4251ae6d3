#include "scheduler/slurm/fair_share.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <tuple>

namespace nexa::scheduler {
namespace {

constexpr double slurm_log_of_two = 0.693;
constexpr double highest_level = std::numeric_limits<double>::infinity();

}  // namespace

FairShare::FairShare(const core::Site& site, std::int64_t half_life_s)
    : site_(site),
      decay_per_second_(half_life_s > 0 ? 1 - slurm_log_of_two / static_cast<double>(half_life_s)
                                        : 1),
      usage_(site.associations.size()),
      factors_(usage_.size()),
      parents_(usage_.size()),
      children_(usage_.size()),
      shares_(usage_.size(), 1) {
  std::vector<double> total(usage_.size());
  for (std::uint32_t index = 1; index < usage_.size(); ++index) {
    const core::SiteAssociation& own = site.associations[index];
    const bool is_skipped = own.parent != 0 && site.associations[own.parent].uses_parent;
    parents_[index] = is_skipped ? parents_[own.parent] : own.parent;
    if (!own.user.empty()) ++users_;
    if (!own.uses_parent || !own.user.empty()) children_[parents_[index]].push_back(index);
    if (!own.uses_parent) total[parents_[index]] += own.shares;
  }
  for (std::uint32_t index = 1; index < usage_.size(); ++index) {
    const double all = total[parents_[index]];
    shares_[index] = all > 0 ? site.associations[index].shares / all : 0;
  }
  update();
}

double FairShare::decay_over(double seconds) {
  if (seconds != last_seconds_) last_decay_ = std::pow(decay_per_second_, seconds);
  last_seconds_ = seconds;
  return last_decay_;
}

void FairShare::decay(double seconds) {
  const double remaining = decay_over(seconds);
  for (double& usage : usage_) usage *= remaining;
}

void FairShare::charge(std::uint32_t association, double billing, double seconds) {
  add_usage(association, billing * seconds * decay_over(seconds));
}

void FairShare::add_earlier_usage(double seconds) {
  for (std::uint32_t index = 0; index < usage_.size(); ++index) {
    add_usage(index, site_.associations[index].earlier_usage * decay_over(seconds));
  }
}

void FairShare::add_usage(std::uint32_t association, double usage) {
  for (; association != 0; association = site_.associations[association].parent) {
    usage_[association] += usage;
  }
  usage_[0] += usage;
}

void FairShare::update() {
  site_.is_fair_tree ? rank_by_tree() : weigh_classically();
}

double FairShare::level_of(std::uint32_t association) const {
  if (site_.associations[association].uses_parent) return highest_level;
  if (shares_[association] == 0) return 0;
  if (usage_[association] == 0) return highest_level;
  return shares_[association] / (usage_[association] / usage_[parents_[association]]);
}

/// Visits the tree depth first, siblings by descending level. Users get descending ranks; tied
/// users share one, and tied accounts are visited as one.
void FairShare::rank_by_tree() {
  struct Sibling {
    double level;
    bool is_user;
    std::uint32_t association;
    bool is_tied = false;  ///< with what is visited before it
  };
  std::vector<Sibling> stack{{0, false, 0}};
  std::vector<Sibling> children;
  std::vector<std::size_t> level_begins{0};
  std::uint32_t rank = users_;
  std::uint32_t unranked = users_;
  while (!stack.empty()) {
    while (level_begins.back() >= stack.size()) level_begins.pop_back();
    const Sibling next = stack.back();
    if (next.is_user) {
      stack.pop_back();
      if (!next.is_tied) rank = unranked;
      --unranked;
      factors_[next.association] = static_cast<double>(rank) / users_;
      continue;
    }
    children.clear();
    do {
      for (const std::uint32_t child : children_[stack.back().association]) {
        children.push_back({level_of(child), !site_.associations[child].user.empty(), child});
      }
      stack.pop_back();
    } while (stack.size() > level_begins.back() && stack.back().level == next.level);
    std::sort(children.begin(), children.end(), [](const Sibling& a, const Sibling& b) {
      return std::tie(a.level, a.is_user, b.association) <
             std::tie(b.level, b.is_user, a.association);
    });
    for (std::size_t i = 0; i < children.size(); ++i) {
      const bool is_first = i + 1 == children.size();
      children[i].is_tied = is_first ? next.is_tied : children[i].level == children[i + 1].level;
    }
    if (!children.empty()) level_begins.push_back(stack.size());
    stack.insert(stack.end(), children.begin(), children.end());
  }
}

void FairShare::weigh_classically() {
  std::vector<double> shares(usage_.size(), 1);
  std::vector<double> effective(usage_.size(), 1);
  for (std::uint32_t index = 1; index < usage_.size(); ++index) {
    const std::uint32_t parent = parents_[index];
    const bool inherits = site_.associations[index].uses_parent;
    const double actual = usage_[0] > 0 ? usage_[index] / usage_[0] : 0;
    shares[index] = shares[parent] * (inherits ? 1 : shares_[index]);
    effective[index] = parent == 0 ? actual
                       : inherits  ? effective[parent]
                                   : actual + (effective[parent] - actual) * shares_[index];
    factors_[index] =
        shares[index] > 0 ? std::pow(2.0, -effective[index] / shares[index] / site_.dampening) : 0;
  }
}

}  // namespace nexa::scheduler
