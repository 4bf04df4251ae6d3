#include "worker/checks/used_files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <functional>

#include "isolation/native/acting_as.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/end_state.hpp"
#include "protocol/file_mark.hpp"

namespace nexa::worker::checks {
namespace {

namespace native = isolation::native;
namespace observe = isolation::observe;

/// Every job reads many libraries, and none has written them.
bool is_of_system(const std::string& path, const native::JobUser& user) {
  struct stat status {};
  return user.uid != 0 && ::lstat(path.c_str(), &status) == 0 && status.st_uid == 0;
}

std::vector<protocol::FileMark> marks_of(const observe::PathStates& files,
                                         const observe::JobTrace& trace,
                                         const std::vector<std::string>& caches) {
  std::vector<protocol::FileMark> marks;
  for (const auto& [path, state] : files) {
    const native::FileEntry& entry = state.entry;
    if (entry.kind == native::FileKind::file &&
        !native::is_bookkeeping_of(trace.launch.directory, path, caches) &&
        !is_of_system(path, trace.launch.user))
      marks.push_back(protocol::mark_of(path, entry.bytes, entry.modified_ns, state.digest));
  }
  std::ranges::stable_sort(marks, std::greater(), &protocol::FileMark::modified_ns);
  marks.resize(std::min(marks.size(), protocol::most_file_marks));
  return marks;
}

/// As with `--output=result.txt`. A log that is named after its job is never replaced by a rerun.
bool is_log_a_result(const observe::JobTrace& trace) {
  const observe::Launch& launch = trace.launch;
  const auto is_in_name = [&](const char* variable) {
    return !native::directory_of_job(observe::name_in_result(launch, launch.output),
                                     launch.variable(variable))
                .empty();
  };
  return !launch.output.empty() && !trace.shares_log && !is_in_name("SLURM_JOB_ID") &&
         !is_in_name("SLURM_ARRAY_JOB_ID");
}

observe::PathState state_at_start(const observe::JobTrace& trace, const std::string& path,
                                  const native::FileEntry& otherwise) {
  const auto known = trace.before.find(path);
  return known == trace.before.end() ? observe::PathState{otherwise} : known->second;
}

}  // namespace

protocol::UsedFiles observed_files(const observe::JobTrace& trace,
                                   const observe::BlobDirectory& blobs,
                                   const std::vector<std::string>& caches) {
  observe::PathStates read;
  observe::for_each_access(blobs.find(trace.inputs), [&](const observe::Access& input) {
    if (input.kind != observe::Access::Kind::read) return;
    read[input.path] = state_at_start(
        trace, input.path,
        {.kind = native::FileKind::file, .bytes = input.bytes, .modified_ns = input.modified_ns});
  });
  for (const std::string& path : trace.read_first) read[path] = state_at_start(trace, path, {});
  const native::ActingAs acting(trace.launch.user);
  observe::PathStates written = trace.result.files;
  if (is_log_a_result(trace)) {
    const bool is_compared =
        native::comparing_rule(trace.launch.rules, native::printed_name) != nullptr;
    written[trace.launch.output] = {native::entry_at(trace.launch.output),
                                    is_compared ? trace.result.log : ""};
  }
  return {marks_of(read, trace, caches), marks_of(written, trace, caches)};
}

protocol::UsedFiles unobserved_files(const observe::JobTrace& trace, const observe::SeenFiles& seen,
                                     const observe::PathStates& written,
                                     const std::vector<std::string>& caches) {
  observe::PathStates read;
  for (const std::string& path : seen.inputs()) {
    // No event shows that a job reads a file which it has opened for writing.
    if (trace.is_observed(path) && !written.contains(path)) continue;
    read[path] = state_at_start(
        trace, path, written.contains(path) ? native::FileEntry() : native::entry_at(path));
  }
  observe::PathStates further = written;
  std::erase_if(further, [&](const auto& one) { return trace.result.files.contains(one.first); });
  return {marks_of(read, trace, caches), marks_of(further, trace, caches)};
}

}  // namespace nexa::worker::checks
