#include "cli/sim/sim_compare.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/loose_text.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/sim/scenario_options.hpp"
#include "experiment/compare/comparison_outputs.hpp"
#include "experiment/run/run_pool.hpp"
#include "formats/results/output_guard.hpp"

namespace nexa::cli {
namespace {

using experiment::SimFlags;
using experiment::SimVariant;

struct SimCompareArguments {
  std::vector<std::string> scenarios;
  std::vector<std::string> variants;
  SimFlags flags;
  std::uint64_t seeds = 5;
  std::string report;
};

/// `NAME:OPTION=VALUE` changes the variant of that name, which starts as a copy of the baseline.
core::Result<void> change_variant(std::string_view text, std::vector<SimVariant>& variants) {
  static const std::map<std::string_view, std::string SimFlags::*> options{
      {"policy", &SimFlags::policy},
      {"platform", &SimFlags::platform},
      {"verify", &SimFlags::verify},
      {"qos", &SimFlags::qos},
      {"associations", &SimFlags::associations},
      {"outages", &SimFlags::outages},
      {"reservations", &SimFlags::reservations},
      {"inferred", &SimFlags::inferred},
      {"load", &SimFlags::load}};
  static const std::map<std::string_view, std::vector<std::string> SimFlags::*> lists{
      {"set", &SimFlags::settings},
      {"rewrite", &SimFlags::rewrites},
      {"gpu-speed", &SimFlags::gpu_speeds}};
  std::string_view value = text;
  const std::string name(base::take_until(value, ':'));
  const std::string_view key = base::take_until(value, '=');
  if (name.empty() || (!options.contains(key) && !lists.contains(key)) || value.empty()) {
    return core::make_error(
        core::ErrorCode::invalid_argument,
        fmt::format("--variant {} is not NAME:OPTION=VALUE", base::in_quotes(text)),
        "OPTION is policy, platform, set, rewrite, gpu-speed, load, verify, qos, associations, "
        "reservations, outages or inferred, "
        "as in --variant fifo:policy=fcfs");
  }
  auto variant = std::find_if(variants.begin() + 1, variants.end(),
                              [&](const SimVariant& one) { return one.name == name; });
  if (variant == variants.end()) variant = variants.insert(variant, {name, variants.front().flags});
  lists.contains(key) ? void((variant->flags.*lists.at(key)).emplace_back(value))
                      : void(variant->flags.*options.at(key) = value);
  return {};
}

int run_comparison(const SimCompareArguments& given, const GlobalOptions& options) {
  std::vector<SimVariant> variants;
  for (const std::string& scenario : given.scenarios) {
    variants.push_back({std::filesystem::path(scenario).stem(), given.flags});
    variants.back().flags.scenario = scenario;
  }
  if (variants.empty()) variants.push_back({"as given", given.flags});
  for (const std::string& text : given.variants) {
    if (auto changed = change_variant(text, variants); !changed)
      return report_error(changed.error(), options);
  }
  if (variants.size() < 2) {
    return report_error(
        core::make_error(core::ErrorCode::invalid_argument, "nothing to compare with",
                         "give a second scenario, or --variant NAME:OPTION=VALUE"),
        options);
  }
  const auto safe = formats::check_replaceable(
      {{given.report, formats::OutputKind::comparison_report}}, given.scenarios);
  if (!safe) return report_error(safe.error(), options);
  base::Diagnostics diagnostics;
  const auto comparison = experiment::compare_variants(variants, given.seeds, diagnostics);
  if (experiment::RunPool::is_helper()) return exit_done;
  if (!comparison) return report_errors(diagnostics, options);
  for (const std::string& note : comparison->notes) {
    if (!options.quiet) base::print_note("note", note);
  }
  if (!given.report.empty()) {
    auto written = base::make_folder_of(given.report);
    if (written) {
      written = base::write_file(given.report,
                                 experiment::to_page(*comparison, given.flags.command_line));
    }
    if (!written) return report_error(written.error(), options);
  }
  base::print(options.json ? experiment::to_json(*comparison) : experiment::to_text(*comparison));
  return exit_done;
}

}  // namespace

void add_sim_compare(CLI::App& sim, CommandContext& context, const std::string& command_line) {
  CLI::App* command = add_command(
      sim, "compare", "Compare variants of a scenario with it",
      "Examples:\n"
      "  nexa sim compare site.yaml more-gpus.yaml --report what-if.html\n"
      "  nexa sim compare site.yaml --variant easy:policy=easy --variant audit:verify=5%");
  const auto given = std::make_shared<SimCompareArguments>();
  given->flags.command_line = command_line;
  command
      ->add_option("scenario", given->scenarios,
                   "The baseline, then variants; the options override all")
      ->type_name("SCENARIO.yaml");
  add_scenario_overrides(*command, given->flags);
  command->add_option("--variant", given->variants, "The baseline with another option; repeatable")
      ->allow_extra_args(false)
      ->type_name("NAME:OPTION=VALUE");
  command->add_option("--seeds", given->seeds, "Runs of each variant (default: 5)")
      ->check(whole_number(1, 10'000))
      ->type_name("N");
  command->add_option("--report", given->report, "Write an HTML page")->type_name("FILE.html");
  command->callback(
      [given, &context] { context.exit_code = run_comparison(*given, context.options); });
}

}  // namespace nexa::cli
