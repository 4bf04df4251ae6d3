#include "daemon/log/fact_replay.hpp"

#include <utility>

#include "base/os/read_file.hpp"
#include "daemon/log/fact_log.hpp"

namespace nexa::daemon {

using core::Result;

Result<void> decide_again(FactReplay& replay, const RecordedFact& recorded, int line,
                          ledger::Journal* journal, JobHistory* history) {
  if (replay.divergence) return {};
  if (!replay.cluster) {
    const auto* founded = std::get_if<Founded>(&recorded.fact);
    if (founded == nullptr) {
      return core::make_error(core::ErrorCode::corrupt,
                              "the event log does not begin with the initialization of a cluster",
                              {}, {.file = "facts.jsonl", .line = line, .column = 0});
    }
    auto made = Cluster::found(*founded, recorded.time, journal, history);
    if (!made) return made.error();
    replay.cluster = std::move(*made);
  } else if (recorded.time < replay.cluster->time()) {
    replay.divergence = {line, "time"};
    return {};
  } else {
    // What was refused then is refused again, which is part of what is compared.
    static_cast<void>(replay.cluster->apply(recorded.fact, recorded.time).has_value());
  }
  ++replay.facts;
  if (replay.cluster->decisions() != recorded.decisions) {
    replay.divergence = {line, "decisions"};
  } else if (replay.cluster->entries() != recorded.entries) {
    replay.divergence = {line, "entries of the ledger"};
  }
  return {};
}

Result<FactReplay> replay_facts(const std::string& path) {
  FactReplay replay;
  const auto done = read_facts(path, [&](RecordedFact&& recorded, int line) {
    return decide_again(replay, recorded, line, nullptr);
  });
  if (!done) return done.error();
  if (replay.cluster) return replay;
  return core::make_error(core::ErrorCode::corrupt, "'" + path + "' contains no events");
}

bool is_fact_log(const std::string& path) {
  constexpr std::string_view begin = "{\"schema\":\"nexa.facts/";
  // A long file is an error that comes with its beginning read; so only small pieces are asked for.
  auto file = base::posix_storage().open(path, base::Storage::Mode::read);
  if (!file) return false;
  std::string text(begin.size(), '\0');
  const auto count = (*file)->read(0, text);
  return count && *count == begin.size() && text == begin;
}

}  // namespace nexa::daemon
