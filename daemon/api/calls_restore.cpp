#include "daemon/api/calls_restore.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/words.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/health.hpp"

namespace nexa::daemon {

protocol::HealthCondition restore_condition(const EventSink& events) {
  using State = protocol::HealthCondition::State;
  const auto tokens = std::ranges::count_if(events.cluster().tokens(), [&](const auto& one) {
    return one.second.is_suspended && !one.second.revoked && one.second.expires > events.now();
  });
  const auto agents = std::ranges::count_if(events.cluster().nodes(), [](const NodeRecord& node) {
    return node.agent && node.agent->is_suspended && !node.removed;
  });
  if (tokens + agents != 0) {
    return {.name = "restore",
            .state = State::problem,
            .found = fmt::format("{} and {} are suspended since a restore",
                                 base::counted(static_cast<std::size_t>(tokens), "token"),
                                 base::counted(static_cast<std::size_t>(agents), "agent")),
            .help =
                "revoke again those that were revoked after the backup, and then run 'nexa "
                "cluster restore --confirm'"};
  }
  if (events.mark_problem().empty()) return {.name = "restore", .found = "nothing is suspended"};
  return {.name = "restore",
          .state = State::warning,
          .found = "a rollback would go unnoticed: " + events.mark_problem(),
          .help =
              "create 'nexad-marks' beside the state directory for nexad's user, and restart "
              "nexad"};
}

void call_restore_confirm(Call&& call) {
  if (demand_admin(call) && tell(call, RestoreConfirmed{call.caller.user}))
    answer_with(call, health_json(call));
}

}  // namespace nexa::daemon
