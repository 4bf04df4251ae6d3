#include "worker/output_paths.hpp"

#include <set>

#include "formats/job/output_patterns.hpp"
#include "isolation/native/view.hpp"

namespace nexa::worker {

std::vector<core::JobOutput> declared_outputs(const protocol::ReplicaTask& task) {
  std::vector<core::JobOutput> outputs;
  outputs.reserve(task.outputs.size());
  for (const protocol::TaskOutput& output : task.outputs)
    outputs.push_back({.path = output.path, .compare = output.compare});
  return outputs;
}

core::Result<std::vector<std::string>> paths_of_output(const protocol::ReplicaTask& task,
                                                       const protocol::TaskOutput& output,
                                                       const std::string& work) {
  if (!formats::job::is_glob(output.path)) return std::vector{output.path};
  const std::string inputs = task.native ? isolation::native::input_path : "/input";
  std::set<std::string> files;
  for (const protocol::TaskInput& input : task.inputs) {
    if (!input.packed) files.insert(inputs + '/' + input.name);
  }
  return formats::job::expand_glob(work, output.path, files);
}

}  // namespace nexa::worker
