#include "cli/job/stderr_notes.hpp"

#include <fmt/format.h>

#include <cstddef>

namespace nexa::cli {

std::string StderrNotes::note_on(const Answered& result) {
  constexpr std::size_t most_shown = 5;
  const std::string line = cell(result, "stderr_line");
  if (text_in(result, "stderr_line").empty() || lines_.size() > most_shown ||
      !lines_.insert(line).second)
    return "";
  const std::string job = cell(result, "job");
  if (lines_.size() > most_shown) {
    return fmt::format(
        "note: further tasks, from job {} on, wrote other lines to standard error, which are not "
        "shown\n",
        job);
  }
  std::string note = fmt::format("note: job {} wrote to standard error: {}\n", job, line);
  if (lines_.size() == 1)
    note += fmt::format("     = help: 'nexa job log {} --stderr' has all of it\n", job);
  return note;
}

}  // namespace nexa::cli
