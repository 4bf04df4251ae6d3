#include "formats/job/array_tasks.hpp"

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text/source.hpp"
#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/key_codecs.hpp"
#include "formats/job/output_rules.hpp"
#include "formats/job/table_tasks.hpp"
#include "formats/job/text_rules.hpp"
#include "formats/job/values.hpp"

namespace nexa::formats::job {
namespace {

using core::JobArray;
using core::JobTask;
using core::Result;

constexpr const char* smaller_array_hint = "submit several arrays, or let each task do more";

struct ArrayKeys : JobArray {
  JobArray range;
  std::vector<JobTask> values;
};

/// For a key whose member's initial value means that it is absent.
template <class V>
base::Codec<V> without_default(base::Codec<V> codec) {
  codec.write = std::exchange(codec.print, {});
  return codec;
}

void set_tasks(JobArray& array, std::vector<JobTask> tasks) {
  for (JobTask& task : tasks) std::sort(task.environment.begin(), task.environment.end());
  array.first = 0;
  array.last = static_cast<std::uint32_t>(std::max<std::size_t>(tasks.size(), 1) - 1);
  array.tasks = std::move(tasks);
}

/// Each task once for each value of a further variable.
void multiply_tasks(const base::Cursor& at, const std::string& name,
                    const std::vector<std::string>& values, std::vector<JobTask>& tasks) {
  if (tasks.size() * values.size() > Limits::array_tasks) {
    return at.error(
        fmt::format("the values have at least {} combinations; the limit is {} combinations",
                    tasks.size() * values.size(), Limits::array_tasks),
        smaller_array_hint);
  }
  for (const JobTask& task : std::exchange(tasks, {})) {
    for (const std::string& value : values) {
      tasks.emplace_back(task).environment.emplace_back(name, value);
    }
  }
}

base::Codec<std::vector<JobTask>> values_codec() {
  const auto list =
      base::list_of(any_text("a value"), "a list of values", {1, Limits::array_tasks});
  base::Shape named;
  named.kind = base::ShapeKind::mapping;
  named.expected = "a mapping of variables to lists";
  named.parts = {list.shape};
  named.open = true;
  base::Codec<std::vector<JobTask>> codec;
  codec.shape.kind = base::ShapeKind::one_of;
  codec.shape.expected = "a list of values, or a mapping of variables to such lists";
  codec.shape.parts = {list.shape, named};
  codec.decode = [decode = list.decode](const base::Cursor& at, std::vector<JobTask>& out) {
    out.assign(1, JobTask{});
    const auto add = [&](const base::Cursor& from, const std::string& name) {
      std::vector<std::string> values;
      decode(from, values);
      multiply_tasks(from, name, values, out);
    };
    if (at.node().entries.empty()) add(at, array_value_variable);
    for (const base::YamlEntry& entry : at.node().entries) add(at.entry(entry), entry.key);
  };
  return codec;
}

base::Codec<std::vector<std::string>> name_by_codec() {
  constexpr std::size_t most_parts = 20;
  const base::Codec<std::string> part = base::text("a variable, 'value' or 'index'");
  auto codec = base::list_of(part, "a list of variables", {1, most_parts});
  base::Shape shape;
  shape.kind = base::ShapeKind::one_of;
  shape.expected = part.shape.expected + ", or a list of these";
  shape.parts = {part.shape, codec.shape};
  codec.shape = std::move(shape);
  codec.decode = [list = codec.decode, one = part.decode](const base::Cursor& at,
                                                          std::vector<std::string>& out) {
    at.node().kind == base::YamlKind::sequence ? list(at, out) : one(at, out.emplace_back());
  };
  return codec;
}

KeyTable<JobArray, ArrayKeys> array_table() {
  using Json = nlohmann::ordered_json;
  KeyTable<JobArray, ArrayKeys> table("a mapping that describes an array");
  table
      .add_derived("range", &ArrayKeys::range, without_default(array_range()),
                   "a task for each index", 0,
                   [](const JobArray& array) {
                     const bool is_range = array.tasks.empty() && array.csv.empty() &&
                                           array.files.empty() && array.follow.empty();
                     return is_range ? Json(to_text(array)) : Json();
                   })
      .add_derived(
          "values", &ArrayKeys::values, values_codec(),
          "a task for each value, which it gets in $NEXA_ARRAY_VALUE; with named variables, "
          "a task for each combination",
          0, [](const JobArray&) { return Json(); })
      .add("csv", &JobArray::csv, base::text("a path"),
           "a task for each row of this table, with a variable for each column")
      .add("files", &JobArray::files, base::text("a glob pattern"),
           "a task for each match, which it finds at $NEXA_INPUT/$NEXA_ARRAY_VALUE")
      .add("tasks", &JobArray::tasks,
           key_list(task_codec(), "a list of tasks", {1, Limits::array_tasks}),
           "tasks with their own variables and inputs")
      .add("follow", &JobArray::follow, base::name(),
           "in a workflow, a task for each task of this step, which waits for that task alone")
      .add("name_by", &JobArray::name_by, name_by_codec(),
           "what names the directory of each task; 'index' is padded with zeros")
      .add("max_failures", &JobArray::max_failures,
           without_default(number({1, static_cast<std::int64_t>(Limits::array_tasks)})),
           "number of failed tasks at which the rest are cancelled; default: no limit");
  return table;
}

void decode_array_keys(const base::Table<ArrayKeys>& table, const base::Cursor& at, JobArray& out) {
  ArrayKeys keys;
  const std::size_t errors = at.diagnostics().count();
  table.decode(at, keys);
  if (at.diagnostics().count() != errors) return;
  const auto is_source = [](const base::YamlEntry& entry) {
    return entry.key != "max_failures" && entry.key != "name_by";
  };
  if (std::ranges::count_if(at.node().entries, is_source) != 1) {
    return at.error(
        "an array needs exactly one of 'range', 'values', 'csv', 'files', 'tasks' and 'follow'");
  }
  std::vector<JobTask> tasks = std::exchange(keys.values.empty() ? keys.tasks : keys.values, {});
  out = static_cast<const JobArray&>(keys);
  out.first = keys.range.first;
  out.last = keys.range.last;
  out.step = keys.range.step;
  if (!tasks.empty()) set_tasks(out, std::move(tasks));
}

Result<std::vector<JobTask>> read_table_tasks(const std::string& path) {
  auto table = read_strict_table(path);
  return table ? tasks_of_table(std::move(*table), path) : table.error();
}

std::string without_wildcards(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (std::string_view("*?[]{}\\").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

/// A task's input keeps its path from the first wildcard on, so that the names differ.
Result<std::vector<JobTask>> tasks_of_files(const std::string& pattern, const std::string& prefix) {
  if (pattern.find("**") != std::string::npos) {
    return core::make_error(core::ErrorCode::unsupported, "'files' does not support '**'",
                            "write one '*/' for each level of directories");
  }
  glob_t found{};
  const std::string whole = without_wildcards(prefix) + pattern;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): only the expansion of `~` is unsafe.
  const int status = ::glob(whole.c_str(), GLOB_NOSORT, nullptr, &found);
  std::vector<std::string> paths;
  if (status == 0) paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  if (paths.empty() || paths.size() > Limits::array_tasks) {
    return core::make_error(
        paths.empty() ? core::ErrorCode::not_found : core::ErrorCode::limit_exceeded,
        fmt::format("{} matches {} files; an array has 1 to {} tasks",
                    base::in_quotes(prefix + pattern), paths.size(), Limits::array_tasks));
  }
  std::sort(paths.begin(), paths.end());
  const std::size_t fixed = pattern.rfind('/', pattern.find_first_of("*?[")) + 1;
  std::vector<JobTask> tasks;
  for (const std::string& path : paths) {
    std::string source = path.substr(prefix.size());
    if (source.ends_with('/')) source.pop_back();
    const std::string name = source.substr(std::min(fixed, source.size()));
    tasks.push_back({{{array_value_variable, name}}, {{name, source, std::nullopt}}});
  }
  return tasks;
}

}  // namespace

KeyCodec<JobTask> task_codec() {
  KeyTable<JobTask> task("a mapping that describes a task");
  task.add("environment", &JobTask::environment,
           text_map("a mapping of names to values", Limits::variables),
           "further environment variables of the task", key::always)
      .add("inputs", &JobTask::inputs, inputs_codec(), "further inputs of the task");
  return task.codec();
}

KeyCodec<JobArray> array_codec() {
  const auto keys = array_table();
  const base::Table<ArrayKeys>& table = keys.yaml;
  KeyCodec<JobArray> codec(array_range(), [keys](const JobArray& array) {
    nlohmann::ordered_json json = keys.json(array);
    return json.size() == 1 && json.contains("range") ? json["range"] : json;
  });
  base::Shape shape;
  shape.kind = base::ShapeKind::one_of;
  shape.expected = "a range such as 0-9, or a mapping";
  shape.parts = {codec.shape, table.shape()};
  codec.shape = std::move(shape);
  codec.decode = [table, range = codec.decode, expected = codec.shape.expected](
                     const base::Cursor& at, JobArray& out) {
    if (at.node().kind == base::YamlKind::mapping) {
      decode_array_keys(table, at, out);
    } else if (at.node().kind == base::YamlKind::sequence) {
      at.mismatch(expected, "for a task per value, write array: {values: [a, b]}");
    } else {
      range(at, out);
    }
  };
  return codec;
}

Result<void> read_array_tasks(JobArray& array, const std::string& directory) {
  const std::string& path = array.csv.empty() ? array.files : array.csv;
  if (path.empty()) return {};
  const std::string prefix = path.starts_with('/') || directory.empty() ? "" : directory + '/';
  auto tasks = array.csv.empty() ? tasks_of_files(path, prefix) : read_table_tasks(prefix + path);
  if (!tasks) return tasks.error();
  set_tasks(array, std::move(*tasks));
  array.csv.clear();
  array.files.clear();
  return {};
}

void add_task(core::JobDescription& job, const JobTask& task) {
  for (const auto& variable : task.environment) {
    std::erase_if(job.environment, [&](const auto& own) { return own.first == variable.first; });
    job.environment.push_back(variable);
  }
  std::sort(job.environment.begin(), job.environment.end());
  job.inputs.insert(job.inputs.end(), task.inputs.begin(), task.inputs.end());
}

void check_array(const core::JobDescription& job, std::vector<Problem>& found) {
  if (!job.array) return;
  if (job.array->step == 0 || job.array->first > job.array->last) {
    found.push_back({{"/array"},
                     fmt::format("the array {}-{}:{} has no tasks", job.array->first,
                                 job.array->last, job.array->step),
                     "write it as FIRST-LAST or FIRST-LAST:STEP"});
  } else if (const std::uint64_t tasks = task_count(*job.array); tasks > Limits::array_tasks) {
    found.push_back(
        {{"/array"},
         fmt::format("the array has {} tasks; the limit is {}", tasks, Limits::array_tasks),
         smaller_array_hint});
  }
  // The job's own faults would be reported again for its first task.
  for (std::size_t index = 0; found.empty() && index < job.array->tasks.size(); ++index) {
    const JobTask& task = job.array->tasks[index];
    core::JobDescription probe;
    if (!task.inputs.empty()) probe.inputs = job.inputs;
    if (!task.inputs.empty()) probe.after = job.after;
    add_task(probe, task);
    check_environment(probe, found);
    check_inputs(probe, found);
    check_job_sources(probe, found);
    for (Problem& problem : found) {
      problem = {{"/array"}, fmt::format("task {}: {}", index, problem.message), problem.hint};
    }
  }
}

}  // namespace nexa::formats::job
