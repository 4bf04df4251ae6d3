// Jobspec version 1 of Flux: github.com/flux-framework/rfc, RFC 25, with RFC 14 (attributes), 26
// (dependencies) and 31 (constraints). What a job here has no counterpart for is an error and not
// left out, since it may be what the job depends on.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text/characters.hpp"
#include "base/text/shell.hpp"
#include "base/text/values.hpp"
#include "core/plain_decimal.hpp"
#include "formats/fields/field_helpers.hpp"
#include "formats/job/decode.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {
namespace {

constexpr std::string_view flux_output = "stdout.txt";
constexpr std::string_view addition_hint = "use nexapod's keys in attributes.user.nexa";

struct FluxVertex {
  base::Located<std::string> type;
  base::Located<std::uint32_t> count{1, {}};
  std::string label;
  std::optional<base::Located<bool>> exclusive;
  base::Located<std::vector<FluxVertex>> with;
};

struct FluxCount {
  std::optional<std::uint32_t> per_slot;
  std::optional<std::uint32_t> total;
};

struct FluxTask {
  std::vector<std::string> command;
  base::Located<std::string> slot;
  base::Located<FluxCount> count;
};

struct FluxDependency {
  std::string scheme;
  core::JobDependency value;
};

struct FluxConstraints {
  std::vector<std::string> properties;
};

struct FluxShellOptions {
  TextMap rlimit;
};

struct FluxShell {
  FluxShellOptions options;
};

struct FluxSystem {
  core::Duration duration = core::JobDescription{}.time_limit;
  std::string cwd;
  FluxShell shell;
  TextMap environment;
  std::vector<FluxDependency> dependencies;
  FluxConstraints constraints;
  TextMap job;
};

struct FluxUser {
  TextMap tags;
};

struct FluxAttributes {
  FluxSystem system;
  FluxUser user;
};

struct FluxJobspec {
  std::uint32_t version = 0;
  std::vector<FluxVertex> resources;
  std::vector<FluxTask> tasks;
  FluxAttributes attributes;
};

template <class V>
V as_read(const std::vector<V>& list) {
  return list.empty() ? V{} : list.front();
}

base::Codec<std::uint32_t> flux_count() {
  return number({1, largest_count});
}

const base::Table<FluxVertex>& vertex_table();

/// The vertices below one, which are of the same form.
base::Codec<std::vector<FluxVertex>> vertices(std::size_t most) {
  base::Codec<FluxVertex> codec;
  codec.shape.expected = "a mapping that describes a resource";
  codec.decode = [](const base::Cursor& at, FluxVertex& out) { vertex_table().decode(at, out); };
  return base::list_of(codec, "a list of resources", {1, most});
}

const base::Table<FluxVertex>& vertex_table() {
  static const base::Table<FluxVertex> table = [] {
    base::Table<FluxVertex> made("a mapping that describes a resource");
    made.required("type", &FluxVertex::type, base::located(word({"node", "slot", "core", "gpu"})),
                  "resource type")
        .required("count", &FluxVertex::count, base::located(number({0, largest_count})),
                  "number of resources")
        .optional("label", &FluxVertex::label, base::text(), "name of a slot")
        .optional("exclusive", &FluxVertex::exclusive, base::located(base::boolean()),
                  "whether the resource is allocated exclusively")
        .optional("with", &FluxVertex::with, base::located(vertices(2)), "child resources")
        .refused("unit", "does not apply to nodes, slots, cores or GPUs", "remove it");
    return made;
  }();
  return table;
}

/// A length of time: a number of seconds as in Flux, or any that has a unit. Flux writes 0 where
/// nobody set a limit, which leaves the default.
base::Codec<core::Duration> flux_duration() {
  const base::Range<core::Duration> range{core::seconds(1), longest_span};
  base::Codec<core::Duration> codec = base::duration(range);
  codec.decode = [decode = codec.decode, range](const base::Cursor& at, core::Duration& out) {
    const std::string* value = base::scalar_text(at, "a number of seconds");
    if (value == nullptr) return;
    // A duration that a program has computed may have digits below a microsecond.
    constexpr int decimals = 6;
    const std::string plain = core::plain_decimal(*value);
    const std::size_t point = std::min(plain.find('.'), plain.size());
    const bool is_cut = !plain.starts_with('0') &&
                        plain.find_first_not_of("0123456789", point + 1) == std::string::npos;
    const auto seconds =
        base::parse_decimal(is_cut ? plain.substr(0, point + 1 + decimals) : plain, decimals);
    if (seconds && *seconds == 0) return;
    if (!seconds) {
      decode(at, out);
    } else if (core::Duration{*seconds} < range.low || core::Duration{*seconds} > range.high) {
      at.mismatch("a number of seconds from 1 second to 100 years");
    } else {
      out = core::Duration{*seconds};
    }
  };
  return codec;
}

/// Variables; null unsets one in Flux, where the environment of the submitter is inherited.
base::Codec<TextMap> flux_environment() {
  const base::Codec<std::string> value = any_text("text");
  base::Codec<TextMap> codec;
  codec.shape.kind = base::ShapeKind::mapping;
  codec.shape.expected = "a mapping of names to values";
  codec.decode = [value, expected = codec.shape.expected](const base::Cursor& at, TextMap& out) {
    if (at.node().kind != base::YamlKind::mapping) return at.mismatch(expected);
    for (const base::YamlEntry& entry : at.node().entries) {
      if (entry.value->kind == base::YamlKind::null) continue;  // nothing is inherited here
      value.decode(at.entry(entry), out.emplace_back(entry.key, "").second);
    }
    std::sort(out.begin(), out.end());
  };
  return codec;
}

/// What users say of their jobs: one line each is kept as a tag.
base::Codec<FluxUser> flux_user() {
  base::Codec<FluxUser> codec;
  codec.shape.kind = base::ShapeKind::mapping;
  codec.shape.expected = "a mapping";
  codec.decode = [expected = codec.shape.expected](const base::Cursor& at, FluxUser& out) {
    if (at.node().kind != base::YamlKind::mapping) return at.mismatch(expected);
    for (const base::YamlEntry& entry : at.node().entries) {
      if (entry.key == "nexa") continue;  // read on its own
      const base::Cursor value = at.entry(entry);
      if (entry.value->kind == base::YamlKind::scalar) {
        out.tags.emplace_back(entry.key, entry.value->text);
      } else {
        value.error(fmt::format("{} is not supported", base::in_quotes(value.path())),
                    "user attributes become tags, so each must be a single value");
      }
    }
  };
  return codec;
}

/// The number of a job, which is text to Flux.
base::Codec<core::JobDependency> flux_job() {
  base::Codec<core::JobDependency> codec = dependency();
  codec.decode = [expected = codec.shape.expected](const base::Cursor& at,
                                                   core::JobDependency& out) {
    const std::string* value = base::scalar_text(at, expected);
    if (value == nullptr) return;
    const auto id = base::parse_integer(*value);
    if (id && *id >= 0 && *id <= UINT32_MAX) {
      out.job = static_cast<std::uint32_t>(*id);
    } else {
      at.mismatch(expected, "use a nexapod job ID; Flux job IDs are not supported");
    }
  };
  return codec;
}

base::Table<FluxDependency> dependency_table() {
  base::Table<FluxDependency> table("a mapping that describes a dependency");
  table
      .required("scheme", &FluxDependency::scheme, word({"afterok"}),
                "required outcome of the other job; only afterok is supported")
      .required("value", &FluxDependency::value, flux_job(), "ID of the other job");
  return table;
}

base::Table<FluxConstraints> constraints_table() {
  base::Table<FluxConstraints> table("a mapping of constraints");
  table.optional("properties", &FluxConstraints::properties,
                 base::list_of(base::name(), "a list of one property", {1, 1}),
                 "required node property, which becomes a capability");
  for (const char* key : {"and", "or", "not", "hostlist", "ranks"}) {
    table.refused(key, "is not supported",
                  "only 'properties' is supported, with one entry that becomes a capability");
  }
  return table;
}

/// Flux's own commands always write the limits of the shell that they are typed into. They say
/// nothing of the job, whose limits are in `resources`.
base::Table<FluxShell> shell_table() {
  base::Table<FluxShellOptions> options("a mapping of shell options");
  options.optional("rlimit", &FluxShellOptions::rlimit,
                   text_map("a mapping of limits", Limits::variables), "ignored");
  for (const char* key : {"env-expand", "input", "output", "per-resource", "signal", "taskmap"}) {
    options.refused(key, "is not supported", "remove it");
  }
  base::Table<FluxShell> table("a mapping with 'options'");
  table.optional("options", &FluxShell::options, options.codec(), "shell options");
  return table;
}

base::Table<FluxSystem> system_table() {
  base::Table<FluxSystem> table("a mapping of system attributes");
  table.required("duration", &FluxSystem::duration, flux_duration(), "time limit in seconds")
      .optional(
          "cwd", &FluxSystem::cwd, base::text("a path"),
          "submitter's working directory; ignored, because each job starts in an empty directory")
      .optional("shell", &FluxSystem::shell, shell_table().codec(), "job shell settings")
      .optional("environment", &FluxSystem::environment, flux_environment(),
                "environment variables")
      .optional("dependencies", &FluxSystem::dependencies,
                base::list_of(dependency_table().codec(), "a list of dependencies",
                              {0, Limits::dependencies}),
                "jobs that this job depends on")
      .optional("constraints", &FluxSystem::constraints, constraints_table().codec(),
                "node constraints")
      .optional("job", &FluxSystem::job, text_map("a mapping of names to text", Limits::tags),
                "job metadata; 'name' is the job name");
  for (const char* key : {"queue", "bank", "project", "preemptible-after", "files"}) {
    table.refused(key, "is not supported", std::string(addition_hint) + ", or remove it");
  }
  return table;
}

base::Table<FluxTask> task_table() {
  base::Codec<std::vector<std::string>> command = arguments();
  // One word alone is a program without arguments; more of them need a shell, which Flux has none.
  command.decode = [decode = command.decode](const base::Cursor& at,
                                             std::vector<std::string>& out) {
    const base::YamlNode& node = at.node();
    const bool one_word = node.kind == base::YamlKind::scalar && !node.text.empty() &&
                          node.text.find_first_of(" \t\n") == std::string::npos;
    if (one_word) {
      out = {node.text};
    } else {
      decode(at, out);
    }
  };
  base::Table<FluxCount> count("a mapping with 'per_slot' or 'total'");
  count.optional("per_slot", &FluxCount::per_slot, flux_count(), "number of tasks per slot")
      .optional("total", &FluxCount::total, flux_count(), "total number of tasks");
  base::Table<FluxTask> table("a mapping that describes a task");
  table.required("command", &FluxTask::command, command, "program and arguments")
      .required("slot", &FluxTask::slot, base::located(base::text("the label of a slot")),
                "slot in which the task runs")
      .required("count", &FluxTask::count, base::located(count.codec()), "number of tasks");
  for (const char* key : {"attributes", "distribution"}) {
    table.refused(key, "is not supported", "remove it; it is not part of jobspec version 1");
  }
  return table;
}

const base::Table<FluxJobspec>& jobspec_table() {
  static const base::Table<FluxJobspec> table = [] {
    base::Table<FluxAttributes> attributes("a mapping of attributes");
    attributes
        .required("system", &FluxAttributes::system, system_table().codec(), "system attributes")
        .optional("user", &FluxAttributes::user, flux_user(), "user attributes");
    base::Table<FluxJobspec> made("a mapping that describes a jobspec");
    made.required("version", &FluxJobspec::version, number({1, 1}),
                  "jobspec version; only 1 is supported")
        .required("resources", &FluxJobspec::resources, vertices(1), "a node or a slot")
        .required("tasks", &FluxJobspec::tasks,
                  base::list_of(task_table().codec(), "a list of one task", {1, 1}), "task to run")
        .required("attributes", &FluxJobspec::attributes, attributes.codec(), "attributes");
    return made;
  }();
  return table;
}

/// Walks the graph of resources, which is one of: slot>core, node>slot>core, slot>(core,gpu),
/// node>slot>(core,gpu).
class FluxResources {
 public:
  FluxResources(base::Diagnostics& diagnostics, core::JobResources& resources)
      : diagnostics_(diagnostics), resources_(resources) {}

  void read(const FluxVertex& top) {
    if (top.type.value == "node") return node(top);
    if (top.type.value == "slot") return slot(top);
    wrong(top, "the first resource must be a node or a slot");
  }
  [[nodiscard]] const std::string& label() const { return label_; }
  [[nodiscard]] std::uint64_t slots() const { return slots_; }

  /// One task gets all slots in a sandbox. Anything else needs a native replica, with a task for
  /// each slot. Returns whether it does.
  bool settle(std::uint64_t tasks, const base::Place& place) {
    if (tasks == 1 && nodes_ <= 1 && !resources_.exclusive) {
      for (std::uint32_t* const amount : {&resources_.cores, &resources_.gpus}) {
        const std::uint64_t all = slots_ * *amount;
        if (all > most_per_node && *amount <= most_per_node) too_many(place, all);
        *amount = static_cast<std::uint32_t>(std::min(all, most_per_node));
      }
      return false;
    }
    constexpr std::uint64_t most_flux_tasks = 1'000'000;
    if (std::max(slots_, tasks) > most_flux_tasks) {
      diagnostics_.add(place,
                       fmt::format("the job has more than {} slots or tasks", most_flux_tasks));
    }
    resources_.nodes = nodes_;
    resources_.tasks = static_cast<std::uint32_t>(std::min(slots_, most_flux_tasks));
    return true;
  }

 private:
  void wrong(const FluxVertex& vertex, std::string message, std::string hint = {}) {
    if (vertex.type.value.empty()) return;  // was no resource at all
    diagnostics_.add(vertex.type.place, std::move(message), std::move(hint));
  }

  std::uint32_t at_least_one(const FluxVertex& vertex) {
    if (vertex.count.value == 0)
      diagnostics_.add(vertex.count.place, "the count must be at least 1");
    return std::max(vertex.count.value, 1U);
  }

  void node(const FluxVertex& vertex) {
    nodes_ = at_least_one(vertex);
    resources_.exclusive = vertex.exclusive && vertex.exclusive->value;
    if (vertex.with.value.size() != 1 || vertex.with.value.front().type.value != "slot") {
      return wrong(vertex, "a node must contain one slot", "with: [{type: slot, …}]");
    }
    slot(vertex.with.value.front());
  }

  void slot(const FluxVertex& vertex) {
    if (vertex.label.empty())
      wrong(vertex, "the slot has no label", "add the label that the task refers to");
    if (vertex.exclusive && !vertex.exclusive->value) {
      diagnostics_.add(vertex.exclusive->place, "the job requests shared cores",
                       "a replica's cores are always exclusive");
    }
    label_ = vertex.label;
    slots_ = std::uint64_t{at_least_one(vertex)} * std::max(nodes_, 1U);
    bool has_core = false;
    for (const FluxVertex& part : vertex.with.value) {
      const bool core = part.type.value == "core";
      if (!core && part.type.value != "gpu") {
        wrong(part, fmt::format("a slot cannot contain a {}", part.type.value));
        continue;
      }
      has_core = has_core || core;
      if (!part.with.value.empty()) wrong(part, "a core or a GPU cannot contain resources");
      (core ? resources_.cores : resources_.gpus) = core ? at_least_one(part) : part.count.value;
      if (part.count.value > most_per_node) too_many(part.count.place, part.count.value);
    }
    if (!has_core) wrong(vertex, "the slot has no cores", "with: [{type: core, count: 1}]");
  }

  void too_many(const base::Place& place, std::uint64_t count) {
    diagnostics_.add(place, fmt::format("the job requests {} on one node", count),
                     fmt::format("a node has at most {}", most_per_node));
  }

  static constexpr std::uint64_t most_per_node = 65'536;

  base::Diagnostics& diagnostics_;
  core::JobResources& resources_;
  std::string label_;
  std::uint32_t nodes_ = 0;  ///< zero: the jobspec names none
  std::uint64_t slots_ = 1;  ///< on all nodes
};

/// How often the command is started.
std::uint64_t count_tasks(const FluxTask& task, const FluxResources& resources,
                          base::Diagnostics& diagnostics) {
  if (!task.slot.value.empty() && !resources.label().empty() &&
      task.slot.value != resources.label()) {
    diagnostics.add(task.slot.place,
                    fmt::format("no slot has the label {}", base::in_quotes(task.slot.value)),
                    fmt::format("did you mean '{}'?", resources.label()));
  }
  const FluxCount& count = task.count.value;
  if (task.count.place.line == 0) return 1;  // reported as missing
  if (count.per_slot.has_value() == count.total.has_value()) {
    diagnostics.add(task.count.place, "a task needs either 'per_slot' or 'total'",
                    "count: {per_slot: 1}");
    return 1;
  }
  constexpr std::uint64_t most_slots = std::uint64_t{1} << 31;  // refused later; must not overflow
  return count.total ? *count.total : *count.per_slot * std::min(resources.slots(), most_slots);
}

/// The command as a line of a shell script, whatever is in it.
std::string shell_quoted(const std::vector<std::string>& command) {
  std::string line;
  for (const std::string& argument : command) line += ' ' + base::single_quoted(argument);
  return line;
}

/// The result of a job of Flux is what it prints, unless the addition says something else.
void use_printed_text(Fields& fields) {
  if (fields.command.empty()) return;
  // Several tasks print in any order.
  fields.script = fields.is_native()
                      ? fmt::format("set -o pipefail\n{} | sort > {}\n",
                                    shell_quoted(fields.command).substr(1), flux_output)
                      : fmt::format("exec{} > {}\n", shell_quoted(fields.command), flux_output);
  fields.command.clear();
  fields.outputs = {{std::string(flux_output), "exact", false}};
}

void take_system(FluxSystem& system, Fields& fields) {
  fields.time_limit = system.duration;
  fields.environment = std::move(system.environment);
  fields.capability = as_read(system.constraints.properties);
  for (const FluxDependency& dependency : system.dependencies) {
    fields.after.push_back(dependency.value);
  }
  for (auto& [key, value] : system.job) {
    if (key == "name") {
      fields.name = as_name(value, "job");
    } else {
      put_tag(fields, key, value);
    }
  }
  if (fields.name.empty() && !fields.command.empty()) {
    fields.name = as_name(last_part(fields.command.front()), "job");
  }
}

PointerMap flux_pointers() {
  return PointerMap({{"/command", "/tasks/0/command"},
                     {"/script", "/tasks/0/command"},
                     {"/name", "/attributes/system/job/name"},
                     {"/resources", "/resources/0"},
                     {"/time_limit", "/attributes/system/duration"},
                     {"/environment", "/attributes/system/environment"},
                     {"/capability", "/attributes/system/constraints/properties/0"},
                     {"/after", "/attributes/system/dependencies"},
                     {"/tags", "/attributes/user"}});
}

}  // namespace

bool is_flux_jobspec(const base::YamlNode& root) {
  return has_key(root, "tasks") || has_key(root, "attributes");
}

Imported decode_flux_jobspec(const base::Cursor& root) {
  FluxJobspec spec;
  jobspec_table().decode(root, spec);
  Imported job{{}, flux_pointers()};
  Fields& fields = job.fields;
  const FluxTask task = as_read(spec.tasks);
  FluxResources resources(root.diagnostics(), fields.resources);
  if (!spec.resources.empty()) resources.read(spec.resources.front());
  const std::uint64_t tasks = count_tasks(task, resources, root.diagnostics());
  fields.command = task.command;
  take_system(spec.attributes.system, fields);
  if (resources.settle(tasks, task.count.place) && !fields.command.empty()) {
    fields.isolation = core::Isolation::native;
    std::vector<std::string> srun{"srun", fmt::format("--ntasks={}", tasks)};
    if (tasks > resources.slots()) srun.emplace_back("--overcommit");
    fields.command.insert(fields.command.begin(), srun.begin(), srun.end());
  }
  for (const auto& [tag, value] : spec.attributes.user.tags) put_tag(fields, tag, value);

  const base::YamlEntry* attributes = find_entry(root.node(), "attributes");
  if (attributes != nullptr) {
    const base::Cursor at = root.entry(*attributes);
    if (const base::YamlEntry* user = find_entry(at.node(), "user")) {
      const base::Cursor at_user = at.entry(*user);
      if (const base::YamlEntry* addition = find_entry(at_user.node(), "nexa")) {
        decode_addition(at_user.entry(*addition), job);
      }
    }
  }
  if (job.pointers.translate("/outputs").empty()) use_printed_text(fields);
  return job;
}

}  // namespace nexa::formats::job
