// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/srun_arguments.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <string>

#include "isolation/native/view.hpp"

namespace nexa::slurm {
namespace {

constexpr std::array<std::string_view, 6> file_options{"-o",       "-e",      "-i",
                                                       "--output", "--error", "--input"};

/// Where the program may begin.
std::size_t end_of_options(std::span<const char* const> arguments) {
  constexpr std::string_view letters_with_values = "ABCDGJLMNSTWbcdeimnopqrtwx";
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string_view before = arguments[i - 1];
    const std::string_view word = arguments[i];
    const bool is_number = word.find_first_not_of("0123456789") == std::string_view::npos;
    const bool is_value = std::ranges::count(file_options, before) != 0 ||
                          (before.size() == 2 && before[0] == '-' &&
                           letters_with_values.find(before[1]) != std::string_view::npos);
    if (word == "--" || !(word.starts_with('-') || is_number || is_value)) return i;
  }
  return arguments.size();
}

/// As Slurm does it: a number after `%` pads to at most ten digits, and a backslash turns all off.
std::string filled(std::string pattern, const std::map<char, std::string>& fields) {
  constexpr std::size_t widest = 10;
  if (pattern.find('\\') != std::string::npos) return pattern;
  for (std::size_t at = 0; (at = pattern.find('%', at)) != std::string::npos;) {
    const std::size_t letter = pattern.find_first_not_of("0123456789", at + 1);
    if (letter == std::string::npos) break;
    const auto field = fields.find(pattern[letter] == 'J' ? 'j' : pattern[letter]);
    if (field == fields.end() || field->second.empty()) {
      at = letter + 1;
      continue;
    }
    std::string value = field->second;
    const std::size_t width = std::min(std::strtoul(&pattern[at + 1], nullptr, 10), widest);
    if (field->first != 'x' && width > value.size()) value.insert(0, width - value.size(), '0');
    if (pattern[letter] == 'J') value += ".%s";
    pattern.replace(at, letter + 1 - at, value);
    at += value.size();
  }
  return pattern;
}

}  // namespace

std::optional<std::size_t> find_job_option(std::span<const char* const> arguments,
                                           std::string_view job) {
  for (std::size_t i = 1, end = end_of_options(arguments); i < end; ++i) {
    const std::string_view before = arguments[i - 1];
    const std::string_view word = arguments[i];
    if (word == "--jobid=" + std::string(job) || (before == "--jobid" && word == job)) return i;
  }
  return std::nullopt;
}

std::map<std::size_t, std::string> fill_file_patterns(std::span<const char* const> arguments,
                                                      const std::map<char, std::string>& fields) {
  std::map<std::size_t, std::string> changed;
  for (std::size_t i = 1, end = end_of_options(arguments); i < end; ++i) {
    const std::string_view word = arguments[i];
    const bool names_file = std::ranges::any_of(file_options, [&](std::string_view option) {
      return arguments[i - 1] == option || word.starts_with(option);
    });
    if (std::string own = names_file ? filled(arguments[i], fields) : arguments[i]; own != word)
      changed[i] = std::move(own);
  }
  return changed;
}

void adapt_to_replica(std::span<char*> arguments, const std::string& replica_job) {
  // NOLINTBEGIN(concurrency-mt-unsafe): srun has one thread so far.
  const char* const submitting = std::getenv(isolation::native::submitting_job_variable);
  if (submitting == nullptr) return;
  std::map<char, std::string> fields{{'j', submitting}, {'A', submitting}};
  for (const auto& [letter, name] : {std::pair('A', "SLURM_ARRAY_JOB_ID"),
                                     {'a', "SLURM_ARRAY_TASK_ID"},
                                     {'x', "SLURM_JOB_NAME"}}) {
    if (const char* const value = std::getenv(name)) fields[letter] = value;
  }
  // NOLINTEND(concurrency-mt-unsafe)
  auto changed = fill_file_patterns(arguments, fields);
  if (const auto index = find_job_option(arguments, submitting))
    changed[*index] = (arguments[*index][0] == '-' ? "--jobid=" : "") + replica_job;
  for (const auto& [index, word] : changed) arguments[index] = ::strdup(word.c_str());
}

}  // namespace nexa::slurm
