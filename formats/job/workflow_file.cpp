#include "formats/job/workflow_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "base/text/characters.hpp"
#include "base/yaml/document.hpp"
#include "core/suggest.hpp"
#include "formats/job/decode.hpp"
#include "formats/job/output_patterns.hpp"
#include "formats/job/rules.hpp"
#include "formats/job/software_rules.hpp"

namespace nexa::formats {
namespace {

constexpr std::string_view step_scheme = "step://";

/// The step that an input comes from; empty for another source.
std::string step_of(const core::JobInput& input) {
  if (!input.source.starts_with(step_scheme)) return {};
  const std::string rest = input.source.substr(step_scheme.size());
  return rest.empty() || rest.front() == '/' ? "?" : rest.substr(0, rest.find('/'));
}

bool names_step(const core::JobDependency& earlier) {
  return earlier.job == 0 && !earlier.tasks.empty() && !base::is_digit(earlier.tasks.front());
}

struct WrittenStep {
  const base::YamlEntry* entry = nullptr;
  job::Imported read;
  std::set<std::string> needs;
};

class WorkflowDecoder {
 public:
  WorkflowDecoder(const base::Cursor& steps, std::string name, const ImageLookup& images)
      : at_(steps), images_(images) {
    workflow_.name = std::move(name);
  }

  WorkflowFile decode() {
    const std::size_t errors = at_.diagnostics().count();
    for (const base::YamlEntry& entry : at_.node().entries) read_step(entry);
    for (WrittenStep& step : written_) find_needs(step);
    if (at_.diagnostics().count() != errors) return {};
    std::set<std::string> done;
    while (!written_.empty()) {
      const auto ready = std::find_if(written_.begin(), written_.end(), [&](const auto& step) {
        return std::includes(done.begin(), done.end(), step.needs.begin(), step.needs.end());
      });
      if (ready == written_.end()) {
        const base::YamlEntry& entry = *written_.front().entry;
        at_.diagnostics().add(at_.entry(entry).key_place(),
                              "the step '" + entry.key + "' waits for a cycle of steps");
        break;
      }
      finish_step(*ready);
      done.insert(ready->entry->key);
      written_.erase(ready);
    }
    return std::move(workflow_);
  }

 private:
  void read_step(const base::YamlEntry& entry) {
    const base::Cursor step = at_.entry(entry);
    WrittenStep& written = written_.emplace_back();
    written.entry = &entry;
    written.read.pointers.add("", "");
    job::Fields& fields = written.read.fields;
    job::step_table().decode(step, fields);
    if (!fields.name.empty()) step.error("a step has no key 'name'", "its own key names it");
    if (step.node().kind == base::YamlKind::mapping && !job::has_key(step.node(), "outputs")) {
      step.missing_key("outputs", "files that the step produces; [] compares only the exit status");
    }
    fields.name = workflow_.name + '.' + entry.key;
    if (entry.key.empty() || base::is_digit(entry.key.front()) ||
        job::as_name(entry.key, "") != entry.key || job::as_name(fields.name, "") != fields.name) {
      at_.diagnostics().add(step.key_place(), "the step has an invalid name",
                            "start with a letter, use letters, digits, '_' and '-', and keep it "
                            "within 63 characters together with the workflow's name");
    }
    // The rules of a job need IDs. No cluster has got as far as these.
    const auto id = static_cast<std::uint32_t>(UINT32_MAX - written_.size());
    placeholders_[entry.key] = {id, fields.array.has_value()};
    if (fields.array && !fields.array->follow.empty()) followed_[entry.key] = fields.array->follow;
  }

  /// `path` starts with the step's name. True also for an unknown step.
  [[nodiscard]] bool may_produce(const std::string& name, const std::string& path) const {
    const auto step = std::find_if(written_.begin(), written_.end(),
                                   [&](const WrittenStep& one) { return one.entry->key == name; });
    if (step == written_.end() || path == name || path.ends_with('/')) return true;
    const core::JobDescription job = step->read.fields.description();
    return job.outputs.empty() ||
           std::any_of(job.outputs.begin(), job.outputs.end(), [&](const core::JobOutput& output) {
             const std::string made = name + '/' + output.path;
             return job::is_glob(output.path) || output.path.starts_with('.') ||
                    made.ends_with('/') || job::is_within(path, made) || job::is_within(made, path);
           });
  }

  /// The step that defines the tasks of this one.
  [[nodiscard]] std::string chain_of(std::string name) const {
    for (std::size_t i = 0; i < followed_.size() && followed_.contains(name); ++i)
      name = followed_.at(name);
    return name;
  }

  static bool has_own_name(const WrittenStep& step, std::size_t input) {
    return job::has_key(*job::find_entry(*step.entry->value, "inputs")->value->items.at(input),
                        "name");
  }

  void find_needs(WrittenStep& step) {
    const auto need = [&](const std::string& name, const std::string& pointer) {
      step.needs.insert(name);
      if (placeholders_.contains(name)) return;
      std::vector<std::string_view> names;
      for (const auto& known : placeholders_) names.push_back(known.first);
      at_.diagnostics().add(base::place_at_pointer(at_.entry(*step.entry), pointer),
                            "unknown step " + base::in_quotes(name), core::suggestion(name, names));
    };
    job::Fields& fields = step.read.fields;
    if (fields.array && !fields.array->follow.empty()) need(fields.array->follow, "/array/follow");
    for (std::size_t i = 0; i < fields.after.size(); ++i) {
      if (names_step(fields.after[i])) need(fields.after[i].tasks, fmt::format("/after/{}", i));
    }
    for (std::size_t i = 0; i < fields.inputs.size(); ++i) {
      core::JobInput& input = fields.inputs[i];
      const std::string name = step_of(input);
      if (name.empty()) continue;
      need(name, fmt::format("/inputs/{}", i));
      if (!may_produce(name, input.source.substr(step_scheme.size()))) {
        at_.diagnostics().add(
            base::place_at_pointer(at_.entry(*step.entry), fmt::format("/inputs/{}", i)),
            base::in_quotes(input.source) + " is not among the outputs of that step");
      }
      const bool is_array = placeholders_.contains(name) && placeholders_[name].is_array;
      if (is_array && chain_of(name) != chain_of(step.entry->key) && !has_own_name(step, i))
        input.name = name;
    }
  }

  void finish_step(WrittenStep& step) {
    const base::Cursor at = at_.entry(*step.entry);
    if (images_) job::complete_from_image(at, step.read, images_);
    job::Fields bound = step.read.fields;
    if (auto done = bind_steps(bound, placeholders_); !done) at.diagnostics().add(done.error());
    JobFile file = job::finish(at, bound, step.read.pointers);
    file.job = step.read.fields.description();
    for (const WorkflowStep& earlier : workflow_.steps) {
      std::optional<core::JobArray>& own = file.job.array;
      if (own && own->name_by.empty() && own->follow == earlier.name && earlier.file.job.array)
        own->name_by = earlier.file.job.array->name_by;
    }
    workflow_.steps.push_back({step.entry->key, std::move(file)});
  }

  const base::Cursor& at_;
  const ImageLookup& images_;
  WorkflowFile workflow_;
  std::vector<WrittenStep> written_;
  std::map<std::string, StepJob> placeholders_;
  std::map<std::string, std::string> followed_;
};

}  // namespace

bool is_workflow(const base::SourcePtr& source) {
  if (source->text().find("steps") == std::string::npos) return false;
  base::Diagnostics unused;
  const auto document = base::parse_yaml(source, unused);
  return document && job::has_key(base::Cursor(*document, unused).node(), "steps");
}

core::Result<WorkflowFile> decode_workflow(const base::SourcePtr& source,
                                           base::Diagnostics& diagnostics,
                                           const ImageLookup& images, std::size_t most_steps) {
  const auto document = base::parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  const base::Cursor root(*document, diagnostics);
  constexpr std::array<std::string_view, 2> keys{"name", "steps"};
  std::string name;
  for (const base::YamlEntry& entry : root.node().entries) {
    if (entry.key == "name") {
      base::name().decode(root.entry(entry), name);
    } else if (entry.key != "steps") {
      root.unknown_key(entry, keys);
    }
  }
  if (!job::has_key(root.node(), "name")) root.missing_key("name", "name of the workflow");
  const base::YamlEntry* const entry = job::find_entry(root.node(), "steps");
  if (entry == nullptr) root.missing_key("steps", "jobs by their names");
  if (!diagnostics.ok()) return diagnostics.first_error();
  const base::Cursor steps = root.entry(*entry);
  if (const std::size_t count = steps.node().entries.size(); count > most_steps) {
    steps.error(fmt::format("the workflow has {} steps; the limit is {}", count, most_steps),
                "make like steps the tasks of an array");
  } else if (steps.node().kind != base::YamlKind::mapping) {
    steps.mismatch(fmt::format("a mapping of 1 to {} names to jobs", most_steps));
  } else if (count == 0) {
    steps.error("the workflow has no steps");
  }
  if (!diagnostics.ok()) return diagnostics.first_error();
  WorkflowFile workflow = WorkflowDecoder(steps, std::move(name), images).decode();
  if (!diagnostics.ok()) return diagnostics.first_error();
  return workflow;
}

std::string workflow_json_schema() {
  base::Shape step = job::step_table().shape();
  std::erase_if(step.fields, [](const base::FieldShape& field) { return field.key == "name"; });
  for (base::FieldShape& field : step.fields) field.required = field.key == "outputs";
  base::Shape steps = job::text_map("a mapping of names to jobs", 0).shape;
  steps.parts = {std::move(step)};
  base::Shape workflow;
  workflow.kind = base::ShapeKind::mapping;
  workflow.fields = {{"name", "name of the workflow", "", true, base::name().shape},
                     {"steps", "jobs by their names", "", true, std::move(steps)}};
  return base::json_schema(workflow, "nexapod workflow");
}

std::string StepJob::selector() const {
  return std::to_string(id) + (is_array ? "_all" : "");
}

core::Result<void> bind_steps(core::JobDescription& job,
                              const std::map<std::string, StepJob>& jobs) {
  core::Result<void> done;
  std::set<std::pair<std::uint32_t, std::string>> followed;
  const auto job_of = [&](const std::string& step) {
    if (const auto found = jobs.find(step); found != jobs.end()) return found->second;
    done = core::make_error(core::ErrorCode::not_found, "unknown step " + base::in_quotes(step));
    return StepJob{};
  };
  const auto follow = [&](const core::JobDependency& earlier) {
    if (followed.emplace(earlier.job, earlier.tasks).second) job.after.push_back(earlier);
  };
  const auto dependency_on = [&](const std::string& step) {
    const StepJob earlier = job_of(step);
    return core::JobDependency{earlier.id, earlier.is_array ? earlier.selector() : ""};
  };
  for (const core::JobDependency& earlier : std::exchange(job.after, {})) {
    follow(names_step(earlier) ? dependency_on(earlier.tasks) : earlier);
  }
  for (core::JobInput& input : job.inputs) {
    const std::string step = step_of(input);
    if (step.empty()) continue;
    follow(dependency_on(step));
    input.source.replace(0, step_scheme.size() + step.size(), "job://" + job_of(step).selector());
  }
  return done;
}

}  // namespace nexa::formats
