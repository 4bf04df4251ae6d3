#include "formats/config/attacker_fields.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {

base::Codec<core::Strategy> attacker_codec() {
  using core::Strategy;
  const auto declared = [] { return factor_permille({10, 100'000}); };
  base::Table<Strategy> table("a mapping that describes an attacker's strategy");
  table
      .optional("share", &Strategy::share_ppm, part_ppm({1, 1'000'000}),
                "fraction of each group of untrusted nodes that the attacker controls")
      .optional("lie_rate", &Strategy::lie_ppm, part_ppm(),
                "fraction of its first replicas that it answers wrongly, without computing")
      .optional("lies_when_checked", &Strategy::lies_when_checked, base::boolean(),
                "whether a node also lies while it is a newcomer, a suspect or on probation")
      .optional("honest_results", &Strategy::honest_results, number({0, largest_count}),
                "number of valid results of each identity before it lies or delays")
      .optional("when_outvoted", &Strategy::when_outvoted,
                base::choice<core::WhenOutvoted>({"goes_on", "stops", "rejoins"}),
                "whether an outvoted node goes on lying, stops, or rejoins under a new identity")
      .optional("rejoin_after", &Strategy::rejoin_after, number({0, largest_count}),
                "number of valid results after which a node rejoins in any case; 0: never")
      .optional("keeps_owner", &Strategy::keeps_owner, base::boolean(),
                "whether a node rejoins under the same owner; otherwise it gets a new account")
      .optional("delay", &Strategy::delay_permille, factor_permille({1000, 1'000'000}),
                "factor by which it stretches a replica, at most to the time limit")
      .optional("delayed", &Strategy::delayed_ppm, part_ppm(),
                "fraction of its replicas that it stretches")
      .optional("delays_checks", &Strategy::delays_checks, base::boolean(),
                "whether it also stretches replicas that verify another")
      .optional("cores", &Strategy::cores_permille, declared(),
                "declared cores, as a multiple of the real ones; replicas wait for real cores")
      .optional("memory", &Strategy::memory_permille, factor_permille({10, 1000}),
                "declared memory, as a fraction of the real one")
      .optional("speed", &Strategy::speed_permille, declared(),
                "declared speed, as a multiple of what an honest node declares")
      .optional("price", &Strategy::price_permille, declared(),
                "declared price, as a multiple of what an honest node is paid")
      .optional("gang", &Strategy::gang, number({1, largest_count}),
                "number of nodes that collude: each confirms the lies of the others")
      .optional("on_call", &Strategy::on_call_ppm, part_ppm(),
                "fraction of a gang that is free only while one of its lies awaits a verdict")
      .optional("rare_class", &Strategy::claims_class, base::boolean(),
                "whether each gang claims a host class of its own, and changes the last bits of "
                "its results");
  return table.codec();
}

}  // namespace nexa::formats
