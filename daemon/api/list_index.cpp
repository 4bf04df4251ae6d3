#include "daemon/api/list_index.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "daemon/api/call_json.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;

constexpr core::Duration between_batches = core::seconds(1);
constexpr core::Duration between_connections = core::seconds(3);
constexpr std::size_t jobs_per_batch = 500;
/// Without the database, a page ends after so many jobs, even if few of them matched.
constexpr std::size_t most_scanned = 20'000;

ListedJob listed_job(const Cluster& cluster, std::uint32_t id) {
  ListedJob listed;
  listed.id = id;
  const JobRecord* const job = cluster.find(core::JobId{id});
  if (job == nullptr) return listed;
  listed.user = job->control ? "" : job->user;
  listed.name = job->description.name;
  if (cluster.jobs().contains(job->id)) return listed;
  listed.state = to_text(job->phase());
  listed.json = row_json(cluster, *job).dump(-1, ' ', false, Json::error_handler_t::replace);
  return listed;
}

bool passes_filter(const JobRecord& job, const JobFilter& filter) {
  return !job.control && (filter.includes_finished || !job.decided) &&
         (filter.user.empty() || job.user == filter.user) &&
         (filter.state.empty() || to_text(job.phase()) == filter.state) &&
         (filter.name.empty() || job.description.name == filter.name);
}

/// From `id` on, in either direction; zero if there is none.
std::int64_t next_live_job(const Cluster& cluster, std::int64_t id, bool goes_down) {
  const auto& jobs = cluster.jobs();
  const core::JobId from{static_cast<std::uint32_t>(id)};
  if (goes_down) {
    const auto above = jobs.upper_bound(from);
    return above == jobs.begin() ? 0 : std::prev(above)->first.value;
  }
  const auto found = jobs.lower_bound(from);
  return found == jobs.end() ? 0 : found->first.value;
}

/// By its record if that was read, or else by its row.
bool is_of_listed_array(const Cluster& cluster, const JobRecord* job, const Json* row) {
  const auto first =
      job != nullptr ? job->array_first : row->value(Json::json_pointer("/array/first"), 0U);
  return cluster.arrays().by_id.contains(core::JobId{first});
}

Json queue_row(const EventSink& events, const Backends& backends, const JobRecord& job) {
  Json row = row_json(events.cluster(), job);
  if (job.phase() == JobPhase::waiting && !job.queued.empty() && !row.contains("reason")) {
    const QueuedReplica& first = job.queued.front();
    row["reason"] = backends.pending_reason({job.id, first.replica, first.attempt});
  }
  return row;
}

}  // namespace

Result<std::unique_ptr<ListIndex>> ListIndex::create(base::Poller& poller, EventSink& events,
                                                     const Keys& keys, const Backends& backends,
                                                     base::Workers& workers,
                                                     const DatabaseOptions& options) {
  std::unique_ptr<ListIndex> index(new ListIndex(events, backends, workers));
  if (events.is_private()) return index;
  auto thread = base::Workers::create(poller, 1);
  if (!thread) return thread.error();
  index->thread_ = std::move(*thread);
  index->tables_ = std::make_unique<ListTables>(
      ListTables::Source{.database = options.uri.empty() ? events.state().lists() : options.uri,
                         .origin = keys.coordinator().key().to_text(),
                         .ledger = events.state().ledger()});
  index->corrections_ = events.cluster().calendar().corrections();
  index->must_rebuild_ = options.rebuild || events.was_restored();
  return index;
}

// --- writing

bool ListIndex::has_work() const {
  return tables_ && !is_busy_ &&
         (!is_up_ || is_behind_ || lag() > 0 || written_state_ != events_.cluster().time());
}

std::optional<core::Duration> ListIndex::until_next_event() const {
  if (!has_work()) return std::nullopt;
  return std::max(next_write_ - events_.now(), core::Duration{});
}

void ListIndex::advance() {
  if (!has_work() || events_.now() < next_write_) return;
  is_busy_ = true;
  // The rows hold dates, which the end of a doubt about the clock may have corrected.
  const Calendar& calendar = events_.cluster().calendar();
  if (is_up_ && std::exchange(corrections_, calendar.corrections()) != calendar.corrections()) {
    is_up_ = false;
    must_rebuild_ = true;
  }
  if (is_up_) return write_batch();
  open();
}

void ListIndex::rebuild() {
  is_up_ = false;
  must_rebuild_ = true;
}

void ListIndex::job_changed(core::JobId job) {
  if (!tables_) return;
  if (job.value <= last_job_ && stale_.insert(job.value).second) outdated_.insert(job.value);
  if (is_busy_) changed_in_batch_.insert(job.value);
}

void ListIndex::went_down(const core::Error& error) {
  if (std::exchange(last_problem_, error.message) != error.message) {
    spdlog::warn("cannot use the database, so lists and statements are slower: {}", error.message);
  }
  if (error.where.file == events_.state().ledger()) events_.damage().suspect({StoredPart::ledger});
  is_up_ = false;
  next_write_ = events_.now() + between_connections;
}

void ListIndex::open() {
  const auto opened = std::make_shared<Result<ListTables::Contents>>(ListTables::Contents{});
  const ListTables::Expected expected{.last_job = events_.cluster().next_job().value - 1,
                                      .purges = events_.cluster().purge_count(),
                                      .rebuild = std::exchange(must_rebuild_, false)};
  thread_->run([this, opened, expected] { *opened = tables_->open(expected); },
               [this, opened, rebuilds = expected.rebuild] {
                 is_busy_ = false;
                 const auto changed = std::exchange(changed_in_batch_, {});
                 must_rebuild_ = must_rebuild_ || (rebuilds && !*opened);
                 if (!*opened) return went_down(opened->error());
                 if (!std::exchange(last_problem_, {}).empty())
                   spdlog::info("the database is back");
                 if (must_rebuild_) return;  // it was asked for meanwhile
                 is_up_ = is_behind_ = true;
                 last_job_ = (*opened)->last_job;
                 stale_ = {(*opened)->live_jobs.begin(), (*opened)->live_jobs.end()};
                 stale_.insert(changed.begin(), changed.upper_bound(last_job_));
                 outdated_ = stale_;
                 entries_ = expired_ = 0;
               });
}

void ListIndex::write_batch() {
  const Cluster& cluster = events_.cluster();
  struct Batch {
    std::vector<ListedJob> jobs;
    Result<void> done;
    std::uint64_t entries = 0;
  };
  const auto batch = std::make_shared<Batch>();
  // New jobs come first, or each batch of a large array would walk over all that are live.
  const JobIds& ids = cluster.job_ids();
  for (std::uint32_t id = ids.at_least(last_job_ + 1);
       id <= ids.last && batch->jobs.size() < jobs_per_batch; id = ids.at_least(id + 1)) {
    batch->jobs.push_back(listed_job(cluster, id));
  }
  for (auto id = stale_.begin(); id != stale_.end() && batch->jobs.size() < jobs_per_batch; ++id) {
    if (outdated_.contains(*id) || !cluster.jobs().contains(core::JobId{*id}))
      batch->jobs.push_back(listed_job(cluster, *id));
  }
  // Only tables that have all purges may say so, since they are trusted after a restart.
  const auto purges =
      batch->jobs.size() < jobs_per_batch ? std::optional(cluster.purge_count()) : std::nullopt;
  written_state_ = cluster.time();
  const journal::LedgerEnd end = events_.store().ledger().committed_end();
  const bool has_expired = std::exchange(expired_, ids.expired) != ids.expired;
  thread_->run(
      [this, batch, purges, end, gaps = has_expired ? ids.gaps : decltype(ids.gaps)()] {
        batch->done = tables_->add(batch->jobs, purges, end);
        if (batch->done && !gaps.empty()) batch->done = tables_->drop_jobs(gaps);
        batch->entries = tables_->entries();
      },
      [this, batch, entries = end.entries] {
        is_busy_ = false;
        const auto changed = std::exchange(changed_in_batch_, {});
        if (!batch->done) return went_down(batch->done.error());
        for (const ListedJob& job : batch->jobs) {
          last_job_ = std::max(last_job_, job.id);
          stale_.erase(job.id);
          // A job whose record is damaged stays stale too, so that lists report the damage.
          const bool is_live =
              job.state.empty() && events_.cluster().job_ids().contains(core::JobId{job.id});
          if (is_live || changed.contains(job.id)) stale_.insert(job.id);
          outdated_.erase(job.id);
          if (!is_live && changed.contains(job.id)) outdated_.insert(job.id);
        }
        entries_ = batch->entries;
        is_behind_ = batch->jobs.size() == jobs_per_batch || entries_ < entries;
        next_write_ = events_.now() + (is_behind_ ? core::Duration{} : between_batches);
      });
}

// --- reading

/// `rows` are the database's, which is believed for jobs up to `last_job_` that are not stale.
void ListIndex::merge(const JobFilter& filter, std::optional<FinalRows> rows,
                      const JobPage& done) const {
  const Cluster& cluster = events_.cluster();
  const std::int64_t last = cluster.next_job().value - 1;
  const std::int64_t step = filter.newest_first ? -1 : 1;
  std::int64_t id = filter.after ? *filter.after + step : filter.newest_first ? last : 1;
  if (filter.newest_first) id = std::min(id, last);
  const std::size_t limit = filter.limit.value_or(SIZE_MAX);
  const bool has_more_rows = rows && rows->size() > limit;
  Json page = Json::array();
  std::size_t next_row = 0;
  std::size_t scanned = 0;
  for (; id >= 1 && id <= last; id += step) {
    if (!filter.includes_finished) id = next_live_job(cluster, id, filter.newest_first);
    const auto number = static_cast<std::uint32_t>(id);
    id = filter.newest_first ? cluster.job_ids().at_most(number)
                             : cluster.job_ids().at_least(number);
    if (id == 0 || id > last) break;
    const core::JobId job_id{static_cast<std::uint32_t>(id)};
    while (rows && next_row < rows->size() && ((*rows)[next_row].first - id) * step < 0)
      ++next_row;  // it has expired
    const bool has_row = rows && next_row < rows->size() && (*rows)[next_row].first == id;
    const bool is_live = cluster.jobs().contains(job_id);
    const bool is_indexed = rows && id <= last_job_ && !is_live && !stale_.contains(job_id.value);
    const bool is_read = is_live || (!is_indexed && filter.includes_finished);
    const JobRecord* const job = is_read ? cluster.find(job_id) : nullptr;
    const bool matches =
        (is_indexed ? has_row : job != nullptr && passes_filter(*job, filter)) &&
        !(filter.groups_arrays &&
          is_of_listed_array(cluster, job, has_row ? &(*rows)[next_row].second : nullptr));
    if (is_read && !is_live) ++scanned;
    if ((matches && page.size() == limit) || (filter.limit && scanned > most_scanned) ||
        (has_more_rows && next_row == rows->size())) {
      return done(std::move(page), static_cast<std::uint32_t>(id - step));
    }
    if (matches) {
      page.push_back(is_indexed ? std::move((*rows)[next_row].second)
                                : queue_row(events_, backends_, *job));
    }
    if (has_row) ++next_row;
    if (is_read && !is_live) cluster.release_final_jobs();
  }
  done(std::move(page), std::nullopt);
}

void ListIndex::list_jobs(const JobFilter& filter, JobPage done) {
  const bool has_final_jobs = events_.cluster().jobs().size() < events_.cluster().job_ids().count();
  const bool is_current = is_up_ && corrections_ == events_.cluster().calendar().corrections();
  if (!is_current || !filter.includes_finished || !has_final_jobs)
    return merge(filter, std::nullopt, done);
  const auto rows = std::make_shared<Result<FinalRows>>(FinalRows{});
  thread_->run(
      [this, rows, filter] {
        const auto found = tables_->jobs(filter);
        if (!found) *rows = found.error();
        for (std::size_t i = 0; found && i < found->size(); ++i) {
          (*rows)->emplace_back((*found)[i].id, Json::parse((*found)[i].json, nullptr, false));
        }
      },
      [this, rows, filter, done = std::move(done)] {
        if (!*rows) went_down(rows->error());
        merge(filter, *rows ? std::optional(std::move(**rows)) : std::nullopt, done);
      });
}

void ListIndex::read_from_file(const std::string& account, core::Time since, StatementRead done) {
  const auto read = std::make_shared<Result<journal::FileStatement>>(journal::FileStatement{});
  workers_.run(
      [read, account, since, path = events_.state().ledger(),
       end = events_.store().ledger().committed_end()] {
        *read = journal::read_statement(path, end, account, since);
      },
      [this, read, done = std::move(done)] {
        if (!*read) events_.damage().suspect({StoredPart::ledger});
        done(*read);
      });
}

void ListIndex::read_statement(const std::string& account, core::Time since, StatementRead done) {
  constexpr std::uint64_t most_caught_up = 5000;
  if (!is_up_ || lag() > most_caught_up) return read_from_file(account, since, std::move(done));
  const auto read = std::make_shared<Result<journal::FileStatement>>(journal::FileStatement{});
  thread_->run(
      [this, read, account, since, end = events_.store().ledger().committed_end()] {
        const auto added = tables_->add({}, std::nullopt, end);
        *read = added ? tables_->statement(account, since) : added.error();
      },
      [this, read, account, since, done = std::move(done)] {
        if (*read) return done(*read);
        went_down(read->error());
        read_from_file(account, since, done);
      });
}

}  // namespace nexa::daemon
