#include "worker/core_sweep.hpp"

#include <sched.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <vector>

#include <unistd.h>
#include <algorithm>
#include <fstream>
#include "base/crypto/sha256.hpp"
#include "formats/hardware/control_kernels.hpp"
#include "formats/hardware/gpu_devices.hpp"
#include "worker/replica_fault.hpp"

namespace nexa::worker {

namespace {

using CpuMask = std::array<cpu_set_t, 8>;  ///< 8192 CPUs

std::vector<unsigned> cores_in(const CpuMask& mask) {
  std::vector<unsigned> cores;
  for (unsigned core = 0; core < mask.size() * CPU_SETSIZE; ++core) {
    if (CPU_ISSET_S(core, sizeof mask, mask.data())) cores.push_back(core);
  }
  return cores;
}

/// If the kernel refuses, the round runs wherever the process is.
void pin_to(unsigned core) {
  CpuMask mask{};
  CPU_SET_S(core, sizeof mask, mask.data());
  ::sched_setaffinity(0, sizeof mask, mask.data());
}

std::string processor_model() {
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line) && !line.empty();) {
    if (line.starts_with("model name"))
      return line.substr(std::min(line.find(':') + 2, line.size()), 60);
  }
  return {};
}

}  // namespace

std::optional<std::string> sweep_cores(const protocol::Sweep& sweep,
                                       const protocol::ReplicaTask& task,
                                       const std::function<bool()>& is_cancelled,
                                       core::Duration* median_round) {
  CpuMask allowed{};
  ::sched_getaffinity(0, sizeof allowed, allowed.data());
  const std::vector<unsigned> cores = cores_in(allowed);
  const auto start = std::chrono::steady_clock::now();
  std::string output;
  std::vector<std::chrono::steady_clock::duration> rounds;
  for (std::uint64_t round = 0;; ++round) {
    if (is_cancelled()) return std::nullopt;
    if (!cores.empty()) pin_to(cores[round % cores.size()]);
    const auto begin = std::chrono::steady_clock::now();
    output = formats::run_control_kernels(sweep.seed);
    rounds.push_back(std::chrono::steady_clock::now() - begin);
    if (flips_in_round(task, round)) output.front() ^= 1;
    if (base::sha256(output) != sweep.correct) {
      output.insert(0, protocol::wrong_core_line(static_cast<unsigned>(::sched_getcpu())));
      break;
    }
    // A node with very many slow cores must not run into the time limit.
    const auto spent = std::chrono::steady_clock::now() - start;
    const bool covered_all =
        round + 1 >= cores.size() || spent >= (sweep.duration + task.limits.wall) / 2;
    if (covered_all && spent >= sweep.duration) break;
  }
  if (!cores.empty()) ::sched_setaffinity(0, sizeof allowed, allowed.data());
  std::ranges::sort(rounds);
  if (median_round != nullptr)
    *median_round = std::chrono::ceil<core::Duration>(rounds[(rounds.size() - 1) / 2]);
  return output;
}

core::NodeReading read_machine() {
  const auto pages = static_cast<std::uint64_t>(std::max(::sysconf(_SC_PHYS_PAGES), 0L));
  return {.memory_kib = pages * static_cast<std::uint64_t>(::getpagesize()) / 1024,
          .gpus = static_cast<std::uint32_t>(
              formats::gpu_cards_among(formats::gpu_device_files()).size()),
          .processor = processor_model()};
}

}  // namespace nexa::worker
