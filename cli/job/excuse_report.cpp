#include "cli/job/excuse_report.hpp"

#include <fmt/format.h>

#include "base/text/words.hpp"

namespace nexa::cli {

std::string excused_text(const Answered& details, bool has_lines) {
  std::string text;
  std::string heading;
  std::int64_t more = number_in(details, "excused_count").value_or(0);
  for (const Answered& row : rows_in(details, "excused")) {
    --more;
    const std::string own = cell(row, "name") +
                            (row.contains("member") ? ", member " + cell(row, "member") : "") +
                            ": " + cell(row, "explanation") +
                            (flag_in(row, "remembered") ? ", as an earlier job has shown" : "");
    if (own != heading) text += base::labelled_line(text.empty() ? "excused" : "", own);
    heading = own;
    if (!row.contains("text") || (!has_lines && text_in(row, "cause") != "varies")) continue;
    const std::int64_t others = number_in(row, "count").value_or(1) - 1;
    text += base::labelled_line(
        "", "  " + (row.contains("line") ? "line " + cell(row, "line") + ": " : "") +
                cell(row, "text") +
                (others > 0 ? fmt::format(" (and {} more like it)", others) : ""));
  }
  return more > 0 ? text + base::labelled_line("", fmt::format("and {} more", more)) : text;
}

}  // namespace nexa::cli
