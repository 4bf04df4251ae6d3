#include "formats/config/scenario_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/os/file_beside.hpp"
#include "base/yaml/table.hpp"
#include "core/suggest.hpp"
#include "formats/config/attacker_fields.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_tier_rules = 1000;
constexpr core::Duration shortest_limit = core::seconds(1);
constexpr core::Duration longest_limit = core::seconds(std::int64_t{100} * 365 * 86'400);

/// `tier` and `min_tier` are two ways to fill the same members.
struct RuleFields {
  std::optional<base::Located<std::string>> tier;
  std::optional<base::Located<std::string>> min_tier;
  std::optional<std::uint32_t> min_slots;
  std::optional<std::uint32_t> max_slots;
  std::optional<core::Duration> min_time_limit;
  std::optional<core::Duration> max_time_limit;
  std::uint32_t share_ppm = 1'000'000;
  std::optional<std::string> partition;
  std::optional<std::string> queue;
  std::optional<std::string> user;
  std::uint32_t cores_per_slot = 1;
  std::uint32_t gpus_per_slot = 0;
  std::optional<base::Located<std::string>> gpu_type;
};

enum class MemoryUse { ignore, requested };
enum class NodeSharing { shared, whole_nodes, exclusive };

struct WorkloadFields {
  std::optional<std::string> since;
  std::optional<std::string> until;
  std::int64_t load_ppm = 1'000'000;
  std::optional<base::Located<std::string>> file;
  std::optional<SyntheticSource> synthetic;
  bool strict = false;
  std::uint64_t skip = 0;
  std::optional<std::uint64_t> first;
  NodeSharing sharing = NodeSharing::shared;
  std::optional<MemoryUse> memory;
  bool follow_preceding = false;
  CsvColumns columns;
  std::vector<RuleFields> tiers;
};

struct ScenarioFields {
  std::string name;
  WorkloadFields workload;
  base::Located<std::string> platform;
  SiteSource site;
  PolicyText policy = default_policy();
  std::uint64_t seed = 1;
  OutputFiles outputs;
  std::vector<core::RequesterGroup> requesters;
  std::optional<core::Economy> economy;
  std::vector<AvailabilitySource> availability;
  core::Defences defences;
  CoordinatorSource coordinator;
  std::optional<ValidationSource> validation;
  std::optional<CreditSource> credits;
  std::optional<core::Strategy> attacker;
};

void check_rule(const base::Cursor& at, const RuleFields& rule) {
  if (rule.tier.has_value() == rule.min_tier.has_value()) {
    at.error(fmt::format("{} needs either 'tier' or 'min_tier'", base::in_quotes(at.path())),
             "'tier' selects one tier; 'min_tier' also allows all higher tiers");
  }
  if (rule.min_slots && rule.max_slots && *rule.min_slots > *rule.max_slots) {
    at.error(fmt::format("{} matches no job: min_slots is {}, max_slots is {}",
                         base::in_quotes(at.path()), *rule.min_slots, *rule.max_slots));
  }
  if (rule.min_time_limit && rule.max_time_limit && *rule.min_time_limit > *rule.max_time_limit) {
    at.error(fmt::format("{} matches no job: min_time_limit is longer than max_time_limit",
                         base::in_quotes(at.path())));
  }
  if (rule.gpu_type && rule.gpus_per_slot == 0) {
    at.diagnostics().add(rule.gpu_type->place, "gpu_type needs gpus_per_slot",
                         "specify how many GPUs each slot needs");
  }
}

base::Table<RuleFields> rule_table() {
  const auto slots = [] { return base::as<std::uint32_t>(base::integer({1, largest_count})); };
  const auto limit = [] { return base::duration({shortest_limit, longest_limit}); };
  base::Table<RuleFields> table("a mapping that describes a rule");
  table
      .optional("tier", &RuleFields::tier, base::located(base::name()),
                "tier on which matching jobs run")
      .optional("min_tier", &RuleFields::min_tier, base::located(base::name()),
                "lowest tier on which matching jobs run")
      .optional("min_slots", &RuleFields::min_slots, slots(),
                "match only jobs with at least this many slots")
      .optional("max_slots", &RuleFields::max_slots, slots(),
                "match only jobs with at most this many slots")
      .optional("min_time_limit", &RuleFields::min_time_limit, limit(),
                "match only jobs with at least this time limit")
      .optional("max_time_limit", &RuleFields::max_time_limit, limit(),
                "match only jobs with at most this time limit")
      .optional("partition", &RuleFields::partition, base::text("a name or number"),
                "match only jobs of this partition (field 16 of SWF)")
      .optional("queue", &RuleFields::queue, base::text("a name or number"),
                "match only jobs of this QOS, or queue (field 15 of SWF)")
      .optional("user", &RuleFields::user, base::text("a name or number"),
                "match only jobs of this user")
      .optional("share", &RuleFields::share_ppm,
                base::as<std::uint32_t>(base::decimal(6, {1, 1'000'000})),
                "fraction of matching jobs, selected at random; the others pass to the next rule")
      .optional("cores_per_slot", &RuleFields::cores_per_slot,
                base::as<std::uint32_t>(base::integer({1, PlatformLimits::cores_per_node})),
                "cores that each slot of the job needs on one node")
      .optional("gpus_per_slot", &RuleFields::gpus_per_slot,
                base::as<std::uint32_t>(base::integer({0, PlatformLimits::gpus_per_node})),
                "GPUs that each slot of the job needs on its node")
      .optional("gpu_type", &RuleFields::gpu_type, base::located(base::name()),
                "GPU model; default: any")
      .check(check_rule);
  return table;
}

bool has_key(const base::Cursor& at, std::string_view key) {
  const auto& entries = at.node().entries;
  return std::any_of(entries.begin(), entries.end(),
                     [&](const base::YamlEntry& entry) { return entry.key == key; });
}

/// Looks at the keys, since the fields are empty too where their values are wrong.
void check_workload(const base::Cursor& at) {
  if (has_key(at, "synthetic") && has_key(at, "skip")) {
    at.error(fmt::format("{} cannot use 'skip' with synthetic jobs", base::in_quotes(at.path())),
             "use a different seed instead");
  }
  if (has_key(at, "file") != has_key(at, "synthetic")) return;
  at.error(fmt::format("{} needs either 'file' or 'synthetic'", base::in_quotes(at.path())),
           "'file' replays recorded jobs; 'synthetic' generates jobs");
}

base::Table<WorkloadFields> workload_table() {
  base::Table<WorkloadFields> table("a mapping that describes a workload");
  table
      .optional("file", &WorkloadFields::file, base::located(base::text("a file name")),
                "jobs as SWF, output of sacct, Batsim JSON or CSV, also compressed; relative to "
                "this file")
      .optional("columns", &WorkloadFields::columns, csv_columns_codec(),
                "columns of a CSV file; default: by their usual names")
      .optional("synthetic", &WorkloadFields::synthetic, synthetic_codec(),
                "model that generates jobs from the seed; an alternative to 'file'")
      .optional("strict", &WorkloadFields::strict, base::boolean(),
                "stop at the first invalid line instead of repairing and counting such lines")
      .optional("skip", &WorkloadFields::skip,
                base::as<std::uint64_t>(base::integer({0, largest_count})),
                "number of jobs to skip at the start of the file")
      .optional("first", &WorkloadFields::first,
                base::as<std::uint64_t>(base::integer({1, largest_count})),
                "maximum number of jobs to use after 'skip'; default: all")
      .optional("since", &WorkloadFields::since, base::text("a date, or a date and time"),
                "start of the period, at which the run takes over the recorded state; default: "
                "inferred from the jobs")
      .optional("until", &WorkloadFields::until, base::text("a date, or a date and time"),
                "end of the period; later jobs take part, but are not reported")
      .optional("load", &WorkloadFields::load_ppm, base::decimal(6, {10'000, 100'000'000}),
                "factor on the rate at which the jobs arrive")
      .optional("sharing", &WorkloadFields::sharing,
                base::choice<NodeSharing>({"shared", "whole_nodes", "exclusive"}),
                "shared: a slot is a core on any node; whole_nodes: a slot is an idle node; "
                "exclusive: the cores of a job fill idle nodes")
      .optional("memory", &WorkloadFields::memory, base::choice<MemoryUse>({"ignore", "requested"}),
                "requested: jobs need the memory recorded in the workload; default: ignore for "
                "SWF, else requested")
      .optional("follow_preceding", &WorkloadFields::follow_preceding, base::boolean(),
                "a job of SWF waits for its preceding job and its think time (fields 17 and 18)")
      .optional("tiers", &WorkloadFields::tiers,
                base::list_of(rule_table().codec(), "a list of rules", {0, most_tier_rules}),
                "rules that assign jobs to tiers; the first matching rule applies, and other jobs "
                "run on any tier")
      .check(
          [](const base::Cursor& at, const WorkloadFields& /*workload*/) { check_workload(at); });
  return table;
}

base::Table<OutputFiles> outputs_table() {
  const auto file = [] { return base::text("a file name"); };
  base::Table<OutputFiles> table("a mapping of the files to write");
  table.optional("report", &OutputFiles::report, file(), "HTML report, .html")
      .optional("hdf5", &OutputFiles::hdf5, file(), "per-job columns and time series, .h5")
      .optional("csv", &OutputFiles::csv, base::text("a directory name"),
                "directory for jobs.csv, in Batsim's format")
      .optional("json", &OutputFiles::json, file(), "summary, .json");
  return table;
}

base::Table<ScenarioFields> scenario_table() {
  base::Table<ScenarioFields> table("a mapping that describes a scenario");
  table.required("name", &ScenarioFields::name, base::name(), "short name of the scenario")
      .required("workload", &ScenarioFields::workload, workload_table().codec(), "jobs to submit")
      .required("platform", &ScenarioFields::platform,
                base::located(base::text("the name of a platform file, or cores:N")),
                "simulated cluster: a platform file or slurm.conf relative to this file, or a "
                "shorthand such as cores:100")
      .optional("site", &ScenarioFields::site, site_codec(),
                "accounts, QOS, reservations and changed settings for a slurm.conf; files are "
                "relative to this file")
      .optional("policy", &ScenarioFields::policy, policy_codec(), "scheduling policy")
      .optional("seed", &ScenarioFields::seed,
                base::as<std::uint64_t>(base::integer({0, INT64_MAX})),
                "seed for all random numbers")
      .optional("outputs", &ScenarioFields::outputs, outputs_table().codec(),
                "files to write, relative to the current directory")
      .optional("requesters", &ScenarioFields::requesters, requesters_codec(),
                "budgets and behaviours of users; default: all are honest and have no budget limit")
      .optional("economy", &ScenarioFields::economy, economy_codec(),
                "costs and decisions of providers; default: providers neither join nor leave")
      .optional("availability", &ScenarioFields::availability, availability_codec(),
                "node failures and repairs; default: nodes never fail")
      .optional("defences", &ScenarioFields::defences, defences_codec(),
                "defences against attacks; each is enabled unless disabled here")
      .optional("coordinator", &ScenarioFields::coordinator, coordinator_codec(),
                "faults of the coordinator; default: none")
      .optional("validation", &ScenarioFields::validation, validation_codec(),
                "validation rules; default: each job runs once and its result is accepted")
      .optional("credits", &ScenarioFields::credits, credits_codec(),
                "pricing and payment rules; default: jobs are free")
      .optional("attacker", &ScenarioFields::attacker, attacker_codec(),
                "strategy of an attacker who controls a share of the nodes; default: none");
  return table;
}

/// The mask of the tier called `name`, alone or with all above it.
core::TierMask tier_mask(const base::Located<std::string>& tier, bool and_above,
                         std::span<const std::string> tiers, base::Diagnostics& diagnostics) {
  const auto found = std::find(tiers.begin(), tiers.end(), tier.value);
  if (found == tiers.end()) {
    const std::vector<std::string_view> known(tiers.begin(), tiers.end());
    if (!tier.value.empty()) {
      diagnostics.add(tier.place, fmt::format("unknown tier {}", base::in_quotes(tier.value)),
                      core::suggestion(tier.value, known));
    }
    return 0;
  }
  const auto index = static_cast<unsigned>(found - tiers.begin());
  const core::TierMask only = core::TierMask{1} << index;
  return and_above ? core::all_tiers & ~(only - 1) : only;
}

TierRule to_rule(const RuleFields& fields, std::span<const std::string> tiers,
                 base::Diagnostics& diagnostics) {
  TierRule rule;
  if (fields.tier || fields.min_tier) {
    rule.tier = fields.tier ? *fields.tier : *fields.min_tier;
    rule.tiers = tier_mask(rule.tier, !fields.tier, tiers, diagnostics);
  }
  rule.min_slots = fields.min_slots.value_or(rule.min_slots);
  rule.max_slots = fields.max_slots.value_or(rule.max_slots);
  rule.min_time_limit = fields.min_time_limit.value_or(rule.min_time_limit);
  rule.max_time_limit = fields.max_time_limit.value_or(rule.max_time_limit);
  rule.share_ppm = fields.share_ppm;
  rule.partition = fields.partition;
  rule.queue = fields.queue;
  rule.user = fields.user;
  rule.cores_per_slot = fields.cores_per_slot;
  rule.gpus_per_slot = fields.gpus_per_slot;
  rule.gpu_type = fields.gpu_type.value_or(rule.gpu_type);
  return rule;
}

ScenarioSpec to_spec(ScenarioFields fields, std::span<const std::string> tiers,
                     base::Diagnostics& diagnostics) {
  ScenarioSpec spec;
  spec.name = std::move(fields.name);
  if (fields.workload.file) spec.workload.file = std::move(*fields.workload.file);
  if (fields.workload.synthetic) {
    spec.workload.synthetic = std::move(fields.workload.synthetic);
    SyntheticSource& source = *spec.workload.synthetic;
    if (!source.tier.value.empty()) {
      source.model.tiers = tier_mask(source.tier, false, tiers, diagnostics);
    }
    for (const ShapeSource& shape : source.mix) {
      source.model.mix.push_back({shape.share_ppm,
                                  shape.slots,
                                  {shape.cores, shape.gpus, shape.memory_kib},
                                  shape.tier.value.empty()
                                      ? core::all_tiers
                                      : tier_mask(shape.tier, false, tiers, diagnostics)});
    }
  }
  spec.workload.strict = fields.workload.strict;
  spec.workload.skip = fields.workload.skip;
  spec.workload.first = fields.workload.first;
  spec.workload.since = fields.workload.since.value_or("");
  spec.workload.until = fields.workload.until.value_or("");
  spec.workload.load_ppm = fields.workload.load_ppm;
  if (fields.workload.sharing != NodeSharing::shared)
    spec.workload.sharing = core::Sharing::whole_nodes;
  spec.workload.packs_whole_nodes = fields.workload.sharing == NodeSharing::exclusive;
  if (fields.workload.memory)
    spec.workload.use_memory = fields.workload.memory == MemoryUse::requested;
  spec.workload.follows_preceding = fields.workload.follow_preceding;
  spec.workload.columns = std::move(fields.workload.columns);
  spec.site = std::move(fields.site);
  for (const RuleFields& rule : fields.workload.tiers) {
    spec.workload.tiers.push_back(to_rule(rule, tiers, diagnostics));
  }
  spec.platform = std::move(fields.platform);
  spec.policy = std::move(fields.policy);
  spec.seed = fields.seed;
  spec.outputs = std::move(fields.outputs);
  spec.requesters = std::move(fields.requesters);
  spec.economy = fields.economy;
  spec.availability = std::move(fields.availability);
  spec.defences = fields.defences;
  spec.coordinator = std::move(fields.coordinator);
  spec.validation = std::move(fields.validation);
  spec.credits = std::move(fields.credits);
  spec.attacker = fields.attacker;
  if (spec.validation && !spec.validation->trusted_tier.value.empty()) {
    spec.trusted_tiers = tier_mask(spec.validation->trusted_tier, false, tiers, diagnostics);
  }
  return spec;
}

/// A short platform is part of this file, so its errors belong here and not to the platform.
void check_short_platform(const base::Located<std::string>& platform,
                          std::span<const std::string> tiers, base::Diagnostics& diagnostics) {
  if (!is_short_platform(platform.value)) return;
  const auto parsed = parse_short_platform(platform.value, tiers);
  if (!parsed) diagnostics.add(platform.place, parsed.error());
}

/// Replaces the name of an input by one that can be opened from here, and reports one that cannot.
void resolve(base::Located<std::string>& input, const std::string& file,
             base::Diagnostics& diagnostics) {
  input.value = base::file_beside(file, input.value);
  const auto status = base::check_readable(input.value);
  if (!status) diagnostics.add(input.place, status.error());
}

void resolve_policy(PolicyText& policy, const std::string& file, base::Diagnostics& diagnostics) {
  if (policy.file.empty()) return;
  base::Located<std::string> name{policy.file, policy.place};
  const std::size_t errors_before = diagnostics.count();
  resolve(name, file, diagnostics);
  if (diagnostics.count() != errors_before) return;
  auto loaded = load_policy(name.value, diagnostics);
  if (loaded) policy = std::move(*loaded);
}

core::Result<ScenarioSpec> decode_document(const base::YamlDocument& document,
                                           std::span<const std::string> tiers,
                                           base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  ScenarioFields fields;
  static const base::Table<ScenarioFields> table = scenario_table();  // dear to build
  const base::Cursor root(document, diagnostics);
  table.decode(root, fields);
  ScenarioSpec spec = to_spec(std::move(fields), tiers, diagnostics);
  spec.keys = key_places(root);
  check_short_platform(spec.platform, tiers, diagnostics);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return spec;
}

}  // namespace

core::Result<ScenarioSpec> decode_scenario(const base::SourcePtr& source,
                                           std::span<const std::string> tiers,
                                           base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const auto document = base::parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  auto spec = decode_document(*document, tiers, diagnostics);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return spec;
}

core::Result<ScenarioSpec> load_scenario(const std::string& file,
                                         std::span<const std::string> tiers,
                                         base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const auto document = base::load_yaml(file, diagnostics);
  if (!document) return diagnostics.first_error();
  auto spec = load_scenario(*document, tiers, diagnostics);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return spec;
}

core::Result<ScenarioSpec> load_scenario(const base::YamlDocument& document,
                                         std::span<const std::string> tiers,
                                         base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const std::string& file = document.source()->file();
  std::vector<std::string> own(tiers.begin(), tiers.end());
  for (const base::YamlEntry& entry : document.root().entries) {
    if (entry.key != "platform") continue;
    const std::string platform = base::file_beside(file, entry.value->text);
    own = tiers_of_platform(platform, tiers);
    if (own.empty() && !load_platform(platform, tiers, diagnostics))
      return diagnostics.first_error();
  }
  auto spec = decode_document(document, own, diagnostics);
  if (!spec) return spec;
  spec->tiers = std::move(own);
  if (!spec->workload.synthetic) resolve(spec->workload.file, file, diagnostics);
  if (!is_short_platform(spec->platform.value)) resolve(spec->platform, file, diagnostics);
  resolve_policy(spec->policy, file, diagnostics);
  for (auto* input : spec->site.files()) {
    if (!input->value.empty()) resolve(*input, file, diagnostics);
  }
  for (AvailabilitySource& entry : spec->availability) {
    if (!entry.trace.value.empty()) resolve(entry.trace, file, diagnostics);
  }
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return spec;
}

std::string scenario_json_schema() {
  return base::json_schema(scenario_table().shape(), "nexapod scenario");
}

std::string scenario_reference() {
  return base::field_reference(scenario_table().shape(), "scenario");
}

}  // namespace nexa::formats
