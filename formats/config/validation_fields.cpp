#include "formats/config/validation_fields.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/yaml/table.hpp"
#include "core/assert.hpp"
#include "formats/config/screening_fields.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

using validator::Redundancy;
using validator::ValidatorConfig;
using Fields = ValidationSource;

constexpr std::int64_t most_nodes = 1000;  ///< that one job can be about
constexpr std::int64_t most_results = 1'000'000;
constexpr std::int64_t whole_ppm = 1'000'000;
/// Those up to `arbitrated`; the others are there to be compared with, in simulations.
constexpr std::size_t policies_of_clusters =
    static_cast<std::size_t>(validator::RedundancyPolicy::arbitrated) + 1;
const std::vector<std::string> domain_words{"machine", "owner", "rack", "site"};

/// A list of words as bits, in the order of the words.
base::Codec<std::uint8_t> domains_codec() {
  const auto list = base::list_of(base::choice<std::uint32_t>(domain_words),
                                  "a list of fault domains", {0, domain_words.size()});
  base::Codec<std::uint8_t> codec;
  codec.shape = list.shape;
  codec.decode = [decode = list.decode](const base::Cursor& at, std::uint8_t& out) {
    std::vector<std::uint32_t> indexes;
    decode(at, indexes);
    unsigned bits = 0;
    for (const std::uint32_t index : indexes) bits |= 1U << index;
    out = static_cast<std::uint8_t>(bits);
  };
  codec.print = [](const std::uint8_t& bits) {
    std::string text;
    for (std::size_t index = 0; index < domain_words.size(); ++index) {
      if ((bits >> index & 1) != 0) text += (text.empty() ? "" : ", ") + domain_words[index];
    }
    return '[' + text + ']';
  };
  return codec;
}

/// A back-off whose keys are, where they are absent, those of one of the validator's three.
template <validator::BackOff ValidatorConfig::*which>
struct BackOffFields : validator::BackOff {
  BackOffFields() : BackOff(ValidatorConfig{}.*which) {}
};

template <validator::BackOff ValidatorConfig::*which>
base::Codec<validator::BackOff> back_off_codec() {
  using validator::BackOff;
  using Own = BackOffFields<which>;
  base::Table<Own> table("a mapping with 'after', 'first' and 'longest'");
  table
      .optional("after", inherited<Own>(&BackOff::after), number({1, most_results}),
                "number of consecutive occurrences after which the node is suspended")
      .optional("first", inherited<Own>(&BackOff::first), time_span(),
                "length of the first suspension; it doubles with each repetition")
      .optional("longest", inherited<Own>(&BackOff::longest), time_span(),
                "maximum length of a suspension")
      .check([](const base::Cursor& at, Own& fields) {
        if (fields.first <= fields.longest) return;
        const std::string_view keys[] = {"first", "longest"};
        at.diagnostics().add(at.place_of_first(keys),
                             base::in_quotes(at.path()) +
                                 " has a 'first' that exceeds its 'longest' of " +
                                 base::to_text(fields.longest),
                             "raise 'longest', or lower 'first'");
      });
  const base::Codec<Own> own = table.codec();
  base::Codec<BackOff> codec;
  codec.shape = own.shape;
  codec.decode = [decode = own.decode](const base::Cursor& at, BackOff& out) {
    Own fields;
    const std::size_t errors = at.diagnostics().count();
    decode(at, fields);
    if (at.diagnostics().count() == errors) out = fields;
  };
  codec.write = [write = own.write](const BackOff& value) {
    Own fields;
    static_cast<BackOff&>(fields) = value;
    return write(fields);
  };
  return codec;
}

/// `policies` are the words of the policies that may be chosen, from the first on.
void add_rules(base::Table<Fields>& table, std::size_t policies) {
  const auto nodes = [] { return number({1, most_nodes}); };
  const auto replicas = [] { return number({1, validator::most_replicas_compared}); };
  table
      .optional(
          "policy", inherited<Fields>(&Redundancy::policy),
          base::choice<validator::RedundancyPolicy>(
              {validator::redundancy_policy_names.begin(),
               validator::redundancy_policy_names.begin() + static_cast<std::ptrdiff_t>(policies)}),
          "redundancy policy, which sets how many replicas a job gets and which of them count")
      .optional("target_nresults", inherited<Fields>(&Redundancy::target_nresults), replicas(),
                "initial number of replicas")
      .optional("min_quorum", inherited<Fields>(&Redundancy::min_quorum), replicas(),
                "number of agreeing replicas that a result needs")
      .optional("strict_quorum", &Fields::strict_quorum_key, base::boolean(),
                "whether results of established nodes and arbiters also need the quorum; default: "
                "true if the file sets 'min_quorum' above 1")
      .optional("max_error_results", inherited<Fields>(&Redundancy::max_error_results), nodes(),
                "maximum number of failed replicas; a job with more fails")
      .optional("max_total_results", inherited<Fields>(&Redundancy::max_total_results), replicas(),
                "maximum number of replicas per job")
      .optional("max_success_results", inherited<Fields>(&Redundancy::max_success_results), nodes(),
                "maximum number of results per job before it is arbitrated or fails")
      .optional("delay_bound", inherited<Fields>(&Redundancy::delay_bound), time_span(),
                "time after its start at which a replica is late; 0s: never")
      .optional("distinct", inherited<Fields>(&Redundancy::distinct), domains_codec(),
                "fault domains that no two replicas of a job may share")
      .optional("hr", inherited<Fields>(&Redundancy::host_class),
                base::choice<validator::HostClassRule>({"none", "isa", "uarch", "image"}),
                "homogeneous redundancy: what nodes must share for their results to be compared "
                "bit by bit");
}

void add_comparator(base::Table<Fields>& table) {
  table.optional("comparator", &Fields::comparator,
                 base::choice<validator::ComparatorKind>({"exact", "tolerance"}),
                 "whether results must be equal, or within a tolerance, to agree");
}

void add_audits(base::Table<Fields>& table) {
  table
      .optional("p_min", inherited<Fields>(&ValidatorConfig::audit_min_ppm),
                part_ppm({1, whole_ppm}),
                "minimum audit probability, regardless of reputation; without it a node that first "
                "builds trust is never caught")
      .optional("audit_numerator", inherited<Fields>(&ValidatorConfig::audit_numerator),
                number({0, most_results}),
                "the audit probability decreases as this / (1 + agreeing results)")
      .optional("p_trusted", inherited<Fields>(&ValidatorConfig::spot_check_ppm), part_ppm(),
                "fraction of all results that a trusted node recomputes")
      .optional("p_trusted_newcomers", inherited<Fields>(&ValidatorConfig::newcomer_spot_check_ppm),
                part_ppm(), "replaces 'p_trusted' when no established node has a vote")
      .optional("newcomer_results", inherited<Fields>(&ValidatorConfig::newcomer_results),
                number({1, most_results}),
                "number of agreeing results before a node's result can be accepted on its own")
      .optional("newcomer_share", inherited<Fields>(&ValidatorConfig::newcomer_share_ppm),
                part_ppm(),
                "fraction of jobs that newcomers may run while they are a minority; not under rule "
                "set lottery")
      .optional("established_quantile",
                inherited<Fields>(&ValidatorConfig::established_quantile_ppm), part_ppm(),
                "reputation below which a node stays a newcomer")
      .optional("value_weight_max", inherited<Fields>(&ValidatorConfig::value_weight_max),
                number({1, most_results}),
                "maximum factor by which a job's value increases its audit probability")
      .optional("p_arbiter", inherited<Fields>(&ValidatorConfig::arbiter_check_ppm), part_ppm(),
                "fraction of arbitrations that a second trusted node repeats")
      .optional("max_arbiters", inherited<Fields>(&ValidatorConfig::max_arbiters),
                number({1, most_nodes}), "maximum number of trusted replicas per job")
      .optional("cross_class", inherited<Fields>(&ValidatorConfig::cross_class_ppm), part_ppm(),
                "fraction of jobs with an 'hr' rule that also run on another host class")
      .optional("class_mismatches", inherited<Fields>(&ValidatorConfig::class_mismatches),
                number({1, most_results}),
                "number of mismatches after which jobs avoid a host class")
      .optional(
          "class_clean_samples", inherited<Fields>(&ValidatorConfig::class_clean_samples),
          number({1, most_results}),
          "number of consecutive correct results after which a host class is no longer avoided")
      .optional("suspected_share", inherited<Fields>(&ValidatorConfig::suspected_share_ppm),
                part_ppm(),
                "fraction of jobs that still run on an avoided host class; each is audited")
      .optional("epoch", &Fields::epoch, time_span(core::seconds(1)),
                "lifetime of each seed of the audit lottery");
}

void add_convictions(base::Table<Fields>& table) {
  table
      .optional("vest_results", &Fields::vest_results_key, number({0, most_results}),
                "number of a node's unconfirmed results that a confirmed fault reopens; default: "
                "1000, and 300 under the rule sets before lottery")
      .optional("strikes_to_expel", inherited<Fields>(&ValidatorConfig::strikes_to_expel),
                number({1, most_results}), "number of hard strikes after which a node is expelled")
      .optional("strike_memory", inherited<Fields>(&ValidatorConfig::strike_memory),
                number({1, 1'000'000'000}), "number of results after which a strike expires")
      .optional("soft_strikes_to_hard", inherited<Fields>(&ValidatorConfig::soft_strikes_to_hard),
                number({1, most_results}), "number of soft strikes that count as one hard strike")
      .optional("soft_strike_window", inherited<Fields>(&ValidatorConfig::soft_strike_window),
                number({1, most_results}),
                "number of recent results over which soft strikes are counted")
      .optional("crowd_blame", inherited<Fields>(&ValidatorConfig::crowd_blame_ppm), part_ppm(),
                "minimum probability that a node caused a multi-node replica's wrong result for it "
                "to get a soft strike")
      .optional("rerun_after_strike", inherited<Fields>(&ValidatorConfig::rerun_after_strike),
                base::boolean(), "whether a node that returned a wrong result runs the job again")
      .optional("poison_errors", inherited<Fields>(&ValidatorConfig::poison_errors),
                number({1, most_results}),
                "number of consecutive failures after which the job is considered at fault")
      .optional("poison_nodes", inherited<Fields>(&ValidatorConfig::poison_nodes),
                number({1, most_nodes}),
                "minimum number of nodes on which the failures of 'poison_errors' must occur")
      .optional("errors", inherited<Fields>(&ValidatorConfig::errors),
                back_off_codec<&ValidatorConfig::errors>(),
                "back-off for a node whose replicas crash")
      .optional("wrong", inherited<Fields>(&ValidatorConfig::wrong),
                back_off_codec<&ValidatorConfig::wrong>(),
                "back-off for a node that returns wrong results")
      .optional("late", inherited<Fields>(&ValidatorConfig::late),
                back_off_codec<&ValidatorConfig::late>(),
                "back-off for a node that returns late results")
      .optional("in_flight_at_first", inherited<Fields>(&ValidatorConfig::in_flight_at_first),
                number({1, most_results}),
                "maximum number of concurrent replicas on a node without history")
      .optional("admission_burst", inherited<Fields>(&ValidatorConfig::admission_burst),
                number({1, most_results}), "number of new machines that one owner may add at once")
      .optional("admission_period", inherited<Fields>(&ValidatorConfig::admission_period),
                time_span(),
                "interval at which an owner may add one more machine after 'admission_burst'")
      .optional("forget", inherited<Fields>(&ValidatorConfig::forget_permille),
                factor_permille({0, 999}),
                "fraction by which a node's history decays with each new result");
}

void add_attribution(base::Table<Fields>& table) {
  table
      .optional(
          "rules", inherited<Fields>(&ValidatorConfig::rule_set),
          base::choice<validator::RuleSet>(
              {validator::rule_set_names.begin(), validator::rule_set_names.end()}),
          "rule set; the others are those of releases 0.3.0 (lottery), which ignores measured "
          "speeds, and 0.1.0 (strikes) and 0.2.0 (attribution), which nodes can game")
      .optional("partner_wait", inherited<Fields>(&ValidatorConfig::partner_wait), time_span(),
                "longest time that a further replica waits for the busy node that was drawn for it")
      .optional("controls_per_loss", inherited<Fields>(&ValidatorConfig::controls_per_loss),
                number({1, 1000}),
                "number of control jobs that a suspect node must pass for each lost vote")
      .optional(
          "keep_off_after", inherited<Fields>(&ValidatorConfig::keep_off_after), number({1, 16}),
          "number of lost votes on one submitter's jobs after which a node is excluded from them")
      .optional("confirm_submitters", inherited<Fields>(&ValidatorConfig::confirm_submitters),
                number({2, most_results}),
                "number of submitters needed to confirm a fault by its mismatch rate")
      .optional(
          "poison_alike", inherited<Fields>(&ValidatorConfig::poison_alike),
          number({2, most_nodes}),
          "number of nodes on which a job must fail in the same way to be considered at fault")
      .optional("check_budget", inherited<Fields>(&ValidatorConfig::check_budget),
                number({1, most_results}),
                "maximum number of control jobs and audits that one submitter can cause at once")
      .optional("check_share", inherited<Fields>(&ValidatorConfig::check_share_ppm), part_ppm(),
                "fraction of a control job or audit that each job adds to its submitter's budget")
      .optional("circuit_breaker", inherited<Fields>(&ValidatorConfig::breaker_ppm), part_ppm(),
                "fraction of a tier that may be quarantined automatically; at least one node")
      .optional("control_interval", inherited<Fields>(&ValidatorConfig::control_interval),
                time_span(),
                "minimum time between automatic screenings of a node that is not suspect")
      .optional("nondeterministic_for", inherited<Fields>(&ValidatorConfig::nondeterministic_for),
                time_span(), "how long a job family stays labelled nondeterministic")
      .optional("evidence_memory", inherited<Fields>(&ValidatorConfig::evidence_memory),
                time_span(), "how long a lost vote counts against a node");
}

void add_credibility(base::Table<Fields>& table) {
  table
      .optional("theta", inherited<Fields>(&ValidatorConfig::theta_ppm),
                part_ppm({1, whole_ppm - 1}),
                "credibility that a result needs (policy credibility)")
      .optional("assumed_faulty", inherited<Fields>(&ValidatorConfig::assumed_faulty_ppm),
                part_ppm({1, whole_ppm / 2 - 1}),
                "assumed fraction of saboteurs among the nodes (policy credibility)")
      .optional("odds_per_domain", inherited<Fields>(&ValidatorConfig::odds_per_domain),
                number({1, most_results}),
                "maximum odds that one fault domain contributes to a result (policy credibility)");
}

/// Of the policies that others run, which simulations compare with ours.
void add_imitations(base::Table<Fields>& table) {
  table
      .optional("boinc_trusted_from", inherited<Fields>(&ValidatorConfig::boinc_trusted_from),
                number({1, most_results}),
                "number of consecutive valid results after which a node is trusted (policy "
                "boinc_adaptive)")
      .optional("poco_trust", inherited<Fields>(&ValidatorConfig::poco_trust),
                number({2, most_results}),
                "trust level, 1 / (1 - credibility) (policy iexec_poco)");
}

void add_worth(base::Table<Fields>& table) {
  table
      .optional("trusted_tier", &Fields::trusted_tier, base::located(base::name()),
                "tier whose nodes arbitrate and run nothing else; default: none")
      .optional("value", &Fields::value_per_core_hour,
                base::credits({core::Credits{}, core::Credits::whole(1'000'000)}),
                "value of a result, in credits per core hour of the job's time limit");
}

/// What a simulation has to be told, because its answers are drawn and not computed.
void add_simulated_world(base::Table<Fields>& table) {
  table
      .optional("screening", &Fields::screening, screening_policy_codec(),
                "periodic screening of all nodes; default: only suspect nodes are screened")
      .optional("job_classes", &Fields::job_classes, number({1, 1000}),
                "number of job classes; a node has a separate reputation for each")
      .optional("answer_bits", &Fields::answer_bits, number({1, 256}),
                "entropy of a result, in bits, for a node that has not computed it")
      .optional("recognises_machines", &Fields::recognises_machines, base::boolean(),
                "whether a node that rejoins keeps its owner, and so inherits its record as in "
                "nexad; false: it gets a new account");
}

void refuse_simulated_world(base::Table<Fields>& table) {
  const std::string simulated = "is valid only in simulations";
  const std::string remove = "remove it";
  table
      .refused("comparator",
               "is valid only in simulations; on a cluster each job output has its own comparator",
               "remove it, and set a comparator on the outputs in the job file")
      .refused("screening", "belongs at the top level of a cluster file", "move it there")
      .refused("boinc_trusted_from", simulated, remove)
      .refused("poco_trust", simulated, remove)
      .refused("job_classes", simulated, remove)
      .refused("answer_bits", simulated, remove)
      .refused("recognises_machines", simulated,
               "remove it: a node is identified by its key and keeps its reputation");
}

/// The members of `Redundancy` that a rule can be about are called as their keys are.
void check_rules_together(const base::Cursor& at, Fields& fields) {
  if (const auto fault = validator::fault_of(fields.rules())) {
    at.diagnostics().add(at.place_of_first(fault->knobs), fault->message, fault->hint);
  }
  fields.vest_results = fields.vest_results_under(fields.rule_set);
  NEXA_ASSERT(validator::check(fields.config()), "every range here is within the validator's");
  const std::string_view domains[] = {"distinct", "min_quorum", "target_nresults", "policy"};
  fields.distinct_place = at.place_of_first(domains);
  const auto names = [&entries = at.node().entries](std::string_view key) {
    return std::any_of(entries.begin(), entries.end(),
                       [key](const base::YamlEntry& entry) { return entry.key == key; });
  };
  fields.names_distinct = fields.names_distinct || names("distinct");
  if (!fields.strict_quorum_key && names("min_quorum") && fields.min_quorum > 1) {
    fields.strict_quorum_key = true;
  }
  fields.strict_quorum = fields.strict_quorum_key.value_or(false);
  if (fields.policy == validator::RedundancyPolicy::arbitrated &&
      fields.trusted_tier.value.empty()) {
    const std::string_view keys[] = {"policy"};
    at.diagnostics().add(at.place_of_first(keys), "policy arbitrated needs a trusted tier",
                         "set 'trusted_tier' to the tier that arbitrates");
  }
}

}  // namespace

base::Codec<ValidationSource> validation_codec() {
  base::Table<Fields> table("a mapping that describes how results are validated");
  add_rules(table, validator::redundancy_policy_names.size());
  add_comparator(table);
  add_audits(table);
  add_convictions(table);
  add_attribution(table);
  add_credibility(table);
  add_imitations(table);
  add_worth(table);
  add_simulated_world(table);
  table.check(check_rules_together);
  return table.codec();
}

base::Codec<ValidationSource> cluster_validation_codec() {
  base::Table<Fields> table("a mapping that describes how results are validated");
  add_rules(table, policies_of_clusters);
  add_audits(table);
  add_convictions(table);
  add_attribution(table);
  add_credibility(table);
  add_worth(table);
  refuse_simulated_world(table);
  table.check(check_rules_together);
  return table.codec();
}

}  // namespace nexa::formats
