#include "cli/node/node_slurm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tier/gpu_class.hpp"

namespace nexa::cli {

namespace {

bool is_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool is_node_name(const std::string& name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return is_alphanumeric(c) || c == '-' || c == '_' || c == '.';
  });
}

core::Result<std::string> node_name(const tier::Profile& profile, const std::string& given) {
  using core::Error;
  using core::ErrorCode;
  const std::string name =
      given.empty() ? profile.hostname.substr(0, profile.hostname.find('.')) : given;
  if (name.empty()) {
    return Error{
        ErrorCode::invalid_argument, "the topology has no host name", "specify --name NAME", {}};
  }
  if (!is_node_name(name)) {
    return Error{ErrorCode::invalid_argument,
                 "'" + name + "' is not a valid Slurm node name",
                 "use letters, digits, '-', '_' and '.'",
                 {}};
  }
  return name;
}

std::uint32_t fewest_cores(const std::vector<tier::Package>& packages) {
  std::uint32_t fewest = UINT32_MAX;
  for (const tier::Package& package : packages) fewest = std::min(fewest, package.cores);
  return std::max(packages.empty() ? 1U : fewest, 1U);
}

/// Types in alphabetical order, as a map gives them. Slurm refuses typed and untyped GPUs together.
std::string gres_of(const tier::Profile& profile, const tier::GpuModels& models) {
  std::map<std::string, int> counts;
  int total = 0;
  for (const tier::Gpu& gpu : profile.gpus) {
    if (gpu_class(models, gpu) == tier::GpuClass::display_only) continue;
    ++counts[slurm_gpu_type(gpu)];
    ++total;
  }
  if (counts.contains("")) counts = {{"", total}};
  std::string gres;
  for (const auto& [type, count] : counts) {
    if (!gres.empty()) gres += ',';
    gres += type.empty() ? fmt::format("gpu:{}", count) : fmt::format("gpu:{}:{}", type, count);
  }
  return gres;
}

}  // namespace

std::string slurm_gpu_type(const std::string& model) {
  std::string name = model;
  const std::size_t open = name.rfind('[');
  const std::size_t close = name.rfind(']');
  if (open != std::string::npos && close != std::string::npos && open < close) {
    name = name.substr(open + 1, close - open - 1);
  }
  if (name.find(':') != std::string::npos) return {};  // only a PCI ID is known
  std::string before;
  std::string word;
  for (const char c : name + ' ') {
    if (is_alphanumeric(c)) {
      word += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    } else if (word.find_first_of("0123456789") != std::string::npos) {
      const bool is_number = word.find_first_not_of("0123456789") == std::string::npos;
      return is_number && !before.empty() ? before + '_' + word : word;
    } else {
      before = c == ' ' ? word : "";
      word.clear();
    }
  }
  return {};
}

std::string slurm_gpu_type(const tier::Gpu& gpu) {
  if (!gpu.mig_profile.empty()) return gpu.mig_profile.substr(0, gpu.mig_profile.find('+'));
  return gpu.has_generic_driver_name ? "" : slurm_gpu_type(gpu.model);
}

core::Result<SlurmNode> slurm_node(const tier::Profile& profile, const tier::Catalog& catalog,
                                   const tier::Classification& classification,
                                   const std::string& name) {
  auto checked_name = node_name(profile, name);
  if (!checked_name) return checked_name.error();
  SlurmNode node;
  node.name = std::move(*checked_name);
  node.sockets = std::max(static_cast<std::uint32_t>(profile.packages.size()), 1U);
  node.cores_per_socket = fewest_cores(profile.packages);
  node.threads_per_core = profile.min_threads_per_core;
  node.memory_mib = profile.memory_kib / 1024;
  node.gres = gres_of(profile, catalog.gpu_models);
  node.weight = slurm_weight(classification.tier);
  node.feature = "nexa_tier_" + classification.name;
  node.threads_left_out =
      profile.hardware_threads - std::min(profile.hardware_threads, node.cpus());
  return node;
}

std::uint32_t slurm_weight(core::TierId tier) {
  return std::uint32_t{tier.value} + 1;
}

std::string slurm_line(const SlurmNode& node) {
  std::string line = fmt::format(
      "NodeName={} CPUs={} Boards=1 SocketsPerBoard={} CoresPerSocket={} ThreadsPerCore={} "
      "RealMemory={}",
      node.name, node.cpus(), node.sockets, node.cores_per_socket, node.threads_per_core,
      node.memory_mib);
  if (!node.gres.empty()) line += " Gres=" + node.gres;
  return line + fmt::format(" Weight={} Feature={}", node.weight, node.feature);
}

}  // namespace nexa::cli
