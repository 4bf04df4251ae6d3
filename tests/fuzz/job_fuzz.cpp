// Feeds arbitrary bytes to the reader of job files, in all three forms. Beyond memory safety it
// checks what the reader promises: a result or errors, never both and never neither, places that
// exist, and jobs that the daemon takes and that keep to the rules.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>

#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/rules.hpp"
#include "formats/job/sbatch_outputs.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

void check_places(const base::Diagnostics& diagnostics, const base::Source& source) {
  require(diagnostics.entries().size() <= base::Diagnostics::max_kept);
  for (const base::Diagnostic& entry : diagnostics.entries()) {
    require(!entry.message.empty());
    require(entry.line >= 1 && entry.column >= 1);
    // A parser may find an error just behind the last character of a line.
    const std::size_t width = base::character_count(source.line(entry.line));
    require(static_cast<std::size_t>(entry.column) <= width + 2);
  }
}

/// What the executor relies on, whoever wrote the file.
void check_job(const core::JobDescription& job) {
  require(job.command.empty() != job.script.empty());
  require(!job.name.empty() && job.resources.cores >= 1);
  require(job.time_limit >= core::seconds(1));
  require(job.resources.memory_kib >= 1024 && job.resources.disk_kib >= 1024);
  for (const core::JobInput& input : job.inputs) {
    require(!formats::job::path_problem(input.name));
    require(input.sha256 || formats::job::scheme_of(input.source).empty() ||
            formats::job::is_job_source(input.source));
  }
  for (const core::JobOutput& output : job.outputs) {
    const bool is_whole_snapshot = output.path == "." && !job.native.snapshot.empty();
    require(is_whole_snapshot || !formats::job::path_problem(output.path));
  }
  if (job.array) {
    const std::uint64_t tasks = formats::job::task_count(*job.array);
    require(tasks >= 1 && tasks <= formats::job::Limits::array_tasks);
  }
  require(formats::job::problems(job).empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto source =
      std::make_shared<const base::Source>("fuzz.yaml", std::string(data, data + size));
  for (const auto& wish : formats::job::wishes_in_script(source->text()))
    require(wish.first.starts_with(formats::job::wish_prefix));
  base::Diagnostics diagnostics;
  const auto file = formats::decode_job(source, diagnostics);
  require(diagnostics.ok() == file.has_value());
  require(diagnostics.ok() == diagnostics.to_text().empty());
  check_places(diagnostics, *source);
  if (!file) return 0;
  check_job(file->job);
  require(file->inputs.size() == file->job.inputs.size());
  for (const base::Place& place : file->inputs) require(place.line >= 1);
  const std::string json = formats::to_json(file->job);
  const auto again = formats::parse_job_json(json, "fuzz");
  require(again.has_value() && *again == file->job && formats::to_json(*again) == json);
  return 0;
}
