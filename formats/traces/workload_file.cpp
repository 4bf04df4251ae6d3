#include "formats/traces/workload_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/text/loose_text.hpp"
#include "formats/slurm/sacct.hpp"
#include "formats/traces/batsim.hpp"

namespace nexa::formats {
namespace {

using core::Result;
using namespace std::string_view_literals;

struct ForeignFormat {
  std::string_view mark;
  bool is_at_start;
  std::string_view name;
};

constexpr std::array<ForeignFormat, 14> foreign_formats{{
    {"PK\3\4", true, "a ZIP archive or a spreadsheet"},
    {"\xd0\xcf\x11\xe0", true, "an Excel file"},
    {"BZh", true, "compressed with bzip2"},
    {"PAR1", true, "a Parquet file"},
    {"\x89HDF", true, "an HDF5 file"},
    {"SQLite format", true, "an SQLite database"},
    {"\xff\xfe\0\0"sv, true, "in UTF-32"},
    {"<", true, "XML or HTML"},
    {"version https://git-lfs", true, "a pointer of Git LFS"},
    {"JobId=", true, "a Slurm job completion log or the output of scontrol"},
    {"ustar", false, "a tar archive"},
    {"\"JOB_FINISH\"", false, "an LSF accounting log"},
    {";E;", false, "a PBS accounting log"},
    {"NodeName=", false, "a slurm.conf, which belongs after --platform"},
}};

/// Whether the line starts with five numbers and has at least 11 fields.
bool is_row_of_numbers(std::string_view line, std::string_view separators) {
  std::size_t fields = 0;
  for (std::size_t at = 0; (at = line.find_first_not_of(separators, at)) != line.npos; ++fields) {
    const std::string_view field = line.substr(at, line.find_first_of(separators, at) - at);
    if (fields < 5 && !base::real_number_in(field)) return false;
    at += field.size();
  }
  return fields >= 11;
}

std::string_view first_content_line(std::string_view head) {
  while (!head.empty()) {
    const std::string_view line = base::without_blanks(base::take_until(head, '\n'));
    if (!line.empty() && !line.starts_with('#') && !line.starts_with("sep=")) return line;
  }
  return {};
}

bool is_swf(std::string_view head) {
  const std::string_view first = first_content_line(head);
  if (first.empty() || first.starts_with("; ") || first == ";") return true;
  if (first.find("JobID") != first.npos || first.find('\t') < first.find(' ')) {
    return is_row_of_numbers(first, " \t");
  }
  while (!head.empty()) {
    if (is_row_of_numbers(base::take_until(head, '\n'), " \t\r")) return true;
  }
  return first.starts_with(';') && first.find(';', 1) == first.npos;
}

core::Error foreign_format(const std::string& file, std::string_view what,
                           std::string_view hint = {}) {
  constexpr std::string_view known =
      "a workload is SWF, the output of sacct, a Batsim workload or CSV; plain, or compressed with "
      "gzip, xz or zstd";
  return core::make_error(core::ErrorCode::corrupt, fmt::format("'{}' is {}", file, what),
                          std::string(hint.empty() ? known : hint), {file, 0, 0});
}

Result<LoggedJobs> read_job_log(base::TextSource text, const WorkloadOptions& options,
                                std::size_t lines_above) {
  const std::string file = text.bytes->name();
  std::string_view head = text.head;
  for (std::size_t line = 0; line < lines_above; ++line) base::take_until(head, '\n');
  const std::string_view first = first_content_line(head);
  if (first.starts_with('{') || first.starts_with('[')) return read_batsim(*text.bytes);
  const bool is_sacct = base::lower_case(first).find("jobid") != std::string::npos;
  for (const ForeignFormat& format : foreign_formats) {
    const bool is_it = format.is_at_start
                           ? text.head.starts_with(format.mark)
                           : !is_sacct && text.head.find(format.mark) != std::string::npos;
    if (is_it) return foreign_format(file, format.name);
  }
  if (text.head.find('\0') != std::string::npos) return foreign_format(file, "a binary file");
  if (is_row_of_numbers(first, ",;\" ")) {
    return foreign_format(file, "a table of numbers without a header",
                          "SWF separates its fields by blanks, and CSV needs a header line");
  }
  if (!is_sacct && base::is_digit(first.front()) && first.find('|') != first.npos) {
    return foreign_format(file, "like the output of sacct, but has no header", sacct_advice);
  }
  auto table = TableReader::open(std::move(text));
  if (!table) return table.error();
  if (table->header().size() < 2) {
    return foreign_format(file, "in an unknown format: no job line found",
                          is_sacct ? sacct_advice : "");
  }
  if (sacct_column(*table, &CsvColumns::id) != TableReader::absent &&
      options.columns == CsvColumns{} &&
      (table->separator() != ',' ||
       table->column({"Submit", "Elapsed", "ElapsedRaw", "State"}) != TableReader::absent)) {
    return read_sacct(*table, options.swf.strict);
  }
  return read_csv_jobs(*table, options.columns);
}

}  // namespace

Result<WorkloadFile> read_workload(base::TextSource text, const WorkloadOptions& options) {
  const std::string file = text.bytes->name();
  const bool is_json = first_content_line(text.head).starts_with('{');
  if ((is_json || lines_above_job_header(text.head) == 0) && is_swf(text.head) &&
      text.head.find("ustar") != 257) {
    auto workload = read_swf(*text.bytes, options.swf);
    if (!workload) return workload.error();
    return WorkloadFile{std::move(*workload), nullptr};
  }
  const std::string head = text.head;
  const std::size_t lines_above = is_json ? 0 : lines_above_header(head);
  auto log = read_job_log(std::move(text), options, lines_above);
  if (!log) return log.error();
  std::string_view above = head;
  for (std::size_t line = 1; line <= lines_above; ++line) {
    if (!first_content_line(base::take_until(above, '\n')).empty())
      log->repairs.add("line above the header: left out", line);
  }
  if (!log->jobs.empty())
    return WorkloadFile{{}, std::make_shared<const LoggedJobs>(std::move(*log))};
  std::string why;
  for (const core::Repair& repair : log->repairs.list()) {
    why += fmt::format("{}{} ({} x, first in line {})", why.empty() ? "" : "; ", repair.what,
                       repair.count, repair.first_line);
  }
  return core::make_error(core::ErrorCode::corrupt, "no usable job in '" + file + "'", why,
                          {file, 0, 0});
}

Result<WorkloadFile> read_workload(const std::string& path, const WorkloadOptions& options) {
  auto text = base::open_text(path);
  if (!text) return text.error();
  return read_workload(std::move(*text), options);
}

}  // namespace nexa::formats
