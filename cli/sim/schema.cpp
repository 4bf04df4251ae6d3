#include "cli/sim/schema.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

#include "cli/common/errors.hpp"
#include "core/suggest.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/config/policy_sections.hpp"
#include "formats/config/scenario_file.hpp"
#include "formats/config/study_file.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::cli {

namespace {

constexpr std::array<std::string_view, 8> kinds{"job",    "workflow", "scenario", "platform",
                                                "policy", "tiers",    "cluster",  "study"};

std::string schema_of(std::string_view kind) {
  if (kind == "job") return formats::job_json_schema();
  if (kind == "workflow") return formats::workflow_json_schema();
  if (kind == "scenario") return formats::scenario_json_schema();
  if (kind == "platform") return formats::platform_json_schema();
  if (kind == "policy") return formats::policy_json_schema();
  if (kind == "cluster") return formats::cluster_json_schema();
  if (kind == "study") return formats::study_json_schema();
  return formats::tiers_json_schema();
}

int print_schema(const std::string& kind, const GlobalOptions& options) {
  if (std::find(kinds.begin(), kinds.end(), kind) == kinds.end()) {
    return report_error({.code = core::ErrorCode::not_found,
                         .message = "no schema for '" + kind + "'",
                         .hint = core::suggestion(kind, kinds),
                         .where = {}},
                        options);
  }
  std::string schema = schema_of(kind);
  if (!schema.ends_with('\n')) schema += '\n';
  std::fputs(schema.c_str(), stdout);
  return exit_done;
}

}  // namespace

void add_schema_command(CLI::App& root, CommandContext& context) {
  CLI::App* command = root.add_subcommand("schema", "Print the JSON Schema of a file type");
  command->fallthrough();
  const auto kind = std::make_shared<std::string>();
  command
      ->add_option("kind", *kind,
                   "job, workflow, scenario, platform, policy, tiers, cluster or study")
      ->type_name("KIND")
      ->required();
  command->footer(
      "Editors with a YAML language server validate a file that starts with\n"
      "  # yaml-language-server: $schema=job.schema.json\n\n"
      "Examples:\n"
      "  nexa schema job > job.schema.json\n"
      "  nexa schema platform");
  command->callback([kind, &context] { context.exit_code = print_schema(*kind, context.options); });
}

}  // namespace nexa::cli
