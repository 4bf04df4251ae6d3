#include "base/os/slurm_command.hpp"

#include <algorithm>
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
  return core::make_error(output.error().code, program + ": " + output.error().message);
}

}  // namespace nexa::base
