#include "formats/config/coordinator_fields.hpp"

#include <fmt/format.h>

#include "base/text/values.hpp"
#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_spans = 10'000;

/// `{from: 1h, for: 10m}`
struct SpanFields {
  core::Duration from{};
  core::Duration length = core::seconds(1);
};

struct CoordinatorFields : core::CoordinatorFaults {
  base::Located<std::string> favoured;
  std::vector<SpanFields> down;
};

void check_spans(const base::Cursor& at, const CoordinatorFields& fields) {
  for (std::size_t i = 1; i < fields.down.size(); ++i) {
    const core::Duration end = fields.down[i - 1].from + fields.down[i - 1].length;
    if (fields.down[i].from > end) continue;
    at.error(
        fmt::format("bank_down: the interval at {} must start after the previous one ends at {}",
                    base::to_text(fields.down[i].from), base::to_text(end)),
        "list the intervals in chronological order, and merge adjacent ones");
    return;
  }
}

base::Table<CoordinatorFields> coordinator_table() {
  using Faults = core::CoordinatorFaults;
  base::Table<SpanFields> span("a mapping with 'from' and 'for'");
  span.required("from", &SpanFields::from, time_span(),
                "start of the interval, from the start of the simulation")
      .required("for", &SpanFields::length, time_span(core::seconds(1)), "length of the interval");
  base::Table<CoordinatorFields> table("a mapping that describes coordinator faults");
  table
      .optional("skip_audits", inherited<CoordinatorFields>(&Faults::skip_audit_ppm), part_ppm(),
                "fraction of the audits selected by the lottery that are skipped")
      .optional("favoured_group", &CoordinatorFields::favoured, base::located(base::name()),
                "node group whose audits are skipped; default: all groups")
      .optional("fork_at", inherited<CoordinatorFields>(&Faults::fork_at),
                base::as<std::uint64_t>(base::integer({0, INT64_MAX})),
                "ledger entry from which one reader is shown a forked ledger; 0: never")
      .optional("backdate", inherited<CoordinatorFields>(&Faults::backdate_by), time_span(),
                "time by which ledger entries are backdated")
      .optional("bank_down", &CoordinatorFields::down,
                base::list_of(span.codec(), "a list of time intervals", {0, most_spans}),
                "intervals during which the ledger is unavailable")
      .check(check_spans);
  return table;
}

}  // namespace

base::Codec<core::Defences> defences_codec() {
  using core::Defences;
  base::Table<Defences> table("a mapping of defences");
  table.optional("commit_reveal", &Defences::commit_reveal,
                 base::choice<core::CommitReveal>({"none", "unsalted", "salted"}),
                 "commitment scheme that hides results until all nodes have committed");
  const auto flag = [&](const char* key, bool Defences::*member, const char* doc) {
    table.optional(key, member, base::boolean(), doc);
  };
  flag("output_header", &Defences::output_header,
       "outputs must identify the job that they belong to");
  flag("domain_placement", &Defences::domain_placement,
       "replicas of a job run on nodes of different owners");
  flag("identity_cost", &Defences::identity_cost,
       "a new identity requires a fee and a stake, and starts on probation");
  flag("audit_floor", &Defences::audit_floor, "the audit probability never falls below p_min");
  flag("vesting", &Defences::vesting,
       "rewards vest after a delay and are forfeited on a confirmed fault");
  flag("backtracking", &Defences::backtracking,
       "earlier results of a faulty node are verified again");
  flag("value_weighting", &Defences::value_weighting,
       "jobs of higher value are audited more often");
  flag("cross_class", &Defences::cross_class, "some replicas run on another host class");
  flag("in_flight_cap", &Defences::in_flight_cap,
       "a node without reputation may run only a few replicas at once");
  flag("poison_stop", &Defences::poison_stop,
       "a job that fails on nodes of several owners is stopped");
  flag("ledger_time", &Defences::ledger_time, "times reported by nodes do not affect payments");
  flag("signature_checks", &Defences::signature_checks,
       "keys and signatures must be canonical and not revoked");
  flag("usage_by_peers", &Defences::usage_by_peers,
       "usage is priced by the median of the replicas");
  flag("dispute_bond", &Defences::dispute_bond, "the party that loses a dispute pays for it");
  flag("witness", &Defences::witness,
       "independent witnesses recompute the lottery and cosign the ledger's checkpoints");
  flag("strict_structure", &Defences::strict_structure,
       "results with different structures never match");
  flag("sandbox", &Defences::sandbox, "comparators run in a separate process with resource limits");
  table
      .refused("dedupe", "cannot be set",
               "remove it: results are identified by job and replica, so a duplicate has no effect "
               "and can never count twice")
      .refused("drift_test", "is not a defence",
               "remove it: results within the comparator's tolerance are correct, in whichever "
               "direction they deviate");
  return table.codec();
}

base::Codec<CoordinatorSource> coordinator_codec() {
  base::Codec<CoordinatorSource> codec;
  codec.shape = coordinator_table().shape();
  codec.decode = [table = coordinator_table()](const base::Cursor& at, CoordinatorSource& out) {
    CoordinatorFields fields;
    table.decode(at, fields);
    const core::CoordinatorFaults& faults = fields;
    out = {faults, fields.favoured};
    out.faults.favoured_group = fields.favoured.value;
    for (const SpanFields& span : fields.down) {
      out.faults.bank_down.push_back({core::Time{span.from}, span.length});
    }
  };
  codec.write = [table = coordinator_table()](const CoordinatorSource& source) {
    CoordinatorFields fields;
    static_cast<core::CoordinatorFaults&>(fields) = source.faults;
    fields.favoured = source.favoured_group;
    for (const core::TimeSpan& span : source.faults.bank_down) {
      fields.down.push_back({span.from.time_since_epoch(), span.length});
    }
    return table.write(fields);
  };
  return codec;
}

}  // namespace nexa::formats
