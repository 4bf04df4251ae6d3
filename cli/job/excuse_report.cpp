#include "cli/job/excuse_report.hpp"

#include <fmt/format.h>

#include "base/text/words.hpp"

namespace nexa::cli {
namespace {

std::string place_of(const Answered& row) {
  return cell(row, "name") + (row.contains("member") ? ", member " + cell(row, "member") : "");
}

std::string others_of(const Answered& row) {
  const std::int64_t others = number_in(row, "count").value_or(1) - 1;
  return others > 0 ? fmt::format(" (and {} more like it)", others) : "";
}

std::string unlisted_line(const Answered& details, const std::string& list) {
  const std::int64_t more = number_in(details, (list + "_count").c_str()).value_or(0) -
                            std::ssize(rows_in(details, list.c_str()));
  return more > 0 ? base::labelled_line("", fmt::format("and {} more", more)) : "";
}

std::string causes_text(const Answered& details, const char* list, bool has_lines) {
  std::string text;
  std::string heading;
  for (const Answered& row : rows_in(details, list)) {
    const std::string own = place_of(row) + ": " + cell(row, "explanation") +
                            (flag_in(row, "remembered") ? ", as an earlier job has shown" : "");
    if (own != heading) text += base::labelled_line(text.empty() ? list : "", own);
    heading = own;
    // Findings that 0.4.0 has stored list unverified lines as excused.
    if (!row.contains("text") || (!has_lines && text_in(row, "cause") != "varies")) continue;
    text += base::labelled_line(
        "", "  " + (row.contains("line") ? "line " + cell(row, "line") + ": " : "") +
                cell(row, "text") + others_of(row));
  }
  return text + unlisted_line(details, list);
}

}  // namespace

std::string excused_text(const Answered& details, bool has_lines) {
  return causes_text(details, "excused", has_lines);
}

std::string unverified_values_text(const Answered& details) {
  return causes_text(details, "unverified", true);
}

std::string disputed_values_text(const Answered& details, const std::string& loser) {
  std::string text;
  for (const Answered& row : rows_in(details, "disputed")) {
    const bool has_line = row.contains("line");
    text += base::labelled_line(
        text.empty() ? "disputed" : "",
        place_of(row) +
            (has_line ? ", line " + cell(row, "line") + others_of(row) : ": " + cell(row, "text")));
    if (!has_line) continue;
    for (const auto& [who, key] : {std::pair(loser.c_str(), "text"), {"the others", "other"}}) {
      text += base::labelled_line(
          "", fmt::format("  {:<12}{}", std::string(who) + ':',
                          text_in(row, key).empty() ? "(no such line)" : cell(row, key)));
    }
  }
  return text + unlisted_line(details, "disputed");
}

}  // namespace nexa::cli
