// The JSON form of a job is its YAML form with every key, in one order and without white space, so
// that one description has one text. Keys that later versions add are written only where they
// differ from what their absence means, so that texts in old journals stay as they are.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "base/text/strict_json.hpp"
#include "formats/job/decode.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/key_codecs.hpp"
#include "formats/job/rules.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::formats {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t most_json_bytes = std::size_t{8} << 20;
constexpr base::JsonLimits job_json_limits{.depth = 10, .values = 500'000};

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

core::Result<core::JobDescription> decode_job_json(const Json& parsed, const std::string& what,
                                                   bool is_step = false) {
  base::YamlDocument document(std::make_shared<const base::Source>(what, std::string()));
  document.set_root(node_of(parsed, document));
  base::Diagnostics diagnostics;
  const base::Cursor root(document, diagnostics);
  job::Fields fields;
  (is_step ? job::step_table() : job::file_table()).decode(root, fields);
  core::JobDescription job = fields.description();
  if (diagnostics.ok() && !is_step) {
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
  return job::canonical_json(job).dump(-1, ' ', false, Json::error_handler_t::replace);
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

core::Result<core::JobDescription> decode_step_json(const Json& step) {
  return decode_job_json(step, "description", true);
}

std::string task_lines(const core::JobArray& array) {
  std::string lines;
  const auto task_json = job::task_codec().json;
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
  Json part = job::canonical_json(job);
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
