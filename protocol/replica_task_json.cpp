#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <span>

#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "protocol/reading_json.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::protocol {
namespace {

using base::JsonRecord;
using core::Result;

constexpr std::array<std::string_view, 8> fault_names{"none",    "lies",   "flips",    "slow",
                                                      "crashes", "copies", "colludes", "replays"};

constexpr std::array<std::string_view, 12> how_names{
    "exit_status",    "signal",  "wall_limit", "memory_limit", "disk_limit", "output_missing",
    "output_refused", "sandbox", "cancelled",  "image",        "machine",    "unavailable"};

void schema_field(JsonRecord& json, const std::string& schema) {
  std::string text = schema;
  json.field("schema", text);
  json.require(text == schema, "schema", '\'' + schema + '\'');
}

void fields(JsonRecord& json, isolation::Usage& usage) {
  json.object("usage", [&](JsonRecord& part) {
    part.field("wall_us", usage.wall_us);
    part.field("core_us", usage.core_us);
    part.field("gpu_us", usage.gpu_us);
    part.field("memory_peak_kib", usage.memory_peak_kib);
  });
}

void fields(JsonRecord& json, TaskLimits& limits) {
  json.object("limits", [&](JsonRecord& part) {
    part.field("wall_us", limits.wall);
    part.field("cores", limits.cores);
    part.field("gpus", limits.gpus);
    part.field("memory_bytes", limits.memory_bytes);
    part.field("disk_bytes", limits.disk_bytes);
    part.field("processes", limits.processes);
    part.field("files", limits.files);
    part.field("log_bytes", limits.log_bytes);
  });
}

void fields(JsonRecord& json, core::VirtualMisbehaviour& misbehaviour) {
  json.object("misbehaviour", [&](JsonRecord& part) {
    part.choice("fault", misbehaviour.fault, fault_names);
    part.field("probability_ppm", misbehaviour.probability_ppm, 0, 1'000'000);
    part.field("group", misbehaviour.group);
    part.field("delay_us", misbehaviour.delay);
    if (!part.has("core", misbehaviour.core.has_value())) return;
    part.field("core", misbehaviour.core ? *misbehaviour.core : misbehaviour.core.emplace());
  });
}

void variable_fields(JsonRecord& json, std::pair<std::string, std::string>& variable) {
  auto& [name, value] = variable;
  json.field("name", name);
  json.require(!name.empty() && name.find('=') == std::string::npos, "name", "a variable name");
  json.field("value", value);
}

void fields(JsonRecord& json, NativeTask& native) {
  json.object("native", [&](JsonRecord& part) {
    std::string view = to_text(native.view);
    part.field("view", view);
    const auto parsed = isolation::native::parse_view(view);
    part.require(parsed.has_value(), "view", "a view");
    if (part.is_reading() && parsed) native.view = *parsed;
    part.list("outputs", native.compared.outputs, output_fields);
    part.field("sorts_printed", native.compared.sorts_printed);
    if (part.has("mode", native.mode.has_value())) {
      if (part.is_reading()) native.mode.emplace();
      part.choice("mode", *native.mode, isolation::readings::mode_names);
      part.field("replayed", native.replayed);
    }
    if (part.has("caches", !native.compared.caches.empty())) {
      part.field("caches", native.compared.caches);
    }
  });
}

void fields(JsonRecord& json, ReplicaTask& task) {
  // An older node must refuse a native task, and not run it in a sandbox.
  const bool is_native = json.has("native", task.native.has_value());
  // Nor must it give the job a packed directory as a file.
  bool has_packed = json.has("packed", task.has_packed_input());
  schema_field(json, has_packed  ? "nexa.replica-task/3"
                     : is_native ? "nexa.replica-task/2"
                                 : "nexa.replica-task/1");
  if (has_packed) json.field("packed", has_packed);
  if (is_native) fields(json, task.native ? *task.native : task.native.emplace());
  json.field("job", task.invocation.job);
  json.field("replica", task.invocation.replica);
  json.field("attempt", task.invocation.attempt);
  json.object("binding", [&](JsonRecord& binding) {
    binding.field("contract", task.binding.contract);
    binding.field("nonce", task.binding.nonce);
    binding.field("comparator", task.binding.comparator);
  });
  json.field("node_name", task.node_name);
  json.field("node_uri", task.node_uri);
  json.field("node_key_file", task.node_key_file);
  json.field("build_type", task.build_type);
  json.field("command", task.command);
  json.field("script", task.script);
  json.require(task.command.empty() != task.script.empty(), "command",
               "empty if and only if there is a script");
  json.field("container", task.container);
  json.field("images", task.images);
  json.list("environment", task.environment, variable_fields);
  json.list("inputs", task.inputs, [](JsonRecord& item, TaskInput& input) {
    item.field("name", input.name);
    item.field("path", input.path);
    item.field("sha256", input.sha256);
    item.field("executable", input.executable);
    if (item.has("from_job")) item.field("from_job", input.from_job);
    if (item.has("packed", input.packed)) item.field("packed", input.packed);
  });
  json.list("outputs", task.outputs, [](JsonRecord& item, TaskOutput& output) {
    item.field("path", output.path);
    item.field("optional", output.optional);
    if (item.has("compare", !output.compare)) item.field("compare", output.compare);
  });
  fields(json, task.limits);
  json.field("network", task.network);
  fields(json, task.misbehaviour);
  json.field("copy_from", task.copy_from);
  if (json.has("gpus_assigned", task.has_gpus_assigned))
    json.field("gpus_assigned", task.has_gpus_assigned);
  if (json.has("software")) {
    json.list("software", task.software,
              [](JsonRecord& item, isolation::SoftwareDirectory& directory) {
                item.field("path", directory.path);
                item.field("allowed", directory.allowed);
              });
  }
  if (json.has("unavailable")) json.field("unavailable", task.unavailable);
  plan_field(json, task.tests);
}

void fields(JsonRecord& json, ReplicaCommit& commit) {
  schema_field(json, "nexa.replica-commit/1");
  json.field("commitment", commit.commitment);
  fields(json, commit.usage);
  json.field("boot", commit.boot);
  reading_field(json, commit.reading);
}

void fields(JsonRecord& json, ReplicaReveal& reveal) {
  schema_field(json, "nexa.replica-reveal/1");
  json.field("result", reveal.result);
  json.field("salt", reveal.salt);
  json.field("envelope", reveal.envelope);
  json.field("exit_status", reveal.exit_status, 0, 255);
  fields(json, reveal.usage);
}

void fields(JsonRecord& json, ReplicaFailure& failure) {
  schema_field(json, "nexa.replica-failure/1");
  json.choice("how", failure.how, how_names);
  json.field("exit_status", failure.exit_status, 0, 255);
  json.field("message", failure.message);
  json.field("hint", failure.hint);
  fields(json, failure.usage);
  if (json.has("is_of_input", failure.is_of_input)) json.field("is_of_input", failure.is_of_input);
}

template <class Record>
std::string line_of(const Record& record) {
  return base::write_json([&](JsonRecord& json) { fields(json, base::for_writing(record)); }) +
         '\n';
}

template <class Record>
Result<Record> parse_record(std::string_view text, const std::string& file) {
  const auto document = base::parse_strict_json(text, file, {.depth = 8, .values = 1'000'000});
  if (!document) return document.error();
  Record record;
  const auto read =
      base::read_json(*document, file, [&](JsonRecord& json) { fields(json, record); });
  if (!read) return read.error();
  return record;
}

}  // namespace

void output_fields(JsonRecord& json, core::JobOutput& output) {
  json.field("path", output.path);
  json.field("comparator", output.comparator);
  json.field("optional", output.optional);
  json.field("compare", output.compare);
  json.field("unpack", output.unpack);
  json.field("ignore_lines", output.ignore_lines);
  if (json.has("print", !output.print.empty())) json.field("print", output.print);
}

std::string_view to_text(FailedHow how) {
  return how_names.at(static_cast<std::size_t>(how));
}

bool is_failure_of_job(std::string_view how) {
  constexpr auto count = static_cast<std::size_t>(FailedHow::output_refused) + 1;
  return std::ranges::contains(std::span(how_names).first(count), how);
}

std::string to_json(const ReplicaTask& task) {
  return line_of(task);
}

Result<ReplicaTask> parse_replica_task(std::string_view json, const std::string& file) {
  return parse_record<ReplicaTask>(json, file);
}

std::string to_json(const ReplicaCommit& commit) {
  return line_of(commit);
}

Result<ReplicaCommit> parse_replica_commit(std::string_view json, const std::string& file) {
  return parse_record<ReplicaCommit>(json, file);
}

std::string to_json(const ReplicaReveal& reveal) {
  return line_of(reveal);
}

Result<ReplicaReveal> parse_replica_reveal(std::string_view json, const std::string& file) {
  return parse_record<ReplicaReveal>(json, file);
}

std::string to_json(const ReplicaFailure& failure) {
  return line_of(failure);
}

Result<ReplicaFailure> parse_replica_failure(std::string_view json, const std::string& file) {
  return parse_record<ReplicaFailure>(json, file);
}

}  // namespace nexa::protocol
