#include "formats/slurm/sacct_rows.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/text/loose_text.hpp"
#include "formats/slurm/slurm_values.hpp"
#include "formats/slurm/submit_line.hpp"

namespace nexa::formats {
namespace {

/// Whether the row is the header of an appended export whose columns differ. Jobs have digits.
bool is_other_header(TableReader& table) {
  std::string row;
  for (const std::string_view field : table.fields()) {
    if (std::ranges::any_of(field, base::is_digit)) return false;
    row += field;
  }
  return row.find("JobID") != std::string::npos &&
         !std::ranges::equal(table.fields(), table.header(), {}, base::without_blanks);
}

}  // namespace

SacctRows::SacctRows(const TableReader& table)
    : separator_(table.separator()),
      forms_(table.header().size(), Form::any),
      id_column_(table.column({"JobID", "JobIDRaw"})) {
  const auto mark = [&](Form form, std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) {
      if (const std::size_t column = table.column({name}); column < forms_.size())
        forms_[column] = form;
    }
  };
  mark(Form::text, {"JobName", "Constraints", "Comment", "AdminComment", "SystemComment", "WorkDir",
                    "Extra", "StdIn", "StdOut", "StdErr", "Licenses"});
  mark(Form::command, {"SubmitLine"});
  mark(Form::id, {"JobID", "JobIDRaw"});
  mark(Form::time, {"Submit", "Eligible", "Start", "End"});
  mark(Form::duration, {"Elapsed", "Timelimit", "Suspended", "CPUTime"});
  mark(Form::number, {"ElapsedRaw", "NNodes", "NCPUS", "AllocCPUS", "ReqCPUS", "ReqNodes", "ReqMem",
                      "AllocNodes", "Priority", "UID", "ExitCode"});
  mark(Form::state, {"State"});
  mark(Form::tres, {"ReqTRES", "AllocTRES"});
  for (first_text_ = 0; first_text_ < forms_.size() && !is_free(first_text_);) ++first_text_;
}

bool SacctRows::has_form(std::string_view field, Form form) {
  const bool is_number = !field.empty() && base::is_digit(field[0]);
  const bool is_word = !field.empty() && field[0] >= 'A' && field[0] <= 'Z';
  switch (form) {
    case Form::id:
      return is_number && field.find(' ') == std::string_view::npos;
    case Form::time:
      return field.empty() || field == "Unknown" || field == "None" || parse_timestamp(field);
    case Form::duration:
      return field.empty() || is_word || parse_slurm_duration(field);
    case Form::number:
      return field.empty() || is_number;
    case Form::state:
      return is_word;
    case Form::tres:
      return parse_tres(field).has_value();
    case Form::command:
      return field.empty() || is_submit_line(field);
    case Form::any:
    case Form::text:
      break;
  }
  return true;
}

bool SacctRows::continues(std::string_view row, std::string_view line) const {
  if (first_text_ == forms_.size()) return false;
  const auto width_of = [this](std::string_view text) {
    return static_cast<std::size_t>(std::count(text.begin(), text.end(), separator_)) + 1;
  };
  const auto takes_more = [&] {
    return is_free(forms_.size() - 1) || width_of(row) < forms_.size();
  };
  if (id_column_ > first_text_) {
    return width_of(row) < forms_.size() || (takes_more() && width_of(line) < forms_.size());
  }
  std::string_view rest = line;
  for (std::size_t column = 0; column < first_text_; ++column) {
    if (rest.find(separator_) == std::string_view::npos) return takes_more();
    const std::string_view field = base::without_blanks(base::take_until(rest, separator_));
    // Exports that were appended to each other repeat the header.
    if (column == id_column_ && !has_form(field, Form::id) && !field.starts_with("JobID"))
      return takes_more();
  }
  return false;
}

// NOLINTNEXTLINE(misc-no-recursion): one level per column.
bool SacctRows::match(const std::vector<std::string_view>& fields, std::size_t from,
                      bool checks_command, std::vector<std::string_view>& matched,
                      int& steps_left) const {
  const std::size_t column = matched.size();
  if (column == forms_.size()) return from == fields.size();
  const std::size_t surplus = fields.size() - from - (forms_.size() - column);
  // The longest text first: `a|b` is a constraint more often than `b|sbatch` is a command.
  for (std::size_t extra = is_free(column) ? surplus + 1 : 1; extra-- != 0 && --steps_left > 0;) {
    const std::string_view last = fields[from + extra];
    const std::string_view field(fields[from].data(), last.data() + last.size());
    const bool is_checked = checks_command || forms_[column] != Form::command;
    if (is_checked && !has_form(base::without_blanks(field), forms_[column])) continue;
    matched.push_back(field);
    if (match(fields, from + extra + 1, checks_command, matched, steps_left)) return true;
    matched.pop_back();
  }
  return false;
}

bool SacctRows::realign(std::vector<std::string_view>& fields) const {
  if (fields.size() <= forms_.size()) return fields.size() == forms_.size();
  for (const bool checks_command : {true, false}) {
    std::vector<std::string_view> matched;
    int steps_left = 2000;
    if (!match(fields, 0, checks_command, matched, steps_left)) continue;
    fields = std::move(matched);
    return true;
  }
  return false;
}

core::Result<void> read_sacct_rows(TableReader& table, bool strict, RepairCounts& repairs,
                                   const std::function<core::Result<void>()>& read_row) {
  const SacctRows rows(table);
  table.expect_times({table.column({"Submit"}), table.column({"Eligible"}), table.column({"Start"}),
                      table.column({"End"})});
  const char separator = table.separator();
  const bool is_unquoted =
      separator != ',' && separator != TableReader::fixed_width && !table.has_quoted_header();
  if (is_unquoted)
    table.continues_row = [rows](auto row, auto line) { return rows.continues(row, line); };
  for (auto more = table.next(); !more || *more; more = table.next()) {
    if (!more) return more.error();
    if (is_other_header(table)) {
      return table.error("this header differs from the first one",
                         "join only exports with the same columns and widths");
    }
    if (is_unquoted ? rows.realign(table.fields()) : table.check_width().has_value()) {
      if (auto done = read_row(); !done) return done;
    } else if (strict || separator == ',') {
      return table.error(table.check_width().error().message,
                         "sacct does not quote its fields; keep its separator '|'");
    } else {
      repairs.add("fields do not match the header: row left out", table.line());
    }
  }
  return {};
}

}  // namespace nexa::formats
