#include "daemon/api/health.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "base/text/rfc3339.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/calls_restore.hpp"
#include "daemon/backend/slurm_billing.hpp"

namespace nexa::daemon {
namespace {

using Condition = protocol::HealthCondition;
using ConditionState = Condition::State;

std::string whole_date_text(core::Time date) {
  return base::utc_text(
      core::Time{std::chrono::floor<std::chrono::seconds>(date.time_since_epoch())});
}

Condition stock_condition(const Call& call, Shortage kind) {
  const bool is_bytes = kind == Shortage::bytes;
  Condition condition{.name = is_bytes ? "disk" : "inodes", .found = "not measured"};
  const std::optional<DiskSpace>& disk = call.events.watch().disk();
  if (!disk) return condition;
  const DiskSpace::Stock& stock = is_bytes ? disk->bytes : disk->inodes;
  const auto amount = [&](std::uint64_t count) {
    return is_bytes ? fmt::format("{} MiB", count >> 20U) : base::counted(count, "inode");
  };
  condition.found = stock.total == 0 ? "no limit" : amount(stock.free) + " free";
  const std::size_t waiting = is_bytes ? call.backends.agents().results_without_room() : 0;
  if (call.events.cluster().outages().shortage == kind) {
    condition.state = ConditionState::problem;
    condition.found = fmt::format("{} ({}); no replica starts, and deadlines wait",
                                  shortage_text(kind), condition.found);
  } else if (waiting != 0) {
    condition.state = ConditionState::problem;
    condition.found += "; the disk was too full for " + base::counted(waiting, "result");
  } else if (stock.total != 0 && stock.free < 2 * stock.reserve) {
    condition.state = ConditionState::warning;
    condition.found += "; nexad pauses below " + amount(stock.reserve);
  } else {
    return condition;
  }
  condition.help =
      "free space in the state directory's file system, run 'nexa job purge', or set 'retention'";
  return condition;
}

Condition storage_condition(const Call& call) {
  const DamageLog& log = call.events.damage();
  Condition condition{.name = "storage",
                      .found = "no damage so far; the first scrub has not ended"};
  if (log.scrubbed) {
    condition.found = "no damage in the scrub that ended at " +
                      whole_date_text(call.events.cluster().calendar().date_of(*log.scrubbed));
  }
  if (!log.found.empty()) {
    std::size_t count = 0;
    for (const auto& [part, damage] : log.found) count += damage.size();
    const core::Error& first = log.found.begin()->second.front();
    condition.state = ConditionState::problem;
    condition.found = "damage in " + base::counted(count, "place");
    // They name other users' jobs and files.
    if (call.caller.is_admin)
      condition.found += ", first " + first.where.file + ": " + first.message;
    condition.help = (call.caller.is_admin ? first.hint + "; " : "") + "'nexad --check' lists all";
  } else if (call.events.is_upgrading()) {
    condition.state = ConditionState::problem;
    condition.found = "the upgrade has not removed the variables of earlier jobs from the state";
    condition.help = "correct the error in nexad's log, and restart nexad";
  } else if (log.repairs > 0) {
    condition.state = ConditionState::warning;
    condition.found = "damage in " + base::counted(log.repairs, "place") +
                      " was repaired or deleted since nexad started";
    condition.help = "test the disk and the memory of nexad's host; its log names the files";
  }
  return condition;
}

Condition clock_condition(const EventSink& events) {
  const Calendar& calendar = events.cluster().calendar();
  const std::string date = whole_date_text(events.date());
  if (!calendar.is_doubted()) return {.name = "clock", .found = date};
  return {.name = "clock",
          .state = ConditionState::warning,
          .found =
              fmt::format("{}, at {}; retention and billing wait", clock_jump_text(calendar), date),
          .help = "correct the clock; if it is right, run 'nexa cluster clock --confirm'"};
}

Condition certificate_condition(const Call& call) {
  constexpr core::Duration notice = core::seconds(std::int64_t{14} * 86'400);
  const auto& certificates = call.api.certificates;
  const auto first = std::ranges::min_element(
      certificates, {}, [](const auto& certificate) { return certificate.second; });
  if (first == certificates.end()) return {.name = "certificate", .found = "no TLS"};
  const core::Duration left = first->second - call.events.date();
  const bool has_expired = left <= core::Duration{};
  Condition condition{.name = "certificate",
                      .found = fmt::format("the certificate for {} {} at {}", first->first,
                                           has_expired ? "has expired" : "expires",
                                           whole_date_text(first->second))};
  if (left > notice) return condition;
  condition.state = has_expired ? ConditionState::problem : ConditionState::warning;
  condition.help = "renew it and restart nexad; keep its key, which tokens and agents may pin";
  return condition;
}

Condition loop_condition(const EventSink& events) {
  constexpr core::Duration remembered = core::seconds(3600);
  const auto& stall = events.watch().last_stall();
  if (!stall || events.now() - stall->end > remembered)
    return {.name = "event_loop", .found = "no stall in the last hour"};
  return {.name = "event_loop",
          .state = ConditionState::warning,
          .found = fmt::format("nexad did not run for up to {} s, until {}",
                               stall->length / core::seconds(1),
                               whole_date_text(events.cluster().calendar().date_of(stall->end))),
          .help = "look for a slow disk, swapping or a suspended machine"};
}

Condition billing_condition(const Call& call) {
  const SlurmBilling* const billing = call.api.billing;
  if (billing == nullptr || billing->settings() == nullptr)
    return {.name = "billing", .found = "off"};
  const core::Time until = billing->read_until();
  Condition condition{.name = "billing",
                      .found = until == core::Time{}
                                   ? "not begun"
                                   : "Slurm's jobs are booked up to " + whole_date_text(until)};
  const core::Duration patience = core::seconds(3600) + 3 * billing->settings()->interval;
  if (call.events.cluster().calendar().is_doubted()) {
    condition.help = "it goes on once the clock is corrected or confirmed";
  } else if (!billing->poll_error().empty()) {
    // Slurm's messages may name its hosts and files.
    condition.found += "; " + (call.caller.is_admin ? billing->poll_error() : "sacct fails");
    condition.help = "check that sacct works for nexad's user";
  } else if (call.events.date() - until > patience) {
    condition.help = "it catches up by a day per poll; if it does not, check that sacct responds";
  }
  if (!condition.help.empty()) condition.state = ConditionState::warning;
  return condition;
}

Condition identity_condition(const Call& call) {
  constexpr std::size_t most_named = 5;
  const std::vector<core::NodeId> shared = call.backends.agents().shared_identities();
  if (shared.empty()) return {.name = "identities", .found = "no agent's key is used twice"};
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < std::min(shared.size(), most_named); ++i)
    names.push_back(call.events.cluster().nodes()[shared[i].value].node.name);
  if (shared.size() > most_named) names.emplace_back("others");
  return {.name = "identities",
          .state = ConditionState::warning,
          .found = fmt::format("two running agents share the key of {}", fmt::join(names, ", ")),
          .help = "stop the copy, and let it join under a name of its own"};
}

Condition formula_condition(const Cluster& cluster) {
  const std::vector<coordinator::FormulaWarning> warnings = cluster.formula_warnings();
  if (warnings.empty()) return {.name = "formulas", .found = "no value was out of range"};
  return {.name = "formulas",
          .state = ConditionState::warning,
          .found = warnings.front().text,
          .help = "correct the formula, and reload the cluster file"};
}

}  // namespace

std::vector<Condition> health_of(const Call& call) {
  return {stock_condition(call, Shortage::bytes),
          stock_condition(call, Shortage::inodes),
          storage_condition(call),
          clock_condition(call.events),
          certificate_condition(call),
          loop_condition(call.events),
          billing_condition(call),
          identity_condition(call),
          restore_condition(call.events),
          formula_condition(call.events.cluster())};
}

nlohmann::ordered_json health_json(const Call& call) {
  std::vector<Condition> conditions = health_of(call);
  nlohmann::ordered_json json = nlohmann::ordered_json::object();
  base::JsonRecord record(json);
  protocol::health_fields(record, conditions);
  return json;
}

void call_health_list(Call&& call) {
  answer_with(call, health_json(call));
}

void call_clock_confirm(Call&& call) {
  const auto no_downtime = demand_admin(call) ? flag_of(call, "no_downtime") : std::nullopt;
  if (!no_downtime) return;
  if (call.events.cluster().calendar().is_doubted()) {
    // The correction may read the event log.
    if (const auto done = call.events.commit_ledger(); !done) return refuse(call, done.error());
    ClockSet fact = call.events.clock().confirm(ClockSource::administrator, !*no_downtime);
    fact.by = call.caller.user;
    if (!tell(call, fact)) return;
  }
  answer_with(call, health_json(call));
}

}  // namespace nexa::daemon
