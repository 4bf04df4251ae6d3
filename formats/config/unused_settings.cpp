// The conditions under which each key of `validation`, `redundancy` and `credits` takes effect.
// tests/cli/settings_matrix.py compares them with the decisions of simulations.
#include "formats/config/unused_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <tuple>
#include <utility>

#include "formats/config/policy_sections.hpp"
#include "formats/config/study_file.hpp"
#include "formats/config/tier_file.hpp"
#include "validator/policies/policy.hpp"

namespace nexa::formats {
namespace {

using validator::RedundancyPolicy;

/// Collects one warning per written key, with the first reason that is given for it.
class UnusedKeys {
 public:
  explicit UnusedKeys(KeyPlaces written) : written_(std::move(written)) {}

  /// Sets the prefix of the keys that follow, such as `credits.`.
  void enter(std::string prefix) { prefix_ = std::move(prefix); }

  /// `reason` completes "has no effect".
  void add_if(bool is_unused, std::initializer_list<const char*> keys, std::string_view reason,
              std::string_view hint) {
    if (!is_unused) return;
    for (const char* key : keys) {
      const auto entry = written_.find(prefix_ + key);
      if (entry == written_.end()) continue;
      found_.push_back({entry->second, fmt::format("'{}' has no effect {}", entry->first, reason),
                        std::string(hint)});
      written_.erase(entry);
    }
  }

  std::vector<UnusedSetting> take() {
    std::sort(found_.begin(), found_.end(), [](const UnusedSetting& a, const UnusedSetting& b) {
      return std::tie(a.place.line, a.place.column, a.message) <
             std::tie(b.place.line, b.place.column, b.message);
    });
    return std::move(found_);
  }

 private:
  KeyPlaces written_;
  std::string prefix_;
  std::vector<UnusedSetting> found_;
};

void find_replaced_by_policy(const PolicyText& policy, UnusedKeys& keys) {
  for (const auto& [key, place] : policy_keys(policy)) {
    keys.add_if(key.find('.') != std::string::npos, {key.c_str()},
                "because the policy file sets it",
                fmt::format("remove it here, or in {}", place.position().file));
  }
}

NodeLabels node_labels_of(const ClusterFile& cluster) {
  NodeLabels labels{.host_class = cluster.validation.features().knows_host_classes()};
  for (const core::VirtualNode& node : cluster.nodes) {
    labels.host_class = labels.host_class || !node.host_class.empty();
    labels.rack = labels.rack || !node.rack.empty();
  }
  return labels;
}

std::string under_policy(const validator::Redundancy& rules) {
  return fmt::format("under policy {}", validator::name_of(rules.policy));
}

std::string under_rules(const ValidationSource& source) {
  return fmt::format("under 'rules: {}'", validator::name_of(source.rule_set));
}

bool relies_on_records(RedundancyPolicy policy) {
  return policy == RedundancyPolicy::adaptive || policy == RedundancyPolicy::arbitrated;
}

/// The keys that jobs have too.
void find_unused_redundancy(const validator::Redundancy& rules, NodeLabels labels,
                            UnusedKeys& keys) {
  const bool is_poco = rules.policy == RedundancyPolicy::iexec_poco;
  const bool is_boinc = rules.policy == RedundancyPolicy::boinc_adaptive;
  const bool may_run_once =
      !rules.strict_quorum && (relies_on_records(rules.policy) || is_poco || is_boinc);
  const std::uint32_t least = may_run_once ? 1 : std::max(2U, rules.min_quorum);
  keys.add_if(rules.target_nresults < least, {"target_nresults"},
              fmt::format("below the quorum of {}", least),
              fmt::format("at least {} replicas run", least));
  keys.add_if(rules.target_nresults > least && rules.policy != RedundancyPolicy::fixed && !is_boinc,
              {"target_nresults"}, under_policy(rules),
              "set 'min_quorum' to the number of replicas that must agree, or use policy fixed");
  keys.add_if(is_poco && !rules.strict_quorum, {"min_quorum", "max_success_results"},
              under_policy(rules), "'poco_trust' sets how many results must agree");
  keys.add_if(rules.host_class != validator::HostClassRule::none && !labels.host_class, {"hr"},
              "while no node has a 'host_class'", "replicas run on any hardware");
  keys.add_if((rules.distinct & validator::distinct_rack) != 0 && !labels.rack, {"distinct"},
              "on racks while no node has a 'rack'", "replicas may share a rack");
}

void find_unused_checks(const ValidationSource& source, UnusedKeys& keys) {
  const validator::Policy& policy = validator::policy_of(source.policy);
  const std::string under = under_policy(source);
  keys.add_if(!relies_on_records(source.policy), {"p_min", "audit_numerator", "value_weight_max"},
              under, "only the policies adaptive and arbitrated audit single results");
  keys.add_if(!policy.has_lottery(), {"p_trusted", "p_trusted_newcomers"}, under,
              "only the policies adaptive, arbitrated and credibility draw trusted audits");
  const char* const only = "only the policies adaptive, arbitrated and credibility use it";
  keys.add_if(!policy.has_lottery(), {"newcomer_share"}, under, only);
  const bool checks_classes = policy.has_lottery() || (source.policy == RedundancyPolicy::fixed &&
                                                       source.features().knows_host_classes());
  keys.add_if(!checks_classes,
              {"cross_class", "class_mismatches", "class_clean_samples", "suspected_share"}, under,
              only);
  keys.add_if(source.policy != RedundancyPolicy::credibility,
              {"theta", "assumed_faulty", "odds_per_domain"}, under,
              "only policy credibility uses it");
  keys.add_if(source.policy != RedundancyPolicy::boinc_adaptive, {"boinc_trusted_from"}, under,
              "only policy boinc_adaptive uses it");
  keys.add_if(source.policy != RedundancyPolicy::iexec_poco, {"poco_trust"}, under,
              "only policy iexec_poco uses it");
  keys.add_if(source.strict_quorum,
              {"p_min", "audit_numerator", "value_weight_max", "boinc_trusted_from"},
              "while every result needs a quorum",
              "set 'strict_quorum: false' to accept results on a node's record");
  keys.add_if(!policy.convicts(), {"trusted_tier", "p_arbiter", "max_arbiters"},
              "on votes " + under, "this policy does not arbitrate");
  keys.add_if(source.trusted_tier.value.empty(),
              {"p_trusted", "p_trusted_newcomers", "p_arbiter", "max_arbiters"},
              "without a trusted tier", "set 'trusted_tier'");
}

void find_unused_penalties(const ValidationSource& source, UnusedKeys& keys) {
  const bool convicts = validator::policy_of(source.policy).convicts();
  const std::string under = under_policy(source);
  constexpr std::string_view no_attribution = "this policy does not attribute faults to nodes";
  keys.add_if(!convicts,
              {"vest_results", "soft_strikes_to_hard", "soft_strike_window", "crowd_blame",
               "rerun_after_strike"},
              under, no_attribution);
  const bool attributes = convicts && source.features().attributes_faults();
  const std::string reason = convicts ? "under 'rules: strikes'" : under;
  const std::string_view hint = convicts ? "use 'rules: measured'" : no_attribution;
  keys.add_if(!attributes,
              {"controls_per_loss", "keep_off_after", "confirm_submitters", "poison_alike",
               "check_budget", "check_share", "control_interval", "nondeterministic_for"},
              reason, hint);
  // A simulated screening confirms faults under any policy and rule set.
  if (source.screening) return;
  keys.add_if(!attributes, {"circuit_breaker", "evidence_memory"}, reason, hint);
  keys.add_if(!convicts, {"strikes_to_expel", "strike_memory", "wrong"}, under, no_attribution);
}

void find_unused_validation(const ValidationSource& source, NodeLabels labels, UnusedKeys& keys) {
  keys.enter("validation.");
  const bool draws_nodes = source.features().draws_nodes();
  keys.add_if(draws_nodes, {"newcomer_share"}, under_rules(source),
              "newcomers get the same work as others, and more audits");
  keys.add_if(!draws_nodes, {"partner_wait"}, under_rules(source), "use 'rules: measured'");
  find_unused_redundancy(source, labels, keys);
  find_unused_checks(source, keys);
  find_unused_penalties(source, keys);
  const bool lacks_rule = source.host_class == validator::HostClassRule::none || !labels.host_class;
  const char* const without = "without homogeneous redundancy";
  const char* const remedy = "set 'hr', and a 'host_class' for each node";
  keys.add_if(lacks_rule, {"class_mismatches", "suspected_share"}, without, remedy);
  keys.add_if(lacks_rule && !(source.features().knows_host_classes() && labels.host_class),
              {"cross_class", "class_clean_samples"}, without, remedy);
}

void find_unused_credits(const CreditSource& credits, const ValidationSource& validation,
                         UnusedKeys& keys) {
  keys.enter("credits.");
  keys.add_if(!validation.features().nodes_set_prices(),
              {"pays_for", "unverified", "lowest_price", "highest_price"}, under_rules(validation),
              "use 'rules: measured'");
  keys.add_if(credits.pays_for == ledger::PaysFor::time, {"unverified"}, "with 'pays_for: time'",
              "such results earn their whole price");
  keys.add_if(credits.stream == ledger::StreamMode::none, {"stream_grace"}, "without streams",
              "set 'stream'");
  keys.add_if(credits.dispute_window == core::Duration{}, {"bond", "dispute_timeout"},
              "while no verdict can be disputed", "set 'dispute_window'");
  keys.add_if(credits.longest_vesting < credits.dispute_window, {"longest_vesting"},
              "below 'dispute_window'", "rewards wait until that window closes");
  keys.add_if(!validator::policy_of(validation.policy).convicts() && !validation.screening,
              {"slash"}, under_policy(validation), "this policy confirms no faults");
}

/// The keys that `simulator::without_absent_defences` overrides.
void find_overridden_by_defences(const core::Defences& defences, UnusedKeys& keys) {
  const auto needs = [&keys](bool is_on, const char* defence, const char* key) {
    keys.add_if(!is_on, {key}, fmt::format("while the defence {} is off", defence),
                "switch it on under 'defences'");
  };
  keys.enter("validation.");
  needs(defences.domain_placement, "domain_placement", "distinct");
  needs(defences.identity_cost, "identity_cost", "newcomer_results");
  needs(defences.identity_cost, "identity_cost", "recognises_machines");
  needs(defences.audit_floor, "audit_floor", "p_min");
  needs(defences.backtracking, "backtracking", "vest_results");
  needs(defences.value_weighting, "value_weighting", "value_weight_max");
  needs(defences.cross_class, "cross_class", "cross_class");
  needs(defences.in_flight_cap, "in_flight_cap", "in_flight_at_first");
  needs(defences.poison_stop, "poison_stop", "poison_errors");
  needs(defences.poison_stop, "poison_stop", "poison_nodes");
  keys.enter("credits.");
  needs(defences.dispute_bond, "dispute_bond", "bond");
}

void find_unused_strategy(const core::Strategy& strategy, UnusedKeys& keys) {
  keys.enter("attacker.");
  keys.add_if(strategy.delay_permille == 1000, {"delayed", "delays_checks"}, "without a delay",
              "set 'delay'");
  keys.add_if(strategy.lie_ppm == 0, {"lies_when_checked", "when_outvoted"}, "without lies",
              "set 'lie_rate'");
  keys.add_if(strategy.gang == 1, {"on_call"}, "without a gang", "set 'gang'");
}

std::vector<UnusedSetting> unused_in_scenario(const ScenarioSpec& scenario, NodeLabels labels) {
  if (!scenario.validation) return {};
  UnusedKeys keys(scenario.keys);
  find_replaced_by_policy(scenario.policy, keys);
  find_unused_validation(*scenario.validation, labels, keys);
  if (scenario.credits) find_unused_credits(*scenario.credits, *scenario.validation, keys);
  find_overridden_by_defences(scenario.defences, keys);
  if (scenario.attacker) find_unused_strategy(*scenario.attacker, keys);
  return keys.take();
}

}  // namespace

std::string warning_line(const UnusedSetting& setting) {
  const core::SourcePos where = setting.place.position();
  std::string place = where.file;
  if (where.line > 0) place += fmt::format(":{}:{}", where.line, where.column);
  return fmt::format("{}{}{}; {}", place, place.empty() ? "" : ": ", setting.message, setting.hint);
}

std::vector<UnusedSetting> unused_settings(const ClusterFile& cluster) {
  const ValidationSource& validation = cluster.validation;
  UnusedKeys keys(cluster.keys);
  find_replaced_by_policy(cluster.policy, keys);
  keys.add_if(!validation.features().attributes_faults(), {"screening", "controls"},
              "under 'rules: strikes'", "use 'rules: measured'");
  keys.add_if(!cluster.slurm,
              {"screening.partitions", "screening.drain", "screening.notify",
               "screening.watch_jobs", "screening.drain_suspects", "controls.user", "checks"},
              "without a 'slurm' section", "it applies only to Slurm nodes");
  keys.add_if(!validation.features().adds_up_evidence(),
              {"screening.watch_jobs", "screening.drain_suspects"}, under_rules(validation),
              "use 'rules: measured'");
  find_unused_validation(validation, node_labels_of(cluster), keys);
  // In a scenario the value also guides the nodes that cheat on valuable jobs.
  keys.add_if(!relies_on_records(validation.policy) || validation.strict_quorum, {"value"},
              "while every result needs a quorum", "it only weights the audits of single results");
  find_unused_credits(cluster.credits, validation, keys);
  keys.add_if(cluster.slurm && cluster.slurm->billing,
              {"price", "reward", "fee", "arbitration_copies", "late", "not_needed", "inconclusive",
               "pays_for", "unverified", "lowest_price", "highest_price"},
              "with 'slurm.billing'", "replicas are billed as Slurm jobs, at its rates");
  std::vector<UnusedSetting> found = keys.take();
  if (tier_names(cluster.catalog) != tier_names(tier::default_catalog()) &&
      cluster.credits.price == CreditSource{}.price && !(cluster.slurm && cluster.slurm->billing)) {
    found.push_back({{},
                     "the site's tiers cost what the built-in ones in their positions do",
                     "give each tier its rate: credits: {rates: {TIER: CREDITS, ...}}"});
  }
  return found;
}

void NodeLabels::add(const core::Platform& platform) {
  for (const core::NodeGroup& group : platform.groups) {
    host_class = host_class || group.spec.host_class != core::HostClassId{};
    rack = rack || group.spec.rack != core::RackId{};
  }
}

std::vector<UnusedSetting> unused_settings(const ScenarioSpec& scenario,
                                           const core::Platform& platform) {
  NodeLabels labels;
  labels.add(platform);
  return unused_in_scenario(scenario, labels);
}

std::vector<UnusedSetting> unused_settings(const Study& study, NodeLabels labels) {
  constexpr int samples = 12;  // enough to meet each policy of a choice
  std::vector<UnusedSetting> always;
  for (int i = 0; i < samples; ++i) {
    StudySetting setting;
    setting.places.assign(study.open_values().size(), (i + 0.5) / samples);
    base::Diagnostics diagnostics;
    const auto scenario = study.scenario(setting, study.training().front(), diagnostics);
    if (!scenario) continue;
    const auto here = unused_in_scenario(*scenario, labels);
    if (i == 0) always = here;
    std::erase_if(always, [&here](const UnusedSetting& known) {
      return std::none_of(here.begin(), here.end(), [&known](const UnusedSetting& other) {
        return other.place.pointer == known.place.pointer;
      });
    });
  }
  return always;
}

std::vector<UnusedSetting> unused_settings(const core::JobDescription& description,
                                           const validator::Redundancy& rules,
                                           const ClusterFile& cluster) {
  const core::JobRedundancy& job = description.redundancy;
  KeyPlaces written;
  if (description.slurm != core::JobSlurmWishes{}) written["slurm"].pointer = "/slurm";
  const auto note = [&written](const std::string& key, const auto& value) {
    if (value) written["redundancy." + key].pointer = "/redundancy/" + key;
  };
  note("policy", job.policy);
  note("target_nresults", job.target_nresults);
  note("max_total_results", job.max_total_results);
  note("distinct", job.distinct);
  note("hr", job.hr);
  UnusedKeys keys(std::move(written));
  keys.add_if(!cluster.slurm, {"slurm"}, "on a cluster without Slurm",
              "'tier' and 'provider' choose nodes here");
  keys.enter("redundancy.");
  find_unused_redundancy(rules, node_labels_of(cluster), keys);
  keys.add_if(job.max_total_results != rules.max_total_results, {"max_total_results"},
              fmt::format("below the cluster's 'target_nresults' of {}", rules.target_nresults),
              "set 'target_nresults' too");
  keys.add_if(rules.policy == RedundancyPolicy::arbitrated && cluster.trusted_tier.empty(),
              {"policy"}, "on disagreements, because the cluster has no trusted tier",
              "further replicas vote, as under policy adaptive");
  keys.add_if(rules.policy == RedundancyPolicy::adaptive && cluster.validation.strict_quorum &&
                  !job.min_quorum,
              {"policy"}, "on the cluster's quorum",
              "add 'min_quorum: 1' to accept a result on a node's record");
  return keys.take();
}

std::vector<std::string> cluster_file_warnings(const std::string& file) {
  base::Diagnostics diagnostics;
  const auto cluster = load_cluster(file, tier::default_catalog(), diagnostics);
  std::vector<std::string> lines;
  if (!cluster) return lines;
  for (const UnusedSetting& setting : unused_settings(*cluster)) {
    lines.push_back(warning_line(setting));
  }
  return lines;
}

}  // namespace nexa::formats
