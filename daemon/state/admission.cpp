#include "daemon/state/admission.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "core/model/job_request.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/node_prices.hpp"

namespace nexa::daemon {
namespace {

constexpr const char* offsite_hint =
    "add 'offsite: true' if contributors may see the job and its data; in a job with "
    "'docker_image', put it under 'nexa'";

using core::JobDescription;
using core::Result;

__extension__ using Wide = __int128;

core::Error blame(core::ErrorCode code, std::string pointer, std::string message,
                  std::string hint) {
  return {.code = code,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {.file = std::move(pointer), .line = 0, .column = 0}};
}

core::Error blame(std::string pointer, core::Error error) {
  error.where.file = std::move(pointer);
  return error;
}

std::string credits_text(ledger::Amount amount) {
  constexpr auto most = static_cast<ledger::Amount>(INT64_MAX);
  return base::to_text(
      core::Credits::from_micro(static_cast<std::int64_t>(std::min(amount, most))));
}

core::Credits value_of(core::Credits per_core_hour, const core::Request& request,
                       core::Duration limit) {
  const Wide core_time = Wide{limit.count()} * static_cast<std::int64_t>(request.cores());
  const Wide micro = core_time * per_core_hour.micro() / (Wide{3600} * 1'000'000);
  return core::Credits::from_micro(static_cast<std::int64_t>(micro));
}

bool offers(const core::NodeSpec& node, const core::Request& request) {
  const bool right_gpu = request.gpu_type == core::GpuTypeId{} || request.gpu_type == node.gpu_type;
  return (request.tiers >> node.tier.value & 1) != 0 && right_gpu &&
         node.capacity.contains(request.per_slot) && node.gpu_memory_mib >= request.gpu_memory_mib;
}

/// What two replicas may not share, of one kind, counted over nodes.
class DomainCount {
 public:
  void add(const NodeRecord& node) {
    const core::NodeSpec& spec = node.expected_spec();
    machines_.insert(node.id.value);
    owners_.insert(spec.owner.value);
    sites_.insert(spec.site.value);
    // Nodes without a rack stand in no rack that another could share.
    if (spec.rack != core::RackId{}) racks_.insert(spec.rack.value);
    without_rack_ += spec.rack == core::RackId{} ? 1 : 0;
  }
  /// The kind of which there are fewer than needed, or null.
  [[nodiscard]] const char* lacking(std::uint8_t distinct, std::size_t needed) const {
    if ((distinct & validator::distinct_machine) != 0 && machines_.size() < needed) return "nodes";
    if ((distinct & validator::distinct_owner) != 0 && owners_.size() < needed) return "owners";
    if ((distinct & validator::distinct_site) != 0 && sites_.size() < needed) return "sites";
    if ((distinct & validator::distinct_rack) != 0 && racks_.size() + without_rack_ < needed) {
      return "racks";
    }
    return nullptr;
  }

 private:
  std::set<std::uint32_t> machines_, owners_, sites_, racks_;
  std::size_t without_rack_ = 0;
};

Result<core::TierMask> tiers_for(const Cluster& cluster, const JobDescription& job) {
  const auto mask = cluster.tiers().numbers_for(job);
  if (!mask) return blame(job.tier.empty() ? "/capability" : "/tier", mask.error());
  const core::TierMask open = *mask & ~cluster.tiers().numbers_of(cluster.setup().trusted_tier);
  if (open == 0) {
    const auto works = [&](const NodeRecord& node) {
      return !node.agent && node.node.tier != cluster.setup().trusted_tier;
    };
    if (!job.offsite && std::none_of(cluster.nodes().begin(), cluster.nodes().end(), works)) {
      return blame(core::ErrorCode::unsatisfiable, "/offsite",
                   "only contributors' agents compute here, and the job may not leave the site",
                   offsite_hint);
    }
    if (*mask == 0) {
      return blame(core::ErrorCode::unsatisfiable, "/tier",
                   "no node has the tier '" + job.tier + "' or a higher one",
                   "'nexa node list' shows the nodes and their tiers");
    }
    return blame(
        core::ErrorCode::unsatisfiable, "/tier",
        "the nodes of tier '" + cluster.setup().trusted_tier + "' are reserved for arbitration",
        "request a lower tier");
  }
  return open;
}

Result<void> check_dependencies(const Cluster& cluster, const JobDescription& job) {
  for (std::size_t i = 0; i < job.after.size(); ++i) {
    const JobRecord* earlier = cluster.find(core::JobId{job.after[i].job});
    const std::string pointer = "/after/" + std::to_string(i);
    const std::string name = "job " + std::to_string(job.after[i].job);
    if (earlier == nullptr) {
      return blame(core::ErrorCode::not_found, pointer, name + " not found",
                   "'nexa queue --all' shows the jobs that were submitted");
    }
    const JobPhase phase = earlier->phase();
    if (phase == JobPhase::failed || phase == JobPhase::cancelled) {
      return blame(core::ErrorCode::conflict, pointer,
                   name + " has " + (phase == JobPhase::failed ? "failed" : "been cancelled"),
                   "a job that depends on it would never start");
    }
  }
  return {};
}

Result<void> apply_max_rate(const Cluster& cluster, const JobDescription& job, JobPlan& plan) {
  if (!job.money.max_rate) return {};
  const auto refuse = [](std::string message, std::string hint) {
    return blame(core::ErrorCode::unsatisfiable, "/price/max_per_core_hour", std::move(message),
                 std::move(hint));
  };
  const NodeRecord* cheapest = nullptr;
  for (const NodeRecord& node : cluster.nodes()) {
    if (node.removed || !offers(node.expected_spec(), plan.request)) continue;
    if (!is_paid_for_work(cluster, node.agent.has_value())) {
      return refuse(
          "node " + node.node.name + " has no price of its own, so the cap cannot apply",
          "it applies to agents and virtual nodes under the default rules; use 'price.max'");
    }
    if (!job.provider.empty() && node.node.name != job.provider) continue;
    if (cheapest == nullptr ||
        node.expected_spec().price_per_core_hour < cheapest->expected_spec().price_per_core_hour) {
      cheapest = &node;
    }
  }
  if (cheapest != nullptr && cheapest->expected_spec().price_per_core_hour > *job.money.max_rate) {
    return refuse(
        "no node runs the job for " + base::to_text(*job.money.max_rate) + " per core hour",
        cheapest->node.name + " asks " +
            base::to_text(cheapest->expected_spec().price_per_core_hour));
  }
  plan.request.max_price = *job.money.max_rate;
  return {};
}

Result<void> check_money(const Cluster& cluster, const JobDescription& job, const JobPlan& plan,
                         const std::string& user, std::uint32_t tasks) {
  if (auto fits = check_price(job, plan, plan.quote.job); !fits) return fits;
  if (cluster.setup().slurm && cluster.setup().slurm->billing &&
      (job.money.max_price || job.money.max_rate || !job.money.sponsor.empty())) {
    return blame(
        core::ErrorCode::unsatisfiable, "/price",
        "this cluster bills replicas as Slurm jobs, so a price cap or sponsor cannot apply",
        "omit it; the job's time limit and size bound its cost");
  }
  if (!job.money.sponsor.empty() &&
      !cluster.ledger().names().find("sponsor:" + job.money.sponsor)) {
    return blame(core::ErrorCode::not_found, "/price/sponsor",
                 "unknown sponsor '" + job.money.sponsor + '\'',
                 "sponsors are defined in the cluster file");
  }
  return check_balance(cluster, job, plan, user, tasks);
}

}  // namespace

Result<void> check_room(std::span<const NodeRecord> nodes, const JobDescription& job,
                        const JobPlan& plan) {
  DomainCount domains;
  std::size_t suitable = 0;
  core::Resources largest{};
  std::uint32_t most_gpu_mib = 0;
  for (const NodeRecord& node : nodes) {
    const core::NodeSpec& spec = node.expected_spec();
    if (node.removed || (plan.request.tiers >> spec.tier.value & 1) == 0) continue;
    largest.cores = std::max(largest.cores, spec.capacity.cores);
    largest.gpus = std::max(largest.gpus, spec.capacity.gpus);
    largest.memory_kib = std::max(largest.memory_kib, spec.capacity.memory_kib);
    most_gpu_mib = std::max(most_gpu_mib, spec.gpu_memory_mib);
    if (!offers(spec, plan.request)) continue;
    ++suitable;
    domains.add(node);
  }
  if (job.offsite && largest.cores == 0) {
    return blame(core::ErrorCode::unsatisfiable, "/offsite",
                 "no agent that could run the job has joined",
                 job.container ? "a job with an image needs agents that have podman"
                               : "'nexa node list' shows the nodes and their tiers");
  }
  if (plan.request.gpu_memory_mib > most_gpu_mib) {
    return blame(core::ErrorCode::unsatisfiable, "/resources/gpu_memory",
                 "no node has a GPU with that much memory",
                 most_gpu_mib == 0
                     ? "the cluster file gives no node a 'gpus.memory'"
                     : "the largest GPUs have " + base::memory_text(most_gpu_mib * 1024ULL));
  }
  if (suitable == 0) {
    const core::Resources& wanted = plan.request.per_slot;
    const bool too_many_cores = wanted.cores > largest.cores;
    const bool too_many_gpus = wanted.gpus > largest.gpus;
    return blame(core::ErrorCode::unsatisfiable,
                 too_many_cores  ? "/resources/cores"
                 : too_many_gpus ? "/resources/gpus"
                                 : "/resources/memory",
                 "no node is large enough",
                 "the largest eligible nodes have " + std::to_string(largest.cores) + " cores, " +
                     std::to_string(largest.gpus) + " GPUs and " +
                     base::memory_text(largest.memory_kib) + " of memory" +
                     (job.is_native() ? "" : "; the working directory counts as memory"));
  }
  const std::size_t needed =
      std::max<std::size_t>(validator::domains_needed(plan.rules), plan.rules.target_nresults);
  if (const char* lacking = domains.lacking(plan.rules.distinct, needed)) {
    return blame(core::ErrorCode::unsatisfiable, "/redundancy/distinct",
                 "the job needs " + std::to_string(needed) + " replicas on different " + lacking +
                     ", and there are too few",
                 base::counted(suitable, "node") +
                     " can run it; request fewer replicas or a lower tier" +
                     (job.capability.empty() ? "" : " or no capability"));
  }
  return {};
}

ledger::Amount available_credits(const Cluster& cluster, const std::string& user,
                                 const std::string& sponsor) {
  ledger::Amount sum = 0;
  for (const std::string& name : {"user:" + user, "sponsor:" + sponsor}) {
    if (const auto account = cluster.ledger().names().find(name))
      sum += cluster.treasury().available(*account);
  }
  if (cluster.is_welcome(user)) sum += static_cast<ledger::Amount>(cluster.setup().welcome.micro());
  return sum;
}

ledger::Amount maximum_cost(const JobDescription& job, const JobPlan& plan) {
  return plan.quote.job + static_cast<ledger::Amount>(job.money.bounty.micro());
}

Result<void> check_balance(const Cluster& cluster, const JobDescription& job, const JobPlan& plan,
                           const std::string& user, std::uint32_t tasks, ledger::Amount expected) {
  const ledger::Amount cost = maximum_cost(job, plan) * tasks;
  if (cost <= available_credits(cluster, user, job.money.sponsor) + expected) return {};
  const ledger::Amount own = available_credits(cluster, user, "");
  const std::string what =
      tasks == 1 ? "the job" : "the " + std::to_string(tasks) + " jobs of the array together";
  return blame(core::ErrorCode::refused, "/price",
               what + " may cost " + credits_text(cost) + ", and " + user + " has " +
                   credits_text(own) + " available",
               "unused credits are refunded; lower the time limit, or ask for: nexa credit grant " +
                   user + " AMOUNT");
}

Result<void> check_provider(const Cluster& cluster, const std::string& name,
                            const std::string& user, const JobPlan& plan) {
  const auto refuse = [&](core::ErrorCode code, const std::string& why, std::string hint) {
    return blame(code, "/provider", "cannot assign the job to '" + name + "': " + why,
                 std::move(hint));
  };
  const NodeRecord* const node = cluster.find_node(name);
  if (node == nullptr || node->removed) {
    return refuse(core::ErrorCode::not_found, "unknown node", "'nexa node list' shows all nodes");
  }
  if (node->agent && (plan.request.tiers & cluster.tiers().agent_numbers()) == 0) {
    return refuse(core::ErrorCode::unsatisfiable, "it is a contributor's agent", offsite_hint);
  }
  const auto standing = cluster.coordinator().validator().standing(node->id);
  const auto& kept_off = standing->attribution.kept_off;
  const auto is_user = [&](core::UserId id) { return cluster.submitter_name(id) == user; };
  if (!offers(node->expected_spec(), plan.request) || node->quarantine ||
      std::any_of(kept_off.begin(), kept_off.end(), is_user)) {
    return refuse(core::ErrorCode::unsatisfiable, "it cannot run this job",
                  "'nexa node show " + name + "' shows its size, tier and state");
  }
  // Otherwise a node of the submitter's choice could decide the job alone.
  if (!plan.rules.strict_quorum &&
      (plan.rules.policy == validator::RedundancyPolicy::adaptive ||
       plan.rules.policy == validator::RedundancyPolicy::credibility)) {
    return refuse(core::ErrorCode::invalid_argument, "its result would not always be compared",
                  "add 'redundancy: {min_quorum: 2}'");
  }
  return {};
}

Result<void> check_price(const JobDescription& job, const JobPlan& plan, ledger::Amount cost) {
  if (!job.money.max_price || cost <= static_cast<ledger::Amount>(job.money.max_price->micro())) {
    return {};
  }
  return blame(core::ErrorCode::refused, "/price/max",
               "the job may cost " + credits_text(cost) + ", more than its cap of " +
                   base::to_text(*job.money.max_price),
               "the price covers " + std::to_string(plan.rules.max_total_results) +
                   " replicas that run to their time limit, and a reserve for arbitration: lower "
                   "the time limit or max_total_results to reduce it");
}

Result<JobPlan> plan_job(const Cluster& cluster, const JobDescription& job, const std::string& user,
                         std::uint32_t tasks) {
  if (job.is_native() && (!cluster.setup().slurm || job.native.directory.empty())) {
    return blame(core::ErrorCode::unsupported, "/isolation",
                 cluster.setup().slurm ? "the job names no directory for its native replicas"
                                       : "native replicas run only on a Slurm cluster",
                 "submit it with 'nexa submit' on a Slurm cluster, or use the sandbox on one node");
  }
  JobPlan plan;
  auto rules = rules_of(job, cluster.setup().validation.rules());
  if (!rules) return rules.error();
  plan.rules = *rules;
  plan.request = core::request_of(job);
  const auto tiers = tiers_for(cluster, job);
  if (!tiers) return tiers.error();
  plan.request.tiers = *tiers;
  if (!job.resources.gpu_type.empty()) {
    const auto type = cluster.gpu_types().find(job.resources.gpu_type);
    if (type == cluster.gpu_types().end()) {
      return blame(core::ErrorCode::unsatisfiable, "/resources/gpu_type",
                   "no node has a GPU of type '" + job.resources.gpu_type + '\'', "");
    }
    plan.request.gpu_type = type->second;
  }
  plan.limit = job.time_limit + core::hand_over_time;
  if (job.offsite) plan.limit += cluster.setup().agents.transfer_time;
  plan.comparator = comparator_text(job) == "exact" ? validator::ComparatorKind::exact
                                                    : validator::ComparatorKind::tolerance;
  plan.value =
      value_of(cluster.setup().validation.value_per_core_hour, plan.request, job.time_limit);
  if (auto room = check_room(cluster.nodes(), job, plan); !room) return room.error();
  if (auto capped = apply_max_rate(cluster, job, plan); !capped) return capped.error();
  if (!job.provider.empty()) {
    if (auto fits = check_provider(cluster, job.provider, user, plan); !fits) return fits.error();
  }
  if (auto earlier = check_dependencies(cluster, job); !earlier) return earlier.error();
  const auto quote = ledger::quote(cluster.terms_of(plan, cluster.next_job()));
  if (!quote) return blame("/time_limit", quote.error());
  plan.quote = *quote;
  if (auto money = check_money(cluster, job, plan, user, tasks); !money) return money.error();
  plan.contract = contract_text(cluster.setup().name, cluster.next_job(), user, job, plan.rules);
  plan.contract_digest = base::sha256(plan.contract);
  return plan;
}

}  // namespace nexa::daemon
