#include "daemon/state/job_plan.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include "formats/job/job_file.hpp"
#include "formats/job/variable_digest.hpp"

namespace nexa::daemon {
namespace {

using core::JobDescription;
using core::Result;
using validator::Redundancy;
using Json = nlohmann::ordered_json;

constexpr std::array<std::string_view, 4> distinct_words{"machine", "owner", "rack", "site"};

core::Error wrong(std::string message, std::string hint, std::string pointer) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {.file = std::move(pointer), .line = 0, .column = 0}};
}

template <class Value>
void take(const std::optional<Value>& wish, Value& rule) {
  if (wish) rule = *wish;
}

/// The position of a word, or nothing.
template <std::size_t count>
std::optional<std::size_t> position(const std::array<std::string_view, count>& words,
                                    std::string_view word) {
  const auto found = std::find(words.begin(), words.end(), word);
  if (found == words.end()) return std::nullopt;
  return static_cast<std::size_t>(found - words.begin());
}

Json list_of_distinct(std::uint8_t bits) {
  Json list = Json::array();
  for (std::size_t i = 0; i < distinct_words.size(); ++i) {
    if ((bits >> i & 1) != 0) list.push_back(distinct_words.at(i));
  }
  return list;
}

Json rules_json(const Redundancy& rules) {
  return {{"policy", validator::name_of(rules.policy)},
          {"target_nresults", rules.target_nresults},
          {"min_quorum", rules.min_quorum},
          {"max_error_results", rules.max_error_results},
          {"max_total_results", rules.max_total_results},
          {"max_success_results", rules.max_success_results},
          {"delay_bound_us", rules.delay_bound.count()},
          {"distinct", list_of_distinct(rules.distinct)},
          {"hr", validator::name_of(rules.host_class)}};
}

}  // namespace

Result<Redundancy> rules_of(const JobDescription& job, const Redundancy& defaults) {
  const core::JobRedundancy& wish = job.redundancy;
  Redundancy rules = defaults;
  if (wish.policy) {
    const auto policy = position(validator::redundancy_policy_names, *wish.policy);
    if (!policy) {
      return wrong("unknown redundancy policy '" + *wish.policy + '\'',
                   "known: fixed, adaptive, credibility, arbitrated", "/redundancy/policy");
    }
    rules.policy = static_cast<validator::RedundancyPolicy>(*policy);
  }
  take(wish.target_nresults, rules.target_nresults);
  take(wish.min_quorum, rules.min_quorum);
  // A node of the submitter's choice must not decide the job alone.
  if (wish.min_quorum || !job.provider.empty()) rules.strict_quorum = rules.min_quorum > 1;
  take(wish.max_error_results, rules.max_error_results);
  take(wish.max_total_results, rules.max_total_results);
  take(wish.max_success_results, rules.max_success_results);
  take(wish.delay_bound, rules.delay_bound);
  if (wish.distinct) {
    rules.distinct = 0;
    for (const std::string& word : *wish.distinct) {
      const auto bit = position(distinct_words, word);
      if (!bit) {
        return wrong("unknown fault domain '" + word + '\'', "known: machine, owner, rack, site",
                     "/redundancy/distinct");
      }
      rules.distinct = static_cast<std::uint8_t>(rules.distinct | 1U << *bit);
    }
  }
  if (wish.hr) {
    const auto rule = position(validator::host_class_rule_names, *wish.hr);
    if (!rule) {
      return wrong("unknown host class rule '" + *wish.hr + '\'', "known: none, isa, uarch, image",
                   "/redundancy/hr");
    }
    rules.host_class = static_cast<validator::HostClassRule>(*rule);
  }
  // A wish for more results at first is one for room for them.
  rules.max_total_results = std::max(rules.max_total_results, rules.target_nresults);
  if (const auto fault = validator::fault_of(rules)) {
    const std::string knob(fault->knobs.empty() ? "" : fault->knobs.front());
    return wrong(fault->message, fault->hint, "/redundancy/" + knob);
  }
  return rules;
}

std::string comparator_text(const JobDescription& job) {
  bool all_exact = true;
  std::string text;
  for (const core::JobOutput& output : job.outputs) {
    std::string rules = output.compare ? output.comparator : "none";
    if (output.unpack) rules += " unpack";
    if (!output.ignore_lines.empty()) rules += " ignore_lines";
    if (!output.print.empty()) rules += " print";
    all_exact = all_exact && rules == "exact";
    text += (text.empty() ? "" : ";") + output.path + '=' + rules;
  }
  return all_exact ? "exact" : text;
}

JobDescription without_values(JobDescription job, const JobHandling& handling) {
  for (auto& [name, value] : job.environment) {
    if (handling.salt && !handling.conceals(name))
      value = formats::job::variable_digest(*handling.salt, name, value);
  }
  return job;
}

std::string contract_with(const std::string& contract,
                          const std::vector<std::pair<std::string, std::string>>& variables) {
  Json json = Json::parse(contract);
  for (const auto& [name, value] : variables) json["description"]["environment"][name] = value;
  return json.dump();
}

std::string contract_text(const std::string& cluster, core::JobId id, const std::string& user,
                          const JobDescription& job, const Redundancy& rules) {
  const Json json{{"schema", "nexa.contract/1"},
                  {"cluster", cluster},
                  {"job", std::to_string(id.value)},
                  {"user", user},
                  {"redundancy", rules_json(rules)},
                  {"comparator", comparator_text(job)},
                  {"description", Json::parse(formats::to_json(job))}};
  return json.dump();
}

}  // namespace nexa::daemon
