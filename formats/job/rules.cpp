#include "formats/job/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/text/characters.hpp"
#include "base/text/source.hpp"
#include "formats/job/array_tasks.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/output_rules.hpp"
#include "formats/job/software_rules.hpp"
#include "formats/job/text_rules.hpp"

namespace nexa::formats::job {
namespace {

using core::JobDescription;
using Problems = std::vector<Problem>;

std::string pointer(std::string_view list, std::size_t index, std::string_view key = {}) {
  return fmt::format("/{}/{}{}{}", list, index, key.empty() ? "" : "/", key);
}

void check_arguments(const JobDescription& job, Problems& found) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < job.command.size(); ++i) {
    const std::string& argument = job.command[i];
    bytes += argument.size() + 1;
    if (auto problem = text_problem(argument, Limits::argument_bytes, "an argument")) {
      found.push_back({{pointer("command", i)}, problem->message, problem->hint});
    }
  }
  if (!job.command.empty() && job.command.front().empty()) {
    found.push_back({{pointer("command", 0)}, "the program name is empty", ""});
  }
  if (bytes > Limits::command_bytes) {
    found.push_back(
        {{"/command"},
         fmt::format("the command has {} bytes; the limit is {}", bytes, Limits::command_bytes),
         "move the data into an input"});
  }
}

void check_program(const JobDescription& job, Problems& found) {
  const std::vector<std::string> both{"/script", "/command"};
  if (job.command.empty() && job.script.empty()) {
    found.push_back({both, "the job has neither 'command' nor 'script'",
                     "add 'command: [program, argument]', or 'script: |' followed by the script"});
  }
  if (!job.command.empty() && !job.script.empty()) {
    found.push_back({both, "the job has both 'command' and 'script'",
                     "remove one of them; a script can run the command"});
  }
  check_arguments(job, found);
  if (auto problem = text_problem(job.script, Limits::script_bytes, "the script")) {
    found.push_back({{"/script"}, problem->message, problem->hint});
  }
}

bool is_hex_digest(std::string_view digits) {
  return digits.size() == 64 && std::all_of(digits.begin(), digits.end(), [](char c) {
           return base::is_digit(c) || (c >= 'a' && c <= 'f');
         });
}

void check_container(const JobDescription& job, Problems& found) {
  if (!job.container || job.container->image.empty()) return;
  const std::string& image = job.container->image;
  const auto report = [&](std::string message, std::string hint) {
    found.push_back({{"/container/image"}, std::move(message), std::move(hint)});
  };
  constexpr std::string_view mark = "@sha256:";
  const std::string_view text = image;
  const bool registry = text.starts_with("docker://");
  if (!registry && !text.starts_with("oci:")) {
    return report(
        fmt::format("the image {} is neither 'docker://…' nor 'oci:…'", base::in_quotes(text)),
        "use docker://NAME@sha256:… for a registry, or oci:DIRECTORY@sha256:… for an "
        "image on the node");
  }
  const std::size_t at = text.rfind(mark);
  if (at == std::string_view::npos || !is_hex_digest(text.substr(at + mark.size()))) {
    return report(fmt::format("the image {} has no digest", base::in_quotes(text)),
                  "append @sha256: and 64 hex digits, so that all replicas run the same image; "
                  "`skopeo inspect` and `podman image inspect` show the digest");
  }
  const std::string_view name = text.substr(registry ? 9 : 4, at - (registry ? 9 : 4));
  const bool plain = std::all_of(name.begin(), name.end(), [](char c) {
    return static_cast<unsigned char>(c) > ' ' && static_cast<unsigned char>(c) < 127;
  });
  if (name.empty() || name.front() == '-' || !plain || image.size() > Limits::path_bytes) {
    report(fmt::format("the image {} has an invalid name", base::in_quotes(text)), "");
  }
}

void check_gpus(const JobDescription& job, Problems& found) {
  if (job.resources.gpus > 0) return;
  const auto refuse = [&](const std::string& key) {
    found.push_back({{"/resources/" + key, "/resources/gpus"},
                     key + " needs gpus",
                     "specify how many GPUs each replica needs"});
  };
  if (!job.resources.gpu_type.empty()) refuse("gpu_type");
  if (job.resources.gpu_memory_kib != 0) refuse("gpu_memory");
}

void check_sandboxed(const JobDescription& job, Problems& found) {
  const core::JobResources& asked = job.resources;
  for (const auto& [key, is_used] : {std::pair("/resources/nodes", asked.nodes > 1),
                                     {"/resources/tasks", asked.tasks > 1},
                                     {"/resources/exclusive", asked.exclusive},
                                     {"/native", job.native != core::JobNative{}}}) {
    if (!is_used) continue;
    found.push_back({{key},
                     fmt::format("'{}' does not apply to a sandboxed replica", last_part(key)),
                     "add 'isolation: native' to run on several nodes of a Slurm cluster"});
  }
}

void check_native(const JobDescription& job, Problems& found) {
  if (!job.is_native()) return check_sandboxed(job, found);
  if (job.container || !job.software.empty()) {
    found.push_back({{job.container ? "/container" : "/software"},
                     "a native replica has no 'container' or 'software'",
                     "it sees the cluster's software; start a container with Apptainer"});
  }
  if (job.resources.tasks != 0 && job.resources.tasks < job.resources.nodes) {
    found.push_back({{"/resources/tasks"}, "the job has fewer tasks than nodes", ""});
  }
  if (job.native.snapshot.empty() && !job.native.writable.empty()) {
    found.push_back({{"/native/writable"},
                     "only jobs of sbatch have further writable directories",
                     "remove it, and write to the working directory"});
  }
  std::vector<std::string> directories = job.native.writable;
  if (!job.native.directory.empty()) directories.push_back(job.native.directory);
  for (const std::string& directory : directories) {
    if (directory.starts_with('/') && !path_problem(directory.substr(1))) continue;
    found.push_back(
        {{"/native/directory", "/native"},
         fmt::format("native replicas cannot work in {}", base::in_quotes(directory)),
         "use an absolute path of a directory of your own, without control characters"});
  }
}

void check_offsite(const JobDescription& job, Problems& found) {
  if (!job.offsite) return;
  const bool is_local_image = job.container && job.container->image.starts_with("oci:");
  for (const auto& [key, is_used] : {std::pair("/network", job.network),
                                     {"/software", !job.software.empty()},
                                     {"/isolation", job.is_native()},
                                     {"/container", is_local_image}}) {
    if (!is_used) continue;
    found.push_back({{key, "/offsite"},
                     fmt::format("'{}' would give an offsite job access to a contributor's {}",
                                 last_part(key), job.network ? "network" : "files"),
                     "remove it or 'offsite'; use inputs and a docker:// image instead"});
  }
}

/// The rules with what is absent chosen such that the fewest faults remain: what is wrong then is
/// wrong whatever the cluster has.
validator::Redundancy most_lenient(const core::JobRedundancy& wish) {
  validator::Redundancy rules;
  rules.policy = validator::RedundancyPolicy::adaptive;
  rules.target_nresults = 1;
  rules.max_total_results = validator::most_replicas_compared;
  rules.max_success_results = UINT32_MAX;
  rules.min_quorum = wish.policy.value_or("adaptive") == "adaptive" ? 1 : 2;
  return applied(wish, rules);
}

void check_redundancy(const JobDescription& job, Problems& found) {
  if (const auto fault = validator::fault_of(most_lenient(job.redundancy))) {
    Problem problem{{}, fault->message, fault->hint};
    for (const std::string_view knob : fault->knobs) {
      problem.pointers.push_back("/redundancy/" + std::string(knob));
    }
    found.push_back(std::move(problem));
  }
  if (!job.redundancy.distinct) return;
  const std::vector<std::string>& distinct = *job.redundancy.distinct;
  for (std::size_t i = 0; i < distinct.size(); ++i) {
    const auto here = distinct.begin() + static_cast<std::ptrdiff_t>(i);
    if (distinct[i].empty() || std::find(distinct.begin(), here, distinct[i]) == here) continue;
    found.push_back({{pointer("redundancy/distinct", i)},
                     fmt::format("{} is listed twice", base::in_quotes(distinct[i])),
                     "remove one of them"});
  }
}

void check_times(const JobDescription& job, Problems& found) {
  constexpr std::size_t most_repeats = 100;
  if (job.deadline && job.deadline_after) {
    found.push_back({{"/deadline"}, "the deadline is given as both a time and a duration", ""});
  }
  std::set<std::pair<std::uint32_t, std::string_view>> listed;
  for (std::size_t i = 0; i < job.after.size() && i - listed.size() < most_repeats; ++i) {
    if (listed.emplace(job.after[i].job, job.after[i].tasks).second) continue;
    found.push_back({{pointer("after", i)},
                     fmt::format("job {} is listed twice", job.after[i].job),
                     "remove one of them"});
  }
}

}  // namespace

std::vector<Problem> problems(const JobDescription& job) {
  Problems found;
  check_program(job, found);
  check_container(job, found);
  check_software(job, found);
  check_gpus(job, found);
  check_native(job, found);
  check_offsite(job, found);
  check_inputs(job, found);
  check_job_sources(job, found);
  check_outputs(job, found);
  check_redundancy(job, found);
  check_times(job, found);
  check_environment(job, found);
  check_array(job, found);
  check_slurm(job, found);
  check_tags(job, found);
  return found;
}

std::uint64_t task_count(const core::JobArray& array) {
  if (array.step == 0 || array.first > array.last) return 0;
  return std::uint64_t{array.last - array.first} / array.step + 1;
}

validator::Redundancy applied(const core::JobRedundancy& wish, validator::Redundancy rules) {
  const auto index_of = [](const auto& words, std::string_view word, auto current) {
    const auto known = std::find(std::begin(words), std::end(words), word);
    if (known == std::end(words)) return current;
    return static_cast<decltype(current)>(known - std::begin(words));
  };
  if (wish.policy) {
    rules.policy = index_of(validator::redundancy_policy_names, *wish.policy, rules.policy);
  }
  rules.target_nresults = wish.target_nresults.value_or(rules.target_nresults);
  rules.min_quorum = wish.min_quorum.value_or(rules.min_quorum);
  rules.max_error_results = wish.max_error_results.value_or(rules.max_error_results);
  rules.max_total_results = wish.max_total_results.value_or(rules.max_total_results);
  rules.max_success_results = wish.max_success_results.value_or(rules.max_success_results);
  rules.delay_bound = wish.delay_bound.value_or(rules.delay_bound);
  if (wish.distinct) {
    unsigned bits = 0;
    for (const std::string& word : *wish.distinct) {
      const std::size_t bit = index_of(domain_words, word, domain_words.size());
      if (bit < domain_words.size()) bits |= 1U << bit;
    }
    rules.distinct = static_cast<std::uint8_t>(bits);
  }
  if (wish.hr) rules.host_class = index_of(host_class_words, *wish.hr, rules.host_class);
  return rules;
}

}  // namespace nexa::formats::job
