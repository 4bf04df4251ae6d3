#include "formats/slurm/sacct_outcomes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "base/text/loose_text.hpp"
#include "base/text/name_list.hpp"
#include "base/text/words.hpp"
#include "formats/slurm/sacct_rows.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_outcome_nodes = 200'000;
constexpr std::size_t most_allocated_nodes = 500'000'000;

/// sacct cuts a long state short with a plus, and adds who has cancelled a job.
template <class... Names>
bool is_state(std::string_view state, Names... names) {
  const bool is_cut = state.size() > 3 && state.ends_with('+');
  state = state.substr(0, state.find_first_of(" +"));
  return ((is_cut ? std::string_view(names).starts_with(state) : state == names) || ...);
}

class OutcomeReader {
 public:
  explicit OutcomeReader(TableReader& table) : table_(table) {}

  core::Result<SacctOutcomes> read() {
    const std::string advice = fmt::format(
        "export the jobs with 'sacct --allusers --duplicates --parsable2 --starttime=now-30days "
        "--format={}'",
        outcome_columns);
    for (const auto& [column, name] : {std::pair(id_, "JobID"),
                                       {node_list_, "NodeList"},
                                       {user_, "User"},
                                       {state_, "State"},
                                       {start_, "Start"},
                                       {std::min({elapsed_, elapsed_s_, end_}), "Elapsed"}}) {
      if (column == TableReader::absent)
        return table_.error(fmt::format("the header lacks the column {}", name), advice);
    }
    const auto done =
        read_sacct_rows(table_, false, found_.repairs, [this]() -> core::Result<void> {
          if (table_[id_].starts_with("JobID")) return {};
          if (const auto column = read_row()) {
            found_.repairs.add(fmt::format("{} cannot be read: row left out", *column),
                               table_.line());
          }
          return check_extent();
        });
    if (!done) return done.error();
    add_failed_steps();
    merge_rare_names();
    separate_lone_submissions();
    found_.record.nodes = static_cast<std::uint32_t>(found_.nodes.size());
    found_.has_names = name_ != TableReader::absent;
    found_.has_exit_codes = exit_code_ != TableReader::absent;
    return std::move(found_);
  }

 private:
  using Numbers = std::unordered_map<std::string, std::uint32_t>;

  static std::uint32_t number_in(Numbers& numbers, const std::string& key,
                                 std::vector<std::string>* names = nullptr) {
    const auto [entry, is_new] =
        numbers.try_emplace(key, static_cast<std::uint32_t>(numbers.size()));
    if (is_new && names != nullptr) names->push_back(key);
    return entry->second;
  }

  core::Result<void> check_extent() {
    if (!table_[cluster_].empty() && number_in(clusters_, std::string(table_[cluster_])) != 0) {
      return table_.error("this job is of a second cluster, whose nodes may have the same names",
                          "export one with 'sacct --clusters=NAME'");
    }
    if (nodes_.size() <= most_outcome_nodes && allocated_ <= most_allocated_nodes) return {};
    core::Error error =
        table_.error(fmt::format("the jobs have more than {} different nodes, or {} in sum",
                                 most_outcome_nodes, most_allocated_nodes),
                     "export a shorter period, or one partition");
    error.code = core::ErrorCode::limit_exceeded;
    return error;
  }

  struct Failure {
    std::string how;  ///< empty for a row that has not failed
    bool is_crash = false;
  };

  struct FailedStep {
    std::optional<core::Time> start;
    Failure failure;
  };

  /// The status and the signal. A spreadsheet takes `0:4` for a time, and saves `00:04:00`.
  [[nodiscard]] std::optional<std::array<std::string_view, 2>> exit_code() const {
    std::string_view rest = table_[exit_code_];
    std::array<std::string_view, 2> parts{};
    for (std::string_view& part : parts) {
      part = base::take_until(rest, ':');
      if (!std::ranges::all_of(part, base::is_digit)) return std::nullopt;
      while (part.size() > 1 && part.front() == '0') part.remove_prefix(1);
    }
    return rest.empty() || rest == "00" ? std::optional(parts) : std::nullopt;
  }

  /// Nothing if the exit code cannot be read.
  [[nodiscard]] std::optional<Failure> failure() const {
    for (const char* const state : {"NODE_FAIL", "BOOT_FAIL", "TIMEOUT", "OUT_OF_MEMORY"}) {
      if (is_state(table_[state_], state))
        return Failure{state, std::string_view(state).ends_with("FAIL")};
    }
    const auto code = exit_code();
    if (!code) return std::nullopt;
    const auto [status, signal] = *code;
    // SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV. A step that crashes is CANCELLED.
    constexpr std::array<std::string_view, 5> crashes{"4", "6", "7", "8", "11"};
    // A script exits with 128 plus the signal of its last program. The sacct of Slurm 22.05
    // subtracts the 128 again; of those statuses, programs seldom choose 6 and 11 themselves.
    constexpr std::array<std::string_view, 7> reported{"132", "134", "135", "136",
                                                       "139", "6",   "11"};
    const bool has_crashed = std::ranges::count(crashes, signal) != 0;
    if (!has_crashed && !is_state(table_[state_], "FAILED")) return Failure{};
    if (!signal.empty() && signal != "0")
      return Failure{fmt::format("signal {}", signal), has_crashed};
    return Failure{status.empty() || status == "0" ? "FAILED" : fmt::format("exit {}", status),
                   std::ranges::count(reported, status) != 0};
  }

  /// A script may go on after its program has failed, and complete or exit with another status.
  /// The rows may be in any order. The runs of a requeued job share its ID, and differ in time.
  void add_failed_steps() {
    for (std::size_t i = 0; i < found_.labels.size() && !failed_steps_.empty(); ++i) {
      const auto steps = failed_steps_.find(found_.labels[i].job);
      if (steps == failed_steps_.end()) continue;
      validator::evidence::JobRun& run = found_.record.runs[i];
      for (const auto& [start, step] : steps->second) {
        if (start && (*start < run.start || *start > run.end())) continue;
        if (run.has_crashed || (run.has_failed && !step.is_crash)) continue;
        run.has_failed = true;
        run.has_crashed = step.is_crash;
        found_.labels[i].ending = step.how + " in a step";
      }
    }
  }

  /// Returns the name of a column that cannot be read, if there is one.
  std::optional<std::string_view> read_row() {
    const std::string_view id = table_[id_];
    if (const std::size_t dot = id.find('.'); dot != id.npos) {
      found_.has_steps = true;
      const auto step = failure();
      if (!step) return "ExitCode";
      if (!step->how.empty()) {
        failed_steps_[std::string(id.substr(0, dot))].push_back(
            {parse_timestamp(table_[start_]), *step});
      }
      return std::nullopt;
    }
    if (id.empty() || !base::is_digit(id.front())) return "JobID";
    if (table_[node_list_].starts_with("None ") ||
        is_state(table_[state_], "PENDING", "RUNNING", "SUSPENDED", "CANCELLED", "PREEMPTED",
                 "REQUEUED", "RESIZING", "REVOKED", "DEADLINE")) {
      ++found_.without_outcome;
      return std::nullopt;
    }
    const auto ending = failure();
    if (!ending) return "ExitCode";
    const auto& [how, is_crash] = *ending;
    if (how.empty() && !is_state(table_[state_], "COMPLETED")) return "State";
    if (has_spreadsheet_point(table_[start_]) || has_spreadsheet_point(table_[elapsed_s_]))
      return "a time with a point";
    const auto start = parse_timestamp(table_[start_]);
    if (!start) return "Start (as YYYY-MM-DDTHH:MM:SS)";
    const auto elapsed = elapsed_since(*start);
    if (!elapsed || *elapsed < core::Duration{} ||
        core::to_seconds(*elapsed) > LoggedJobs::most_seconds)
      return "Elapsed";
    const auto place = place_of(std::string(table_[node_list_]));
    if (!place) return "NodeList (which sacct cuts short without --parsable2)";
    // Exports of adjacent periods both have the jobs that ran across the border.
    if (!seen_.insert(fmt::format("{} {} {}", id, table_[start_], *place)).second)
      return std::nullopt;
    const std::size_t width = found_.record.places[*place].size();
    allocated_ += width;
    found_.record.runs.push_back({*start, *elapsed,
                                  number_in(users_, std::string(table_[user_]), &found_.users),
                                  family_of(width, *start), *place, !how.empty(), is_crash});
    found_.labels.push_back(
        {std::string(id), std::string(table_[name_]), how.empty() ? "COMPLETED" : how});
    return std::nullopt;
  }

  [[nodiscard]] std::optional<core::Duration> elapsed_since(core::Time start) const {
    if (elapsed_s_ != TableReader::absent) return parse_seconds(table_[elapsed_s_]);
    if (elapsed_ != TableReader::absent) return parse_slurm_duration(table_[elapsed_]);
    const auto end = parse_timestamp(table_[end_]);
    return end ? std::optional(*end - start) : std::nullopt;
  }

  std::optional<std::uint32_t> place_of(const std::string& list) {
    if (const auto known = places_.find(list); known != places_.end()) return known->second;
    const auto names = base::expand_names(list, most_outcome_nodes);
    if (!names || names->empty() || list.ends_with('+')) return std::nullopt;
    std::vector<std::uint32_t>& place = found_.record.places.emplace_back();
    for (const std::string& name : *names) place.push_back(number_in(nodes_, name, &found_.nodes));
    std::ranges::sort(place);
    place.erase(std::unique(place.begin(), place.end()), place.end());
    return number_in(places_, list);
  }

  /// Adds an entry to `origins_`.
  std::uint32_t family_of(std::size_t width, core::Time start) {
    // Memory may follow the size of the node.
    const Tres tres = parse_tres(table_[tres_]).value_or(Tres{});
    std::string key =
        fmt::format("{}|{}|{}|{}|{}|{}|{}|{}", table_[user_], table_[partition_], width,
                    table_[cpus_], tres.cpus.value_or(0), tres.gpus.value_or(0), table_[limit_],
                    table_[id_].find('_') != std::string_view::npos);
    origins_.push_back(
        {number_in(families_, key), parse_timestamp(table_[submit_]).value_or(start)});
    key += '|';
    std::ranges::remove_copy_if(table_[name_], std::back_inserter(key), base::is_digit);
    return number_in(families_, key);
  }

  /// A name that hardly repeats is that of a sample, and says nothing of the program.
  void merge_rare_names() {
    constexpr std::uint32_t fewest_runs = 8;
    std::vector<std::uint32_t> sizes(families_.size());
    auto& runs = found_.record.runs;
    for (const auto& run : runs) ++sizes[run.family];
    for (std::size_t i = 0; i < runs.size(); ++i) {
      if (sizes[runs[i].family] < fewest_runs) runs[i].family = origins_[i].nameless_family;
    }
  }

  /// Trial runs are submitted alone, fail more often, and all get the first idle node.
  void separate_lone_submissions() {
    std::vector<std::tuple<std::uint32_t, core::Time, std::size_t>> order;
    auto& runs = found_.record.runs;
    for (std::size_t i = 0; i < runs.size(); ++i)
      order.emplace_back(runs[i].family, origins_[i].submit, i);
    std::ranges::sort(order);
    for (auto& run : runs) run.family *= 2;
    for (std::size_t i = 1; i < order.size(); ++i) {
      const auto [family, submit, run] = order[i];
      const auto [other_family, earlier, other] = order[i - 1];
      if (family == other_family && submit - earlier <= core::seconds(10))
        runs[run].family = runs[other].family = 2 * family + 1;
    }
  }

  struct Origin {
    std::uint32_t nameless_family;
    core::Time submit;
  };

  TableReader& table_;
  std::size_t id_ = table_.column({"JobID", "JobIDRaw"});
  std::size_t name_ = table_.column({"JobName"});
  std::size_t cluster_ = table_.column({"Cluster"});
  std::size_t user_ = table_.column({"User", "UID"});
  std::size_t partition_ = table_.column({"Partition"});
  std::size_t start_ = table_.column({"Start"});
  std::size_t end_ = table_.column({"End"});
  std::size_t elapsed_ = table_.column({"Elapsed"});
  std::size_t elapsed_s_ = table_.column({"ElapsedRaw"});
  std::size_t limit_ = table_.column({"Timelimit", "TimelimitRaw"});
  std::size_t state_ = table_.column({"State"});
  std::size_t exit_code_ = table_.column({"ExitCode"});
  std::size_t cpus_ = table_.column({"NCPUS", "AllocCPUS", "ReqCPUS"});
  std::size_t node_list_ = table_.column({"NodeList"});
  std::size_t submit_ = table_.column({"Submit"});
  std::size_t tres_ = table_.column({"AllocTRES", "ReqTRES"});
  std::vector<Origin> origins_;  ///< by run
  Numbers nodes_, users_, families_, places_, clusters_;
  std::unordered_set<std::string> seen_;
  std::size_t allocated_ = 0;
  std::unordered_map<std::string, std::vector<FailedStep>> failed_steps_;  ///< by job
  SacctOutcomes found_;
};

}  // namespace

std::string counts_text(const validator::evidence::Sign& sign,
                        const validator::evidence::RunCounts& counts) {
  if (sign.symptom == validator::evidence::slowness) {
    return fmt::format("{} took {:.2f} times their usual time", base::counted(counts.timed, "job"),
                       counts.slowdown);
  }
  return fmt::format("{} of {} {}, against {:.1f} for the same programs elsewhere", counts.failed,
                     base::counted(counts.runs, "job"), sign.counts_crashes ? "crashed" : "failed",
                     counts.expected);
}

core::Result<SacctOutcomes> read_sacct_outcomes(base::TextSource text) {
  auto table = TableReader::open(std::move(text));
  if (!table) return table.error();
  return OutcomeReader(*table).read();
}

}  // namespace nexa::formats
