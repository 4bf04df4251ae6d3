// What `nexa backup` calls. The client copies the files, since nexad may not write elsewhere.

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "base/os/read_file.hpp"
#include "base/text/json_record.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/restore.hpp"
#include "daemon/store/state_identity.hpp"
#include "daemon/store/stored_parts.hpp"
#include "journal/ledger_trim.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// The files that can change while a backup runs, with their present content.
core::Result<Json> small_files_of(const StateFolder& state) {
  Json texts{{"identity", identity_of_backup}};
  std::vector<std::string> paths = entries_of_directory(state.signed_memory());
  paths.push_back(state.checkpoint());
  for (const std::string& path : paths) {
    const auto text = base::read_file(path, std::size_t{1} << 20);
    if (!text && text.error().code != core::ErrorCode::not_found) return text.error();
    if (text) texts[path.substr(state.path().size() + 1)] = *text;
  }
  return texts;
}

/// Takes the entries that are older than `kept` out of the first `archived` bytes of the ledger.
void trim_ledger(Call&& call, std::uint64_t archived, core::Duration kept) {
  EventSink& events = call.events;
  const Calendar& calendar = events.cluster().calendar();
  const journal::TrimLimits limits{
      .most_bytes = std::min(archived, events.store().writer().covered_ledger_bytes()),
      .before =
          calendar.is_doubted() ? events.now() - kept : calendar.time_of(events.date() - kept),
      .end = events.store().ledger().size()};
  const std::string path = events.state().ledger();
  const std::string copy = path + ".trimmed";
  const auto asked = std::make_shared<Call>(std::move(call));
  const auto entries = std::make_shared<core::Result<std::uint64_t>>(std::uint64_t{0});
  events.hold_files([] { return true; });
  asked->workers.run([=] { *entries = journal::write_trimmed_ledger(path, copy, limits); },
                     [=] {
                       asked->events.hold_files({});
                       auto done = *entries ? asked->events.commit_ledger() : entries->error();
                       if (done && **entries > 0)
                         done = asked->events.store().ledger().continue_in(copy, limits.end);
                       if (done) return answer_with(*asked, {{"dropped_entries", **entries}});
                       ::unlink(copy.c_str());
                       refuse(*asked, done.error());
                     });
}

/// Archives are kept for good, and nexad drops what they have, so they must get no damaged part.
void answer_if_sound(Call&& call, std::vector<StoredPart> parts, Json plan) {
  const StateStore& store = call.events.store();
  const auto damage = std::make_shared<std::vector<std::pair<StoredPart, core::Error>>>();
  const auto asked = std::make_shared<const Call>(std::move(call));
  asked->workers.run(
      [damage, parts = std::move(parts), state = asked->events.state(),
       ends = StoredEnds{store.log().facts(), store.ledger().position()}] {
        for (const StoredPart part : parts) {
          for (core::Error& error : verify_part(state, part, ends).damage)
            damage->emplace_back(part, std::move(error));
        }
      },
      [damage, asked, plan = std::move(plan)] {
        if (damage->empty()) return answer_with(*asked, plan);
        const auto& [part, error] = damage->front();
        asked->events.hold_files({});
        asked->events.damage().suspect(part);
        refuse(*asked, error.code,
               "cannot archive the damaged file " + error.where.file + ": " + error.message,
               error.hint);
      });
}

}  // namespace

void call_backup_begin(Call&& call) {
  if (!demand_admin(call)) return;
  const auto closes_log = flag_of(call, "close_log");
  const auto archives_ledger = closes_log ? flag_of(call, "archive_ledger") : std::nullopt;
  if (!archives_ledger) return;
  EventSink& events = call.events;
  if (events.is_holding_files()) {
    return refuse(call, core::ErrorCode::conflict, "another backup is running");
  }
  events.finish_writing();
  auto done = *closes_log        ? events.close_segment()
              : *archives_ledger ? events.snapshot_now()
                                 : events.commit();
  if (done) done = events.commit_ledger();
  if (done && *archives_ledger) {
    if (const auto head = events.sign_ledger(call.keys.ledger()); !head) done = head.error();
  }
  const StateStore& store = events.store();
  const auto segments = done ? store.closed_segments() : done.error();
  const auto texts = segments ? small_files_of(events.state()) : segments.error();
  if (!texts) return refuse(call, texts.error());
  Json plan{{"state", std::filesystem::absolute(events.state().path()).string()},
            {"events", store.log().facts()},
            {"next_job", events.cluster().next_job().value},
            {"texts", *texts},
            {"whole", backup_entries},
            {"growing",
             {{"ledger.jsonl", store.ledger().opening().place_of(store.ledger().size())},
              {"facts.jsonl", store.log().position().bytes}}},
            {"ledger_bytes", store.ledger().size()},
            {"segments", Json::array()}};
  for (const LogSegment& segment : *segments) {
    plan["segments"].push_back({{"name", segment.path.substr(events.state().path().size() + 1)},
                                {"after", segment.after},
                                {"spare", store.can_spare(segment)}});
  }
  events.hold_files([responder = call.responder] { return responder->is_connected(); });
  std::vector<StoredPart> archived;
  // Without the archived events, the other two cannot be rebuilt.
  if (*closes_log)
    archived = {{StoredPart::event_log}, {StoredPart::history}, {StoredPart::ledger}};
  if (*archives_ledger && !*closes_log) archived = {{StoredPart::ledger}};
  answer_if_sound(std::move(call), std::move(archived), std::move(plan));
}

void call_backup_end(Call&& call) {
  if (!demand_admin(call)) return;
  const auto drops_log = flag_of(call, "drop_log");
  std::uint64_t archived = 0;
  core::Duration kept{};
  const auto fields = [&](base::JsonRecord& json) {
    if (json.has("archived_ledger_bytes")) json.field("archived_ledger_bytes", archived);
    if (json.has("keep_ledger_us")) json.field("keep_ledger_us", kept);
  };
  if (!drops_log || !read_params(call, fields)) return;
  if (!call.events.is_holding_files()) {
    return refuse(call, core::ErrorCode::conflict, "no backup is running");
  }
  call.events.hold_files({});
  const auto segments = call.events.store().closed_segments();
  if (!segments) return refuse(call, segments.error());
  for (const LogSegment& segment : *segments) {
    if (*drops_log && call.events.store().can_spare(segment) &&
        ::unlink(segment.path.c_str()) != 0) {
      return refuse(call, base::system_error("remove", segment.path, errno));
    }
  }
  if (archived > 0) return trim_ledger(std::move(call), archived, kept);
  answer_with(call, Json::object());
}

}  // namespace nexa::daemon
