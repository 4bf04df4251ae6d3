#include "daemon/api/owner_notices.hpp"

#include <fmt/format.h>

#include <chrono>

#include "base/text/words.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {
namespace {

void add_exclusions(const Cluster& cluster, const NodeRecord& node,
                    std::vector<std::string>& notices) {
  if (const coordinator::WidthLimit* const limit = cluster.coordinator().width_limit(node.id)) {
    notices.push_back(fmt::format(
        "jobs of more than {} prefer other nodes until {}, because it ran job {} at under two "
        "thirds of its declared speed, or four fifths of its speed on narrower jobs",
        base::counted(limit->cores, "core"),
        until_text(cluster.calendar().confirmed_date_of(limit->until)), limit->job.value));
  }
  for (const core::JobId job : cluster.coordinator().validator().families_closed_to(node.id)) {
    notices.push_back(fmt::format(
        "the program of job {} runs on other nodes, because its results depend on the host class",
        job.value));
  }
  const auto standing = cluster.coordinator().validator().standing(node.id);
  if (!standing) return;
  if (const std::size_t users = standing->attribution.kept_off.size(); users != 0) {
    notices.push_back(fmt::format(
        "it is excluded from the jobs of {}, because it was repeatedly outvoted on them",
        base::counted(users, "user")));
  }
  for (const validator::Loss& loss : standing->attribution.kept_off_families) {
    notices.push_back(
        fmt::format("it is excluded from the program of job {}, because it is outvoted there more "
                    "often than others",
                    loss.job.value));
  }
}

void add_corrections(const coordinator::PayAccount& account, core::NodeId node,
                     std::vector<std::string>& notices) {
  const auto change = [](core::Duration amount) {
    return fmt::format("{:.1f} core seconds {}", core::to_seconds(std::chrono::abs(amount)),
                       amount < core::Duration{} ? "more" : "less");
  };
  for (const coordinator::PayCorrection& one : account.corrections) {
    if (one.node != node) continue;
    notices.push_back(
        fmt::format("job {} claimed {:.1f} s of work, and its check showed {:.1f} s, so unchecked "
                    "results earn {}",
                    one.job.value, core::to_seconds(one.claimed), core::to_seconds(one.shown),
                    change(one.amount)));
  }
  if (account.deducted + account.added + std::chrono::abs(account.overpaid) < core::seconds(1))
    return;
  notices.push_back(
      fmt::format("in total, the owner's {:.1f} unchecked core seconds have earned {}, and the "
                  "next ones will earn {}",
                  core::to_seconds(account.unchecked), change(account.deducted - account.added),
                  change(account.overpaid)));
}

}  // namespace

std::vector<std::string> owner_notices(const Cluster& cluster, const NodeRecord& node) {
  std::vector<std::string> notices;
  add_exclusions(cluster, node, notices);
  if (const auto* const account = cluster.paymaster().estimator().account_of(node.spec.owner))
    add_corrections(*account, node.id, notices);
  return notices;
}

}  // namespace nexa::daemon
