#include <algorithm>
#include <array>
#include <limits>
#include <nlohmann/json.hpp>

#include "io/text/hex.hpp"
#include "io/text/json_fields.hpp"
#include "io/text/strict_json.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::protocol {
namespace {

using core::Result;
using io::JsonFields;
using Json = nlohmann::ordered_json;

constexpr std::string_view task_schema = "nexa.replica-task/1";
constexpr std::string_view commit_schema = "nexa.replica-commit/1";
constexpr std::string_view reveal_schema = "nexa.replica-reveal/1";
constexpr std::string_view failure_schema = "nexa.replica-failure/1";

constexpr std::array<std::pair<core::VirtualFault, std::string_view>, 8> fault_names{
    {{core::VirtualFault::none, "none"},
     {core::VirtualFault::lies, "lies"},
     {core::VirtualFault::flips, "flips"},
     {core::VirtualFault::slow, "slow"},
     {core::VirtualFault::crashes, "crashes"},
     {core::VirtualFault::copies, "copies"},
     {core::VirtualFault::colludes, "colludes"},
     {core::VirtualFault::replays, "replays"}}};

constexpr std::array<std::pair<FailedHow, std::string_view>, 12> how_names{
    {{FailedHow::exit_status, "exit_status"},
     {FailedHow::signal, "signal"},
     {FailedHow::wall_limit, "wall_limit"},
     {FailedHow::memory_limit, "memory_limit"},
     {FailedHow::disk_limit, "disk_limit"},
     {FailedHow::output_missing, "output_missing"},
     {FailedHow::output_refused, "output_refused"},
     {FailedHow::sandbox, "sandbox"},
     {FailedHow::image, "image"},
     {FailedHow::machine, "machine"},
     {FailedHow::unavailable, "unavailable"},
     {FailedHow::cancelled, "cancelled"}}};

template <class Names, class Value>
std::string name_in(const Names& names, Value value) {
  const auto found = std::find_if(names.begin(), names.end(),
                                  [&](const auto& each) { return each.first == value; });
  return std::string(found->second);
}

template <class Value, std::size_t count>
Value named(const std::array<std::pair<Value, std::string_view>, count>& names, JsonFields& fields,
            std::string_view name) {
  const std::string text = fields.text(name);
  const auto found = std::find_if(names.begin(), names.end(),
                                  [&](const auto& each) { return each.second == text; });
  if (found != names.end()) return found->first;
  fields.fail(name, "a kind that is known");
  return names.front().first;
}

template <class Number>
Number bounded(JsonFields& fields, std::string_view name,
               std::uint64_t most = std::numeric_limits<Number>::max()) {
  const std::uint64_t value = fields.number(name);
  if (value > most) fields.fail(name, "a number up to " + std::to_string(most));
  return static_cast<Number>(std::min(value, most));
}

core::Duration microseconds(JsonFields& fields, std::string_view name) {
  return core::Duration{bounded<std::int64_t>(fields, name)};
}

bool truth(JsonFields& fields, const Json& object, std::string_view name) {
  const auto member = object.find(std::string(name));
  if (member != object.end() && member->is_boolean()) return member->get<bool>();
  fields.fail(name, "true or false");
  return false;
}

core::Digest digest(JsonFields& fields, std::string_view name) {
  const auto value = io::digest_of_hex(fields.text(name));
  if (!value) fields.fail(name, "64 hexadecimal digits");
  return value.value_or(core::Digest{});
}

std::vector<std::string> texts(JsonFields& fields, std::string_view name) {
  std::vector<std::string> list;
  for (const Json& item : fields.array(name)) {
    if (!item.is_string()) {
      fields.fail(name, "a list of texts");
      break;
    }
    list.push_back(item.get<std::string>());
  }
  return list;
}

/// The JSON form, whatever bytes are in its texts: one line, what is no UTF-8 replaced.
std::string text_of(const Json& document) {
  return document.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
}

Json json_of(const io::Usage& usage) {
  return Json{{"wall_us", usage.wall_us},
              {"core_us", usage.core_us},
              {"gpu_us", usage.gpu_us},
              {"memory_peak_kib", usage.memory_peak_kib}};
}

io::Usage usage_of(JsonFields& fields) {
  JsonFields usage = fields.object("usage");
  const io::Usage value{.wall_us = usage.number("wall_us"),
                        .core_us = usage.number("core_us"),
                        .gpu_us = usage.number("gpu_us"),
                        .memory_peak_kib = usage.number("memory_peak_kib")};
  fields.adopt(usage);
  return value;
}

Json json_of(const TaskLimits& limits) {
  return Json{{"wall_us", limits.wall.count()},
              {"cores", limits.cores},
              {"gpus", limits.gpus},
              {"memory_bytes", limits.memory_bytes},
              {"disk_bytes", limits.disk_bytes},
              {"processes", limits.processes},
              {"files", limits.files},
              {"log_bytes", limits.log_bytes}};
}

TaskLimits limits_of(JsonFields& fields) {
  JsonFields limits = fields.object("limits");
  TaskLimits value;
  value.wall = microseconds(limits, "wall_us");
  value.cores = bounded<std::uint32_t>(limits, "cores");
  value.gpus = bounded<std::uint32_t>(limits, "gpus");
  value.memory_bytes = limits.number("memory_bytes");
  value.disk_bytes = limits.number("disk_bytes");
  value.processes = bounded<std::uint32_t>(limits, "processes");
  value.files = bounded<std::uint32_t>(limits, "files");
  value.log_bytes = limits.number("log_bytes");
  fields.adopt(limits);
  return value;
}

core::VirtualMisbehaviour misbehaviour_of(JsonFields& fields) {
  JsonFields part = fields.object("misbehaviour");
  core::VirtualMisbehaviour value;
  value.fault = named(fault_names, part, "fault");
  value.probability_ppm = bounded<std::uint32_t>(part, "probability_ppm", 1'000'000);
  value.group = bounded<std::uint32_t>(part, "group");
  value.delay = microseconds(part, "delay_us");
  fields.adopt(part);
  return value;
}

/// Reads a list of objects.
template <class Read>
void each_object(JsonFields& fields, std::string_view name, Read read) {
  std::size_t index = 0;
  for (const Json& item : fields.array(name)) {
    JsonFields entry(item, fields.file(), std::string(name) + '[' + std::to_string(index++) + ']');
    read(entry, item);
    fields.adopt(entry);
    if (fields.error()) return;
  }
}

std::vector<TaskInput> inputs_of(JsonFields& fields) {
  std::vector<TaskInput> inputs;
  each_object(fields, "inputs", [&](JsonFields& entry, const Json& item) {
    TaskInput input;
    input.name = entry.text("name");
    input.path = entry.text("path");
    input.sha256 = digest(entry, "sha256");
    input.executable = truth(entry, item, "executable");
    input.from_job = entry.has("from_job") && truth(entry, item, "from_job");
    inputs.push_back(std::move(input));
  });
  return inputs;
}

std::vector<io::SoftwareDirectory> task_software_of(JsonFields& fields) {
  std::vector<io::SoftwareDirectory> software;
  if (!fields.has("software")) return software;
  each_object(fields, "software", [&](JsonFields& entry, const Json&) {
    software.push_back({.path = entry.text("path"), .allowed = entry.text("allowed")});
  });
  return software;
}

std::vector<TaskOutput> outputs_of(JsonFields& fields) {
  std::vector<TaskOutput> outputs;
  each_object(fields, "outputs", [&](JsonFields& entry, const Json& item) {
    std::string path = entry.text("path");
    outputs.push_back({.path = std::move(path), .optional = truth(entry, item, "optional")});
  });
  return outputs;
}

std::vector<std::pair<std::string, std::string>> environment_of(JsonFields& fields) {
  std::vector<std::pair<std::string, std::string>> variables;
  each_object(fields, "environment", [&](JsonFields& entry, const Json&) {
    std::string name = entry.text("name");
    if (name.empty() || name.find('=') != std::string::npos) {
      entry.fail("name", "a name of a variable");
    }
    variables.emplace_back(std::move(name), entry.text("value"));
  });
  return variables;
}

void read_identity(JsonFields& fields, ReplicaTask& task) {
  task.invocation.job = fields.text("job");
  task.invocation.replica = bounded<std::uint32_t>(fields, "replica");
  task.invocation.attempt = bounded<std::uint32_t>(fields, "attempt");
  JsonFields binding = fields.object("binding");
  task.binding.contract = digest(binding, "contract");
  task.binding.nonce = binding.text("nonce");
  task.binding.comparator = binding.text("comparator");
  fields.adopt(binding);
  task.node_name = fields.text("node_name");
  task.node_uri = fields.text("node_uri");
  task.node_key_file = fields.text("node_key_file");
  task.build_type = fields.text("build_type");
}

/// Reads a document of a schema; what is asked of it comes after.
Result<Json> document_of(std::string_view json, const std::string& file, std::string_view schema) {
  constexpr io::JsonLimits limits{.depth = 8, .values = 1'000'000};
  auto document = io::parse_strict_json(json, file, limits);
  if (!document) return document;
  JsonFields fields(*document, file, "");
  if (fields.text("schema") != schema) fields.fail("schema", '\'' + std::string(schema) + '\'');
  if (fields.error()) return *fields.error();
  return document;
}

template <class Record>
Result<Record> checked(const JsonFields& fields, Record record) {
  if (fields.error()) return *fields.error();
  return record;
}

}  // namespace

std::string to_json(const ReplicaTask& task) {
  Json inputs = Json::array();
  for (const TaskInput& input : task.inputs) {
    inputs.push_back(Json{{"name", input.name},
                          {"path", input.path},
                          {"sha256", to_hex(input.sha256)},
                          {"executable", input.executable},
                          {"from_job", input.from_job}});
  }
  Json software = Json::array();
  for (const io::SoftwareDirectory& directory : task.software) {
    software.push_back(Json{{"path", directory.path}, {"allowed", directory.allowed}});
  }
  Json outputs = Json::array();
  for (const TaskOutput& output : task.outputs) {
    outputs.push_back(Json{{"path", output.path}, {"optional", output.optional}});
  }
  Json environment = Json::array();
  for (const auto& [name, value] : task.environment) {
    environment.push_back(Json{{"name", name}, {"value", value}});
  }
  return text_of(
      Json{{"schema", task_schema},
           {"job", task.invocation.job},
           {"replica", task.invocation.replica},
           {"attempt", task.invocation.attempt},
           {"binding", Json{{"contract", to_hex(task.binding.contract)},
                            {"nonce", task.binding.nonce},
                            {"comparator", task.binding.comparator}}},
           {"node_name", task.node_name},
           {"node_uri", task.node_uri},
           {"node_key_file", task.node_key_file},
           {"build_type", task.build_type},
           {"command", task.command},
           {"script", task.script},
           {"container", task.container},
           {"images", task.images},
           {"environment", std::move(environment)},
           {"inputs", std::move(inputs)},
           {"outputs", std::move(outputs)},
           {"limits", json_of(task.limits)},
           {"network", task.network},
           {"misbehaviour", Json{{"fault", name_in(fault_names, task.misbehaviour.fault)},
                                 {"probability_ppm", task.misbehaviour.probability_ppm},
                                 {"group", task.misbehaviour.group},
                                 {"delay_us", task.misbehaviour.delay.count()}}},
           {"copy_from", task.copy_from},
           {"software", std::move(software)},
           {"unavailable", task.unavailable}});
}

std::string to_json(const ReplicaCommit& commit) {
  return text_of(Json{{"schema", commit_schema},
                      {"commitment", to_hex(commit.commitment)},
                      {"usage", json_of(commit.usage)},
                      {"boot", commit.boot}});
}

std::string to_json(const ReplicaReveal& reveal) {
  return text_of(Json{{"schema", reveal_schema},
                      {"result", to_hex(reveal.result)},
                      {"salt", io::hex_of(reveal.salt)},
                      {"envelope", reveal.envelope},
                      {"exit_status", reveal.exit_status},
                      {"usage", json_of(reveal.usage)}});
}

std::string to_json(const ReplicaFailure& failure) {
  return text_of(Json{{"schema", failure_schema},
                      {"how", name_in(how_names, failure.how)},
                      {"exit_status", failure.exit_status},
                      {"message", failure.message},
                      {"hint", failure.hint},
                      {"usage", json_of(failure.usage)}});
}

Result<ReplicaTask> parse_replica_task(std::string_view json, const std::string& file) {
  const auto document = document_of(json, file, task_schema);
  if (!document) return document.error();
  JsonFields fields(*document, file, "");
  ReplicaTask task;
  read_identity(fields, task);
  task.command = texts(fields, "command");
  task.script = fields.text("script");
  if (task.command.empty() == task.script.empty()) {
    fields.fail("command", "empty where there is a script, and otherwise not");
  }
  task.container = fields.text("container");
  task.images = fields.text("images");
  task.environment = environment_of(fields);
  task.inputs = inputs_of(fields);
  task.outputs = outputs_of(fields);
  task.limits = limits_of(fields);
  task.network = truth(fields, *document, "network");
  task.misbehaviour = misbehaviour_of(fields);
  task.copy_from = fields.text("copy_from");
  task.software = task_software_of(fields);
  if (fields.has("unavailable")) task.unavailable = fields.text("unavailable");
  return checked(fields, std::move(task));
}

Result<ReplicaCommit> parse_replica_commit(std::string_view json, const std::string& file) {
  const auto document = document_of(json, file, commit_schema);
  if (!document) return document.error();
  JsonFields fields(*document, file, "");
  ReplicaCommit commit;
  commit.commitment = digest(fields, "commitment");
  commit.usage = usage_of(fields);
  commit.boot = fields.text("boot");
  return checked(fields, std::move(commit));
}

Result<ReplicaReveal> parse_replica_reveal(std::string_view json, const std::string& file) {
  const auto document = document_of(json, file, reveal_schema);
  if (!document) return document.error();
  JsonFields fields(*document, file, "");
  ReplicaReveal reveal;
  reveal.result = digest(fields, "result");
  reveal.salt = digest(fields, "salt").bytes;
  reveal.envelope = fields.text("envelope");
  reveal.exit_status = bounded<int>(fields, "exit_status", 255);
  reveal.usage = usage_of(fields);
  return checked(fields, std::move(reveal));
}

Result<ReplicaFailure> parse_replica_failure(std::string_view json, const std::string& file) {
  const auto document = document_of(json, file, failure_schema);
  if (!document) return document.error();
  JsonFields fields(*document, file, "");
  ReplicaFailure failure;
  failure.how = named(how_names, fields, "how");
  failure.exit_status = bounded<int>(fields, "exit_status", 255);
  failure.message = fields.text("message");
  failure.hint = fields.text("hint");
  failure.usage = usage_of(fields);
  return checked(fields, std::move(failure));
}

}  // namespace nexa::protocol
