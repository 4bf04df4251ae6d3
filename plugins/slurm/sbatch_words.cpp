// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/sbatch_words.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>

namespace nexa::slurm {
namespace {

using Options = std::map<std::string, std::string>;
using Words = std::vector<std::string>;

struct KnownOption {
  std::string_view name;
  char letter;
  const char* variable;
};

constexpr std::array<KnownOption, 13> known_options{{{"nodes", 'N', nullptr},
                                                     {"partition", 'p', "SBATCH_PARTITION"},
                                                     {"constraint", 'C', "SBATCH_CONSTRAINT"},
                                                     {"exclude", 'x', nullptr},
                                                     {"nodelist", 'w', nullptr},
                                                     {"array", 'a', "SBATCH_ARRAY_INX"},
                                                     {"account", 'A', "SBATCH_ACCOUNT"},
                                                     {"qos", 'q', "SBATCH_QOS"},
                                                     {"signal", 0, "SBATCH_SIGNAL"},
                                                     {"container", 0, "SBATCH_CONTAINER"},
                                                     {"bb", 0, "SBATCH_BURST_BUFFER"},
                                                     {"bbf", 0, nullptr},
                                                     {"wrap", 0, nullptr}}};

/// These never take the next word as their value.
constexpr std::string_view flag_letters = "hHkOQsvVW";
constexpr std::array<std::string_view, 26> flag_names{"consolidate-segments",
                                                      "contiguous",
                                                      "exclusive",
                                                      "get-user-env",
                                                      "help",
                                                      "hold",
                                                      "ignore-pbs",
                                                      "nice",
                                                      "no-kill",
                                                      "no-requeue",
                                                      "oom-kill-step",
                                                      "overcommit",
                                                      "oversubscribe",
                                                      "parsable",
                                                      "propagate",
                                                      "quiet",
                                                      "reboot",
                                                      "requeue",
                                                      "spread-job",
                                                      "spread-segments",
                                                      "stepmgr",
                                                      "test-only",
                                                      "usage",
                                                      "use-min-nodes",
                                                      "verbose",
                                                      "wait"};

void note(Options& options, std::string_view name, std::string value) {
  std::string key(name);
  for (char& c : key) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  options.insert_or_assign(std::move(key), std::move(value));
}

template <class Matches>
void note_known(Options& options, const std::string& value, Matches matches) {
  const auto known = std::find_if(known_options.begin(), known_options.end(), matches);
  if (known != known_options.end()) note(options, known->name, value);
}

/// Returns the position of the first word that is no option.
std::size_t read_options(const Words& words, Options& options) {
  std::size_t at = 0;
  const auto next_word = [&] { return at + 1 < words.size() ? words[++at] : std::string(); };
  for (; at < words.size(); ++at) {
    const std::string& word = words[at];
    if (word == ":" || word == "hetjob" || word == "packjob") {
      note(options, "hetjob", "1");
    } else if (word == "--") {
      return at + 1;
    } else if (word.starts_with("--")) {
      const std::size_t equals = word.find('=');
      const std::string name = word.substr(2, equals - 2);
      const auto abbreviates = [&](std::string_view full) { return full.starts_with(name); };
      if (equals == std::string::npos &&
          std::any_of(flag_names.begin(), flag_names.end(), abbreviates))
        continue;
      const std::string value = equals == std::string::npos ? next_word() : word.substr(equals + 1);
      note_known(options, value, [&](const KnownOption& one) { return abbreviates(one.name); });
    } else if (word.starts_with('-') && word.size() > 1) {
      const std::size_t letter = word.find_first_not_of(flag_letters, 1);
      if (letter == std::string::npos || word.find('k') < letter) continue;
      const std::string value = letter + 1 < word.size() ? word.substr(letter + 1) : next_word();
      note_known(options, value,
                 [&](const KnownOption& one) { return one.letter == word[letter]; });
    } else {
      break;
    }
  }
  return at;
}

/// The words of one directive, with quotes and comments as sbatch treats them.
void split_directive(std::string_view line, Words& words) {
  std::string word;
  char quote = 0;
  for (std::size_t i = 0; i < line.size() && (quote != 0 || line[i] != '#'); ++i) {
    const char c = line[i];
    if (c == '\\' && i + 1 < line.size()) {
      word += line[++i];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || std::isspace(static_cast<unsigned char>(c)) == 0) {
      word += c;
    } else if (!word.empty()) {
      words.push_back(std::exchange(word, {}));
    }
  }
  if (!word.empty()) words.push_back(word);
}

/// sbatch stops at the first line that is neither blank nor a comment.
Words directives_of(const std::string& script) {
  constexpr std::string_view mark = "#SBATCH";
  Words words;
  std::istringstream lines(script);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t first = line.find_first_not_of(" \t\r");
    if (first != std::string::npos && line[first] != '#') break;
    if (line.starts_with(mark)) split_directive(std::string_view(line).substr(mark.size()), words);
  }
  return words;
}

std::optional<std::string> read_regular_file(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return std::nullopt;
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

}  // namespace

Options sbatch_options(const SbatchSources& sources) {
  Options typed;
  const std::size_t script = read_options(sources.arguments, typed);
  const bool is_wrapped = typed.erase("WRAP") != 0;
  const auto text = is_wrapped ? std::string()
                    : script < sources.arguments.size()
                        ? sources.read_script(sources.arguments[script])
                        : sources.read_script("/dev/stdin");
  Options options;
  if (text) {
    read_options(directives_of(*text), options);
    note(options, "complete", "1");
  }
  for (const KnownOption& known : known_options) {
    const char* const value =
        known.variable == nullptr ? nullptr : sources.variable(known.variable);
    if (value != nullptr) note(options, known.name, value);
  }
  typed.merge(options);
  return typed;
}

SbatchSources own_sbatch_sources() {
  SbatchSources sources{{}, [](const char* name) { return std::getenv(name); }, read_regular_file};
  std::ifstream line("/proc/self/cmdline");
  std::string word;
  std::getline(line, word, '\0');
  while (std::getline(line, word, '\0')) sources.arguments.push_back(word);
  return sources;
}

}  // namespace nexa::slurm
