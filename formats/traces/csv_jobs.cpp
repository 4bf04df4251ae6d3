#include "formats/traces/csv_jobs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"
#include "base/text/words.hpp"
#include "core/suggest.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::formats {
namespace {

using core::Result;

std::optional<core::Duration> csv_duration(std::string_view text) {
  return text.find(':') == std::string_view::npos && text != "UNLIMITED"
             ? parse_seconds(text)
             : parse_slurm_duration(text);
}

std::optional<double> csv_amount(std::string_view text) {
  const auto amount = base::real_number_in(text);
  return amount && *amount <= LoggedJobs::most_cpus ? amount : std::nullopt;
}

std::string column_list(std::vector<std::string> names) {
  constexpr std::size_t most_names = 60;
  const bool is_cut = names.size() > most_names;
  if (is_cut) names.resize(most_names);
  for (std::string& name : names) name = base::in_quotes(name);
  return base::comma_separated(names) + (is_cut ? " and others" : "");
}

class CsvJobReader {
 public:
  explicit CsvJobReader(TableReader& table) : table_(table) {}

  Result<void> find_columns(const CsvColumns& wanted) {
    const std::vector<std::string_view> header(table_.header().begin(), table_.header().end());
    for (const CsvMeaning& meaning : csv_meanings) {
      const CsvColumns::Name& name = wanted.*meaning.member;
      std::size_t column = name == "none" ? TableReader::absent
                           : name         ? table_.column({*name})
                                          : usual_column(table_, meaning);
      if (name && name != "none" && column == TableReader::absent) {
        return table_.error(fmt::format("the file has no column {}", base::in_quotes(*name)),
                            core::suggestion(*name, header));
      }
      // `wall_time` is the limit in some files, and the run time in others.
      if (!name && meaning.member == &CsvColumns::time_limit &&
          column == column_of(&CsvColumns::run_time))
        column = TableReader::absent;
      columns_.emplace_back(meaning.member, column);
    }
    const auto has = [this](CsvMember member) { return column_of(member) != TableReader::absent; };
    const bool has_run =
        has(&CsvColumns::run_time) || (has(&CsvColumns::start) && has(&CsvColumns::end));
    const bool has_size = wanted.cpus || has(&CsvColumns::cpus) || has(&CsvColumns::millicpus) ||
                          has(&CsvColumns::nodes) || has(&CsvColumns::gpus);
    has_only_nodes_ = !wanted.cpus && !has(&CsvColumns::cpus) && !has(&CsvColumns::millicpus) &&
                      has(&CsvColumns::nodes) && !has(&CsvColumns::gpus);
    has_raw_limits_ = has(&CsvColumns::time_limit) &&
                      column_of(&CsvColumns::time_limit) == table_.column_or_cut({"TimelimitRaw"});
    may_have_waits_as_queue_ = !wanted.partition && has(&CsvColumns::partition) &&
                               column_of(&CsvColumns::partition) == table_.column({"queue"});
    if (has(&CsvColumns::submit) && has_run) {
      if (has_size) return {};
      return table_.error("this is a table with no known column for the size of a job",
                          "name it, as in --columns cpus=NAME, or give each job one core with "
                          "cpus=none; the file has " +
                              base::comma_separated(table_.header()));
    }
    return table_.error(
        fmt::format("this is a table with no known column for the {}",
                    has_run ? "submission time" : "run time"),
        "name the columns, as in --columns submit=NAME,run_time=NAME,cpus=NAME; the file has " +
            column_list(table_.header()));
  }

  Result<LoggedJobs> read() {
    const std::size_t gpu_share = table_.column({"gpu_milli"});
    table_.expect_times({column_of(&CsvColumns::submit), column_of(&CsvColumns::start),
                         column_of(&CsvColumns::end)});
    for (auto more = table_.next(); !more || *more; more = table_.next()) {
      if (!more) return more.error();
      if (auto whole = table_.check_width(); !whole) return whole.error();
      if (table_[column_of(&CsvColumns::submit)] ==
          table_.header()[column_of(&CsvColumns::submit)]) {
        last_id_.clear();
        continue;  // the header of a joined file
      }
      ++rows_;
      read_row(base::real_number_in(table_[gpu_share]).value_or(1000) < 1000);
      if (error_) return *error_;
    }
    drop_repeated_rows();
    if (!has_raw_limits_ && has_limits_in_minutes()) read_limits_as_minutes();
    // As in the Helios and Acme traces. Otherwise the numbers are names of queues.
    if (may_have_waits_as_queue_ && 2 * waits_as_queue_ > log_.jobs.size()) drop_partitions();
    note_unused_columns(gpu_share);
    if (has_only_nodes_) log_.cautions.emplace_back(whole_nodes_caution);
    return std::move(log_);
  }

 private:
  void note_unused_columns(std::size_t gpu_share) {
    std::vector<std::string> unused;
    for (std::size_t column = 0; column < table_.header().size(); ++column) {
      const bool is_used =
          column == gpu_share ||
          std::ranges::any_of(columns_, [column](const auto& one) { return one.second == column; });
      if (!is_used && !table_.header()[column].empty()) unused.push_back(table_.header()[column]);
    }
    if (unused.empty()) return;
    log_.cautions.push_back("these columns are ignored (see --columns): " +
                            column_list(std::move(unused)));
  }

  /// As in Slurm's tables. Taken as seconds, many limits are far below the run times. Taken as
  /// minutes, they hold, and some job uses most of its own.
  [[nodiscard]] bool has_limits_in_minutes() const {
    constexpr core::Duration grace = core::seconds(300);
    std::size_t limited = 0;
    std::size_t over_seconds = 0;
    std::size_t over_minutes = 0;
    bool is_approached = false;
    for (const LoggedJob& job : log_.jobs) {
      if (job.time_limit == core::Duration{}) continue;
      ++limited;
      if (job.run_time / 2 > job.time_limit) ++over_seconds;
      if ((job.run_time - grace) / 60 > job.time_limit) ++over_minutes;
      is_approached = is_approached || job.run_time / 30 > job.time_limit;
    }
    return !has_clock_limits_ && is_approached && over_seconds >= 3 &&
           10 * over_seconds > limited && 100 * over_minutes <= limited;
  }

  void read_limits_as_minutes() {
    for (LoggedJob& job : log_.jobs) {
      if (job.time_limit == core::Duration{}) continue;
      const bool is_unlimited = 60 * core::to_seconds(job.time_limit) > LoggedJobs::most_seconds;
      job.time_limit = is_unlimited ? unlimited_time : 60 * job.time_limit;
      log_.repairs.add("time limits fit the run times only as minutes: read as minutes", job.line);
    }
  }

  /// Equal rows with one job ID are repeats. But where the tasks of an array share their ID, equal
  /// rows among neighbours with that ID are tasks.
  void note_row(std::string_view id) {
    const bool continues = std::exchange(last_id_, id) == id;
    if (!continues) first_row_of_id_ = rows_;
    const auto [first, is_new] =
        first_rows_.try_emplace(fmt::to_string(fmt::join(table_.fields(), "\n")), rows_);
    shares_ids_ = shares_ids_ || (continues && is_new);
    if (!is_new) equal_rows_.emplace(table_.line(), first->second >= first_row_of_id_);
  }

  void drop_repeated_rows() {
    std::erase_if(log_.jobs, [this](const LoggedJob& job) {
      const auto equal = equal_rows_.find(job.line);
      if (equal == equal_rows_.end()) return false;
      const bool is_task = shares_ids_ && equal->second;
      log_.repairs.add(is_task ? "equal rows with a shared job ID: counted as array tasks"
                               : "repeated row: counted once",
                       job.line);
      return !is_task;
    });
  }

  void drop_partitions() {
    LoggedJobs read = std::exchange(log_, {});
    log_.repairs = read.repairs;
    for (LoggedRequest& request : read.requests) request.partitions.clear();
    for (const LoggedJob& job : read.jobs) log_.add(job, read.requests[job.request], "");
  }

  [[nodiscard]] std::size_t column_of(CsvMember member) const {
    return std::find_if(columns_.begin(), columns_.end(),
                        [member](const auto& one) { return one.first == member; })
        ->second;
  }
  [[nodiscard]] std::string_view text_of(CsvMember member) const {
    const std::string_view text = table_[column_of(member)];
    const bool is_missing = text == "NA" || base::same_letters(text, "nan") ||
                            base::same_letters(text, "null") || text == "None" ||
                            text == "Unknown" || text == "-1";
    return is_missing ? "" : text;
  }

  template <class Parse>
  auto value_of(CsvMember member, Parse parse) -> decltype(parse("")) {
    const std::string_view text = text_of(member);
    if (text.empty()) return std::nullopt;
    // Where semicolons separate the fields, `1.500` is likely to be 1500.
    const bool is_ambiguous = table_.separator() == ';' && text.size() >= 5 && text.size() <= 7 &&
                              text.front() != '0' && text.find('.') == text.size() - 4;
    const auto value = is_ambiguous ? std::nullopt : parse(text);
    if (!value && !error_) {
      error_ = table_.error(
          fmt::format("{} is {}, which is not a valid value",
                      base::in_quotes(table_.header()[column_of(member)]), base::in_quotes(text)),
          "times are seconds, HH:MM:SS or YYYY-MM-DD HH:MM:SS, and amounts are numbers without "
          "thousands separators");
    }
    return value;
  }

  std::uint32_t count_of(CsvMember member, double unit = 1) {
    const double amount = std::max(value_of(member, csv_amount).value_or(0), 0.0) / unit;
    if (amount != std::ceil(amount))
      log_.repairs.add("part of a CPU or GPU: rounded up", table_.line());
    return static_cast<std::uint32_t>(std::ceil(amount));
  }

  void read_row(bool shares_gpu) {
    // Different jobs can share a name and all times.
    const bool has_ids = column_of(&CsvColumns::id) != name_column_;
    const auto submit = value_of(&CsvColumns::submit, parse_timestamp);
    const auto start = value_of(&CsvColumns::start, parse_timestamp);
    const auto end = value_of(&CsvColumns::end, parse_timestamp);
    auto run_time = value_of(&CsvColumns::run_time, csv_duration);
    auto wait = value_of(&CsvColumns::wait, csv_duration);
    if (!run_time && start && end) run_time = *end - *start;
    if (!wait && start && submit) wait = *start - *submit;
    if (!submit) return log_.repairs.add("no submission time: row left out", table_.line());
    // As in the tables of slurmdbd.
    const bool never_started = start == core::Time{} && *submit > core::Time{};
    if (never_started || !run_time || *run_time <= core::Duration{} ||
        core::to_seconds(*run_time) > LoggedJobs::most_seconds) {
      return log_.repairs.add("job did not run: left out", table_.line());
    }
    LoggedRequest request;
    request.user = text_of(&CsvColumns::user);
    request.account = text_of(&CsvColumns::account);
    request.partitions = text_of(&CsvColumns::partition);
    request.qos = text_of(&CsvColumns::qos);
    request.gpu_types = text_of(&CsvColumns::gpu_type);
    request.nodes = request.max_nodes = count_of(&CsvColumns::nodes);
    request.is_exclusive = has_only_nodes_;
    request.gpus = count_of(&CsvColumns::gpus);
    request.cpus = std::max(count_of(&CsvColumns::cpus), count_of(&CsvColumns::millicpus, 1000));
    if (request.cpus + request.gpus + request.nodes == 0)
      log_.repairs.add("no size: one core is used", table_.line());
    request.cpus = std::max({request.cpus == 0 ? request.gpus : request.cpus, request.nodes, 1U});
    request.memory_kib = value_of(&CsvColumns::memory_mib, parse_slurm_memory_kib).value_or(0);
    if (shares_gpu && request.gpus != 0)
      log_.repairs.add("shared GPU: a whole one is used", table_.line());
    const auto queue = parse_seconds(request.partitions);
    if (queue && wait && std::chrono::abs(*queue - *wait) < core::seconds(1)) ++waits_as_queue_;
    if (text_of(&CsvColumns::time_limit).find(':') != std::string_view::npos)
      has_clock_limits_ = true;
    const auto limit =
        value_of(&CsvColumns::time_limit, has_raw_limits_ ? parse_slurm_duration : csv_duration);
    const std::string_view id = text_of(&CsvColumns::id);
    if (has_ids && !id.empty()) note_row(id);
    log_.add({.id = id.empty() ? std::to_string(rows_) : std::string(id),
              .submit = *submit,
              .run_time = *run_time,
              .time_limit = std::max(limit.value_or(core::Duration{}), {}),
              .recorded_wait_s = wait ? static_cast<float>(core::to_seconds(*wait)) : -1,
              .number = base::whole_number_in(id).value_or(rows_),
              .line = static_cast<std::uint32_t>(table_.line())},
             request, request.partitions);
  }

  TableReader& table_;
  std::vector<std::pair<CsvMember, std::size_t>> columns_;
  std::uint32_t rows_ = 0;
  std::size_t name_column_ = table_.column({"name"});
  std::unordered_map<std::string, std::uint32_t> first_rows_;  ///< by their text
  std::map<std::uint64_t, bool> equal_rows_;  ///< by line: whether the first one is a neighbour
  std::string last_id_;
  std::uint32_t first_row_of_id_ = 0;
  bool shares_ids_ = false;
  bool has_clock_limits_ = false;  ///< as HH:MM:SS
  bool has_raw_limits_ = false;    ///< sacct's, in minutes
  bool has_only_nodes_ = false;
  bool may_have_waits_as_queue_ = false;
  std::size_t waits_as_queue_ = 0;
  LoggedJobs log_;
  std::optional<core::Error> error_;
};

}  // namespace

Result<LoggedJobs> read_csv_jobs(TableReader& table, const CsvColumns& columns) {
  CsvJobReader reader(table);
  if (auto found = reader.find_columns(columns); !found) return found.error();
  return reader.read();
}

}  // namespace nexa::formats
