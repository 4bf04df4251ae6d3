#include "formats/config/screening_fields.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {

namespace {

template <class Settings>
base::Table<Settings> screening_table() {
  using core::ScreeningPolicy;
  base::Table<Settings> table("a mapping that describes how nodes are screened");
  table
      .optional("share", inherited<Settings>(&ScreeningPolicy::share_ppm), part_ppm({0, 500'000}),
                "fraction of each node's time that screening takes; 0: no periodic screening")
      .optional("period", inherited<Settings>(&ScreeningPolicy::period),
                base::duration({core::seconds(1), core::seconds(std::int64_t{365} * 86'400)}),
                "time between two screenings of a node")
      .optional("demote", inherited<Settings>(&ScreeningPolicy::demote), base::boolean(),
                "whether a node that is slow or has lost hardware gets a lower effective tier; "
                "false: it is only reported");
  return table;
}

}  // namespace

base::Codec<std::string> hook_codec() {
  const std::string expected = "the absolute path of a program";
  base::Codec<std::string> codec = base::text(expected);
  codec.decode = [decode = codec.decode, expected](const base::Cursor& at, std::string& out) {
    decode(at, out);
    if (!out.empty() && !out.starts_with('/')) at.mismatch(expected);
  };
  return codec;
}

base::Codec<ScreeningSettings> screening_codec() {
  constexpr std::size_t most_partitions = 1000;
  auto table = screening_table<ScreeningSettings>();
  table
      .optional("partitions", &ScreeningSettings::partitions,
                base::list_of(base::name(), "a list of partitions", {0, most_partitions}),
                "Slurm partitions whose nodes are screened periodically; default: all")
      .optional("drain", &ScreeningSettings::drain, base::boolean(),
                "whether a node with a confirmed fault is drained in Slurm")
      .optional("notify", &ScreeningSettings::notify, hook_codec(),
                "program to run when a Slurm node is found faulty or passes again, with the "
                "arguments NODE, EVENT and REASON");
  return table.codec();
}

base::Codec<core::ScreeningPolicy> screening_policy_codec() {
  return screening_table<core::ScreeningPolicy>().codec();
}

}  // namespace nexa::formats
