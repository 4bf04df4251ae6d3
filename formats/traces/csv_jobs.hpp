#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "formats/records/logged_jobs.hpp"
#include "formats/records/table_reader.hpp"

namespace nexa::formats {

/// Which column of a CSV file means what. Nothing: one of the usual names; `none`: no column.
struct CsvColumns {
  using Name = std::optional<std::string>;
  Name id, user, account, partition, submit, start, end, wait, run_time, time_limit, cpus,
      millicpus, nodes, gpus, gpu_type, memory_mib;

  friend auto operator<=>(const CsvColumns&, const CsvColumns&) = default;
};

struct CsvMeaning {
  std::string_view key;
  CsvColumns::Name CsvColumns::*member;
  std::string_view usual_names;  ///< beside `key`, separated by blanks
  std::string_view doc;
};

inline constexpr std::array<CsvMeaning, 16> csv_meanings{{
    {"id", &CsvColumns::id, "job_id job name", "job ID"},
    {"user", &CsvColumns::user, "user_id", "user"},
    {"account", &CsvColumns::account, "project vc", "account"},
    {"partition", &CsvColumns::partition, "queue", "partition"},
    {"submit", &CsvColumns::submit, "submit_time submission_time creation_time",
     "submission, as seconds or a date and time"},
    {"start", &CsvColumns::start, "start_time starting_time scheduled_time", "recorded start"},
    {"end", &CsvColumns::end, "end_time finish_time deletion_time", "recorded end"},
    {"wait", &CsvColumns::wait, "wait_time waiting_time", "recorded wait, as seconds or HH:MM:SS"},
    {"run_time", &CsvColumns::run_time, "runtime duration execution_time",
     "run time; default: end minus start"},
    {"time_limit", &CsvColumns::time_limit, "wall_time walltime requested_time",
     "time limit; default: the run time"},
    {"cpus", &CsvColumns::cpus, "cpu_num cores requested_number_of_resources",
     "CPUs of the job; default: one per GPU or node"},
    {"millicpus", &CsvColumns::millicpus, "cpu_milli", "the same in thousandths"},
    {"nodes", &CsvColumns::nodes, "node_num", "nodes; default: as few as possible"},
    {"gpus", &CsvColumns::gpus, "gpu_num num_gpu", "GPUs of the job"},
    {"gpu_type", &CsvColumns::gpu_type, "gpu_spec", "GPU models, separated by bars"},
    {"memory_mib", &CsvColumns::memory_mib, "", "memory of the job, in MiB unless it has a unit"},
}};

/// Reads `submit=created,gpus=n_gpu` into `columns`. Errors: `invalid_argument`.
core::Result<void> parse_csv_columns(std::string_view text, CsvColumns& columns);

/// Errors: `corrupt`, with the line; also for a value that cannot be read.
core::Result<LoggedJobs> read_csv_jobs(TableReader& table, const CsvColumns& columns);

}  // namespace nexa::formats
