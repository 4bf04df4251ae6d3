#include "cli/manual/completion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/text/shell.hpp"

namespace nexa::cli {
namespace {

using base::CommandDoc;
using base::OptionDoc;

/// Both scripts look their words up in `_nexa_words KEY`. The key is a command, alone or followed
/// by `-` or by an option that takes a value. It sets `reply`, and fails for any other key.
constexpr std::string_view bash_function = R"(_nexa() {
  local current=${COMP_WORDS[COMP_CWORD]} command=nexa option= word reply
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ -n $option ]]; then
      [[ $word == = ]] || option=
    elif [[ $word != - ]] && _nexa_words "$command $word"; then
      if [[ $word == -* ]]; then option=$word; else command+=" $word"; fi
    fi
  done
  [[ $current != = ]] || current=
  [[ -n $option || $current != -* ]] || option=-
  _nexa_words "$command${option:+ $option}"
  COMPREPLY=($(compgen -W "${reply[*]}" -- "$current"))
}
complete -o default -F _nexa nexa
)";

constexpr std::string_view zsh_function = R"(local command=nexa option= word
local -a reply
for word in "${(@)words[2,CURRENT-1]}"; do
  if [[ -n $option ]]; then
    option=
  elif [[ $word != - ]] && _nexa_words "$command $word"; then
    if [[ $word == -* ]]; then option=$word; else command+=" $word"; fi
  fi
done
if [[ -z $option && $PREFIX == --*=* ]]; then
  option=${PREFIX%%=*}
  compset -P 1 '*='
fi
[[ -n $option || $PREFIX != -* ]] || option=-
reply=()
_nexa_words "$command${option:+ $option}"
_describe "$command" reply || _files
)";

class WordTable {
 public:
  WordTable(const CommandDoc& root, bool with_descriptions)
      : root_(root), with_descriptions_(with_descriptions) {
    add(root);
  }

  [[nodiscard]] std::string function() const {
    return "_nexa_words() {\n  case $1 in\n" + cases_ + "    *) return 1 ;;\n  esac\n}\n";
  }

 private:
  [[nodiscard]] std::string entry(const std::string& word, const std::string& description) const {
    std::string line = with_descriptions_ ? word + ':' + description : word;
    std::ranges::replace(line, '\n', ' ');
    return base::single_quoted(line);
  }

  void add_case(const std::string& key, const std::vector<std::string>& words) {
    cases_ += fmt::format("    '{}') reply=({}) ;;\n", key, fmt::join(words, " "));
  }

  [[nodiscard]] std::vector<OptionDoc> options_of(const CommandDoc& command) const {
    std::vector<OptionDoc> options = command.options;
    for (const OptionDoc& global : root_.options) {
      const auto is_same = [&](const OptionDoc& own) { return own.names == global.names; };
      const bool is_global = global.names.back() != "--version";
      if (is_global && std::none_of(options.begin(), options.end(), is_same)) {
        options.push_back(global);
      }
    }
    return options;
  }

  void add(const CommandDoc& command) {
    std::vector<std::string> words;
    std::vector<std::string> flags;
    for (const CommandDoc& sub : command.commands) {
      words.push_back(entry(sub.last_word(), sub.description));
    }
    for (const OptionDoc& option : options_of(command)) {
      if (option.names.empty())
        words.insert(words.end(), option.choices.begin(), option.choices.end());
      for (const std::string& name : option.names) {
        flags.push_back(entry(name, option.description));
        if (!option.value.empty()) add_case(command.name + ' ' + name, option.choices);
      }
    }
    add_case(command.name, words);
    add_case(command.name + " -", flags);
    for (const CommandDoc& sub : command.commands) add(sub);
  }

  const CommandDoc& root_;
  bool with_descriptions_;
  std::string cases_;
};

}  // namespace

std::string bash_completion(const CommandDoc& nexa) {
  return WordTable(nexa, false).function() + std::string(bash_function);
}

std::string zsh_completion(const CommandDoc& nexa) {
  return "#compdef nexa\n" + WordTable(nexa, true).function() + std::string(zsh_function);
}

}  // namespace nexa::cli
