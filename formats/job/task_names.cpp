#include "formats/job/task_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/text/plain_text.hpp"
#include "base/text/source.hpp"
#include "core/suggest.hpp"
#include "formats/job/array_tasks.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::formats::job {
namespace {

constexpr std::string_view by_index = "index";

std::string value_of_variable(const TextMap& variables, const std::string& name) {
  const auto found = std::ranges::lower_bound(variables, name, {}, &TextMap::value_type::first);
  return found != variables.end() && found->first == name ? found->second : std::string();
}

core::Error naming_error(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::invalid_argument, std::move(message), std::move(hint));
}

core::Result<void> check_task_names(const core::JobArray& array, const core::TaskNaming& naming) {
  constexpr const char* hint = "name the tasks by several variables, or by 'index'";
  std::map<std::string, std::uint32_t> seen;
  for (std::uint32_t index = 0; index < array.tasks.size(); ++index) {
    const std::string name = task_name(naming, index, array.tasks[index].environment);
    if (name == task_table_name || name.empty() || path_problem(name)) {
      return naming_error(fmt::format("task {} cannot be named {}", index, base::in_quotes(name)),
                          hint);
    }
    if (const auto [first, is_new] = seen.emplace(name, index); !is_new) {
      return naming_error(fmt::format("tasks {} and {} are both named {}", first->second, index,
                                      base::in_quotes(name)),
                          hint);
    }
  }
  return {};
}

}  // namespace

core::Result<core::TaskNaming> naming_of(const core::JobArray& array) {
  std::set<std::string> variables;
  for (const core::JobTask& task : array.tasks) {
    for (const auto& variable : task.environment) variables.insert(variable.first);
  }
  core::TaskNaming naming{{variables.begin(), variables.end()}, array.name_by};
  // Listed tasks may each have variables of their own.
  naming.variables.resize(std::min(variables.size(), Limits::variables));
  for (std::string& part : naming.name_by) {
    if (part == "value" && !variables.contains(part)) part = array_value_variable;
    if (part == by_index && variables.contains(part))
      return naming_error("'index' names both the index and a variable", "rename the variable");
    if (part == by_index) {
      naming.digits = static_cast<std::uint32_t>(std::to_string(array.last).size());
    } else if (!variables.contains(part)) {
      std::vector<std::string_view> known(variables.begin(), variables.end());
      known.push_back(by_index);
      return naming_error("'name_by': the tasks have no variable " + base::in_quotes(part),
                          core::suggestion(part, known));
    }
  }
  if (naming.name_by.empty()) return naming;
  if (auto checked = check_task_names(array, naming); !checked) return checked.error();
  return naming;
}

bool is_named_by_values(const std::vector<std::string>& name_by) {
  return !name_by.empty() && std::ranges::count(name_by, by_index) == 0;
}

bool gets_array_index(const core::JobDescription& job) {
  const auto mentions = [](const std::string& text) {
    return text.find("NEXA_ARRAY_INDEX") != std::string::npos;
  };
  return !job.array || !is_named_by_values(job.array->name_by) || mentions(job.script) ||
         std::ranges::any_of(job.command, mentions);
}

std::string task_name(const core::TaskNaming& naming, std::uint32_t index,
                      const TextMap& variables) {
  if (naming.name_by.empty()) return std::to_string(index);
  std::string name;
  for (const std::string& part : naming.name_by) {
    if (&part != &naming.name_by.front()) name += '_';
    name += part == by_index ? fmt::format("{:0{}}", index, naming.digits)
                             : base::plain_line(value_of_variable(variables, part));
  }
  std::ranges::replace(name, '/', '_');
  // A pattern would skip a hidden name, and the table would have to change a formula.
  return name.starts_with('.') || base::plain_cell(name) != name ? '_' + name : name;
}

std::vector<std::string> task_values(const core::TaskNaming& naming, const TextMap& variables) {
  std::vector<std::string> values;
  for (const std::string& name : naming.variables)
    values.push_back(value_of_variable(variables, name));
  return values;
}

std::string ranges_text(const std::vector<std::uint32_t>& numbers) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1ULL) ++last;
    text += fmt::format("{}{}", first == 0 ? "" : ",", numbers[first]);
    if (last != first) text += fmt::format("-{}", numbers[last]);
  }
  return text;
}

std::vector<std::uint32_t> numbers_in_ranges(std::string_view text) {
  std::vector<std::uint32_t> numbers;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find(','));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    const bool is_one = part.find('-') == std::string_view::npos;
    const auto range = parse_index_range(is_one ? fmt::format("{0}-{0}", part) : std::string(part));
    if (!range || range->step != 1 || numbers.size() + task_count(*range) > Limits::array_tasks)
      return {};
    for (std::uint64_t number = range->first; number <= range->last; ++number)
      numbers.push_back(static_cast<std::uint32_t>(number));
  }
  return numbers;
}

}  // namespace nexa::formats::job
