#include "daemon/daemon.hpp"

#include <spdlog/spdlog.h>
#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "daemon/backend/class_reports.hpp"
#include "daemon/state/setup_change.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/state_check.hpp"
#include "daemon/store/stored_parts.hpp"

namespace nexa::daemon {

using core::Result;

Daemon::Daemon(const ClusterOptions& options, base::Poller& poller, StateFolder state,
               std::unique_ptr<StateStore> store, base::ContentCache cache, Keys keys)
    : events_(std::move(state), std::move(store),
              {.is_private = options.is_private, .is_successor = options.is_successor}),
      keys_(std::move(keys)),
      tasks_(events_, std::move(cache)),
      fork_server_(options.program),
      verifier_(poller, events_, keys_, tasks_, fork_server_) {}

Result<std::unique_ptr<Daemon>> Daemon::open(const ClusterOptions& options, base::Poller& poller) {
  auto state = StateFolder::open(options.state);
  if (!state) return state.error();
  auto cache = base::ContentCache::open(state->cache());
  if (!cache) return cache.error();
  base::Diagnostics diagnostics;
  const auto setup = formats::decode_cluster(options.setup, options.setup_file,
                                             tier::default_catalog(), diagnostics);
  if (!setup) return setup.error();
  auto store = StateStore::open(*options.storage, *state, {});
  if (!store) {
    core::Error error = store.error();
    if (error.code == core::ErrorCode::refused && error.where.file == state->ledger())
      error.hint += "; if the event log is up to date, " + remedy_for(StoredPart::ledger);
    if (error.hint.empty() && error.where.file.starts_with(state->signed_memory() + '/'))
      error.hint = remedy_for(StoredPart::keys);
    return error;
  }
  for (const std::string& left : entries_of_directory(state->scratch())) {
    std::error_code ignored;
    std::filesystem::remove_all(left, ignored);
  }
  for (const std::string& left : entries_of_directory(state->environments())) {
    std::error_code ignored;
    if (left.starts_with(state->environments() + "/partial"))
      std::filesystem::remove(left, ignored);
  }
  if (const Cluster* const known = (*store)->cluster()) {
    if (const auto keys = check_keys(*state, *known); !keys) {
      const bool are_missing = keys.error().where.file == state->path() + "/keys";
      if (!options.replace_lost_keys || !are_missing) return keys.error();
      spdlog::warn("{}; creating new ones", keys.error().message);
    }
    if (auto fits = known->accepts(options.setup); !fits) return fits.error();
    // Unlike a reload, a start cannot keep the earlier configuration.
    if (const auto room = check_open_jobs(*known, *setup); !room)
      spdlog::warn("{}", room.error().message);
  }
  auto keys = Keys::open(*state, setup->name);
  if (!keys) return keys.error();
  std::unique_ptr<Daemon> daemon(new Daemon(options, poller, std::move(*state), std::move(*store),
                                            std::move(*cache), std::move(*keys)));
  if (auto done = daemon->recover(options, poller); !done) return done.error();
  return daemon;
}

Result<void> Daemon::recover(const ClusterOptions& options, base::Poller& poller) {
  // A private nexad is started for a job, so the server loads while the state is read.
  if (options.is_private) {
    if (auto opened = fork_server_.open(); !opened) return opened;
  }
  if (auto done = events_.begin_recovery(options.setup, options.version); !done) return done;
  if (auto done = keys_.load_node_keys(events_.state(), events_.cluster()); !done) return done;
  report_own_class(events_);
  if (auto done = events_.end_recovery(); !done) return done;

  auto backends = Backends::open(poller, events_, keys_, tasks_, fork_server_, options.serve_user);
  if (!backends) return backends.error();
  backends_ = std::move(*backends);
  events_.after_commit(
      [this](std::span<const ClusterEffect> effects, const std::set<core::JobId>& jobs) {
        backends_->run(effects);
        verifier_.open_results(jobs);
      });
  verifier_.resume(Backend::upload_timeout);
  backends_->resume();
  return events_.commit();
}

Result<void> Daemon::change_setup(const formats::ClusterText& setup) {
  if (auto done = events_.change_setup(setup); !done) return done;
  return keys_.load_node_keys(events_.state(), events_.cluster());
}

void Daemon::advance() {
  const core::Time now = events_.now();
  events_.advance();
  backends_->advance(now);
  verifier_.advance(now);
}

std::optional<core::Duration> Daemon::until_next_event() const {
  const auto next =
      earlier(events_.next_event(), earlier(backends_->next_event(), verifier_.next_event()));
  if (!next) return std::nullopt;
  return std::max(*next - events_.now(), core::Duration{});
}

}  // namespace nexa::daemon
