#include "worker/replica_recording.hpp"

#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/values.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/job_scratch.hpp"
#include "verify/runs/replica_notes.hpp"

namespace nexa::worker {
namespace {

namespace native = isolation::native;
namespace readings = isolation::readings;

/// Nothing shows which files the script has read, so all count that it has left unchanged.
verify::judge::Sources sources_of(const native::Stage& stage, std::uint32_t replica) {
  const native::FileList changes = native::changes_of(stage, replica).value_or(native::FileList());
  verify::judge::Sources sources;
  for (const auto& [name, entry] : native::read_list(stage.origin()).value_or(native::FileList())) {
    if (entry.kind != native::FileKind::file || changes.contains(name) ||
        native::is_slurm_log(name))
      continue;
    sources[readings::hash_text(1, stage.directory() + '/' + name)] =
        readings::hash_number(entry.bytes, static_cast<std::uint64_t>(entry.modified_ns));
  }
  return sources;
}

}  // namespace

readings::Recording recording_of(const native::View& view, const std::vector<std::string>& nodes) {
  return {readings::directory_beside(view.main_stage().input(view.replica) + '/'), nodes};
}

core::Result<void> prepare_recording(const native::View& view, const protocol::NativeTask& task,
                                     const std::vector<std::string>& nodes) {
  if (!task.mode) return {};
  const native::Stage stage = view.main_stage();
  const std::string replayed = task.replayed == 0 ? std::string()
                                                  : base::read_file(stage.readings(task.replayed),
                                                                    4 * readings::record_bytes)
                                                        .value_or(std::string());
  // The stage counts against the user's quota, and a killed replica is replaced.
  return recording_of(view, nodes).prepare(*task.mode, replayed, false);
}

std::string finish_recording(const native::View& view, const protocol::NativeTask& task,
                             const std::vector<std::string>& nodes, const std::string& scratch) {
  const native::Stage stage = view.main_stage();
  readings::Record record = recording_of(view, nodes).collect();
  verify::judge::Sources sources;
  // Only such a replica can become the reference.
  if (task.mode == readings::Mode::record) {
    // Without the file, the experiments excuse nothing.
    static_cast<void>(base::write_file(stage.readings(view.replica), record.streams).has_value());
    sources = sources_of(stage, view.replica);
  }
  record.process_ids.insert(
      base::parse_integer(native::owner_of_scratch(scratch).job).value_or(-1));
  return to_bytes(verify::runs::ReplicaNotes{std::move(record.process_ids), std::move(sources)});
}

}  // namespace nexa::worker
