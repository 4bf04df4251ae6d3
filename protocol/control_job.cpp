#include "protocol/control_job.hpp"

#include <cstdint>

#include "io/crypto/sha256.hpp"
#include "io/hardware/control_kernels.hpp"
#include "io/text/hex.hpp"
#include "io/tree/output_tree.hpp"

namespace nexa::protocol {
namespace {

constexpr const char* control_command = "nexapod-control-kernels-v1";

}  // namespace

core::JobDescription builtin_control(const core::Digest& seed) {
  core::JobDescription job;
  job.name = "control";
  job.command = {control_command, core::to_hex(seed)};
  job.resources.memory_kib = std::uint64_t{128} << 10U;
  job.resources.disk_kib = std::uint64_t{1} << 10U;
  job.time_limit = core::seconds(60);
  job.outputs = {{.path = control_output}};
  return job;
}

std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command) {
  if (command.size() != 2 || command.front() != control_command) return std::nullopt;
  return io::digest_of_hex(command.back());
}

core::Digest builtin_control_answer(const core::Digest& seed) {
  const std::string text = io::run_control_kernels(seed);
  return io::digest_of({{.name = control_output,
                         .kind = io::TreeEntryKind::file,
                         .executable = false,
                         .bytes = text.size(),
                         .sha256 = io::sha256(text)}});
}

}  // namespace nexa::protocol
