#include "formats/job/job_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <system_error>

#include "base/text/source.hpp"
#include "formats/job/task_names.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::formats::job {
namespace {

constexpr std::string_view job_scheme = "job://";

}  // namespace

bool is_job_source(std::string_view source) {
  return source.starts_with(job_scheme);
}

std::optional<JobSource> parse_job_source(std::string_view source) {
  if (!is_job_source(source)) return std::nullopt;
  source.remove_prefix(job_scheme.size());
  if (source.ends_with('/')) source.remove_suffix(1);
  const std::string_view id = source.substr(0, source.find('/'));
  JobSource parsed;
  const auto [stop, error] = std::from_chars(id.data(), id.data() + id.size(), parsed.job);
  if (const auto selector = parse_task_selector(id)) {
    parsed.tasks = id;
    parsed.is_one_task = selector->is_one_task;
  } else if (error != std::errc{} || stop != id.data() + id.size() || parsed.job == 0) {
    return std::nullopt;
  }
  if (id.size() == source.size()) return parsed;
  parsed.path = source.substr(id.size() + 1);
  if (path_problem(parsed.path)) return std::nullopt;
  return parsed;
}

std::vector<SourceJob> source_jobs(const core::JobInput& input) {
  const auto source = parse_job_source(input.source);
  if (!source) return {};
  if (input.gathered.jobs.empty()) return {{source->job, 0, source->path}};
  const std::vector<std::uint32_t> ids = numbers_in_ranges(input.gathered.jobs);
  const std::vector<std::uint32_t> indexes = numbers_in_ranges(input.gathered.indexes);
  std::vector<SourceJob> jobs;
  for (std::size_t i = 0; i < std::min(ids.size(), indexes.size()); ++i)
    jobs.push_back({ids[i], indexes[i], source->path});
  return jobs;
}

core::JobDescription with_listed_tasks(core::JobDescription job) {
  std::vector<core::JobInput> listed;
  for (const core::JobInput& input : job.inputs) {
    if (input.gathered.jobs.empty() || !input.gathered.naming.name_by.empty()) {
      listed.push_back(input);
      continue;
    }
    for (const SourceJob& task : source_jobs(input)) {
      if (listed.size() >= Limits::inputs) return job;
      listed.push_back({task.name_in(input, std::to_string(task.index)),
                        job_source_text(task.job, task.path),
                        {},
                        input.executable});
    }
  }
  job.inputs = std::move(listed);
  return job;
}

bool reads_other_jobs(const core::JobDescription& job) {
  return std::ranges::any_of(job.inputs, is_job_source, &core::JobInput::source);
}

std::string job_source_text(std::uint32_t job, const std::string& path) {
  return fmt::format("{}{}{}{}", job_scheme, job, path.empty() ? "" : "/", path);
}

void check_job_sources(const core::JobDescription& job, std::vector<Problem>& found) {
  for (std::size_t i = 0; i < job.inputs.size(); ++i) {
    const core::JobInput& input = job.inputs[i];
    if (!is_job_source(input.source)) continue;
    const std::string from = fmt::format("/inputs/{}/from", i);
    const auto source = parse_job_source(input.source);
    if (!source) {
      found.push_back(
          {{from},
           fmt::format("{} does not name an output of a job", base::in_quotes(input.source)),
           "write job://ID for all outputs, or job://ID/PATH for a file or directory"});
    } else if (source->tasks.empty() &&
               std::none_of(job.after.begin(), job.after.end(),
                            [&](const auto& earlier) { return earlier.job == source->job; })) {
      found.push_back({{from},
                       fmt::format("job {} is not listed in 'after'", source->job),
                       fmt::format("add 'after: [{}]'", source->job)});
    } else if (input.sha256) {
      found.push_back({{fmt::format("/inputs/{}/sha256", i), from},
                       "an input from another job cannot have a sha256",
                       "remove it; the files are checked against that job's accepted result"});
    }
  }
}

}  // namespace nexa::formats::job
