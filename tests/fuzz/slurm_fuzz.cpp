// Feeds arbitrary bytes to the readers of the Slurm plugins, where a crash is one of slurmctld or
// of a user's sbatch: marks of replicas, completions, and the values of `--nexa-…`.

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "plugins/slurm/completion_spool.hpp"
#include "plugins/slurm/replica_mark.hpp"
#include "plugins/slurm/spank_options.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace nexa::slurm;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto mark = parse_replica_mark(text);
  if (mark && parse_replica_mark(to_text(*mark)) != mark) std::abort();
  const auto completion = parse_completion(text);
  if (completion && parse_completion(to_line(*completion)) != completion) std::abort();
  for (const SubmitOption& option : submit_options()) {
    const auto checked = option.check(text);
    if (!checked && checked.error().message.empty()) std::abort();
  }
  return 0;
}
