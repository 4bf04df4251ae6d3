#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/answer.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace CLI {
class App;
class Validator;
}  // namespace CLI

// Arguments that are a job ID, or a selector of an array's tasks such as `17_all`.

namespace nexa::cli {

CLI::Validator job_or_tasks();
/// Adds `--rerun ARRAY`.
void add_rerun_option(CLI::App& command, std::uint32_t& array);
/// Adds `--force STEP`.
void add_force_option(CLI::App& command, std::vector<std::string>& steps);
/// For that option with a job file.
core::Error force_without_workflow();

bool is_task_selector(const std::string& argument);
/// False for a job ID and for `17_3`.
bool may_select_several(const std::string& argument);

/// The response to `array.show`.
core::Result<Answered> show_array(protocol::Client& client, const std::string& selector);

/// Prints a note if the argument is a plain ID that may have been meant as a whole array.
void note_first_task(protocol::Client& client, const std::string& argument,
                     const GlobalOptions& options);

/// Their IDs in the order of the arguments, each once. An ID is taken as it is.
core::Result<std::vector<std::uint32_t>> selected_jobs(protocol::Client& client,
                                                       const std::vector<std::string>& arguments);
/// Errors: also `invalid_argument` for a selector of several tasks.
core::Result<std::uint32_t> selected_job(protocol::Client& client, const std::string& argument);

}  // namespace nexa::cli
