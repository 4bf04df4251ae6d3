#include "daemon/events/retention.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <map>
#include <tuple>
#include <utility>

#include "base/text/hex.hpp"
#include "daemon/store/job_pack.hpp"
#include "daemon/store/purged_files.hpp"

namespace nexa::daemon {
namespace {

constexpr core::Duration least_time_between_sweeps = core::seconds(10);
/// Measuring takes at most one part in so many of the time.
constexpr int pause_per_measuring = 100;
constexpr std::size_t purges_at_once = 20;
constexpr std::size_t lookups_at_once = 5000;
/// An input is uploaded before its job is submitted.
constexpr core::Duration time_to_submit = core::seconds(600);

/// Adds a file or a tree to an item, if it exists.
void add_usage(const std::string& path, StoredItem& item) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return;
  constexpr std::uint64_t block_bytes = 512;
  item.bytes += static_cast<std::uint64_t>(status.st_blocks) * block_bytes;
  if (!S_ISDIR(status.st_mode)) return;
  for (const std::string& entry : entries_of_directory(path)) add_usage(entry, item);
}

std::string last_part_of(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

core::JobId job_of(const StoredItem& item) {
  core::JobId id;
  std::from_chars(item.name.data(), item.name.data() + item.name.size(), id.value);
  return id;
}

bool is_older(const StoredItem& a, const StoredItem& b) {
  return std::tuple(a.written, a.name.size(), std::string_view(a.name)) <
         std::tuple(b.written, b.name.size(), std::string_view(b.name));
}

/// Offers `take` the items beyond the limits, the oldest first. It returns whether the item goes.
template <class Age, class Take>
void select_beyond(const formats::RetentionLimits& limits, const std::vector<StoredItem>& items,
                   Age age_of, Take take) {
  std::uint64_t bytes = 0;
  for (const StoredItem& item : items) bytes += item.bytes;
  for (const StoredItem& item : items) {
    const bool is_old = limits.max_age && age_of(item.written) >= *limits.max_age;
    const bool is_too_much = limits.max_size_kib && bytes > *limits.max_size_kib << 10;
    if (!is_old && !is_too_much) return;
    if (take(item, is_too_much)) bytes -= item.bytes;
  }
}

}  // namespace

void RetentionSweeper::add_pack(const std::string& path, Usage& usage) {
  const auto pack = JobPack::read(path);
  if (!pack || path.ends_with(".new")) return;
  StoredItem whole;
  add_usage(path, whole);
  StoredItem outputs{.name = last_part_of(path), .written = pack->written};
  StoredItem logs = outputs;
  for (const PackedReplica& replica : pack->replicas) {
    outputs.bytes += replica.output_bytes;
    logs.bytes += replica.log_bytes;
  }
  // They are compressed.
  outputs.bytes = std::min(outputs.bytes, whole.bytes);
  logs.bytes = std::min(logs.bytes, whole.bytes);
  usage.outputs.push_back(std::move(outputs));
  usage.logs.push_back(std::move(logs));
}

RetentionSweeper::Usage RetentionSweeper::measure(const StateFolder& state) {
  Usage usage;
  for (const std::string& job : entries_of_directory(state.jobs())) {
    if (last_part_of(job).find('.') != std::string::npos) continue;  // it is being deleted
    StoredItem outputs{.name = last_part_of(job)};
    StoredItem logs = outputs;
    for (const std::string& replica : entries_of_directory(job)) {
      add_usage(replica + "/outputs", outputs);
      for (const char* const name : {"/stdout", "/stderr"}) add_usage(replica + name, logs);
    }
    usage.directories.emplace_back(std::move(outputs), std::move(logs));
  }
  for (const std::string& shard : entries_of_directory(state.packs())) {
    for (const std::string& path : entries_of_directory(shard)) add_pack(path, usage);
  }
  for (const std::string& shard : entries_of_directory(state.environments())) {
    for (const std::string& path : entries_of_directory(shard)) {
      // A job that never ran has no other file.
      const StoredItem nothing{.name = last_part_of(path)};
      const core::JobId job = job_of(nothing);
      if (::access(state.pack(job).c_str(), F_OK) != 0 &&
          ::access(state.job(job).c_str(), F_OK) != 0)
        usage.directories.emplace_back(nothing, nothing);
    }
  }
  for (const std::string& prefix : entries_of_directory(state.cache())) {
    for (const std::string& file : entries_of_directory(prefix)) {
      StoredItem input{.name = last_part_of(prefix) + last_part_of(file),
                       .written = time_of_change(file)};
      add_usage(file, input);
      if (base::digest_of_hex(input.name)) usage.inputs.push_back(std::move(input));
    }
  }
  for (auto* const items : {&usage.outputs, &usage.logs, &usage.inputs})
    std::ranges::sort(*items, is_older);
  return usage;
}

/// They are ordered by their verdicts, because a restore or a copy changes the times of files.
/// False if some are left to look up in the next sweep.
bool RetentionSweeper::add_directories(Usage& usage) {
  const Cluster& cluster = events_.cluster();
  const auto packs = std::ssize(usage.outputs);
  std::map<core::JobId, core::Time> decided;
  std::size_t lookups = 0;
  for (auto& [outputs, logs] : usage.directories) {
    const core::JobId id = job_of(outputs);
    if (auto known = decided_.extract(id)) {
      decided.insert(std::move(known));
    } else if (lookups < lookups_at_once) {
      cluster.release_final_jobs();
      const JobRecord* const job = cluster.find(id);
      if (job != nullptr && job->decided) decided.emplace(id, job->decided->time);
      lookups += decided.count(id);
    }
    outputs.written = logs.written = decided.contains(id) ? decided[id] : core::never;
    usage.outputs.push_back(std::move(outputs));
    usage.logs.push_back(std::move(logs));
  }
  decided_ = std::move(decided);
  for (auto* const items : {&usage.outputs, &usage.logs}) {
    std::sort(items->begin() + packs, items->end(), is_older);
    std::inplace_merge(items->begin(), items->begin() + packs, items->end(), is_older);
  }
  return lookups < lookups_at_once;
}

void RetentionSweeper::apply(const Usage& usage) {
  const Cluster& cluster = events_.cluster();
  const formats::Retention& retention = cluster.setup().retention;
  const Calendar& calendar = cluster.calendar();
  const core::Time now = events_.now();
  const NeededFiles needed(cluster);

  std::map<core::JobId, JobPurged> purges;
  const auto select_jobs = [&](const formats::RetentionLimits& limits,
                               const std::vector<StoredItem>& items, bool is_outputs) {
    const auto age_of = [&](core::Time time) { return calendar.age(std::min(time, now), now); };
    select_beyond(limits, items, age_of, [&](const StoredItem& item, bool is_too_much) {
      const core::JobId id = job_of(item);
      cluster.release_final_jobs();
      const JobRecord* const job = cluster.find(id);
      if (job == nullptr || !job->decided || job->has_open_replica()) return false;
      if (is_outputs && needed.has_outputs_of(id)) return false;
      if (job->purged && (is_outputs ? job->purged->outputs : job->purged->logs)) return false;
      const core::Duration age = calendar.age(job->decided->time, now);
      if (job->batch_job && age < time_to_deliver) return false;
      const bool is_old = limits.max_age && age >= *limits.max_age;
      if (!is_old && !is_too_much) return false;
      const JobPurged nothing{
          .job = id, .by = {}, .outputs = false, .logs = false, .inputs = false};
      JobPurged& purge = purges.try_emplace(id, nothing).first->second;
      (is_outputs ? purge.outputs : purge.logs) = true;
      return true;
    });
  };
  select_jobs(retention.outputs, usage.outputs, true);
  select_jobs(retention.logs, usage.logs, false);
  for (auto purge = purges.rbegin(); purge != purges.rend(); ++purge) {
    planned_.push_back(purge->second);
  }

  // Inputs belong to no single job, so their deletion is no event.
  std::size_t inputs = 0;
  select_beyond(
      retention.inputs, usage.inputs,
      [date = events_.date()](core::Time used) { return date - used; },
      [&](const StoredItem& item, bool is_too_much) {
        const core::Digest digest = *base::digest_of_hex(item.name);
        const std::string path = path_of_input(events_.state(), digest);
        if (needed.has_input(digest) || events_.is_holding_files()) return false;
        const core::Duration most_age = retention.inputs.max_age.value_or(core::Duration::max());
        const core::Duration least_age =
            is_too_much ? std::min(time_to_submit, most_age) : most_age;
        const core::Time used = time_of_change(path);
        if (used == core::never || calendar.age(calendar.time_of(used), now) < least_age)
          return false;
        if (::unlink(path.c_str()) != 0) return false;
        ++inputs;
        return true;
      });
  if (!purges.empty() || inputs > 0) {
    spdlog::info("retention: purging {} jobs and {} inputs", purges.size(), inputs);
  }
}

bool RetentionSweeper::is_active() const {
  const Cluster& cluster = events_.cluster();
  return cluster.setup().retention.limits_files() && !cluster.calendar().is_doubted();
}

void RetentionSweeper::advance() {
  if (!is_active()) return planned_.clear();
  for (std::size_t count = 0; count < purges_at_once && !planned_.empty(); ++count) {
    static_cast<void>(events_.tell(planned_.back()).has_value());  // a re-run may have begun
    planned_.pop_back();
  }
  if (is_measuring_ || !planned_.empty() || events_.now() < next_sweep_) return;
  is_measuring_ = true;
  const auto usage = std::make_shared<Usage>();
  workers_.run([usage, state = events_.state()] { *usage = measure(state); },
               [this, usage, begun = events_.now()] {
                 is_measuring_ = false;
                 if (is_active() && add_directories(*usage)) apply(*usage);
                 const core::Time now = events_.now();
                 next_sweep_ = now + std::clamp(pause_per_measuring * (now - begun),
                                                least_time_between_sweeps, core::seconds(3600));
               });
}

std::optional<core::Duration> RetentionSweeper::until_next_event() const {
  if (is_measuring_ || !is_active()) return std::nullopt;
  if (!planned_.empty()) return core::Duration{};
  return std::max(next_sweep_ - events_.now(), core::Duration{});
}

}  // namespace nexa::daemon
