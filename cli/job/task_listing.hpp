#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cli/common/answer.hpp"
#include "formats/job/task_table.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// All pages of `array.table`. A nexad up to 0.3 gives no values.
core::Result<formats::job::TaskTable> fetch_task_table(protocol::Client& client,
                                                       const std::string& selector);

/// The rows of a response to `job.wait`, by job ID.
std::map<std::uint32_t, Answered> ended_jobs(const Answered& waited);

/// Takes the state and the assurance from such a row.
void note_end(const Answered& ended, formats::job::TaskRow& row);

/// Writes `tasks.csv` into a directory or below an `s3://` prefix.
core::Result<void> write_task_table(const formats::job::TaskTable& table,
                                    const std::string& directory);

}  // namespace nexa::cli
