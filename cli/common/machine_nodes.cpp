#include "cli/common/machine_nodes.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/os/memory_limits.hpp"
#include "core/model/job_request.hpp"
#include "formats/config/cluster_file.hpp"
#include "tier/catalog.hpp"

namespace nexa::cli {
namespace {

constexpr std::string_view default_cluster_name = "nexapod.local/main";
constexpr std::string_view block_begin =
    "# Sized to this machine. 'nexa run' replaces these nodes.\n";
constexpr std::string_view block_end = "# End of the nodes sized to this machine.\n";
/// Enough for a quorum of two if one replica fails or disagrees.
constexpr std::uint32_t sized_workers = 3;

/// The first block of sized nodes, with its comment lines; empty if there is none.
std::string sized_block_of(const std::string& cluster) {
  const std::size_t begin = cluster.find(block_begin);
  const std::size_t end = cluster.find(block_end, begin);
  return end == std::string::npos ? "" : cluster.substr(begin, end + block_end.size() - begin);
}

std::string without_sized_nodes(std::string cluster) {
  for (std::string block; !(block = sized_block_of(cluster)).empty();)
    cluster.erase(cluster.find(block), block.size());
  return cluster;
}

std::optional<formats::ClusterFile> decoded_default_cluster(const std::string& text) {
  base::Diagnostics ignored;
  auto cluster = formats::decode_cluster({.file = text}, "", tier::default_catalog(), ignored);
  if (!cluster || cluster->name != default_cluster_name || cluster->slurm) return std::nullopt;
  return *std::move(cluster);
}

/// Whole GiB where there are several, since the kernel's total varies a little between boots.
std::uint64_t rounded_memory_kib(std::uint64_t kib) {
  const std::uint64_t unit = kib >= std::uint64_t{4} << 20U ? 1U << 20U : 1U << 17U;
  return std::max(unit, kib / unit * unit);
}

std::string sized_nodes(const core::Resources& size, const std::string& trusted_tier,
                        const std::string& margin) {
  const std::uint64_t mib = size.memory_kib >> 10U;
  const auto entry = [&](const char* kind, std::uint32_t count, const std::string& rest) {
    return fmt::format(
        "{0}- {{name: '{1}-{2}c-{3}m-[1-{4}]', cores: {2}, memory: {3} MiB, stake: {5},\n"
        "{0}   {6}}}\n",
        margin, kind, size.cores, mib, count, 10 * size.cores, rest);
  };
  std::string text(block_begin);
  text += entry("large", sized_workers, "tier: consumer_gpu, owner: 'lab-[8-10]', price: 7.2");
  if (!trusted_tier.empty()) {
    text += entry("trusted", 2,
                  "tier: " + trusted_tier + ", owner: computing-centre, site: annex, price: 14.4");
  }
  return text.append(block_end);
}

}  // namespace

core::Resources machine_resources() {
  cpu_set_t allowed{};
  const long cores = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                         ? CPU_COUNT(&allowed)
                         : ::sysconf(_SC_NPROCESSORS_ONLN);
  const auto kib = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES)) *
                   static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE) / 1024);
  return {.cores = static_cast<std::uint32_t>(std::max(1L, cores)),
          .gpus = 0,
          .memory_kib = std::min(kib, base::cgroup_memory_kib())};
}

std::string with_machine_nodes(const std::string& cluster, const core::JobDescription& job,
                               const core::Resources& machine) {
  const std::string base = without_sized_nodes(cluster);
  const auto decoded = decoded_default_cluster(base);
  if (!decoded) return cluster;
  core::Resources wanted = core::request_of(job).per_slot;
  wanted.gpus = 0;
  bool fits = false;
  std::uint32_t cores = 0;
  std::uint32_t most_cores = 1;
  for (const core::VirtualNode& node : decoded->nodes) {
    if (node.tier == decoded->trusted_tier) continue;
    fits = fits || node.capacity.contains(wanted);
    cores += node.capacity.cores;
    most_cores = std::max(most_cores, node.capacity.cores);
  }
  // A single job may leave the nodes of an earlier one in place; an array would overfill them.
  if (fits && !job.array) return cluster;
  if (fits && machine.cores <= cores) return base;
  const auto part = [&](std::uint32_t parts) {
    return core::Resources{.cores = std::max(most_cores, machine.cores / parts),
                           .gpus = 0,
                           .memory_kib = rounded_memory_kib(machine.memory_kib / parts)};
  };
  // The new nodes share the machine, unless one replica needs more than such a share.
  const core::Resources size = part(sized_workers).contains(wanted) ? part(sized_workers) : part(1);
  const std::size_t list = base.find("\nnodes:\n");
  const std::size_t first = base.find("- ", list);
  if (first == std::string::npos) return cluster;
  const std::string margin(first - base.rfind('\n', first) - 1, ' ');
  // The list ends before the next key of the top level and the comments above that key.
  std::size_t end = base.find('\n', first);
  while (end != std::string::npos && end + 1 < base.size() &&
         std::string_view(" -\n").find(base[end + 1]) != std::string_view::npos) {
    end = base.find('\n', end + 1);
  }
  if (end == std::string::npos) return cluster;
  const std::string sized = base.substr(0, end + 1) +
                            sized_nodes(size, decoded->trusted_tier, margin) + base.substr(end + 1);
  return decoded_default_cluster(sized) ? sized : cluster;
}

std::string with_more_machine_nodes(const std::string& cluster, const core::JobDescription& job,
                                    const core::Resources& machine) {
  std::string sized = with_machine_nodes(cluster, job, machine);
  const std::string block = sized_block_of(sized);
  if (cluster.contains(block)) return cluster;
  const std::size_t present = cluster.find(block_begin);
  if (present == std::string::npos) return sized;
  const std::string grown = std::string(cluster).insert(present, block);
  return decoded_default_cluster(grown) ? grown : cluster;
}

}  // namespace nexa::cli
