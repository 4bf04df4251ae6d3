// The JSON form of a job is its YAML form with every key, in one order and without white space, so
// that one description has one text. Keys that later versions add are written only where they
// differ from what their absence means, so that texts in old journals stay as they are.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "base/text/rfc3339.hpp"
#include "base/text/strict_json.hpp"
#include "base/text/values.hpp"
#include "formats/job/decode.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t most_json_bytes = std::size_t{8} << 20;
constexpr base::JsonLimits job_json_limits{.depth = 8, .values = 500'000};

Json map_json(const job::TextMap& map) {
  Json object = Json::object();
  // Appended without a search: a map of a description has each name once.
  for (const auto& [name, value] : map) {
    object.get_ref<Json::object_t&>().emplace_back(name, value);
  }
  return object;
}

Json resources_json(const core::JobResources& resources) {
  Json object;
  object["cores"] = resources.cores;
  object["memory"] = base::memory_text(resources.memory_kib);
  object["disk"] = base::memory_text(resources.disk_kib);
  object["gpus"] = resources.gpus;
  if (!resources.gpu_type.empty()) object["gpu_type"] = resources.gpu_type;
  if (resources.gpu_memory_kib != 0)
    object["gpu_memory"] = base::memory_text(resources.gpu_memory_kib);
  object["processes"] = resources.processes;
  object["files"] = resources.files;
  if (resources.nodes != 0) object["nodes"] = resources.nodes;
  if (resources.tasks != 0) object["tasks"] = resources.tasks;
  if (resources.exclusive) object["exclusive"] = true;
  return object;
}

Json inputs_json(const std::vector<core::JobInput>& inputs) {
  Json list = Json::array();
  for (const core::JobInput& input : inputs) {
    Json object;
    object["from"] = input.source;
    object["name"] = input.name;
    if (input.sha256) object["sha256"] = core::to_hex(*input.sha256);
    object["executable"] = input.executable;
    if (input.packed) object["packed"] = true;
    list.push_back(std::move(object));
  }
  return list;
}

Json outputs_json(const core::JobDescription& job) {
  Json list = Json::array();
  for (const core::JobOutput& output : job.outputs) {
    Json object;
    object["path"] = output.path;
    object["comparator"] = output.comparator;
    object["optional"] = output.optional;
    if (!output.compare) object["compare"] = false;
    if (output.unpack) object["unpack"] = true;
    if (!output.print.empty()) object["print"] = output.print;
    if (!output.ignore_lines.empty()) object["ignore_lines"] = output.ignore_lines;
    list.push_back(std::move(object));
  }
  return list;
}

template <class V>
void put(Json& object, const char* key, const std::optional<V>& value) {
  if (value) object[key] = *value;
}

Json redundancy_json(const core::JobRedundancy& wish) {
  Json object = Json::object();
  put(object, "policy", wish.policy);
  put(object, "target_nresults", wish.target_nresults);
  put(object, "min_quorum", wish.min_quorum);
  put(object, "max_error_results", wish.max_error_results);
  put(object, "max_total_results", wish.max_total_results);
  put(object, "max_success_results", wish.max_success_results);
  if (wish.delay_bound) object["delay_bound"] = base::to_text(*wish.delay_bound);
  put(object, "distinct", wish.distinct);
  put(object, "hr", wish.hr);
  return object;
}

Json price_json(const core::JobMoneyWishes& money) {
  Json object;
  if (money.max_price) object["max"] = base::to_text(*money.max_price);
  if (money.max_rate) object["max_per_core_hour"] = base::to_text(*money.max_rate);
  object["bounty"] = base::to_text(money.bounty);
  if (!money.sponsor.empty()) object["sponsor"] = money.sponsor;
  return object;
}

Json slurm_json(const core::JobSlurmWishes& slurm) {
  Json object = Json::object();
  for (const auto& [name, wish] : core::slurm_wishes) {
    if (!(slurm.*wish).empty()) object[name] = slurm.*wish;
  }
  return object;
}

Json native_json(const core::JobNative& native) {
  Json object = Json::object();
  if (!native.directory.empty()) object["directory"] = native.directory;
  if (!native.snapshot.empty()) object["snapshot"] = native.snapshot;
  if (!native.writable.empty()) object["writable"] = native.writable;
  return object;
}

Json task_json(const core::JobTask& task) {
  Json one{{"environment", map_json(task.environment)}};
  if (!task.inputs.empty()) one["inputs"] = inputs_json(task.inputs);
  return one;
}

Json array_json(const core::JobArray& array) {
  Json object = Json::object();
  for (const core::JobTask& task : array.tasks) object["tasks"].push_back(task_json(task));
  if (!array.csv.empty()) object["csv"] = array.csv;
  if (!array.files.empty()) object["files"] = array.files;
  if (object.empty() && array.max_failures == 0) return job::to_text(array);
  if (object.empty()) object["range"] = job::to_text(array);
  if (array.max_failures != 0) object["max_failures"] = array.max_failures;
  return object;
}

Json job_json(const core::JobDescription& job) {
  Json object;
  object["version"] = 1;
  object["name"] = job.name;
  if (!job.command.empty()) object["command"] = job.command;
  if (!job.script.empty()) object["script"] = job.script;
  if (job.container) object["container"] = {{"image", job.container->image}};
  if (!job.software.empty()) object["software"] = job.software;
  if (job.is_native()) object["isolation"] = "native";
  if (job.native != core::JobNative{}) object["native"] = native_json(job.native);
  object["resources"] = resources_json(job.resources);
  if (!job.tier.empty()) object["tier"] = job.tier;
  if (!job.capability.empty()) object["capability"] = job.capability;
  object["time_limit"] = base::to_text(job.time_limit);
  object["inputs"] = inputs_json(job.inputs);
  object["outputs"] = outputs_json(job);
  object["network"] = job.network;
  if (job.offsite) object["offsite"] = true;
  if (!job.provider.empty()) object["provider"] = job.provider;
  object["redundancy"] = redundancy_json(job.redundancy);
  object["price"] = price_json(job.money);
  if (job.deadline) object["deadline"] = base::utc_text(*job.deadline);
  if (job.deadline_after) object["deadline"] = base::to_text(*job.deadline_after);
  Json after = Json::array();
  for (const core::JobDependency& dependency : job.after) {
    after.push_back(dependency.tasks.empty() ? Json(dependency.job) : Json(dependency.tasks));
  }
  object["after"] = std::move(after);
  if (job.array) object["array"] = array_json(*job.array);
  if (job.slurm != core::JobSlurmWishes{}) object["slurm"] = slurm_json(job.slurm);
  object["environment"] = map_json(job.environment);
  object["tags"] = map_json(job.tags);
  return object;
}

/// The document as the tables read it. Numbers with a fraction do not occur.
const base::YamlNode& node_of(const Json& value, base::YamlDocument& document) {
  base::YamlNode& node = document.new_node();
  if (value.is_array()) {
    node.kind = base::YamlKind::sequence;
    for (const Json& item : value) node.items.push_back(&node_of(item, document));
  } else if (value.is_object()) {
    node.kind = base::YamlKind::mapping;
    for (const auto& [key, member] : value.items()) {
      node.entries.push_back({key, {}, &node_of(member, document)});
    }
  } else if (!value.is_null()) {
    node.kind = base::YamlKind::scalar;
    node.plain = !value.is_string();
    node.text = value.is_string() ? value.get<std::string>() : value.dump();
  }
  return node;
}

core::Error json_error(core::ErrorCode code, std::string message, std::string hint,
                       const std::string& what) {
  return core::make_error(code, std::move(message), std::move(hint),
                          {.file = what, .line = 0, .column = 0});
}

core::Result<core::JobDescription> decode_job_json(const Json& parsed, const std::string& what) {
  base::YamlDocument document(std::make_shared<const base::Source>(what, std::string()));
  document.set_root(node_of(parsed, document));
  base::Diagnostics diagnostics;
  const base::Cursor root(document, diagnostics);
  job::Fields fields;
  job::file_table().decode(root, fields);
  core::JobDescription job = fields.description();
  if (diagnostics.ok()) {
    for (const job::Problem& problem : job::problems(job)) {
      diagnostics.add(base::Place{}, problem.message, problem.hint);
    }
  }
  if (!diagnostics.ok()) {
    const core::Error first = diagnostics.first_error();
    return json_error(first.code, first.message, first.hint, what);
  }
  return job;
}

}  // namespace

std::string to_json(const core::JobDescription& job) {
  return job_json(job).dump(-1, ' ', false, Json::error_handler_t::replace);
}

core::Result<core::JobDescription> parse_job_json(std::string_view json, const std::string& what) {
  if (json.size() > most_json_bytes) {
    return json_error(
        core::ErrorCode::limit_exceeded,
        fmt::format("the job has {} bytes; the limit is {}", json.size(), most_json_bytes),
        "move the data into inputs", what);
  }
  const auto parsed = base::parse_strict_json(json, what, job_json_limits);
  if (!parsed) return parsed.error();
  auto job = decode_job_json(*parsed, what);
  if (job && to_json(*job) != json) {
    return json_error(core::ErrorCode::corrupt, "the job is not in canonical form",
                      "the canonical form has all keys, in order, and no whitespace", what);
  }
  return job;
}

std::string task_lines(const core::JobArray& array) {
  std::string lines;
  for (const core::JobTask& task : array.tasks) {
    lines += task_json(task).dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
  }
  return lines;
}

core::Result<void> add_task_lines(core::JobDescription& job, std::string_view lines) {
  constexpr std::size_t bytes_at_once = std::size_t{256} << 10;  // bounds the parser's memory
  const core::JobArray range = job.array.value_or(core::JobArray{});
  const auto count = static_cast<std::uint64_t>(std::count(lines.begin(), lines.end(), '\n'));
  if (!job.array || !range.tasks.empty() || range.first != 0 || range.step != 1 ||
      count != std::uint64_t{range.last} + 1 || !lines.ends_with('\n')) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "the array must be the range 0-N, for a list of N + 1 lines");
  }
  Json part = job_json(job);
  std::vector<core::JobTask> tasks;
  while (!lines.empty()) {
    const std::string what = fmt::format("the tasks from {} on", tasks.size());
    const std::size_t end = lines.find('\n', std::min(bytes_at_once, lines.size() - 1));
    std::string list = '[' + std::string(lines.substr(0, end)) + ']';
    lines.remove_prefix(end + 1);
    std::replace(list.begin(), list.end(), '\n', ',');
    auto parsed = base::parse_strict_json(list, what, job_json_limits);
    if (!parsed) return parsed.error();
    part["array"] = {{"tasks", std::move(*parsed)}};
    auto decoded = decode_job_json(part, what);
    if (!decoded) {
      core::Error error = std::move(decoded).error();
      error.message = what + ": " + error.message;
      return error;
    }
    std::move(decoded->array->tasks.begin(), decoded->array->tasks.end(),
              std::back_inserter(tasks));
  }
  if (tasks.size() != count) {
    return core::make_error(core::ErrorCode::invalid_argument, "each line must have one task");
  }
  job.array->tasks = std::move(tasks);
  return {};
}

}  // namespace nexa::formats
