#include "formats/config/workload_fields.hpp"

#include <fmt/format.h>

#include "base/yaml/table.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

constexpr std::int64_t most_jobs = 100'000'000;
constexpr std::int64_t largest_factor = 1'000'000;

/// What only independent jobs have: those of parallel ones follow from the model.
void check_kind(const base::Cursor& at, const core::WorkloadModel& model) {
  if (model.kind != core::WorkloadKind::parallel) return;
  for (const base::YamlEntry& entry : at.node().entries) {
    if (entry.key != "min_run_time" && entry.key != "max_run_time" && entry.key != "cores" &&
        entry.key != "mix") {
      continue;
    }
    const base::Cursor below = at.entry(entry);
    below.error(fmt::format("{} has no effect on parallel jobs", base::in_quotes(below.path())),
                "the model determines their sizes and run times; remove the key");
  }
}

/// The fields as a table wants them.
struct SyntheticFields : core::WorkloadModel {
  base::Located<std::string> tier;
  std::vector<ShapeSource> shapes;
};

base::Codec<std::vector<ShapeSource>> mix_codec() {
  constexpr std::int64_t most_slots = 1'000'000;
  constexpr std::size_t most_shapes = 60;
  base::Table<ShapeSource> table("a mapping that describes a kind of job");
  table
      .optional("share", &ShapeSource::share_ppm,
                base::as<std::uint32_t>(base::decimal(6, {1, 1'000'000'000})),
                "frequency of this kind, relative to the others")
      .optional("slots", &ShapeSource::slots,
                base::as<std::uint32_t>(base::integer({1, most_slots})),
                "number of equal parts that start together, on any nodes")
      .optional("cores", &ShapeSource::cores,
                base::as<std::uint32_t>(base::integer({1, PlatformLimits::cores_per_node})),
                "cores per slot")
      .optional("gpus", &ShapeSource::gpus,
                base::as<std::uint32_t>(base::integer({0, PlatformLimits::gpus_per_node})),
                "GPUs per slot")
      .optional("memory", &ShapeSource::memory_kib,
                base::memory_kib({0, PlatformLimits::memory_kib_per_node}), "memory per slot")
      .optional("tier", &ShapeSource::tier, base::located(base::name()),
                "tier on which these jobs run; default: all tiers");
  return base::list_of(table.codec(), "a list of kinds of job", {0, most_shapes});
}

base::Table<SyntheticFields> synthetic_table() {
  using Model = core::WorkloadModel;
  base::Table<SyntheticFields> table("a mapping that describes a workload model");
  table
      .optional("model", inherited<SyntheticFields>(&Model::kind),
                base::choice<core::WorkloadKind>({"independent", "parallel"}),
                "independent: short jobs of one size, for validation; parallel: sizes, run times "
                "and a daily cycle modelled on recorded workloads (Lublin and Feitelson)")
      .optional("jobs", inherited<SyntheticFields>(&Model::jobs), number({1, most_jobs}),
                "number of jobs")
      .optional("min_run_time", inherited<SyntheticFields>(&Model::min_run_time),
                time_span(core::seconds(1)), "shortest run time, at reference speed")
      .optional("max_run_time", inherited<SyntheticFields>(&Model::max_run_time),
                time_span(core::seconds(1)),
                "longest run time; run times are log-uniform between the two")
      .optional("limit", inherited<SyntheticFields>(&Model::limit_permille),
                factor_permille({1000, largest_factor}),
                "time limit of a job as a multiple of its run time; for parallel jobs, the maximum "
                "multiple")
      .optional("load", inherited<SyntheticFields>(&Model::load_permille),
                factor_permille({1, 100'000}),
                "fraction of the cores that are busy if every job runs once; jobs arrive as a "
                "Poisson process")
      .optional("cores", inherited<SyntheticFields>(&Model::cores),
                number({1, PlatformLimits::cores_per_node}), "cores per job, all on one node")
      .optional("users", inherited<SyntheticFields>(&Model::users), number({1, 1'000'000}),
                "number of users, who submit at equal rates")
      .optional("tier", &SyntheticFields::tier, base::located(base::name()),
                "tier on which the jobs run and to whose cores 'load' refers; default: all tiers")
      .optional("mix", &SyntheticFields::shapes, mix_codec(),
                "kinds of job of different sizes, in place of 'cores'")
      .check([](const base::Cursor& at, SyntheticFields& fields) {
        if (!fields.shapes.empty() && fields.cores != 1) {
          at.error("'cores' has no effect beside 'mix'", "set 'cores' in each entry of 'mix'");
        }
        if (fields.min_run_time > fields.max_run_time) {
          at.error("min_run_time is longer than max_run_time");
        }
        check_kind(at, fields);
      });
  return table;
}

}  // namespace

base::Codec<SyntheticSource> synthetic_codec() {
  base::Codec<SyntheticSource> codec;
  codec.shape = synthetic_table().shape();
  codec.decode = [table = synthetic_table()](const base::Cursor& at, SyntheticSource& out) {
    SyntheticFields fields;
    table.decode(at, fields);
    const core::WorkloadModel& model = fields;
    out = {model, fields.tier, fields.shapes};
  };
  codec.write = [table = synthetic_table()](const SyntheticSource& source) {
    SyntheticFields fields;
    static_cast<core::WorkloadModel&>(fields) = source.model;
    fields.tier = source.tier;
    fields.shapes = source.mix;
    return table.write(fields);
  };
  return codec;
}

}  // namespace nexa::formats
