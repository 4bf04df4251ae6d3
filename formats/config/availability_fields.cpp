#include "formats/config/availability_fields.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_entries = 1000;

struct AvailabilityFields : core::NodeAvailabilityModel {
  base::Located<std::string> in_group;
  base::Located<std::string> trace;
  std::uint32_t system = 0;
};

void check_fields(const base::Cursor& at, const AvailabilityFields& fields) {
  const bool has_trace = !fields.trace.value.empty();
  if (has_trace == (fields.mean_up.count() > 0)) {
    at.error("an entry needs either 'mean_up' or 'trace'",
             "'mean_up' generates synthetic failures; 'trace' replays recorded ones");
  }
  if (!has_trace && fields.system != 0) at.error("'system' needs 'trace'");
}

base::Table<AvailabilityFields> availability_table() {
  using Model = core::NodeAvailabilityModel;
  // Below a tenth the distribution has no mean that a simulation would ever meet.
  const auto shape = [] { return factor_permille({100, 10'000}); };
  base::Table<AvailabilityFields> table("a mapping that describes node failures");
  table
      .optional("group", &AvailabilityFields::in_group, base::located(base::name()),
                "node group that the entry applies to; default: every group without its own entry")
      .optional("mean_up", inherited<AvailabilityFields>(&Model::mean_up), time_span(),
                "mean time from a repair to the next failure")
      .optional("mean_down", inherited<AvailabilityFields>(&Model::mean_down),
                time_span(core::seconds(1)), "mean time to repair")
      .optional("up_shape", inherited<AvailabilityFields>(&Model::up_shape_permille), shape(),
                "Weibull shape parameter of the uptimes; 1: exponential")
      .optional("down_shape", inherited<AvailabilityFields>(&Model::down_shape_permille), shape(),
                "Weibull shape parameter of the downtimes; 1: exponential")
      .optional("trace", &AvailabilityFields::trace, base::located(base::text("a file name")),
                "outage list or LANL failure data to use instead of synthetic failures, relative "
                "to this file")
      .optional("system", &AvailabilityFields::system, number({0, 1'000'000}),
                "system to read from the trace; default: the first")
      .check(check_fields);
  return table;
}

}  // namespace

base::Codec<std::vector<AvailabilitySource>> availability_codec() {
  base::Codec<AvailabilitySource> entry;
  entry.shape = availability_table().shape();
  entry.decode = [table = availability_table()](const base::Cursor& at, AvailabilitySource& out) {
    AvailabilityFields fields;
    table.decode(at, fields);
    fields.group = fields.in_group.value;
    const core::NodeAvailabilityModel& model = fields;
    out = {model, fields.in_group, fields.trace, fields.system};
  };
  entry.write = [table = availability_table()](const AvailabilitySource& source) {
    AvailabilityFields fields;
    static_cast<core::NodeAvailabilityModel&>(fields) = source.model;
    fields.in_group = source.group;
    fields.trace = source.trace;
    fields.system = source.system;
    return table.write(fields);
  };
  return base::list_of(entry, "a list of failure models", {0, most_entries});
}

}  // namespace nexa::formats
