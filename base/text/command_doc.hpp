#pragma once

#include <string>
#include <vector>

namespace nexa::base {

struct OptionDoc {
  std::vector<std::string> names;  ///< with their dashes; none for a positional argument
  std::string value;               ///< such as `FILE`; empty for a flag
  std::vector<std::string> choices;
  std::string description;
  std::string default_value;
  bool is_required = false;
  bool is_repeated = false;
};

/// A command's option table, from which manual pages and shell completion are generated.
struct CommandDoc {
  std::string name;  ///< such as `nexa sim run`
  std::string description;
  std::string footer;  ///< of its help
  std::vector<OptionDoc> options;
  std::vector<CommandDoc> commands;

  [[nodiscard]] std::string last_word() const { return name.substr(name.rfind(' ') + 1); }
};

/// Sets `value` and `choices` from a type name of CLI11, such as `WHEN:{auto,never}`.
void set_option_type(OptionDoc& option, const std::string& type_name);

/// Describes a `CLI::App`, without its hidden commands and options.
template <class App>
CommandDoc describe_command(const App& app, const std::string& name) {
  CommandDoc command{name, app.get_description(), app.get_footer(), {}, {}};
  for (const auto* option : app.get_options()) {
    if (option->get_group().empty()) continue;
    OptionDoc& doc = command.options.emplace_back();
    for (const std::string& letter : option->get_snames()) doc.names.push_back('-' + letter);
    for (const std::string& word : option->get_lnames()) doc.names.push_back("--" + word);
    if (option->get_items_expected_max() > 0) set_option_type(doc, option->get_type_name());
    doc.description = option->get_description();
    if (!doc.value.empty()) doc.default_value = option->get_default_str();
    doc.is_required = option->get_required();
    doc.is_repeated = option->get_items_expected_max() > 1;
  }
  for (const App* sub : app.get_subcommands([](const App*) { return true; })) {
    if (sub->get_group().empty()) continue;
    command.commands.push_back(describe_command(*sub, name + ' ' + sub->get_name()));
  }
  return command;
}

}  // namespace nexa::base
