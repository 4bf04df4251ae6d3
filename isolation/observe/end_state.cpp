#include "isolation/observe/end_state.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "isolation/native/acting_as.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/observe/file_events.hpp"

namespace nexa::isolation::observe {
namespace {

using native::FileKind;

/// Without `--nexa-writable`, nexad stores at most so much of files that the job has only read.
constexpr std::uint64_t most_input_bytes = std::uint64_t{64} << 20;
constexpr std::uint64_t largest_possible_input = std::uint64_t{256} << 10;
constexpr std::size_t most_possible_inputs = 200;
constexpr std::uint64_t most_unexplained_bytes = std::uint64_t{256} << 20;

/// A replica does without these files.
bool is_bytecode(const std::string& path) {
  return path.find("/__pycache__/") != std::string::npos;
}

}  // namespace

std::string name_in_result(const Launch& launch, const std::string& path) {
  const std::string prefix = child_of(launch.directory, "");
  return path.starts_with(prefix) ? path.substr(prefix.size()) : '@' + path;
}

const core::JobOutput* rule_for(const Launch& launch, const std::string& path,
                                const std::vector<std::string>& caches) {
  const std::string name = name_in_result(launch, path);
  const bool is_bookkeeping = native::is_bookkeeping_of(launch.directory, path, caches);
  const auto temporary = launch.variables.find("TMPDIR");
  const bool is_temporary = temporary != launch.variables.end() && temporary->second.size() > 1 &&
                            native::is_within(path, temporary->second) &&
                            !native::is_within(launch.directory, temporary->second) &&
                            std::count(native::temporary_directories.begin(),
                                       native::temporary_directories.end(), temporary->second) == 0;
  return is_bookkeeping || is_temporary ? nullptr : native::comparing_rule(launch.rules, name);
}

EndState::EndState(JobTrace& trace, std::string accesses, const BlobDirectory& blobs,
                   const std::vector<std::string>& caches)
    : trace_(trace), accesses_(std::move(accesses)), blobs_(blobs), caches_(caches) {}

void EndState::record_result(const Surveyor& surveyor, Deadline deadline) {
  read_accesses();
  if (has_overflowed_) return;
  {
    const native::ActingAs acting(trace_.launch.user);
    find_changes(deadline);
    surveyor.find_changes(trace_, deadline);
    find_renamed_files(deadline);
    const FilePast past(trace_);
    for (const std::string& path : written_) add_written(path, past);
  }
  const Launch& launch = trace_.launch;
  trace_.result.log = record_log(launch.output, trace_.log_offset);
  if (launch.errors != launch.output)
    trace_.result.errors = record_log(launch.errors, trace_.errors_offset);
  hash_files(trace_.result.files, UINT64_MAX, deadline);
  // Without events, any change may be the job's. A replica hashes the larger ones that it needs.
  PathStates unexplained;
  for (const auto& [path, state] : trace_.after) {
    if (trace_.may_have_written(path, state)) unexplained.emplace(path, state);
  }
  hash_files(unexplained, most_unexplained_bytes, deadline);
  for (auto& [path, state] : unexplained) trace_.after[path] = std::move(state);
}

void EndState::read_accesses() {
  for_each_access(accesses_, [this](const Access& access) {
    if (access.kind == Access::Kind::overflow) has_overflowed_ = true;
    if (access.kind == Access::Kind::unobserved) trace_.unobserved.insert(access.path);
    if (access.kind == Access::Kind::emptied) trace_.written_directories.insert(access.path);
    if (access.kind == Access::Kind::executed)
      programs_[access.path.substr(access.path.rfind('/') + 1)] += access.bytes;
    const bool is_log = access.path == trace_.launch.output || access.path == trace_.launch.errors;
    if (access.kind != Access::Kind::written || is_log) return;
    if (access.identity != 0) own_files_.insert(access.identity);
    if (is_bytecode(access.path)) return;
    written_.insert(access.path);
    trace_.written_directories.insert(parent_of(access.path));
  });
  for (const auto& [name, time] : programs_) trace_.programs.insert(name);
  // Marks do not follow a container into its mount namespace.
  if (trace_.ran_container()) trace_.unobserved.insert("/");
}

void EndState::find_changes(Deadline deadline) {
  constexpr std::size_t most_entries = 100'000;
  PathStates now;
  for (const std::string& directory : trace_.listed) {
    const bool is_there = native::entry_at(directory).kind == FileKind::directory;
    const bool is_late = std::chrono::steady_clock::now() > deadline;
    if (is_there && (is_late || !list_directory(directory, most_entries, now)))
      has_overflowed_ = true;
  }
  std::vector<std::string> new_directories;
  for (const auto& [path, state] : now) {
    const auto old = trace_.before.find(path);
    const bool was_directory =
        old != trace_.before.end() && old->second.entry.kind == FileKind::directory;
    if (state.entry.kind == FileKind::directory && !was_directory) new_directories.push_back(path);
  }
  list_trees(std::move(new_directories), deadline, now);
  for (const auto& [path, state] : trace_.before) {
    if (trace_.listed.contains(parent_of(path))) now.try_emplace(path);
  }
  for (auto& [path, state] : now) {
    const auto old = trace_.before.find(path);
    // A directory with a new time may have held temporary files.
    if (old == trace_.before.end() || !is_unchanged(old->second.entry, state.entry) ||
        old->second.entry.modified_ns != state.entry.modified_ns) {
      trace_.after[path] = std::move(state);
    }
  }
}

/// What the job has deleted again is no result.
void EndState::add_written(const std::string& path, const FilePast& past) {
  PathState state = state_at(path);
  if (state.entry.kind != FileKind::file) return;
  const auto old = trace_.before.find(path);
  if (old == trace_.before.end() ? past.is_before_start(path, state.entry.changed_ns)
                                 : is_unchanged(old->second.entry, state.entry)) {
    return;  // it was only opened for writing
  }
  if (const Past earlier = trace_.knows(path) ? Past::unknown : past.of(path);
      earlier != Past::unknown)
    (earlier == Past::existed ? trace_.overwritten : trace_.created).insert(path);
  trace_.result.files[path] = std::move(state);
}

/// The watchers do not see renames, but a renamed file keeps its identity.
void EndState::find_renamed_files(Deadline deadline) {
  const auto add_if_own = [this](const std::string& path) {
    if (!written_.contains(path) && !is_bytecode(path) && own_files_.contains(identity_of(path)))
      renamed_.insert(path);
  };
  std::set<std::string> directories;
  for (const std::string& path : written_) {
    if (!trace_.knows(path) && native::entry_at(path).kind == FileKind::deleted)
      directories.insert(parent_of(path));
  }
  for (const auto& [path, state] : trace_.after) {
    if (state.entry.kind == FileKind::file && !own_files_.empty()) add_if_own(path);
  }
  for (const std::string& directory : directories) {
    std::error_code error;
    for (std::filesystem::directory_iterator at(directory, error), end;
         !error && at != end && std::chrono::steady_clock::now() < deadline; at.increment(error))
      add_if_own(at->path());
  }
  written_.insert(renamed_.begin(), renamed_.end());
}

void EndState::hash_files(PathStates& states, std::uint64_t most_bytes, Deadline deadline) {
  std::vector<PathStates::value_type*> files;
  for (auto& file : states) files.push_back(&file);
  std::stable_sort(files.begin(), files.end(), [](const auto* a, const auto* b) {
    return a->second.entry.bytes < b->second.entry.bytes;
  });
  KeptOutputs kept(room_in(blobs_.path()));
  for (auto* const file : files) {
    auto& [path, state] = *file;
    const core::JobOutput* const rule = rule_for(trace_.launch, path, caches_);
    if (rule == nullptr || std::chrono::steady_clock::now() > deadline) continue;
    if (state.entry.bytes > most_bytes) return;
    most_bytes -= state.entry.bytes;
    // Outside the working directory, a change by others may be any private file.
    const bool keeps = (trace_.result.files.contains(path) || trace_.knows(path)) &&
                       kept.take(state.entry.bytes, *rule);
    base::FileDescriptor content;
    {
      const native::ActingAs acting(trace_.launch.user);
      if (acting.is_user()) content = open_quietly(path);
    }
    state.digest = blobs_.add_file(content, keeps, deadline).value_or(std::string());
    const native::ActingAs acting(trace_.launch.user);
    if (!native::entry_at(path).looks_like(state.entry)) state.digest.clear();
  }
}

std::string EndState::record_log(std::string path, std::uint64_t offset) const {
  if (path.empty()) return {};
  // The job may have moved it.
  if (const auto old = trace_.before.find(path); old != trace_.before.end()) {
    for (const auto& [moved, state] : trace_.after) {
      if (state.entry.kind == FileKind::file && state.entry.inode == old->second.entry.inode &&
          !trace_.result.files.contains(moved))
        path = moved;
    }
  }
  base::FileDescriptor log;
  {
    const native::ActingAs acting(trace_.launch.user);
    if (acting.is_user()) log = open_quietly(path);
  }
  return log.is_open() ? blobs_.add_text(read_log(log, offset)).value_or(std::string()) : "";
}

core::Result<void> EndState::store_input_list() {
  const std::string list = accesses_ + ".inputs";
  std::ofstream inputs(list);
  std::ifstream accesses(accesses_);
  std::set<std::string> has_written;
  std::optional<FilePast> past;
  const auto add = [&](Access access) {
    const std::string& path = access.path;
    if (access.kind == Access::Kind::written) has_written.insert(path);
    if (access.kind != Access::Kind::read || path == trace_.launch.script) return;
    const auto old = trace_.before.find(path);
    if (old != trace_.before.end()) read_.insert(path);
    const bool existed = old != trace_.before.end() || trace_.overwritten.contains(path);
    if (!existed && own_files_.contains(access.identity)) return;
    if (trace_.result.files.contains(path)) {
      // A file that was renamed to this path had been written before.
      const bool is_renamed = own_files_.contains(access.identity) && renamed_.contains(path);
      if (!has_written.contains(path) && !is_renamed) trace_.read_first.insert(path);
      return;
    }
    const native::FileEntry entry =
        old == trace_.before.end() ? native::entry_at(path) : old->second.entry;
    // An input that the job has consumed stays in the list, where it counts as changed.
    const bool is_consumed = entry.kind == FileKind::deleted && trace_.is_observed(path) &&
                             !written_.contains(path) && past->of(path) != Past::created;
    if (entry.kind != FileKind::file && !is_consumed) return;
    access.bytes = entry.bytes;
    access.modified_ns = entry.modified_ns;
    inputs << to_record(access);
  };
  {
    const native::ActingAs acting(trace_.launch.user);
    past.emplace(trace_);
    for_each_access(accesses, add);
  }
  if (!(inputs << to_records(trace_.survey)).flush())
    return base::system_error("write", list, errno);
  auto stored = blobs_.add_link(list);
  if (!stored) return stored.error();
  trace_.inputs = std::move(*stored);
  for (const std::string& path : trace_.read_first) {
    trace_.created.erase(path);
    if (!trace_.knows(path)) trace_.overwritten.insert(path);
    if (trace_.launch.variables.contains("SLURM_ARRAY_TASK_ID")) trace_.contended = path;
  }
  return {};
}

core::Result<void> EndState::store_inputs(const KeptFiles& kept) {
  if (auto stored = store_input_list(); !stored) return stored;
  std::set<std::uint64_t> moved;
  for (const auto& [path, state] : trace_.after) {
    if (!trace_.before.contains(path) && !trace_.result.files.contains(path))
      moved.insert(state.entry.inode);
  }
  constexpr std::uint64_t largest_moved_copy = std::uint64_t{1} << 20;
  std::uint64_t input_bytes = 0;
  std::size_t possible_inputs = 0;
  for (auto& [path, state] : trace_.before) {
    const std::string copy = kept.find(path);
    const bool is_moved =
        moved.contains(state.entry.inode) && state.entry.bytes > largest_moved_copy;
    const bool is_changed = trace_.after.contains(path) || trace_.result.files.contains(path);
    // What others have changed, and the job has not read, is of no use.
    const bool is_used = read_.contains(path) || trace_.result.files.contains(path) ||
                         (is_changed && state.entry.bytes <= largest_moved_copy);
    // Without events, any file may be an input, and users edit the small ones after a job.
    const bool may_be_used =
        !is_used && !trace_.is_observed(path) &&
        (is_changed || (state.entry.bytes <= largest_possible_input &&
                        path.find("/.", trace_.launch.directory.size()) == std::string::npos &&
                        ++possible_inputs <= most_possible_inputs));
    if (copy.empty() || !(is_used || may_be_used) || (is_changed && is_moved)) continue;
    const bool is_limited = !is_changed || (may_be_used && trace_.launch.writable.empty());
    if (is_limited && input_bytes + state.entry.bytes > most_input_bytes) continue;
    input_bytes += is_limited ? state.entry.bytes : 0;
    state.digest = blobs_.add_link(copy).value_or(std::string());
  }
  for (const std::string& path : trace_.read_first) {
    const auto old = trace_.before.find(path);
    const bool is_lost =
        old == trace_.before.end() ? trace_.overwritten.contains(path) : old->second.digest.empty();
    if (is_lost && rule_for(trace_.launch, path, caches_) != nullptr) lost_input_ = path;
  }
  return {};
}

}  // namespace nexa::isolation::observe
