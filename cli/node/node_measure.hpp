#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "cli/common/command.hpp"
#include "core/result.hpp"
#include "tier/catalog.hpp"
#include "tier/profile.hpp"

// What `nexa node profile` and `nexa node join` share.

namespace nexa::cli {

struct MeasureOptions {
  std::string catalog;  ///< empty: the built-in one
  bool bench = false;
};

void add_measure_options(CLI::App& command, MeasureOptions& options);

/// Reports errors in the catalogue, and then returns nothing.
std::optional<tier::Catalog> load_catalog(const MeasureOptions& options, CommandContext& context);

core::Result<tier::Profile> measure_this_machine(const MeasureOptions& options);

/// Vendor and model. Drivers often put the vendor into the model already.
std::string gpu_name(const tier::Gpu& gpu);

/// Prints a warning per GPU model that the catalogue cannot class.
void warn_of_unknown_gpus(const tier::Profile& profile, const tier::Catalog& catalog);

}  // namespace nexa::cli
