#pragma once

#include <string_view>

#include "core/result.hpp"
#include "formats/records/logged_jobs.hpp"
#include "formats/records/table_reader.hpp"

namespace nexa::formats {

/// Counted with the repairs, although every export without `--allocations` has such rows.
inline constexpr std::string_view job_step_repair = "job step: left out";

/// For hints.
inline constexpr std::string_view sacct_advice =
    "export the jobs with 'nexa site export', or with 'sacct --allusers --parsable2 --starttime=… "
    "--format=JobID,User,Account,Partition,QOS,Submit,Start,Elapsed,Timelimit,State,ReqTRES'";

/// Reads the jobs from the output of sacct. Rows that are left out are counted in
/// `LoggedJobs::repairs`; if `strict`, one that cannot be read is an error.
///
/// Each run of a requeued job is a job. sacct prints local
/// times without a zone; a change to or from daylight saving time is found by the jobs that ran
/// across it. Errors: `corrupt`, with the line.
core::Result<LoggedJobs> read_sacct(TableReader& table, bool strict);

}  // namespace nexa::formats
