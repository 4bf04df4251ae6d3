#include "isolation/observe/trace.hpp"

#include <algorithm>

#include "core/storage/stored_fields.hpp"
#include "isolation/observe/access.hpp"

namespace nexa::core {

NEXA_STORED(isolation::native::FileEntry, kind, mode, bytes, inode, modified_ns, changed_ns);
NEXA_STORED(isolation::native::JobUser, uid, gid, groups);
NEXA_STORED(JobOutput, path, comparator, optional, compare, unpack, ignore_lines, print);
NEXA_STORED(isolation::observe::PathState, entry, digest, link);
NEXA_STORED(isolation::observe::RunResult, exit_status, files, log, hosts, begin_s, end_s, errors);
NEXA_STORED(isolation::observe::RunNotes, mode, ids, readings, result, next, obstacle, doubt);
NEXA_STORED(isolation::observe::Launch, user, directory, script, arguments, variables, input,
            output, errors, rules, writable, network);
NEXA_STORED_BY_HAND(isolation::observe::JobTrace) {
  NEXA_STORE_ALL_BUT((survey, key), launch, script, inputs, started_ns, ended_ns, listed, before,
                     after, overwritten, created, written_directories, read_first, contended,
                     result, log_offset, errors_offset, shares_log, is_parallel, programs, doubt,
                     unobserved, notes, key_file, sealed_variables);
}

}  // namespace nexa::core

namespace nexa::isolation::observe {
namespace {

template <class Record>
core::Result<Record> parse_record(std::string_view bytes) {
  Record record;
  if (auto read = core::Serializer::read(bytes, record); !read) return read.error();
  return record;
}

}  // namespace

std::string Launch::variable(const std::string& name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? std::string() : found->second;
}

bool JobTrace::is_observed(const std::string& path) const {
  for (std::string at = path; !unobserved.contains(at); at = parent_of(at)) {
    if (at.size() <= 1 || !at.starts_with('/') || unobserved.empty()) return true;
  }
  return false;
}

bool JobTrace::may_have_written(const std::string& path, const PathState& state) const {
  return state.entry.kind == native::FileKind::file && !is_observed(path) &&
         !result.files.contains(path) && path != launch.output && path != launch.errors;
}

bool JobTrace::ran_container() const {
  const auto& runtimes = readings::container_runtimes;
  return std::any_of(runtimes.begin(), runtimes.end(),
                     [this](const char* name) { return programs.contains(name); });
}

bool JobTrace::knows(const std::string& path) const {
  // Below a listed directory that lacked an entry, nothing existed.
  for (std::string at = path; at != "/"; at = parent_of(at)) {
    if (!listed.contains(parent_of(at))) continue;
    const auto found = before.find(at);
    return at == path || found == before.end() ||
           found->second.entry.kind != native::FileKind::directory;
  }
  return false;
}

std::string to_bytes(const JobTrace& trace) {
  return core::Serializer::write(trace);
}

std::string to_bytes(const RunResult& result) {
  return core::Serializer::write(result);
}

std::string to_bytes(const RunNotes& notes) {
  return core::Serializer::write(notes);
}

core::Result<RunNotes> parse_run_notes(std::string_view bytes) {
  return parse_record<RunNotes>(bytes);
}

core::Result<JobTrace> parse_trace(std::string_view bytes) {
  return parse_record<JobTrace>(bytes);
}

core::Result<RunResult> parse_run_result(std::string_view bytes) {
  return parse_record<RunResult>(bytes);
}

bool is_unchanged(const native::FileEntry& before, const native::FileEntry& after) {
  if (before.kind != after.kind || before.mode != after.mode) return false;
  return before.kind == native::FileKind::directory || before.looks_like(after);
}

PathState state_at(const std::string& path) {
  PathState state{native::entry_at(path)};
  if (state.entry.kind == native::FileKind::link) state.link = native::link_target(path);
  return state;
}

}  // namespace nexa::isolation::observe
