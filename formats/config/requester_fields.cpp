#include "formats/config/requester_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "base/text/values.hpp"
#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

using Group = core::RequesterGroup;
constexpr std::size_t most_requester_groups = 1000;

base::Table<Group> requester_table() {
  base::Table<Group> table("a mapping that describes a group of users");
  table.required("name", &Group::name, base::name(), "name of the group in the metrics")
      .optional("share", &Group::share_ppm, part_ppm({1, 1'000'000}),
                "fraction of the users not in an earlier group, selected at random")
      .optional("budget", &Group::budget,
                base::credits({core::Credits{}, core::Credits::whole(1'000'000'000)}),
                "initial credits of each user; default: no limit")
      .optional("bounty", &Group::bounty,
                base::credits({core::Credits{}, core::Credits::whole(1'000'000'000)}),
                "credits that each job offers for the canonical result, in addition to its price")
      .optional("poison", &Group::poison_ppm, part_ppm(),
                "fraction of jobs that crash on every node")
      .optional("cancels", &Group::cancel_ppm, part_ppm(),
                "fraction of jobs that are cancelled while they run")
      .optional("cancels_at", &Group::cancel_at_permille, factor_permille({0, 1000}),
                "fraction of its run time after which such a job is cancelled")
      .optional("withholds", &Group::withholds, base::boolean(),
                "whether the users never trigger a payment; has no effect, because payments do not "
                "wait for users")
      .optional("disputes", &Group::dispute_ppm, part_ppm(),
                "fraction of correct results that are disputed")
      .optional("notices", &Group::notice_ppm, part_ppm(),
                "fraction of wrong results that are noticed and disputed")
      .optional("slanders", &Group::slander_ppm, part_ppm(),
                "fraction of jobs that are followed by a fake rating of a node")
      .optional("burst", &Group::burst, number({1, 1'000'000}),
                "number of jobs that a user submits at the same time")
      .optional("users", &Group::users, number({0, 1'000'000}),
                "exact number of users, taken in order from those not in an earlier group; 0: use "
                "'share'")
      .optional("nondeterministic", &Group::nondeterministic_ppm, part_ppm(),
                "fraction of replicas whose result is correct but matches no other")
      .optional("changes_every", &Group::changes_every, time_span(),
                "interval at which the correct result changes with the time of day; 0s: never")
      .optional("crashes", &Group::crash_ppm, part_ppm(),
                "fraction of replicas that crash at random")
      .optional("frames", &Group::frames, number({0, 1'000'000'000}),
                "ID of the one node on which the jobs return a different result");
  return table;
}

/// Nobody can promise what they never have.
void check_bounty(const base::Cursor& at, const Group& group) {
  if (!group.budget || group.bounty <= *group.budget) return;
  const std::string_view keys[] = {"bounty"};
  at.diagnostics().add(at.place_of_first(keys),
                       fmt::format("the bounty of {} exceeds the users' budget of {}",
                                   base::to_text(group.bounty), base::to_text(*group.budget)),
                       "raise the budget, or lower the bounty");
}

}  // namespace

base::Codec<std::vector<Group>> requesters_codec() {
  auto codec =
      base::list_of(requester_table().codec(), "a list of user groups", {0, most_requester_groups});
  codec.decode = [decode = codec.decode](const base::Cursor& at, std::vector<Group>& out) {
    decode(at, out);
    for (std::size_t i = 0; i < out.size(); ++i) {
      const auto same = [&](const Group& other) { return other.name == out[i].name; };
      check_bounty(at.item(i), out[i]);
      if (out[i].name.empty()) continue;
      if (std::find_if(out.begin(), out.begin() + static_cast<std::ptrdiff_t>(i), same) !=
          out.begin() + static_cast<std::ptrdiff_t>(i)) {
        at.item(i).error(fmt::format("the name {} is used twice", base::in_quotes(out[i].name)),
                         "give each group a unique name");
      }
    }
  };
  return codec;
}

}  // namespace nexa::formats
