#include "cli/sim/replay_explain.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string_view>

#include "base/text/plain_text.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"

namespace nexa::cli {

namespace {

using Json = nlohmann::ordered_json;
using Kind = experiment::JobMoment::Kind;
using scheduler::ExplainedState;
using scheduler::Explanation;

std::string request_text(const core::Job& job) {
  const core::Request& request = job.request;
  std::string text =
      base::counted(request.slots, "slot") + " of " + base::counted(request.per_slot.cores, "core");
  if (request.per_slot.gpus > 0) text += ", " + base::counted(request.per_slot.gpus, "GPU");
  if (request.per_slot.memory_kib > 0)
    text += ", " + base::memory_text(request.per_slot.memory_kib);
  if (request.sharing == core::Sharing::whole_nodes) text += " on exclusive nodes";
  return text + ", time limit " + base::to_text(job.time_limit);
}

/// What could end the wait: "a running job ends, or nodes come or change".
std::string wakes_text(scheduler::Wakes wakes) {
  std::string text;
  for (const scheduler::WakesInfo& kind : scheduler::wakes_kinds) {
    if (!(wakes & kind.kind)) continue;
    if (!text.empty()) text += ", or ";
    text += kind.sentence;
  }
  return text;
}

std::string reason_text(scheduler::RejectCode code) {
  const scheduler::RejectInfo& reason = info(code);
  return fmt::format("{} ({}, {})", reason.sentence, reason.name,
                     reason.never ? "never" : "not now");
}

std::string happened(const experiment::JobMoment& moment) {
  switch (moment.kind) {
    case Kind::submitted:
      return "submitted";
    case Kind::changed:
      return "modified by a user: " + request_text(moment.job);
    case Kind::waits:
      return "waits: " + reason_text(moment.reason);
    case Kind::started:
      return fmt::format("starts on nodes {} by {}, replica {}, until {} at the latest",
                         moment.detail, scheduler::to_text(moment.selected_by),
                         moment.replica.value, base::time_text(moment.until));
    case Kind::cancelled:
      return "cancelled by a user";
    case Kind::kill:
      return "termination requested: " + moment.detail;
    case Kind::ended:
      return "ends: " + moment.detail;
    case Kind::refused:
      return "start refused by the host";
    case Kind::suspended:
      return "suspended by preemption";
    case Kind::resumed:
      return "resumes";
    case Kind::rejected:
      return "rejected: " + reason_text(moment.reason);
  }
  return "?";
}

constexpr std::string_view indent = "      ";

std::string place_text(const Explanation& why) {
  std::string text;
  if (why.priority) text += fmt::format("{}priority {}\n", indent, *why.priority);
  if (!why.limit.empty()) text += fmt::format("{}limit {}\n", indent, base::plain_line(why.limit));
  if (why.blocked_by) {
    text += fmt::format("{}first in the queue is job {}", indent, why.blocked_by->value);
    if (why.blocked_until) {
      text += ", which starts at " + base::time_text(*why.blocked_until) + " at the latest";
    }
    text += '\n';
  }
  if (why.start_estimate) {
    text +=
        fmt::format("{}starts at {} at the latest\n", indent, base::time_text(*why.start_estimate));
  }
  return text;
}

std::string need_text(const Explanation& why) {
  return fmt::format("{}needs {}; {} available now on {}\n", indent,
                     base::counted(why.slots_needed, "slot"), why.slots_available,
                     base::counted(why.nodes_suitable, "suitable node"));
}

std::string hint_text(scheduler::RejectCode code) {
  const std::string_view hint = info(code).hint;
  return hint.empty() ? std::string() : fmt::format("{}hint: {}\n", indent, hint);
}

std::string cure_text(const Explanation& why) {
  return fmt::format("{}may change when {}\n", indent, wakes_text(info(why.decisive).wakes)) +
         hint_text(why.decisive);
}

std::string wait_text(const experiment::JobMoment& wait) {
  const Explanation& why = *wait.explanation;
  std::string text = fmt::format("{}position {} of {}", indent, why.position, why.queue_length);
  if (wait.steps > 1) {
    text += fmt::format("; unchanged for {} until {}, then at position {}",
                        base::counted(wait.steps, "step"), base::time_text(wait.last_time),
                        wait.last_position);
  }
  return text + '\n' + need_text(why) + place_text(why) + cure_text(why);
}

std::string life_text(const experiment::JobHistory& history) {
  std::string text;
  for (const experiment::JobMoment& moment : history.moments) {
    text += "  " + base::time_text(moment.time) + "  " + happened(moment) + '\n';
    if (moment.kind == Kind::waits) text += wait_text(moment);
    if (moment.kind == Kind::rejected) text += hint_text(moment.reason);
  }
  return text;
}

std::string state_text(const experiment::JobHistory& history) {
  if (!history.now || history.now->state != ExplainedState::waiting) {
    const experiment::JobMoment& last = history.moments.back();
    return "  " + base::time_text(last.time) + "  " + happened(last) + '\n';
  }
  const Explanation& why = *history.now;
  std::string text =
      fmt::format("  waits: {}\n{}position {} of {}, since {}\n", reason_text(why.decisive), indent,
                  why.position, why.queue_length, base::time_text(why.since));
  text += need_text(why);
  for (const scheduler::NodeReason& reason : why.nodes) {
    text += fmt::format("{}{}: {}\n", indent, base::counted(reason.nodes, "node"),
                        info(reason.code).sentence);
  }
  text += place_text(why) + cure_text(why);
  for (const core::Job& job : history.would_start_as) {
    text += fmt::format("{}would start now if it were changed to ", indent);
    text += job.request != history.job.request
                ? base::counted(job.request.slots, "slot") + '\n'
                : "a time limit of " + base::to_text(job.time_limit) + '\n';
  }
  return text;
}

Json micros(core::Time time) {
  return time.time_since_epoch().count();
}

Json micros(const std::optional<core::Time>& time) {
  return time ? micros(*time) : Json();
}

Json to_json(const Explanation& why) {
  if (why.state == ExplainedState::running) return {{"state", "running"}};
  const scheduler::RejectInfo& reason = info(why.decisive);
  Json json{{"state", "waiting"},
            {"reason", reason.name},
            {"sentence", reason.sentence},
            {"never", reason.never},
            {"wakes", Json::array()},
            {"since_us", micros(why.since)},
            {"position", why.position},
            {"priority", why.priority ? Json(*why.priority) : Json()},
            {"limit", why.limit.empty() ? Json() : Json(why.limit)},
            {"queue_length", why.queue_length},
            {"slots_needed", why.slots_needed},
            {"slots_available", why.slots_available},
            {"nodes_suitable", why.nodes_suitable},
            {"nodes", Json::object()},
            {"blocked_by", why.blocked_by ? Json(why.blocked_by->value) : Json()},
            {"blocked_until_us", micros(why.blocked_until)},
            {"start_estimate_us", micros(why.start_estimate)}};
  for (const scheduler::WakesInfo& kind : scheduler::wakes_kinds) {
    if (reason.wakes & kind.kind) json["wakes"].push_back(kind.name);
  }
  for (const scheduler::NodeReason& node : why.nodes) {
    json["nodes"][std::string(info(node.code).name)] = node.nodes;
  }
  return json;
}

const char* name_of(Kind kind) {
  switch (kind) {
    case Kind::submitted:
      return "submitted";
    case Kind::changed:
      return "changed";
    case Kind::waits:
      return "waits";
    case Kind::started:
      return "started";
    case Kind::cancelled:
      return "cancelled";
    case Kind::kill:
      return "kill";
    case Kind::ended:
      return "ended";
    case Kind::refused:
      return "refused";
    case Kind::suspended:
      return "suspended";
    case Kind::resumed:
      return "resumed";
    case Kind::rejected:
      return "rejected";
  }
  return "?";
}

Json to_json(const experiment::JobMoment& moment) {
  Json json{{"time_us", micros(moment.time)}, {"what", name_of(moment.kind)}};
  switch (moment.kind) {
    case Kind::changed:
      json["slots"] = moment.job.request.slots;
      json["time_limit_us"] = moment.job.time_limit.count();
      break;
    case Kind::started:
      json["replica"] = moment.replica.value;
      json["nodes"] = moment.detail;
      json["selected_by"] = scheduler::to_text(moment.selected_by);
      json["until_us"] = micros(moment.until);
      break;
    case Kind::kill:
      json["why"] = moment.detail;
      break;
    case Kind::ended:
      json["how"] = moment.detail;
      break;
    case Kind::rejected:
      json["reason"] = info(moment.reason).name;
      json["sentence"] = info(moment.reason).sentence;
      break;
    case Kind::waits:
      json["last_time_us"] = micros(moment.last_time);
      json["steps"] = moment.steps;
      json["last_position"] = moment.last_position;
      json["explanation"] = to_json(*moment.explanation);
      break;
    default:
      break;
  }
  return json;
}

}  // namespace

std::string history_text(const experiment::JobHistory& history, bool at) {
  std::string text = fmt::format("job {}: {}\n", history.job.id.value, request_text(history.job));
  if (at) text += fmt::format("  at {}:\n", base::time_text(history.until));
  return text + (at ? state_text(history) : life_text(history));
}

std::string history_json(const experiment::JobHistory& history, bool at) {
  Json document{
      {"schema", "nexa.job_history/1"},          {"job", history.job.id.value},
      {"submit_us", micros(history.job.submit)}, {"time_limit_us", history.job.time_limit.count()},
      {"slots", history.job.request.slots},      {"policy", history.replayed.header.policy},
      {"until_us", micros(history.until)},       {"moments", Json::array()}};
  for (const experiment::JobMoment& moment : history.moments)
    document["moments"].push_back(to_json(moment));
  document["would_start_with"] = Json::array();
  for (const core::Job& changed : history.would_start_as) {
    document["would_start_with"].push_back(
        {{"slots", changed.request.slots}, {"time_limit_us", changed.time_limit.count()}});
  }
  document["now"] = at && history.now ? to_json(*history.now) : Json();
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace nexa::cli
