#include "verify/runs/compared_run.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/os/read_file.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/observe/file_past.hpp"
#include "isolation/observe/past_view.hpp"
#include "verify/runs/paired_names.hpp"

namespace nexa::verify::runs {
namespace {

using isolation::native::FileKind;

std::string hash_of(const std::string& file, const observe::BlobDirectory& blobs, bool keeps) {
  return blobs.add_file(observe::open_quietly(file), keeps, observe::Deadline::max())
      .value_or(std::string());
}

/// A file without a digest stands for any state that is not known.
observe::PathState state_after_job(const observe::JobTrace& trace, const observe::FilePast& past,
                                   const std::string& path, FileKind in_replica) {
  for (const observe::PathStates* states : {&trace.result.files, &trace.after, &trace.before}) {
    if (const auto found = states->find(path); found != states->end()) return found->second;
  }
  const auto is_changed = [&](const auto& one) {
    return one.second.entry.kind == FileKind::directory && !trace.listed.contains(one.first) &&
           isolation::native::is_within(path, one.first);
  };
  if (trace.knows(path) && std::none_of(trace.after.begin(), trace.after.end(), is_changed))
    return {};
  observe::PathState now = observe::state_at(path);
  // Nothing shows whether the job wrote it and the user has moved it since.
  if (now.entry.kind == FileKind::deleted && in_replica == FileKind::file &&
      !trace.is_observed(path) && !trace.knows(path))
    return {{.kind = FileKind::file}};
  if (now.entry.kind != FileKind::directory && now.entry.kind != FileKind::deleted &&
      !past.is_about_end_or_before(path, now.entry.changed_ns))
    return {{.kind = FileKind::file}};
  return now;
}

/// The observer sees neither who deletes or moves a file, nor who makes a link.
bool is_deleted_or_linked(const observe::JobTrace& trace, const std::string& path,
                          const observe::PathState& after) {
  if (path == trace.launch.output || path == trace.launch.errors) return false;
  const auto before = trace.before.find(path);
  return after.entry.kind == FileKind::link ||
         (after.entry.kind == FileKind::deleted && before != trace.before.end() &&
          before->second.entry.kind != FileKind::directory);
}

}  // namespace

ComparedRun stored_run(observe::RunResult result, const observe::BlobDirectory& blobs) {
  ComparedRun run{std::move(result), {}, {}};
  for (const auto& [path, state] : run.result.files) {
    if (std::string blob = blobs.find(state.digest); !blob.empty())
      run.contents[path] = std::move(blob);
  }
  const auto read = [&](const std::string& digest) {
    return base::read_file(blobs.find(digest), 2 * observe::longest_log).value_or(std::string());
  };
  run.log = read(run.result.log);
  run.errors = read(run.result.errors);
  return run;
}

ComparedRun replica_run(const isolation::native::View& view, observe::PathStates changes,
                        const RuleOf& rule_of, const observe::BlobDirectory& kept) {
  ComparedRun run;
  run.result.files = std::move(changes);
  std::vector<observe::PathStates::value_type*> files;
  for (auto& file : run.result.files) {
    if (file.second.entry.kind == FileKind::file &&
        !isolation::native::is_placeholder(file.second.entry) && rule_of(file.first) != nullptr)
      files.push_back(&file);
  }
  std::stable_sort(files.begin(), files.end(), [](const auto* a, const auto* b) {
    return a->second.entry.bytes < b->second.entry.bytes;
  });
  observe::KeptOutputs choice(observe::room_in(kept.path()));
  for (auto* const file : files) {
    auto& [path, state] = *file;
    const std::string& copy = run.contents[path] = observe::copy_of(view, path);
    state.digest = hash_of(copy, kept, choice.take(state.entry.bytes, *rule_of(path)));
  }
  return run;
}

ComparedRun job_run(const observe::JobTrace& trace, const observe::BlobDirectory& blobs,
                    std::span<const ComparedRun> replicas, const RuleOf& rule_of) {
  const ComparedRun& replica = replicas.front();
  observe::RunResult result = trace.result;
  const observe::FilePast past(trace);
  for (const ComparedRun& one : replicas) {
    for (const auto& [path, state] : one.result.files) {
      if (!is_distorted(one.notes.mode))
        result.files[path] = state_after_job(trace, past, path, state.entry.kind);
    }
  }
  // An unobserved file may differ from one of the replica's only by a date or host in its name.
  ComparedRun possible{result, {}, {}};
  for (const auto& [path, state] : trace.after) {
    if (trace.may_have_written(path, state)) possible.result.files.emplace(path, state);
  }
  for (const auto& [path, own] : paired_names(possible, replica))
    result.files.emplace(path, possible.result.files.at(path));
  ComparedRun run = stored_run(std::move(result), blobs);
  run.notes = trace.notes;
  for (auto& [path, state] : run.result.files) {
    if (state.entry.kind != FileKind::file || run.contents.contains(path) ||
        rule_of(path) == nullptr)
      continue;
    if (!isolation::native::entry_at(path).looks_like(state.entry)) continue;
    run.contents[path] = path;
    const auto own = replica.result.files.find(path);
    const bool is_moved =
        own != replica.result.files.end() && isolation::native::is_placeholder(own->second.entry);
    if (state.digest.empty() && !is_moved) state.digest = hash_of(path, blobs, false);
  }
  for (const auto& [path, state] : trace.after) {
    if (!run.result.files.contains(path) &&
        (is_deleted_or_linked(trace, path, state) || trace.may_have_written(path, state)) &&
        rule_of(path) != nullptr && !isolation::native::is_slurm_log(path))
      run.unrepeated.push_back(path);
  }
  return run;
}

}  // namespace nexa::verify::runs
