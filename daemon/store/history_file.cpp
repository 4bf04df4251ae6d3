#include "daemon/store/history_file.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <charconv>
#include <fstream>
#include <utility>

#include "base/os/compression.hpp"
#include "daemon/log/format_header.hpp"
#include "daemon/state/stored_fields.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/needed_files.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

// The keys: job/JOB, batch/SLURM_JOB/JOB, input/DIGEST/USER, replaced/USER/JOB/TIME,
// needs/DIGEST/JOB, reads/EARLIER_JOB/JOB, check/CHECK, checked/SLURM_JOB/CHECK,
// wrote/NAME/CHECK TIME CONTENT.

constexpr std::size_t longest_stored_record = std::size_t{1} << 30;

std::string key_of_job(core::JobId job) {
  return "job/" + std::to_string(job.value);
}

std::string prefix_of_batch_job(std::uint32_t batch_job) {
  return "batch/" + std::to_string(batch_job) + '/';
}

/// Its value is the last job with that input.
std::string key_of_input(const std::string& user, const core::Digest& digest) {
  return "input/" + core::to_hex(digest) + '/' + user;
}

std::string prefix_of_replaced(const std::string& user) {
  return "replaced/" + user + '/';
}

std::string prefix_of_needed(const core::Digest& input) {
  return "needs/" + core::to_hex(input) + '/';
}

std::string prefix_of_readers(core::JobId job) {
  return "reads/" + std::to_string(job.value) + '/';
}

std::string prefix_of_checks(std::uint32_t slurm_job) {
  return "checked/" + std::to_string(slurm_job) + '/';
}

std::string prefix_of_versions(std::uint64_t name) {
  return "wrote/" + std::to_string(name) + '/';
}

std::string key_of_version(core::JobId check, const protocol::FileMark& mark) {
  return fmt::format("{}{} {} {}", prefix_of_versions(mark.name), check.value, mark.modified_ns,
                     mark.content);
}

std::string damage_mark_of(const std::string& path) {
  return path + "-damaged";
}

template <class Number>
Number number_in(std::string_view text) {
  Number number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

std::unique_ptr<HistoryFile> HistoryFile::start_again(const std::string& path, bool read_only) {
  return std::unique_ptr<HistoryFile>(new HistoryFile(path, read_only));
}

Result<std::unique_ptr<HistoryFile>> HistoryFile::open(const std::string& path, bool read_only,
                                                       std::uint64_t snapshot) {
  if (::access(damage_mark_of(path).c_str(), F_OK) == 0) {
    return core::make_error(core::ErrorCode::corrupt, "a record in it could not be read", {},
                            {.file = path, .line = 0, .column = 0});
  }
  auto history = start_again(path, read_only);
  if (auto opened = history->keys_.open(snapshot); !opened) return opened.error();
  return history;
}

void HistoryFile::give_up(core::JobId job) const {
  const auto found = read(job);
  give_up(found ? damage_in(keys_.path(), "job " + std::to_string(job.value) + " is incomplete")
                : found.error());
}

void HistoryFile::give_up(const core::Error& error) const {
  // An error of the disk may pass, and a rebuild needs the whole event log.
  const bool is_damaged = error.code == core::ErrorCode::corrupt;
  if (is_damaged) set_damage_mark();
  spdlog::critical("{} is damaged or unreadable: {}; {}", keys_.path(), error.message,
                   is_damaged ? "the next start of nexad rebuilds this file from the event log"
                              : "nexad cannot decide without that record");
  ::_exit(1);
}

void HistoryFile::set_damage_mark() const {
  if (!read_only_) std::ofstream(damage_mark_of(keys_.path())) << '\n';
}

void HistoryFile::clear_damage_mark() const {
  ::unlink(damage_mark_of(keys_.path()).c_str());
}

void HistoryFile::put(const FinalJob& job) {
  const JobRecord& record = job.record;
  const std::string id = std::to_string(record.id.value);
  keys_.set(key_of_job(record.id), {core::Serializer::write(job), true});
  if (record.batch_job) keys_.set(prefix_of_batch_job(record.batch_job->id) + id, {""});
  for (const core::JobInput& input : record.description.inputs) {
    if (input.sha256) keys_.set(key_of_input(record.user, *input.sha256), {id});
  }
  if (const auto time = replaced_at(record)) {
    keys_.set(prefix_of_replaced(record.user) + id + '/' +
                  std::to_string(time->time_since_epoch().count()),
              {""});
  }
  const HistoryKeys::Value need{job.may_run_again ? std::optional<std::string>("") : std::nullopt};
  const FilesOfRun files = files_of_run(record);
  for (const core::Digest& input : files.inputs) keys_.set(prefix_of_needed(input) + id, need);
  for (const core::JobId read : files.outputs) keys_.set(prefix_of_readers(read) + id, need);
}

void HistoryFile::erase(core::JobId job) {
  const auto found = get(job);
  keys_.erase(key_of_job(job));
  if (!found) return;
  const JobRecord& record = found->record;
  const std::string id = std::to_string(job.value);
  if (record.batch_job) keys_.erase(prefix_of_batch_job(record.batch_job->id) + id);
  for (const core::JobInput& input : record.description.inputs) {
    if (!input.sha256) continue;
    const std::string key = key_of_input(record.user, *input.sha256);
    const auto last = keys_.get(key);
    if (last && last->bytes && number_in<std::uint32_t>(*last->bytes) <= job.value)
      keys_.erase(key);
  }
  if (!replaced_at(record)) return;
  const std::string replaced = prefix_of_replaced(record.user) + id + '/';
  for (const std::string& time : keys_below(replaced)) keys_.erase(replaced + time);
}

template <class Record>
Result<std::optional<Record>> HistoryFile::record_at(const std::string& key) const {
  auto value = keys_.get(key);
  if (!value) return value.error();
  std::optional<Record> found;
  if (!value->bytes) return found;
  Result<std::string> bytes = std::move(*value->bytes);
  if (!value->needs_compression && base::is_compressed(*bytes)) {
    bytes = base::decompress(*bytes, longest_stored_record);
  } else if (!value->needs_compression) {
    const auto plain = without_checksum(*bytes);  // version 1
    bytes = plain ? Result<std::string>(std::string(*plain)) : plain.error();
  }
  const auto done = bytes ? core::Serializer::read(*bytes, found.emplace()) : bytes.error();
  if (done) return found;
  std::string name = key;
  name[name.find('/')] = ' ';
  return core::make_error(core::ErrorCode::corrupt, name + ": " + done.error().message, {},
                          {.file = keys_.path(), .line = 0, .column = 0});
}

Result<std::optional<FinalJob>> HistoryFile::read(core::JobId job) const {
  return record_at<FinalJob>(key_of_job(job));
}

std::optional<FinalJob> HistoryFile::get(core::JobId job) const {
  auto found = read(job);
  if (found) return std::move(*found);
  on_error_(found.error());
  return std::nullopt;
}

std::vector<std::string> HistoryFile::keys_below(const std::string& prefix,
                                                 std::uint32_t most) const {
  auto rests = keys_.below(prefix, most);
  if (rests) return std::move(*rests);
  on_error_(rests.error());
  return {};
}

bool HistoryFile::may_have_keys_below(const std::string& prefix) const {
  const auto rests = keys_.below(prefix, 1);
  return !rests || !rests->empty();
}

bool HistoryFile::needs_input(const core::Digest& digest) const {
  return may_have_keys_below(prefix_of_needed(digest));
}

bool HistoryFile::needs_outputs_of(core::JobId job) const {
  return may_have_keys_below(prefix_of_readers(job));
}

std::vector<core::JobId> HistoryFile::asked_with(std::uint32_t batch_job) const {
  std::vector<core::JobId> jobs;
  for (const std::string& rest : keys_below(prefix_of_batch_job(batch_job))) {
    jobs.emplace_back(number_in<std::uint32_t>(rest));
  }
  return jobs;
}

void HistoryFile::put_check(const CheckRecord& check) {
  const std::string id = std::to_string(check.id.value);
  keys_.set("check/" + id, {core::Serializer::write(check), true});
  for (const std::uint32_t job : {check.job.slurm_job, check.job.array_job}) {
    if (job != 0) keys_.set(prefix_of_checks(job) + id, {""});
  }
  for (const protocol::FileMark& mark : check.files(&protocol::UsedFiles::written))
    keys_.set(key_of_version(check.id, mark), {""});
}

void HistoryFile::erase_check(core::JobId check) {
  const std::string id = std::to_string(check.value);
  for (const CheckRecord& found : checks_with({id})) {
    for (const std::uint32_t job : {found.job.slurm_job, found.job.array_job})
      keys_.erase(prefix_of_checks(job) + id);
    for (const protocol::FileMark& mark : found.files(&protocol::UsedFiles::written))
      keys_.erase(key_of_version(check, mark));
    keys_.erase("check/" + id);
  }
}

std::vector<CheckRecord> HistoryFile::checks_with(const std::vector<std::string>& ids) const {
  std::vector<CheckRecord> checks;
  for (const std::string& id : ids) {
    auto check = record_at<CheckRecord>("check/" + id);
    if (check && *check) checks.push_back(std::move(**check));
    if (!check) on_error_(check.error());
  }
  return checks;
}

std::vector<CheckRecord> HistoryFile::checks_of(std::uint32_t slurm_job) const {
  return checks_with(keys_below(prefix_of_checks(slurm_job)));
}

std::vector<CheckRecord> HistoryFile::oldest_checks(std::uint32_t most) const {
  return checks_with(keys_below("check/", most));  // all their IDs have ten digits
}

std::optional<CheckRecord> HistoryFile::find_check(core::JobId id) const {
  std::vector<CheckRecord> found = checks_with({std::to_string(id.value)});
  return found.empty() ? std::nullopt : std::optional(std::move(found.front()));
}

std::vector<WrittenFile> HistoryFile::versions_of(std::uint64_t name) const {
  std::vector<WrittenFile> versions;
  for (const std::string& rest : keys_below(prefix_of_versions(name))) {
    versions.push_back({core::JobId{number_in<std::uint32_t>(rest)},
                        {name, number_in<std::int64_t>(rest.substr(rest.find(' ') + 1)),
                         number_in<std::uint64_t>(rest.substr(rest.rfind(' ') + 1))}});
  }
  return versions;
}

std::map<core::JobId, core::Time> HistoryFile::replaced_jobs(const std::string& user) const {
  std::map<core::JobId, core::Time> jobs;
  for (const std::string& rest : keys_below(prefix_of_replaced(user))) {
    const core::Duration time(number_in<std::int64_t>(rest.substr(rest.find('/') + 1)));
    jobs[core::JobId{number_in<std::uint32_t>(rest)}] = core::Time(time);
  }
  return jobs;
}

bool HistoryFile::has_input(const std::string& user, const core::Digest& digest) const {
  const auto value = keys_.get(key_of_input(user, digest));
  if (!value) on_error_(value.error());
  return value && value->bytes;
}

}  // namespace nexa::daemon
