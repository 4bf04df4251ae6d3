#include "protocol/control_job.hpp"

#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>

#include "base/crypto/sha256.hpp"
#include "base/text/hex.hpp"
#include "base/text/values.hpp"
#include "base/tree/output_tree.hpp"
#include "core/bytes/big_endian.hpp"
#include "formats/hardware/control_kernels.hpp"

namespace nexa::protocol {
namespace {

constexpr const char* control_command = "nexapod-control-kernels-v1";
constexpr const char* sweep_command = "nexapod-control-sweep-v1";
constexpr std::string_view wrong_core_prefix = "wrong on core ";
constexpr const char* timed_command = "nexapod-control-timed-v1";
/// The work of so many varies by 4 % (one standard deviation).
constexpr std::uint64_t timed_puzzles = 256;

core::Digest digest_of_output(const std::string& text) {
  return base::digest_of({{.name = control_output,
                           .kind = base::TreeEntryKind::file,
                           .executable = false,
                           .bytes = text.size(),
                           .sha256 = base::sha256(text)}});
}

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
                 core::to_hex(base::sha256(formats::run_control_kernels(seed)))};
  job.time_limit += std::chrono::ceil<std::chrono::seconds>(duration);
  return job;
}

std::optional<Sweep> sweep_of(const std::vector<std::string>& command) {
  if (command.size() != 4 || command.front() != sweep_command) return std::nullopt;
  const auto seed = base::digest_of_hex(command[1]);
  const auto duration = base::parse_duration(command[2] + "ms");
  const auto correct = base::digest_of_hex(command[3]);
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

std::uint64_t puzzle_of(const core::Digest& seed, std::uint64_t index, std::uint64_t number) {
  const auto index_bytes = core::big_endian(index);
  const auto number_bytes = core::big_endian(number);
  const std::array<core::Bytes, 3> parts{seed.bytes, index_bytes, number_bytes};
  const core::Digest digest = base::sha256_of_parts(parts);
  std::uint64_t start = 0;
  for (std::size_t i = 0; i < sizeof start; ++i) start = start << 8U | digest.bytes[i];
  return start >> 1U;
}

std::string solution_text(const std::vector<std::uint64_t>& numbers) {
  std::string text;
  for (const std::uint64_t number : numbers) text += std::to_string(number) + '\n';
  return text;
}

std::pair<core::JobDescription, core::Digest> timed_control(const core::Digest& secret,
                                                            std::uint64_t hashes) {
  const core::Digest seed = base::sha256(core::to_hex(secret));
  const std::uint64_t range = 2 * hashes / timed_puzzles + 1;
  core::JobDescription job = builtin_control(seed);
  job.name = timed_name;
  job.command = {timed_command, core::to_hex(seed), std::to_string(range)};
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t index = 0; index < timed_puzzles; ++index) {
    numbers.push_back(puzzle_of(secret, index, 0) % range);
    job.command.push_back(std::to_string(puzzle_of(seed, index, numbers.back())));
  }
  return {std::move(job), digest_of_output(solution_text(numbers))};
}

std::optional<TimedControl> timed_control_of(const std::vector<std::string>& command) {
  if (command.size() != 3 + timed_puzzles || command.front() != timed_command) return std::nullopt;
  const auto seed = base::digest_of_hex(command[1]);
  if (!seed) return std::nullopt;
  TimedControl timed{.seed = *seed, .range = 0, .puzzles = {}};
  for (std::size_t i = 2; i < command.size(); ++i) {
    const auto number = base::parse_integer(command[i]);
    if (!number || *number < 0) return std::nullopt;
    (i == 2 ? timed.range : timed.puzzles.emplace_back()) = static_cast<std::uint64_t>(*number);
  }
  return timed;
}

std::optional<core::Digest> control_seed_of(const std::vector<std::string>& command) {
  if (const auto sweep = sweep_of(command)) return sweep->seed;
  if (const auto timed = timed_control_of(command)) return timed->seed;
  if (command.size() != 2 || command.front() != control_command) return std::nullopt;
  return base::digest_of_hex(command.back());
}

core::Digest builtin_control_answer(const core::Digest& seed) {
  return digest_of_output(formats::run_control_kernels(seed));
}

}  // namespace nexa::protocol
