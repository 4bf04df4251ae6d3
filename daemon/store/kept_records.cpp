#include "daemon/store/kept_records.hpp"

#include <algorithm>
#include <chrono>
#include <system_error>

#include "base/text/values.hpp"
#include "core/policy_component.hpp"

namespace nexa::daemon {
namespace {

constexpr std::size_t most_kept_records = 20'000;
constexpr core::Duration least_for_wrong_jobs = core::seconds(std::int64_t{30} * 86'400);

}  // namespace

void KeptRecords::index(const std::filesystem::path& directory) {
  const std::string name = directory.filename();
  const auto parts = core::split(name, '.');
  std::error_code error;
  Entry entry{
      directory,
      static_cast<std::uint32_t>(parts.size() < 2 ? 0 : base::parse_integer(parts[1]).value_or(0)),
      parts.size() > 2, std::filesystem::last_write_time(directory, error)};
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    std::error_code ignored;
    constexpr std::uint64_t block = 4096;
    entry.bytes += block + (at->is_regular_file(ignored) ? at->file_size(ignored) : 0);
  }
  if (parts.empty() || !entries_.emplace(parts[0], entry).second) return;
  order_.emplace(entry.is_wrong, entry.time, parts[0]);
  bytes_ += entry.bytes;
}

void KeptRecords::load() {
  if (std::exchange(is_loaded_, true)) return;
  std::error_code error;
  for (std::filesystem::directory_iterator at(files_.kept(), error), end; !error && at != end;
       at.increment(error))
    index(at->path());
}

void KeptRecords::keep(const CheckRecord& check, const formats::CheckSettings& settings) {
  const bool has_loser = check.is_outvoted() || (is_reproduced(check.outcome) &&
                                                 !check.matches_job(check.replicas.front()));
  const bool is_wanted = check.repeat ? has_loser && check.is_independent_repeat()
                                      : has_loser || !check.job.is_drawn();
  std::error_code error;
  if (!is_wanted || check.job.obstacle != validator::checks::Obstacle::none ||
      !std::filesystem::exists(files_.blobs(check.job, 0), error))
    return;
  load();
  const std::filesystem::path directory = files_.kept() + '/' + check.job.token + '.' +
                                          std::to_string(check.job.uid) +
                                          (has_loser ? ".wrong" : "");
  std::filesystem::create_directories(directory, error);
  const std::size_t last = check.is_outvoted() ? check.replicas.size() : 0;
  for (std::uint32_t part = 0; part <= last; ++part)
    std::filesystem::rename(files_.blobs(check.job, part), directory / std::to_string(part), error);
  index(directory);
  trim(settings);
}

bool KeptRecords::has(const CheckRecord& check) {
  load();
  std::error_code ignored;
  return entries_.contains(check.job.token) ||
         (check.is_open() && std::filesystem::exists(files_.blobs(check.job, 0), ignored));
}

bool KeptRecords::provide(const CheckRecord& repeat) {
  namespace fs = std::filesystem;
  load();
  protocol::ObservedJob original = repeat.job;
  original.token = repeat.repeat->token;
  const auto kept = entries_.find(original.token);
  std::error_code error;
  for (std::uint32_t part = 0; part <= repeat.repeat->inherited; ++part) {
    const fs::path from = kept == entries_.end() ? fs::path(files_.blobs(original, part))
                                                 : kept->second.directory / std::to_string(part);
    // A replica that has not run has no blobs.
    if (!fs::exists(from, error)) continue;
    fs::create_directories(files_.blobs(repeat.job, part), error);
    fs::copy(from, files_.blobs(repeat.job, part),
             fs::copy_options::recursive | fs::copy_options::create_hard_links |
                 fs::copy_options::skip_existing,
             error);
  }
  return fs::exists(files_.blobs(repeat.job, 0) + '/' + repeat.job.trace, error);
}

void KeptRecords::trim(const formats::CheckSettings& settings) {
  load();
  const auto now = std::filesystem::file_time_type::clock::now();
  // New checks are refused when the disk is nearly full, and these must not be the cause.
  const std::uint64_t room =
      std::min(settings.repeat_space_kib << 10U, (bytes_ + files_.free_bytes()) / 2);
  for (const bool is_wrong : {false, true}) {
    const core::Duration lifetime =
        is_wrong ? std::max(settings.repeat_for, least_for_wrong_jobs) : settings.repeat_for;
    for (auto at = order_.lower_bound({is_wrong, std::filesystem::file_time_type::min(), ""});
         at != order_.end() && std::get<bool>(*at) == is_wrong; at = order_.erase(at)) {
      const auto entry = entries_.find(std::get<std::string>(*at));
      if (bytes_ <= room && entries_.size() <= most_kept_records &&
          now - entry->second.time <= lifetime)
        break;
      for (std::uint32_t part = 0; part < protocol::notice_replica; ++part)
        files_.remove_part(entry->second.directory / std::to_string(part), entry->second.uid);
      std::error_code ignored;
      std::filesystem::remove_all(entry->second.directory, ignored);
      bytes_ -= entry->second.bytes;
      entries_.erase(entry);
    }
  }
}

}  // namespace nexa::daemon
