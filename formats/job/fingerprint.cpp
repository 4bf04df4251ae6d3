#include "formats/job/fingerprint.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "formats/job/fields.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::formats::job {
namespace {

constexpr const char* earlier_jobs_part = "what it takes from earlier jobs";

}  // namespace

Fingerprint::Fingerprint(const core::JobDescription& job, std::uint32_t index) {
  const auto add = [this](const std::string& name, const nlohmann::ordered_json& value) {
    (is_scheduling_key(name) ? scheduling_ : result_)['\'' + name + '\''] = value.dump();
  };
  nlohmann::ordered_json keys = canonical_json(job);
  for (const auto& item : keys["resources"].items()) add("resources." + item.key(), item.value());
  for (nlohmann::ordered_json& input : keys["inputs"]) {
    if (!input.contains("sha256")) continue;
    input.erase("from");  // the content counts, wherever it was found
    result_["the input '" + input["name"].get<std::string>() + '\''] = input.dump();
  }
  for (const char* const name : {"resources", "inputs", "after", "environment", "array"})
    keys.erase(name);
  for (const auto& item : keys.items()) add(item.key(), item.value());
  add_earlier_jobs(job);
  for (const auto& [name, value] : job.environment) result_['$' + name] = '=' + value;
  if (!job.array) return;
  // The rest of `array` concerns the other tasks.
  result_["$NEXA_ARRAY_INDEX"] = gets_array_index(job) ? std::to_string(index) : "unset";
  scheduling_["'array.max_failures'"] = std::to_string(job.array->max_failures);
}

void Fingerprint::add_earlier_jobs(const core::JobDescription& job) {
  std::set<std::string> lines;
  for (const core::JobDependency& earlier : job.after) lines.insert(std::to_string(earlier.job));
  for (const core::JobInput& input : job.inputs) {
    const core::TaskNaming& naming = input.gathered.naming;
    // By index, as release 0.3 has stored them.
    for (const SourceJob& one : source_jobs(input)) {
      lines.insert(fmt::format("{}\t{}\t{}\t{}", one.name_in(input, std::to_string(one.index)),
                               one.job, one.path, input.executable));
    }
    if (input.gathered.jobs.empty()) continue;
    tables_ += fmt::format("{}\n", fmt::join(naming.variables, ","));
    if (!naming.name_by.empty())
      lines.insert(fmt::format("{}\t{}\t{}", input.name, naming.name_by, naming.digits));
  }
  result_[earlier_jobs_part] = fmt::format("{}", fmt::join(lines, "\n"));
}

std::vector<std::string> Fingerprint::changes_since(const Fingerprint& earlier, Scope scope) const {
  std::vector<std::pair<std::string, std::string>> parts;
  std::ranges::set_symmetric_difference(result_, earlier.result_, std::back_inserter(parts));
  if (scope == Scope::whole) {
    std::ranges::set_symmetric_difference(scheduling_, earlier.scheduling_,
                                          std::back_inserter(parts));
  }
  std::set<std::string> names;
  for (const auto& part : parts) names.insert(part.first);
  if (!earlier.tables_.empty() && tables_ != earlier.tables_) names.insert(earlier_jobs_part);
  return {names.begin(), names.end()};
}

}  // namespace nexa::formats::job
