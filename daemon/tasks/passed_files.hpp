#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "daemon/tasks/stored_result.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {

/// What a later job gets of a result.
struct PassedFiles {
  std::vector<protocol::TaskInput> files;
  std::set<std::string> omitted;  ///< `'PATH' (REASON)`
};

/// A part of a result, and where it goes below `/input`.
struct PassedPart {
  std::string path;  ///< empty: all of it
  std::string name;
  bool follows_links = true;  ///< a link then stands for a copy of its target
};

/// `outputs` are those of the job with the result. Errors: `limit_exceeded`.
core::Result<void> add_passed_files(const IntactResult& result,
                                    const std::vector<core::JobOutput>& outputs,
                                    const PassedPart& part, PassedFiles& passed);

/// Whether a valid result may have nothing at `path`, which is as in `PassedPart`.
bool is_optional_output(const std::vector<core::JobOutput>& outputs, const std::string& path);
bool is_compared_output(const std::vector<core::JobOutput>& outputs, const std::string& file);

}  // namespace nexa::daemon
