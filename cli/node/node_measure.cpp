#include "cli/node/node_measure.hpp"

#include <fmt/format.h>

#include <iostream>
#include <set>
#include <utility>

#include "base/text/plain_text.hpp"
#include "cli/common/errors.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/hardware/hwloc_probe.hpp"
#include "formats/hardware/node_benchmark.hpp"
#include "tier/gpu_class.hpp"

namespace nexa::cli {

void add_measure_options(CLI::App& command, MeasureOptions& options) {
  command.add_option("--catalog", options.catalog, "Tier catalogue (default: the built-in one)")
      ->type_name("FILE");
  command.add_flag("--bench", options.bench, "Measure floating-point rate and memory bandwidth");
}

std::optional<tier::Catalog> load_catalog(const MeasureOptions& options, CommandContext& context) {
  if (options.catalog.empty()) return tier::default_catalog();
  base::Diagnostics diagnostics;
  auto catalog = formats::load_tiers(options.catalog, diagnostics);
  if (catalog) return std::move(*catalog);
  context.exit_code = diagnostics.ok() ? report_error(catalog.error(), context.options)
                                       : report_errors(diagnostics, context.options);
  return std::nullopt;
}

core::Result<tier::Profile> measure_this_machine(const MeasureOptions& options) {
  auto profile = formats::probe_this_machine();
  if (profile && options.bench) formats::run_node_benchmark(*profile);
  return profile;
}

std::string gpu_name(const tier::Gpu& gpu) {
  const std::string maker = gpu.vendor.substr(0, gpu.vendor.find(' '));
  return gpu.model.starts_with(maker) ? gpu.model : gpu.vendor + ' ' + gpu.model;
}

void warn_of_unknown_gpus(const tier::Profile& profile, const tier::Catalog& catalog) {
  std::set<std::string> seen;
  for (const tier::Gpu& gpu : profile.gpus) {
    const bool is_known = gpu_class(catalog.gpu_models, gpu) != tier::GpuClass::unknown;
    if (is_known || !seen.insert(gpu.model).second) continue;
    std::cerr << fmt::format(
        "nexa: warning: unknown GPU '{}'; the tier may be too low\n"
        "     = help: add this to a copy of tiers.yaml, and pass it with --catalog:\n"
        "             gpu_overrides: [{{model: \"{}\", class: datacenter}}]  # or consumer\n",
        base::plain_line(gpu_name(gpu)),
        base::plain_line(gpu.pci_id.empty() ? gpu.model : gpu.pci_id));
  }
}

}  // namespace nexa::cli
