#include "formats/config/agent_fields.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {

base::Codec<AgentSettings> agents_codec() {
  using A = AgentSettings;
  base::Table<A> table("a mapping of rules for agents");
  table.optional("max_nodes", &A::max_nodes, number({0, 100'000}), "maximum number of agents")
      .optional("max_per_owner", &A::max_per_owner, number({1, 100'000}),
                "maximum number of agents of one owner")
      .optional("open_enrolment", &A::open_enrolment, number({0, 100'000}),
                "number of agents per day that may join without a token; requires a trusted tier")
      .optional("min_stake", &A::min_stake, credit_amount(),
                "credits that the owner must stake on each agent")
      .optional("heartbeat", &A::heartbeat,
                base::duration({core::Duration{100'000}, core::seconds(30)}),
                "interval of heartbeats; an agent that misses three gets no new replicas")
      .optional("lost_after", &A::lost_after, time_span(core::seconds(1)),
                "time without a heartbeat after which an agent's replicas are given to others")
      .optional("transfer_time", &A::transfer_time, time_span(),
                "time beyond its time limit that an offsite replica has for downloads and uploads")
      .optional("check_time", &A::check_time, base::duration({core::seconds(1), core::seconds(60)}),
                "time in which an agent must finish the timed test of its tier")
      .optional("check_rates", &A::check_rates,
                by_tier(factor_permille({1, 10'000'000}),
                        "a mapping of tiers to millions of hashes per second"),
                "size of that job, in millions of SHA-256 hashes per second of check_time; "
                "default: 4, and 100 for hpc");
  return table.codec();
}

}  // namespace nexa::formats
