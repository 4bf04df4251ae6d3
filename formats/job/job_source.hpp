#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {

/// An input that is an output of an earlier job: `job://ID` or `job://ID/PATH`.
struct JobSource {
  std::uint32_t job = 0;
  std::string path;     ///< a file or directory among its outputs; empty: all of them
  std::string tasks{};  ///< the selector in `job://17_all`, whose array is `job`; or empty
  bool is_one_task = false;
};

/// Whether the source of an input starts with `job://`.
bool is_job_source(std::string_view source);

/// Nothing if the source has another scheme, no valid job ID or no valid path.
std::optional<JobSource> parse_job_source(std::string_view source);

/// A job whose outputs an input of a submitted job stands for.
struct SourceJob {
  std::uint32_t job = 0;
  std::uint32_t index = 0;  ///< of a gathered task
  std::string path;         ///< as in `JobSource`

  /// Where the files go below `/input`. `task` is the directory of a gathered task.
  [[nodiscard]] std::string name_in(const core::JobInput& input, const std::string& task) const {
    if (input.gathered.jobs.empty()) return input.name;
    return input.name + '/' + task + (path.empty() ? "" : '/' + path);
  }
};

/// None for an uploaded input, and one for each task of a gathered array.
std::vector<SourceJob> source_jobs(const core::JobInput& input);
bool reads_other_jobs(const core::JobDescription& job);

/// The description as replies show it: one input for each gathered task, unless the tasks have
/// names or are more than a job file may list.
core::JobDescription with_listed_tasks(core::JobDescription job);

/// `job://ID` or `job://ID/PATH`.
std::string job_source_text(std::uint32_t job, const std::string& path);

/// Checks the inputs that come from earlier jobs.
void check_job_sources(const core::JobDescription& job, std::vector<Problem>& found);

}  // namespace nexa::formats::job
