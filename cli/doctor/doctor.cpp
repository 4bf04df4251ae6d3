#include "cli/doctor/doctor.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/doctor/doctor_check.hpp"
#include "cli/doctor/doctor_machine.hpp"
#include "cli/doctor/doctor_nexad.hpp"
#include "cli/doctor/doctor_node.hpp"
#include "cli/doctor/doctor_slurm.hpp"

namespace nexa::cli {
namespace {

/// Longer than what each of the checks waits for by itself.
constexpr core::Duration longest_check = core::seconds(15);

/// A check and what it has found.
struct Examined {
  std::string check;
  Finding finding;
};

std::vector<Examined> examine_machine(const Machine& machine) {
  std::vector<Check> checks = slurm_checks(machine);
  for (const auto& more : {node_checks(machine), nexad_checks(machine)}) {
    checks.insert(checks.end(), more.begin(), more.end());
  }
  const std::vector<Finding> findings = run_checks(checks, longest_check);
  std::vector<Examined> examined;
  for (std::size_t i = 0; i < checks.size(); ++i) examined.push_back({checks[i].name, findings[i]});
  return examined;
}

std::uint64_t count_of(const std::vector<Examined>& examined, Health health) {
  return static_cast<std::uint64_t>(
      std::count_if(examined.begin(), examined.end(),
                    [health](const Examined& one) { return one.finding.health == health; }));
}

std::string examination_json(const std::vector<Examined>& examined, const Machine& machine) {
  Answered checks = Answered::array();
  for (const auto& [check, finding] : examined) {
    checks.push_back({{"check", check},
                      {"state", to_string(finding.health)},
                      {"found", finding.found},
                      {"help", finding.mend}});
  }
  return document_text(Answered{{"schema", "nexa.doctor/1"},
                                {"node", machine.places.node},
                                {"problems", count_of(examined, Health::problem)},
                                {"warnings", count_of(examined, Health::warning)},
                                {"checks", std::move(checks)}});
}

std::string examination_table(const std::vector<Examined>& examined, const GlobalOptions& options) {
  Table table({"CHECK", "STATE", "FOUND", "HELP"});
  for (const auto& [check, finding] : examined) {
    table.add({check, to_string(finding.health), shown(finding.found), shown(finding.mend)});
  }
  return table.text(options);
}

std::string examination_text(const std::vector<Examined>& examined) {
  std::string text;
  for (const auto& [check, finding] : examined) {
    text += fmt::format("{:<21}{:<8}{}\n", check, to_string(finding.health), shown(finding.found));
    if (!finding.mend.empty()) text += fmt::format("{:29}= help: {}\n", "", shown(finding.mend));
  }
  const std::uint64_t problems = count_of(examined, Health::problem);
  const std::uint64_t warnings = count_of(examined, Health::warning);
  text += problems == 0 ? "no problems" : base::counted(problems, "problem");
  if (warnings > 0) text += ", " + base::counted(warnings, "warning");
  return text + '\n';
}

int examine(const DoctorPlaces& places, const GlobalOptions& options) {
  const auto machine = look_around(places);
  if (!machine) return report_error(machine.error(), options);
  const std::vector<Examined> examined = examine_machine(*machine);
  if (options.json) {
    base::print(examination_json(examined, *machine));
  } else {
    base::print(options.parsable ? examination_table(examined, options)
                                 : examination_text(examined));
  }
  return count_of(examined, Health::problem) == 0 ? exit_done : exit_failed;
}

}  // namespace

void add_doctor_command(CLI::App& root, CommandContext& context) {
  const auto places = std::make_shared<DoctorPlaces>();
  CLI::App* doctor = add_command(
      root, "doctor", "Diagnose this machine's cluster setup",
      "Examines Slurm, its plugins, MUNGE, keys and nexad, where present, and changes nothing.\n"
      "On a node it probes the kernel, and each file system with a temporary file.\n"
      "Some tests require root. The exit code is 1 if a problem is found.\n\n"
      "Examples:\n"
      "  nexa doctor\n"
      "  nexa doctor --json");
  doctor->add_option("--name", places->node, "Slurm node name (default: host name)")
      ->type_name("NAME");
  doctor
      ->add_option("--config", places->settings,
                   "Node settings file (default: from plugstack.conf)")
      ->type_name("FILE");
  doctor->add_option("--cluster", places->cluster, "Cluster file of the nexad on this machine")
      ->type_name("FILE")
      ->capture_default_str();
  add_socket_option(*doctor, places->socket);
  doctor->callback([places, &context] { context.exit_code = examine(*places, context.options); });
}

}  // namespace nexa::cli
