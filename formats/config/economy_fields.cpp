#include "formats/config/economy_fields.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
base::Codec<core::Economy> economy_codec() {
  using core::Economy;
  base::Table<Economy> table("a mapping that describes the economics of providers");
  table
      .optional("review_every", &Economy::review_every, time_span(core::seconds(1)),
                "interval at which each provider reviews its profit")
      .optional("cost", &Economy::cost_per_core_hour, credit_amount(),
                "provider's cost per core hour of computing")
      .optional("cost_spread", &Economy::cost_spread_ppm, part_ppm(),
                "fraction by which a provider's own 'cost' may be lower or higher; drawn uniformly")
      .optional("idle_cost", &Economy::idle_cost_per_core_hour, credit_amount(),
                "provider's fixed cost per core hour, whether busy or idle")
      .optional("stake", &Economy::stake, credit_amount(),
                "credits that each node locks at registration and loses on a confirmed fault")
      .optional("registration_fee", &Economy::registration_fee, credit_amount(),
                "non-refundable fee for each identity")
      .optional("patience", &Economy::patience, number({1, 1'000'000}),
                "number of consecutive reviews with a loss after which a node leaves")
      .optional("horizon", &Economy::horizon, number({1, 1'000'000}),
                "number of reviews within which the registration fee must pay off")
      .optional("probation_jobs", &Economy::probation_jobs, number({0, 1'000'000}),
                "number of jobs for which a new identity's rewards are withheld")
      .optional("present", &Economy::present_ppm, part_ppm(),
                "fraction of nodes present at the start; the others join when it is profitable");
  return table.codec();
}

}  // namespace nexa::formats
