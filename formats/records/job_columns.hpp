#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "formats/records/table_reader.hpp"

/// The columns of a table of jobs, as sacct and CSV files name them.
namespace nexa::formats {

/// Which column of a CSV file means what. Nothing: one of the usual names; `none`: no column.
struct CsvColumns {
  using Name = std::optional<std::string>;
  Name id, user, account, partition, qos, submit, start, end, wait, run_time, time_limit, cpus,
      millicpus, nodes, gpus, gpu_type, memory_mib;

  friend auto operator<=>(const CsvColumns&, const CsvColumns&) = default;
};
using CsvMember = CsvColumns::Name CsvColumns::*;

struct CsvMeaning {
  std::string_view key;
  CsvMember member;
  std::string_view usual_names;  ///< beside `key`, separated by blanks
  std::string_view sacct_names;  ///< likewise
  std::string_view doc;
};

inline constexpr std::array<CsvMeaning, 17> csv_meanings{{
    {"id", &CsvColumns::id, "job_id job name", "JobID JobIDRaw", "job ID"},
    {"user", &CsvColumns::user, "user_id", "User UID", "user"},
    {"account", &CsvColumns::account, "project vc", "Account", "account"},
    {"partition", &CsvColumns::partition, "queue", "Partition", "partition"},
    {"qos", &CsvColumns::qos, "", "QOS", "QOS"},
    {"submit", &CsvColumns::submit, "submit_time submission_time creation_time", "Submit Eligible",
     "submission, as seconds or a date and time"},
    {"start", &CsvColumns::start, "start_time starting_time scheduled_time", "Start",
     "recorded start"},
    {"end", &CsvColumns::end, "end_time finish_time deletion_time", "End", "recorded end"},
    {"wait", &CsvColumns::wait, "wait_time waiting_time", "",
     "recorded wait, as seconds or HH:MM:SS"},
    {"run_time", &CsvColumns::run_time, "runtime duration execution_time", "ElapsedRaw Elapsed",
     "run time; default: end minus start"},
    {"time_limit", &CsvColumns::time_limit, "wall_time walltime requested_time",
     "Timelimit TimelimitRaw", "time limit; default: the run time"},
    {"cpus", &CsvColumns::cpus, "cpu_num cores requested_number_of_resources", "NCPUS AllocCPUS",
     "CPUs of the job; default: one per GPU or node"},
    {"millicpus", &CsvColumns::millicpus, "cpu_milli", "", "the same in thousandths"},
    {"nodes", &CsvColumns::nodes, "node_num", "NNodes AllocNodes",
     "nodes; default: as few as possible"},
    {"gpus", &CsvColumns::gpus, "gpu_num num_gpu", "", "GPUs of the job"},
    {"gpu_type", &CsvColumns::gpu_type, "gpu_spec", "", "GPU models, separated by bars"},
    {"memory_mib", &CsvColumns::memory_mib, "", "",
     "memory of the job, in MiB unless it has a unit"},
}};

/// The caution for a table that gives sizes only in nodes.
inline constexpr std::string_view whole_nodes_caution =
    "the jobs have nodes but no CPUs or GPUs, so each takes whole nodes";

/// The column that sacct prints for that meaning, also under a heading that it has cut short; or
/// `TableReader::absent`.
std::size_t sacct_column(const TableReader& table, CsvMember member);
/// The column under any name of that meaning.
std::size_t usual_column(const TableReader& table, const CsvMeaning& meaning);

/// The number of lines above the header of a table of jobs, such as a shell prompt or a title. Zero
/// if no line at the start of the text names the columns of jobs.
std::size_t lines_above_job_header(std::string_view head);
/// The same for any table: otherwise its `title_lines`.
std::size_t lines_above_header(std::string_view head);

/// Reads `submit=created,gpus=n_gpu` into `columns`. Errors: `invalid_argument`.
core::Result<void> parse_csv_columns(std::string_view text, CsvColumns& columns);

}  // namespace nexa::formats
