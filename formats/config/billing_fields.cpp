#include "formats/config/billing_fields.hpp"

#include "base/yaml/table.hpp"
#include "core/request.hpp"
#include "formats/config/screening_fields.hpp"
#include "formats/fields/field_helpers.hpp"
#include "tier/catalog.hpp"

namespace nexa::formats {

base::Codec<BillingSettings> billing_codec() {
  const auto hourly = base::credits({core::Credits{}, core::Credits::whole(1'000'000)});
  base::Table<BillingRate> rate("a mapping with a tier and its rates");
  rate.required("tier", &BillingRate::tier, base::located(base::name()), "tier of the nodes")
      .required("cpu", &BillingRate::cpu, hourly, "credits per hour of an allocated CPU")
      .optional("gpu", &BillingRate::gpu, hourly, "credits per hour of an allocated GPU")
      .optional("memory", &BillingRate::memory, hourly, "credits per hour of an allocated GiB");
  base::Table<BillingSettings> table("a mapping that describes how Slurm jobs are billed");
  table
      .required("rates", &BillingSettings::rates,
                base::located(base::list_of(rate.codec(), "a list of rates", {1, core::max_tiers})),
                "rates of each tier that has nodes")
      .optional("when_empty", &BillingSettings::when_empty,
                base::choice<WhenEmpty>({"warn", "hold", "qos"}),
                "what happens to an account without credits: a warning, its jobs wait, or its "
                "pending jobs move to 'qos'")
      .optional("qos", &BillingSettings::qos, base::name(),
                "low-priority QOS for 'when_empty: qos'")
      .optional("notify", &BillingSettings::notify, hook_codec(),
                "program to run when an account runs out of credits or has some again, with the "
                "arguments ACCOUNT and EVENT")
      .optional("interval", &BillingSettings::interval,
                base::duration({core::seconds(1), core::seconds(86'400)}),
                "time between two queries of Slurm's accounting")
      .check([](const base::Cursor& at, BillingSettings& billing) {
        if ((billing.when_empty == WhenEmpty::qos) != billing.qos.empty()) return;
        const std::string_view keys[] = {"qos", "when_empty"};
        at.diagnostics().add(at.place_of_first(keys),
                             "'qos' and 'when_empty: qos' require each other",
                             "set both, or neither");
      });
  return table.codec();
}

void check_billing(const BillingSettings& billing, const tier::Catalog& catalog,
                   std::set<std::string> tiers, base::Diagnostics& diagnostics) {
  std::set<std::string> seen;
  for (const BillingRate& rate : billing.rates.value) {
    tiers.erase(rate.tier.value);
    if (const auto known = tier::find_tier(catalog, rate.tier.value); !known) {
      diagnostics.add(rate.tier.place, known.error().message, known.error().hint);
    } else if (!seen.insert(rate.tier.value).second) {
      diagnostics.add(rate.tier.place,
                      "the tier " + base::in_quotes(rate.tier.value) + " already has rates",
                      "keep one entry for each tier");
    }
  }
  for (const std::string& tier : tiers) {
    diagnostics.add(billing.rates.place,
                    "the tier " + base::in_quotes(tier) + " has nodes, but no rates",
                    "add {tier: " + tier + ", cpu: 1}");
  }
}

}  // namespace nexa::formats
