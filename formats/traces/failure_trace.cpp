#include "formats/traces/failure_trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/line_reader.hpp"
#include "base/os/text_source.hpp"
#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"
#include "formats/records/table_reader.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t longest_trace_line = 65'536;
constexpr std::string_view plain_header = "node,down_s,up_s";
constexpr std::string_view lanl_header = "System,machine type,nodes";

// Columns of LANL's release.
constexpr std::size_t lanl_system = 0;
constexpr std::size_t lanl_nodes = 2;
constexpr std::size_t lanl_node = 6;  // `nodenumz`, from 0
constexpr std::size_t lanl_start = 16;
constexpr std::size_t lanl_end = 17;
constexpr std::size_t lanl_columns = 26;

/// Splits a line at its commas; those in double quotes do not count.
std::vector<std::string_view> fields_of(std::string_view line) {
  std::vector<std::string_view> fields;
  std::size_t begin = 0;
  bool quoted = false;
  for (std::size_t i = 0; i <= line.size(); ++i) {
    if (i < line.size() && line[i] == '"') quoted = !quoted;
    if (i < line.size() && (line[i] != ',' || quoted)) continue;
    fields.push_back(line.substr(begin, i - begin));
    begin = i + 1;
  }
  return fields;
}

template <class Number>
std::optional<Number> number_of(std::string_view text) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc{} || stop != end) return std::nullopt;
  return number;
}

/// Takes the number at the front of a text, and the separator behind it.
std::optional<int> take(std::string_view& text, char separator) {
  const std::size_t end = separator == '\0' ? text.size() : text.find(separator);
  if (end == std::string_view::npos) return std::nullopt;
  const auto number = number_of<int>(text.substr(0, end));
  text.remove_prefix(std::min(text.size(), end + 1));
  return number;
}

/// `6/21/2005 10:54` as a time of the civil calendar, whose zone does not matter.
std::optional<core::Time> minute_of(std::string_view text) {
  const auto month = take(text, '/');
  const auto day = take(text, '/');
  const auto year = take(text, ' ');
  const auto hour = take(text, ':');
  const auto minute = take(text, '\0');
  if (!month || !day || !year || !hour || !minute) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year{*year},
                                         std::chrono::month{static_cast<unsigned>(*month)},
                                         std::chrono::day{static_cast<unsigned>(*day)}};
  const bool is_time = *hour >= 0 && *hour < 24 && *minute >= 0 && *minute < 60;
  if (!date.ok() || !is_time) return std::nullopt;
  const auto days = std::chrono::sys_days{date}.time_since_epoch();
  return core::Time{days + std::chrono::hours{*hour} + std::chrono::minutes{*minute}};
}

/// Sorts, joins what overlaps or touches, and perhaps lets time begin with the first outage.
core::FailureTrace tidy(std::vector<core::Outage> outages, std::uint32_t nodes, bool shifts) {
  core::FailureTrace trace;
  trace.nodes = nodes;
  std::sort(outages.begin(), outages.end());
  core::Time first = shifts ? core::never : core::Time{};
  core::Time last{};
  for (const core::Outage& outage : outages) first = std::min(first, outage.start);
  for (core::Outage outage : outages) {
    outage.start -= first.time_since_epoch();
    outage.end -= first.time_since_epoch();
    last = std::max(last, outage.end);
    if (trace.outages.empty() || !trace.outages.back().join(outage))
      trace.outages.push_back(outage);
  }
  trace.length = last.time_since_epoch();
  return trace;
}

class TraceReader {
 public:
  TraceReader(std::unique_ptr<base::ByteSource> source, std::uint32_t system)
      : name_(source->name()), lines_(std::move(source), longest_trace_line), system_(system) {}

  core::Result<core::FailureTrace> read() {
    for (auto more = lines_.next(line_); !more || *more; more = lines_.next(line_)) {
      if (!more) return more.error();
      if (line_.starts_with(lanl_header)) break;
    }
    return read_lanl();
  }

 private:
  void strip() {
    if (!line_.empty() && line_.back() == '\r') line_.pop_back();
  }

  [[nodiscard]] core::Error corrupt(std::string message, std::string hint = {}) const {
    return {.code = core::ErrorCode::corrupt,
            .message = std::move(message),
            .hint = std::move(hint),
            .where = {name_, static_cast<int>(lines_.number()), 0}};
  }

  core::Result<core::FailureTrace> read_lanl() {
    std::map<std::uint32_t, std::vector<core::Outage>> by_node;
    std::uint32_t nodes = 0;
    while (true) {
      const auto more = lines_.next(line_);
      if (!more) return more.error();
      if (!*more) break;
      strip();
      if (line_.empty()) continue;
      const auto status = take_lanl(by_node, nodes);
      if (!status) return status.error();
    }
    if (by_node.empty()) {
      return core::Error{core::ErrorCode::not_found,
                         fmt::format("{}: no failures of system {}", name_, system_),
                         "system IDs are in the first column",
                         {name_, 0, 0}};
    }
    return tidy(numbered(by_node), std::max(nodes, static_cast<std::uint32_t>(by_node.size())),
                true);
  }

  core::Result<void> take_lanl(std::map<std::uint32_t, std::vector<core::Outage>>& by_node,
                               std::uint32_t& nodes) {
    const auto fields = fields_of(line_);
    if (fields.size() != lanl_columns) {
      return corrupt(fmt::format("the line has {} columns, not {}", fields.size(), lanl_columns));
    }
    const auto system = number_of<std::uint32_t>(fields[lanl_system]);
    if (!system) {
      return corrupt(
          fmt::format("{} is not a valid system ID", base::in_quotes(fields[lanl_system])));
    }
    if (system_ == 0) system_ = *system;
    if (*system != system_) return {};
    const auto node = number_of<std::uint32_t>(fields[lanl_node]);
    const auto start = minute_of(fields[lanl_start]);
    const auto end = minute_of(fields[lanl_end]);
    if (!node)
      return corrupt(fmt::format("{} is not a valid node ID", base::in_quotes(fields[lanl_node])));
    if (!start || !end || *end < *start) {
      return corrupt(fmt::format("{} to {} is not a valid time interval",
                                 base::in_quotes(fields[lanl_start]),
                                 base::in_quotes(fields[lanl_end])));
    }
    nodes = std::max(nodes, number_of<std::uint32_t>(fields[lanl_nodes]).value_or(0));
    by_node[*node].push_back({0, *start, *end});
    return {};
  }

  /// Gives the nodes numbers without gaps, in the order of those that they have.
  static std::vector<core::Outage> numbered(
      const std::map<std::uint32_t, std::vector<core::Outage>>& by_node) {
    std::vector<core::Outage> outages;
    std::uint32_t number = 0;
    for (const auto& [node, of_node] : by_node) {
      for (core::Outage outage : of_node) {
        outage.node = number;
        outages.push_back(outage);
      }
      ++number;
    }
    return outages;
  }

  std::string name_;
  base::LineReader lines_;
  std::uint32_t system_;
  std::string line_;
};

/// Seconds since the first submission, or a date. Nothing before that matters.
std::optional<core::Time> outage_time(std::string_view text, const OutageContext& context) {
  const auto time = parse_timestamp(text);
  if (!time || text.find(':') == std::string_view::npos)
    return time && *time >= core::Time{} ? time : std::nullopt;
  return std::max(*time - core::seconds(context.origin_s), core::Time{});
}

/// Whether a node in this state of `sacctmgr show event` keeps its running jobs.
bool lets_jobs_finish(std::string_view state) {
  const std::string name = base::lower_case(state);
  if (name.ends_with('*')) return false;  // not responding
  return name.starts_with("drain") || name.starts_with("drng") || name.starts_with("maint");
}

core::Result<core::FailureTrace> read_outages(base::TextSource text, const OutageContext& context) {
  const core::Error unknown = core::make_error(
      core::ErrorCode::corrupt, "the file is neither an outage list nor LANL failure data",
      fmt::format("an outage list starts with the header {}", plain_header),
      {text.bytes->name(), 1, 0});
  auto table = TableReader::open(std::move(text));
  if (!table) return table.error().where.line == 0 ? unknown : table.error();
  const std::size_t node_column = table->column({"node", "NodeName"});
  const std::size_t down_column = table->column({"down_s", "down", "TimeStart", "start"});
  const std::size_t up_column = table->column({"up_s", "up", "TimeEnd", "end"});
  const std::size_t state_column = table->column({"State"});
  if (std::max({node_column, down_column, up_column}) == TableReader::absent) return unknown;
  table->expect_times({down_column, up_column});
  std::vector<core::Outage> outages;
  std::uint32_t nodes = 0;
  std::vector<std::string> unknown_nodes;
  bool names_nodes = false;
  for (auto more = table->next(); !more || *more; more = table->next()) {
    if (!more) return more.error();
    const std::string_view name = (*table)[node_column];
    // An event of the cluster in sacctmgr's list, or a spreadsheet's empty row.
    if (name.empty() &&
        (table->column({"NodeName"}) == node_column || (*table)[down_column].empty()))
      continue;
    const auto named = context.nodes.find(name);
    const auto number = base::real_number_in(name);
    const bool is_number =
        number && *number >= 0 && *number < UINT32_MAX && *number == std::floor(*number);
    if (!is_number && named == context.nodes.end() && !context.nodes.empty()) {
      // sacctmgr keeps the events of nodes that have left the cluster.
      if (table->column({"NodeName"}) != node_column) {
        return table->error(
            fmt::format("slurm.conf has no node {} in service", base::in_quotes(name)));
      }
      unknown_nodes.emplace_back(name);
      names_nodes = true;
      continue;
    }
    if (!table->check_width() || (!is_number && named == context.nodes.end())) {
      return table->error(fmt::format("the row of {} is not a node ID followed by two times",
                                      base::in_quotes(name)),
                          "a node is a number from 0, or a name of slurm.conf");
    }
    const auto down = outage_time((*table)[down_column], context);
    const auto up = (*table)[up_column] == "Unknown" ? core::at_seconds(10'000'000'000)
                                                     : outage_time((*table)[up_column], context);
    if (!down || !up || *up < *down) {
      return table->error(
          fmt::format("node {} does not have a down time and a later up time, in seconds",
                      base::in_quotes(name)));
    }
    names_nodes = names_nodes || named != context.nodes.end();
    outages.push_back(
        {named != context.nodes.end() ? named->second : static_cast<std::uint32_t>(*number), *down,
         *up, lets_jobs_finish((*table)[state_column])});
    nodes = std::max(nodes, outages.back().node + 1);
  }
  core::FailureTrace trace = tidy(std::move(outages), names_nodes ? UINT32_MAX : nodes, false);
  trace.names_nodes = names_nodes;
  trace.unknown_nodes = std::move(unknown_nodes);
  return trace;
}

}  // namespace

core::Result<core::FailureTrace> read_failures(std::unique_ptr<base::ByteSource> source,
                                               std::uint32_t system, const OutageContext& context) {
  auto text = base::open_text(std::move(source));
  if (!text) return text.error();
  if (text->head.find(lanl_header) == std::string::npos)
    return read_outages(std::move(*text), context);
  return TraceReader(std::move(text->bytes), system).read();
}

core::Result<core::FailureTrace> read_failures(const std::string& path, std::uint32_t system,
                                               const OutageContext& context) {
  auto source = base::open_bytes(path);
  if (!source) return source.error();
  return read_failures(std::move(*source), system, context);
}

}  // namespace nexa::formats
