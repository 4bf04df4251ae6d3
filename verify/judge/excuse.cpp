#include "verify/judge/excuse.hpp"

#include <array>
#include <sstream>
#include <utility>

namespace nexa::verify::judge {
namespace {

constexpr std::string_view lessons_header = "nexapod lessons 2\n";

/// In the order of `Cause`.
constexpr std::array<std::pair<std::string_view, std::string_view>, 15> excuse_texts{{
    {"none", ""},
    {"host", "each run's own host"},
    {"process_id", "each run's own process or job ID"},
    {"temporary_name", "each run's own temporary name"},
    {"date", "the time of each run"},
    {"clock", "follows the clock or the use of memory"},
    {"line_count", "the clock decides how often it is written"},
    {"rounding", "equal within the rounding that replicas show"},
    {"line_order", "the order of lines"},
    {"metadata", "the dates or the layout of its format"},
    {"rule", "what the options for comparing allow"},
    {"site", "what Slurm or ls -l say of the run"},
    {"varies", "differs from run to run"},
    {"progress", "a timer writes these rows at other steps in each run"},
    {"not_compared", "could not be compared"},
}};
static_assert(excuse_texts.size() == static_cast<std::size_t>(Cause::not_compared) + 1);

}  // namespace

std::string_view name_of(Cause cause) {
  return excuse_texts.at(static_cast<std::size_t>(cause)).first;
}

std::string_view explanation_of(Cause cause) {
  return excuse_texts.at(static_cast<std::size_t>(cause)).second;
}

std::string shortened(std::string_view line) {
  constexpr std::size_t longest = 160;
  std::string shown;
  for (const char c : line.substr(0, line.find_last_not_of(" \r\n") + 1)) {
    if (shown.size() == longest) break;
    if (c != ' ' || !(shown.empty() || shown.ends_with(' '))) shown += c;
  }
  return shown;
}

std::string to_bytes(const Lessons& lessons) {
  std::string text(lessons_header);
  for (const auto& [key, lesson] : lessons) {
    text += std::to_string(key) + ' ' + std::to_string(static_cast<int>(lesson.cause)) + ' ' +
            std::to_string(lesson.exponent) + '\n';
  }
  return text;
}

Lessons parse_lessons(std::string_view bytes) {
  if (!bytes.starts_with(lessons_header) || !bytes.ends_with('\n')) return {};
  std::istringstream text(std::string(bytes.substr(lessons_header.size())));
  Lessons lessons;
  int cause = 0;
  int exponent = 0;
  for (std::uint64_t key = 0; text >> key >> cause >> exponent;) {
    if (cause < 0 || cause > static_cast<int>(Cause::varies) || exponent > 0 || exponent < -99)
      return {};
    lessons[key] = {static_cast<Cause>(cause), static_cast<std::int8_t>(exponent)};
  }
  return text.eof() ? lessons : Lessons();
}

}  // namespace nexa::verify::judge
