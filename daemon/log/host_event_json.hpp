#pragma once

#include "base/text/json_record.hpp"
#include "daemon/state/answered_calls.hpp"
#include "daemon/state/calendar.hpp"
#include "daemon/state/outages.hpp"

// The events about nexad itself, as the event log has them.

namespace nexa::daemon {

inline void time_field(base::JsonRecord& json, std::string_view name, core::Time& time) {
  core::Duration since_epoch = time.time_since_epoch();
  json.field(name, since_epoch);
  if (json.is_reading()) time = core::Time{since_epoch};
}

inline void fields(base::JsonRecord& json, ClockSet& fact) {
  constexpr core::Duration least{-(std::int64_t{1} << 60)};
  time_field(json, "since_us", fact.since);
  json.field("offset_us", fact.offset, least);
  json.choice("source", fact.source, clock_source_names);
  if (json.has("missed_us", fact.missed != core::Duration{}))
    json.field("missed_us", fact.missed, least);
  if (json.has("billing_from_us", fact.billing_from != core::Time{}))
    time_field(json, "billing_from_us", fact.billing_from);
  if (json.has("by", !fact.by.empty())) json.field("by", fact.by);
}

inline void fields(base::JsonRecord& json, StorageChanged& fact) {
  json.choice("shortage", fact.shortage, shortage_names);
}

inline void fields(base::JsonRecord& json, Stalled& fact) {
  json.field("length_us", fact.length);
}

inline void fields(base::JsonRecord& json, CallBegun& fact) {
  json.field("user", fact.user);
  json.field("key", fact.key);
  json.field("request", fact.request);
}

inline void fields(base::JsonRecord& json, CallAnswered& fact) {
  json.field("user", fact.user);
  json.field("key", fact.key);
  json.field("answer", fact.answer);
}

}  // namespace nexa::daemon
