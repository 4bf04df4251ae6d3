#include "daemon/tasks/staged_inputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/text/strict_json.hpp"
#include "base/tree/live_copy.hpp"
#include "base/tree/packed_directory.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/input_room.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// Paths count from the state directory, which may move.
void staged_fields(base::JsonRecord& json, StagedInputs& staged, const std::string& state) {
  json.list("files", staged.files, [&](base::JsonRecord& item, protocol::TaskInput& file) {
    std::string path = item.is_reading() ? "" : file.path.substr(state.size());
    item.field("name", file.name);
    item.field("path", path);
    item.field("sha256", file.sha256);
    item.field("executable", file.executable);
    item.field("packed", file.packed);
    file.path = state + path;
    file.from_job = true;
  });
  json.field("omitted", staged.omitted);
}

std::optional<StagedInputs> read_staged(const std::string& path, const std::string& state) {
  const auto text = read_checked_file(path, std::size_t{16} << 20);
  const auto json = text ? base::parse_strict_json(*text, path) : text.error();
  StagedInputs staged;
  const auto fields = [&](base::JsonRecord& record) { staged_fields(record, staged, state); };
  if (!json || !base::read_json(*json, path, fields)) return std::nullopt;
  // An earlier job may have been packed since.
  std::error_code ignored;
  for (const protocol::TaskInput& file : staged.files) {
    if (!std::filesystem::exists(file.path, ignored)) return std::nullopt;
  }
  return staged;
}

/// Moves the outputs of a packed job, which were unpacked for a moment, to `place`.
Result<void> keep_unpacked(IntactResult& result, const std::string& place) {
  if (!result.replica_directory.is_temporary) return {};
  std::error_code error;
  std::filesystem::remove_all(place, error);
  std::filesystem::rename(result.directory, place, error);
  if (error == std::errc::cross_device_link) {
    std::filesystem::copy(
        result.directory, place,
        std::filesystem::copy_options::recursive | std::filesystem::copy_options::copy_symlinks,
        error);
  }
  if (error) return base::system_error("create", place, error.value());
  result.directory = place;
  return {};
}

/// `files` are all below `name`.
Result<protocol::TaskInput> pack_input(const std::string& name,
                                       const std::vector<protocol::TaskInput>& files,
                                       const std::string& path) {
  std::vector<base::FileToPack> members;
  std::error_code ignored;
  const auto disk = std::filesystem::space(std::filesystem::path(path).parent_path(), ignored);
  std::uint64_t needed = bytes_kept_from_inputs(disk.capacity);
  for (const protocol::TaskInput& file : files) {
    members.push_back({file.name.substr(name.size() + 1), file.path, file.executable});
    needed += std::filesystem::file_size(file.path, ignored);
  }
  if (needed > disk.available) return base::system_error("pack the input", name, ENOSPC);
  auto packed = base::AtomicFile::create(path);
  if (!packed) return packed.error();
  base::Sha256Stream digest;
  auto done = base::pack_files(members, [&](std::string_view bytes) {
    digest.add(bytes);
    return packed->write(bytes);
  });
  if (done) done = packed->commit();
  if (!done) return done.error();
  return protocol::TaskInput{.name = name, .path = path, .sha256 = digest.finish(), .packed = true};
}

}  // namespace

std::string InputStaging::root(const EventSink& events) {
  return events.state().staged();
}

std::string InputStaging::directory_of(const EventSink& events, const JobRecord& job) {
  core::JobDescription read;
  for (const core::JobInput& input : job.description.inputs) {
    if (formats::job::is_job_source(input.source)) read.inputs.push_back(input);
  }
  const std::string key =
      fmt::format("{} {} {} {}", job.array_first == 0 ? job.id.value : job.array_first,
                  job.replaced_sources, job.handling.awaits_staging, formats::to_json(read));
  return root(events) + '/' + core::to_hex(base::sha256(key));
}

InputStaging::InputStaging(const EventSink& events, const JobRecord& job)
    : state_(events.state().path()), directory_(directory_of(events, job)) {
  if (auto staged = read_staged(list_path(), state_)) known_ = std::move(*staged);
  for (const core::JobInput& input : job.description.inputs) {
    if (!known_ && formats::job::is_job_source(input.source)) add_input(events, job, input);
  }
}

void InputStaging::add_input(const EventSink& events, const JobRecord& job,
                             const core::JobInput& input) {
  Input& added = inputs_.emplace_back(Input{input.name, input.executable});
  formats::job::TaskTable table;
  table.variables = input.gathered.naming.variables;
  for (const formats::job::SourceJob& source : formats::job::source_jobs(input)) {
    const JobRecord* const earlier = events.cluster().find(core::JobId{source.job});
    if (earlier == nullptr || earlier->canonical().value == 0) {
      known_ = events.damage().unreadable_record.value_or(
          missing_output(core::JobId{source.job}, source.path));
      return;
    }
    const core::ReplicaId result = result_read_by(job, *earlier);
    table.rows.push_back(task_row(*earlier, source.index, input.gathered.naming));
    added.sources.push_back(
        {earlier->id,
         result == earlier->canonical()
             ? StoredResult::of_verdict(events, *earlier, StoredResult::Fallback::identical)
             : StoredResult::of_replica(events, *earlier, *earlier->find(result)),
         // Replicas under release 0.3 got no links, and later ones must agree with them.
         {source.path, source.name_in(input, table.rows.back().directory),
          job.handling.awaits_staging}});
  }
  if (!input.gathered.jobs.empty()) added.table = to_exact_csv(table);
}

Result<PassedFiles> InputStaging::files_of(std::size_t input) const {
  const Input& given = inputs_[input];
  PassedFiles passed;
  for (const Source& source : given.sources) {
    auto result = source.stored.find_intact();
    if (!result && result.error().code == core::ErrorCode::io) return result.error();
    if (!result) {
      return core::make_error(core::ErrorCode::corrupt,
                              fmt::format("the input '{}' differs from the accepted result: {}",
                                          source.part.name, result.error().message));
    }
    const std::string place =
        fmt::format("{}/{}-{}", directory_, input, &source - given.sources.data());
    if (auto kept = keep_unpacked(*result, place); !kept) return kept.error();
    const std::size_t before = passed.files.size();
    if (auto added = add_passed_files(*result, source.stored.outputs(), source.part, passed);
        !added)
      return added.error();
    if (passed.files.size() > before) continue;
    if (given.table.empty() || !is_optional_output(source.stored.outputs(), source.part.path))
      return missing_output(source.job, source.part.path);
    passed.omitted.insert(fmt::format("'{}' (it is optional)", source.part.name));
  }
  for (protocol::TaskInput& file : passed.files)
    file.executable = file.executable || given.is_executable;
  if (given.table.empty()) return passed;
  const std::string path = fmt::format("{}/{}.csv", directory_, input);
  if (auto written = base::write_file(path, given.table); !written) return written.error();
  passed.files.push_back(
      {given.name + '/' + formats::job::task_table_name, path, base::sha256(given.table)});
  return passed;
}

Result<StagedInputs> InputStaging::run() const {
  constexpr std::size_t most_named_omissions = 100;
  if (known_) return *known_;
  for (const std::string& directory : {directory_.substr(0, directory_.rfind('/')), directory_}) {
    if (auto made = base::make_folder(directory); !made) return made.error();
  }
  StagedInputs staged;
  std::size_t omissions = 0;
  for (std::size_t input = 0; input < inputs_.size(); ++input) {
    auto passed = files_of(input);
    if (!passed) return passed.error();
    const std::string& name = inputs_[input].name;
    for (const std::string& text : passed->omitted) {
      if (++omissions <= most_named_omissions)
        staged.omitted.push_back(fmt::format("the input '{}' lacks the output {}", name, text));
    }
    // Each later input takes at least one place.
    const std::size_t taken = staged.files.size() + inputs_.size() - input - 1;
    if (taken + passed->files.size() > formats::job::Limits::inputs) {
      auto packed = pack_input(name, passed->files, fmt::format("{}/{}.packed", directory_, input));
      if (!packed) return packed.error();
      passed->files = {std::move(*packed)};
    }
    staged.files.insert(staged.files.end(), passed->files.begin(), passed->files.end());
  }
  if (omissions > most_named_omissions)
    staged.omitted.push_back(fmt::format("its inputs lack {} outputs in all", omissions));
  const auto is_unpacked = [this](const protocol::TaskInput& file) {
    return file.path.starts_with(directory_) &&
           file.path.find('/', directory_.size() + 1) != std::string::npos;
  };
  // The list is trusted after a power failure, and so must the unpacked files be.
  if (std::ranges::any_of(staged.files, is_unpacked)) {
    if (auto synced = base::sync_file_system(directory_); !synced) return synced.error();
  }
  const auto fields = [&](base::JsonRecord& json) { staged_fields(json, staged, state_); };
  if (auto written = base::write_file(list_path(), checked_text(base::write_json(fields)));
      !written)
    return written.error();
  return staged;
}

}  // namespace nexa::daemon
