#include "protocol/control_job.hpp"

#include <charconv>
#include <chrono>
#include <cstdint>

#include "io/crypto/sha256.hpp"
#include "io/hardware/control_kernels.hpp"
#include "io/text/hex.hpp"
#include "io/text/values.hpp"
#include "io/tree/output_tree.hpp"

namespace nexa::protocol {
namespace {

constexpr const char* control_command = "nexapod-control-kernels-v1";
constexpr const char* sweep_command = "nexapod-control-sweep-v1";
constexpr std::string_view wrong_core_prefix = "wrong on core ";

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

core::JobDescription sweep_control(const core::Digest& seed, core::Duration duration) {
  core::JobDescription job = builtin_control(seed);
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(duration);
  job.command = {sweep_command, core::to_hex(seed), std::to_string(milliseconds.count()),
                 core::to_hex(io::sha256(io::run_control_kernels(seed)))};
  job.time_limit += std::chrono::ceil<std::chrono::seconds>(duration);
  return job;
}

std::optional<Sweep> sweep_of(const std::vector<std::string>& command) {
  if (command.size() != 4 || command.front() != sweep_command) return std::nullopt;
  const auto seed = io::digest_of_hex(command[1]);
  const auto duration = io::parse_duration(command[2] + "ms");
  const auto correct = io::digest_of_hex(command[3]);
  if (!seed || !duration || !correct) return std::nullopt;
  return Sweep{*seed, *duration, *correct};
}

std::string wrong_core_line(unsigned core) {
  return std::string(wrong_core_prefix) + std::to_string(core) + '\n';
}

std::optional<unsigned> wrong_core_in(std::string_view output) {
  if (!output.starts_with(wrong_core_prefix)) return std::nullopt;
  output.remove_prefix(wrong_core_prefix.size());
  unsigned core = 0;
  const auto read = std::from_chars(output.data(), output.data() + output.size(), core);
  return read.ec == std::errc{} ? std::optional(core) : std::nullopt;
}

std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command) {
  if (const auto sweep = sweep_of(command)) return sweep->seed;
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
