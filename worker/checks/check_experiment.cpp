#include "worker/checks/check_experiment.hpp"

#include <utility>

#include "worker/checks/user_key.hpp"
#include "worker/replica_recording.hpp"

namespace nexa::worker::checks {
namespace {

namespace observe = isolation::observe;
namespace readings = isolation::readings;

std::vector<observe::RunNotes> earlier_notes(const CheckInputs& inputs) {
  std::vector<observe::RunNotes> all;
  for (const std::string& digest : inputs.task.notes)
    all.push_back(observe::parse_run_notes(inputs.read(digest)).value_or(observe::RunNotes()));
  // A node of release 0.3 leaves none.
  const std::string& first = inputs.task.first_result;
  if (!first.empty() && (all.empty() || all.front().result != first))
    all.insert(all.begin(), {.result = first});
  return all;
}

readings::Mode mode_of(const CheckInputs& inputs) {
  if (!inputs.trace.notes.readings.empty()) return readings::Mode::replay;
  const std::vector<observe::RunNotes> earlier = earlier_notes(inputs);
  return earlier.empty() || inputs.task.is_on_own_nodes ? readings::Mode::record
                                                        : earlier.back().next;
}

}  // namespace

std::vector<verify::runs::ComparedRun> earlier_runs(const CheckInputs& inputs) {
  std::vector<verify::runs::ComparedRun> earlier;
  for (observe::RunNotes& notes : earlier_notes(inputs)) {
    auto result = observe::parse_run_result(inputs.read(notes.result));
    if (!result) return {};
    earlier.push_back(verify::runs::stored_run(std::move(*result), inputs.blobs));
    earlier.back().notes = std::move(notes);
  }
  return earlier;
}

core::Result<void> prepare_experiment(const CheckInputs& inputs,
                                      const isolation::native::View& view,
                                      const std::vector<std::string>& nodes) {
  const readings::Mode mode = mode_of(inputs);
  const std::string replayed = mode > readings::Mode::replay
                                   ? earlier_notes(inputs).front().readings
                                   : inputs.trace.notes.readings;
  return recording_of(view, nodes)
      .prepare(mode, unsealed_readings(inputs.trace, inputs.read(replayed)));
}

observe::RunNotes finish_experiment(const CheckInputs& inputs, const isolation::native::View& view,
                                    const std::vector<std::string>& nodes, std::string& streams) {
  readings::Record record = recording_of(view, nodes).collect();
  streams = std::move(record.streams);
  return {.mode = mode_of(inputs), .ids = std::move(record.process_ids)};
}

}  // namespace nexa::worker::checks
