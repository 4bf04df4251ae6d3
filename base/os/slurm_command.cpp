#include "base/os/slurm_command.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/os/run_program.hpp"

namespace nexa::base {

core::Result<std::string> run_slurm_command(std::vector<std::string> words, int cancel_fd) {
  const std::string program =
      *std::find_if(words.begin(), words.end(),
                    [](const std::string& word) { return word.find('=') == std::string::npos; });
  words.insert(words.begin(), {"env", "SLURM_TIME_FORMAT=%s"});
  auto output = run_program({.words = std::move(words),
                             .folder = {},
                             .longest = core::seconds(300),
                             .cancel_fd = cancel_fd,
                             .most_output = std::size_t{1} << 30U});
  if (output) return output;
  std::string message = output.error().message;
  constexpr std::string_view wrapper = "'env' ";
  if (message.starts_with(wrapper)) message.erase(0, wrapper.size());
  return core::make_error(output.error().code, program + ": " + message);
}

}  // namespace nexa::base
