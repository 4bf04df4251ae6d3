#include "base/text/command_doc.hpp"

#include <sstream>

namespace nexa::base {

void set_option_type(OptionDoc& option, const std::string& type_name) {
  option.value = type_name.substr(0, type_name.find(":{"));
  const std::size_t open = type_name.find('{');
  if (open == std::string::npos) return;
  std::istringstream list(type_name.substr(open + 1, type_name.find('}') - open - 1));
  for (std::string word; std::getline(list, word, ',');) option.choices.push_back(word);
}

}  // namespace nexa::base
