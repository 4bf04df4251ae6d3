#include "cli/manual/usage_errors.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <string_view>

#include "base/text/words.hpp"
#include "cli/manual/command_guesses.hpp"
#include "core/suggest.hpp"

namespace nexa::cli {
namespace {

/// The command that was meant last, e.g. `sim run`, and what it is called.
struct Command {
  const CLI::App* app = nullptr;
  std::string name = "nexa";
};

Command command_of(const CLI::App& root) {
  Command command{&root, "nexa"};
  while (!command.app->get_subcommands().empty()) {
    command.app = command.app->get_subcommands().front();
    command.name += ' ' + command.app->get_name();
  }
  return command;
}

std::vector<std::string> subcommands_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* sub : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(sub->get_name());
  }
  return names;
}

std::vector<std::string> flags_of(const Command& command) {
  std::vector<std::string> names;
  for (const CLI::App* app = command.app; app != nullptr; app = app->get_parent()) {
    for (const CLI::Option* option : app->get_options()) {
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
  }
  return names;
}

std::string nearest_or_help(const std::string& typed, const std::vector<std::string>& names,
                            const std::string& command) {
  const std::vector<std::string_view> candidates(names.begin(), names.end());
  const std::string_view near = core::nearest(typed, candidates);
  if (!near.empty()) return "did you mean '" + std::string(near) + "'?";
  return "'" + command + " --help' lists the commands and options";
}

core::Error usage_error(std::string message, std::string hint) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {}};
}

core::Error unknown_word(const Command& command, const std::string& typed,
                         const std::vector<std::string>& words) {
  if (typed.starts_with('-')) {
    const std::string flag = typed.substr(0, typed.find('='));
    return usage_error("unknown option '" + flag + "' for '" + command.name + "'",
                       nearest_or_help(flag, flags_of(command), command.name));
  }
  const std::vector<std::string> known = subcommands_of(*command.app);
  if (known.empty()) {
    return usage_error("'" + command.name + "' does not accept the argument '" + typed + "'",
                       "'" + command.name + " --help' shows the usage");
  }
  const auto at = std::find(words.begin(), words.end(), typed);
  const std::string next = std::distance(at, words.end()) > 1 ? *std::next(at) : "";
  const std::vector<std::string> meant = guess_commands(*command.app, typed, next);
  return usage_error("unknown command '" + command.name + ' ' + typed + "'",
                     meant.empty() ? nearest_or_help(typed, known, command.name)
                                   : fmt::format("did you mean '{}'?", fmt::join(meant, "' or '")));
}

/// True for `sm` in `nexa sm run`, where the parser has taken `run` for the command.
bool stands_before_command(const std::string& word, const CLI::App& root,
                           const std::vector<std::string>& words) {
  if (word.starts_with('-') || root.get_subcommands().empty()) return false;
  const std::string command = root.get_subcommands().front()->get_name();
  return std::find(words.begin(), words.end(), word) <
         std::find(words.begin(), words.end(), command);
}

}  // namespace

/// The parser's own messages start in upper case and know no suggestions.
core::Error usage_error_of(const CLI::App& root, const CLI::ParseError& error,
                           const std::vector<std::string>& words) {
  Command command = command_of(root);
  const std::vector<std::string> unknown = root.remaining(true);
  if (!unknown.empty() && stands_before_command(unknown.front(), root, words)) {
    command = Command{&root, "nexa"};
  }
  if (!unknown.empty()) return unknown_word(command, unknown.front(), words);
  if (command.app->get_require_subcommand_min() > 0) {
    const std::vector<std::string> known = subcommands_of(*command.app);
    return usage_error("'" + command.name + "' requires a subcommand",
                       "one of: " + base::comma_separated(known));
  }
  std::string message = error.what();
  if (!message.empty() && message[0] >= 'A' && message[0] <= 'Z') {
    message[0] = static_cast<char>(message[0] - 'A' + 'a');
  }
  return usage_error(std::move(message), "'" + command.name + " --help' shows the usage");
}

core::Result<const CLI::App*> find_command(const CLI::App& root,
                                           const std::vector<std::string>& words) {
  Command command{&root, "nexa"};
  for (const std::string& word : words) {
    const auto found =
        command.app->get_subcommands([&](const CLI::App* sub) { return sub->get_name() == word; });
    if (found.empty()) return unknown_word(command, word, words);
    command = {found.front(), command.name + ' ' + word};
  }
  return command.app;
}

}  // namespace nexa::cli
