#include "formats/slurm/anonymizer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "formats/slurm/sacct_rows.hpp"
#include "formats/slurm/submit_line.hpp"

namespace nexa::formats {

std::string Anonymizer::cell(std::string_view column, std::string_view value) {
  const auto renamed = [value](Names& names, const char* prefix) {
    return names.try_emplace(std::string(value), prefix + std::to_string(names.size() + 1))
        .first->second;
  };
  if (value.empty() || value == "root") return std::string(value);
  if (column == "JobName") return renamed(jobs_, "job");
  if (column == "SubmitLine") return to_submit_line(parse_submit_line(value));
  const bool is_account = column == "Account" || column == "ParentName" || column == "Par Name";
  return column == "User" || (is_account && users_.contains(value)) ? renamed(users_, "user")
                                                                    : std::string(value);
}

core::Result<std::string> Anonymizer::anonymize(const std::string& table, const std::string& name) {
  std::string text;
  // The first pass finds all users, after whom an earlier row's account may be named.
  for (const bool writes : {false, true}) {
    auto reader = TableReader::open({base::memory_bytes(table, name), {}});
    if (!reader) return reader.error();
    const SacctRows rows(*reader);
    reader->continues_row = [&rows](auto row, auto line) { return rows.continues(row, line); };
    const std::vector<std::string>& header = reader->header();
    text = fmt::format("{}\n", fmt::join(header, "|"));
    for (auto more = reader->next(); !more || *more; more = reader->next()) {
      if (!more) return more.error();
      if (!rows.realign(reader->fields())) continue;
      std::vector<std::string> cells;
      for (std::size_t column = 0; column < header.size(); ++column) {
        if (writes || header[column] == "User")
          cells.push_back(cell(header[column], (*reader)[column]));
      }
      if (writes) text += fmt::format("{}\n", fmt::join(cells, "|"));
    }
  }
  return text;
}

}  // namespace nexa::formats
