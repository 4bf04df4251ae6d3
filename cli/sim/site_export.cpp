#include "cli/sim/site_export.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/slurm_command.hpp"
#include "base/text/loose_text.hpp"
#include "base/text/shell.hpp"
#include "base/text/slurm_config.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/sim/export_period.hpp"
#include "formats/slurm/anonymizer.hpp"
#include "formats/slurm/conf_lines.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::cli {
namespace {

using core::Result;

struct SiteExportArguments {
  std::string directory = "site";
  std::string since = "now-30days";
  std::string until = "now";
  bool anonymize = false;
};

/// Names and contents.
using SiteFiles = std::vector<std::pair<std::string, std::string>>;

/// Times are in UTC, which has no daylight saving.
Result<std::string> export_from_slurm(std::vector<std::string> words) {
  words.insert(words.begin(), {"TZ=UTC", "SLURM_TIME_FORMAT=standard"});
  auto output = base::run_slurm_command(std::move(words));
  if (output) return *output + '\n';
  return core::make_error(
      output.error().code, output.error().message,
      "run this on a machine of the cluster, which needs accounting by slurmdbd");
}

/// One file with all included lines, and without what is about authentication.
Result<std::string> flat_slurm_conf(const std::string& config) {
  const char* const chosen =
      std::getenv("SLURM_CONF");  // NOLINT(concurrency-mt-unsafe): one thread
  auto text =
      base::open_text(chosen != nullptr ? chosen : base::slurm_setting(config, "SLURM_CONF"));
  if (!text && chosen == nullptr) {
    if (auto cached = base::open_text("/run/slurm/conf/slurm.conf"))
      text = std::move(cached);  // configless
  }
  if (!text) return text.error();
  std::vector<std::string> included;
  const auto lines = formats::read_conf_lines(std::move(*text), included);
  if (!lines) return lines.error();
  std::string flat;
  for (const formats::ConfLine& line : *lines) {
    std::vector<std::string> pairs;
    for (const formats::ConfPair& pair : line) {
      const std::string key = base::lower_case(pair.key);
      if (key.ends_with("pass") || key.starts_with("auth")) continue;
      const char* const quote = pair.value.find_first_of(" \t") == std::string::npos ? "" : "\"";
      pairs.push_back(pair.key + '=' + quote + pair.value + quote);
    }
    if (!pairs.empty()) flat += fmt::format("{}\n", fmt::join(pairs, " "));
  }
  // Its default depends on Slurm's version.
  const std::string priority = base::slurm_setting(config, "PriorityType");
  if (!priority.empty() && base::lower_case(flat).find("prioritytype=") == std::string::npos)
    flat += "PriorityType=" + priority + '\n';
  return flat;
}

/// Without users, accounts and comments.
std::string reservation_times(std::string_view lines) {
  std::string kept;
  while (!lines.empty()) {
    for (std::string_view line = base::take_until(lines, '\n'); !line.empty();) {
      const std::string_view pair = base::take_until(line, ' ');
      for (const char* key : {"ReservationName=", "StartTime=", "EndTime=", "Nodes=", "Flags="}) {
        if (pair.starts_with(key)) kept.append(pair).append(" ");
      }
    }
    if (kept.ends_with(' ')) kept.back() = '\n';
  }
  return kept;
}

Result<std::string> export_jobs(const std::string& since, const std::string& until) {
  const auto known = export_from_slurm({"sacct", "--helpformat"});
  if (!known) return known.error();
  std::string columns =
      "JobID,User,Account,Partition,QOS,Submit,Eligible,Start,End,ElapsedRaw,Timelimit,State,"
      "NNodes,NCPUS,ReqMem,ReqTRES,AllocTRES,Reservation,NodeList";
  // Columns of free text are kept apart by ones whose form shows where they end.
  if (known->find("Constraints") != std::string::npos) columns += ",Constraints";
  columns += ",JobIDRaw,JobName,ExitCode";
  if (known->find("SubmitLine") != std::string::npos) columns += ",SubmitLine";
  return export_from_slurm({"sacct", "--allusers", "--allocations", "--duplicates", "--parsable2",
                            "--noconvert", "--starttime=" + since, "--endtime=" + until,
                            "--format=" + columns});
}

/// Adds the jobs from before and after the period, if there are any, and the scenario.
Result<void> add_period(const SiteExportArguments& given, core::Time now, SiteFiles& files) {
  const auto text_of = [&](std::string_view name) -> std::string& {
    return std::ranges::find(files, name, &SiteFiles::value_type::first)->second;
  };
  const auto times = job_times(text_of("sacct.txt"));
  std::string period;
  std::string usage;
  if (times) {
    // From the first end on, the export is complete in any case.
    const auto named = sacct_time(given.since, now);
    const core::Time since = named.value_or(times->first_end);
    const auto earlier =
        export_jobs(formats::timestamp_text(since - usage_memory(text_of("slurm.conf"))),
                    formats::timestamp_text(since));
    if (!earlier) return earlier.error();
    if (const auto earlier_times = job_times(*earlier);
        earlier_times && earlier_times->first_end < since) {
      files.emplace_back("usage.txt", *earlier);
      usage = ", usage: usage.txt";
    }
    if (named && since <= times->last_end)
      period = ", since: '" + formats::timestamp_text(since) + '\'';
    const auto until = sacct_time(given.until, now);
    if (until && *until < times->last_start) {
      // Jobs of the period have competed with later ones.
      auto longer = export_jobs(given.since, formats::timestamp_text(times->last_start));
      if (!longer) return longer.error();
      text_of("sacct.txt") = std::move(*longer);
    }
    if (until) period += ", until: '" + formats::timestamp_text(*until) + '\'';
  }
  files.emplace_back(
      "scenario.yaml",
      fmt::format("name: site\nworkload: {{file: sacct.txt{}}}\nplatform: slurm.conf\n"
                  "site: {{associations: associations.txt, qos: qos.txt, reservations: "
                  "reservations.txt{}}}\npolicy: slurm\n",
                  period, usage));
  return {};
}

Result<SiteFiles> collect_site_files(const SiteExportArguments& given) {
  const core::Time now{std::chrono::floor<std::chrono::seconds>(
      std::chrono::system_clock::now().time_since_epoch())};
  if (sacct_time(given.since, now) > now) {
    return core::make_error(core::ErrorCode::invalid_argument, "--since lies in the future",
                            "times are in UTC, where it is now " + formats::timestamp_text(now));
  }
  const auto config = export_from_slurm({"scontrol", "show", "config"});
  if (!config) return config.error();
  const std::string association_format =
      "format=Cluster,Account,User,ParentName,Partition,Share,Priority,GrpJobs,GrpTRES,GrpSubmit,"
      "GrpWall,GrpTRESMins,GrpTRESRunMins,MaxJobs,MaxTRES,MaxSubmit,MaxWall,MaxTRESMins,DefaultQOS";
  const std::pair<const char*, Result<std::string>> parts[] = {
      {"slurm.conf", flat_slurm_conf(*config)},
      {"associations.txt",
       export_from_slurm({"sacctmgr", "--parsable2", "show", "association",
                          "cluster=" + base::slurm_setting(*config, "ClusterName"),
                          association_format})},
      {"sacct.txt", export_jobs(given.since, given.until)},
      {"qos.txt", export_from_slurm({"sacctmgr", "--parsable2", "show", "qos"})},
      {"reservations.txt", export_from_slurm({"scontrol", "--oneliner", "show", "reservation"})}};
  SiteFiles files;
  for (const auto& [name, text] : parts) {
    if (!text) return text.error();
    files.emplace_back(name, *text);
  }
  if (auto added = add_period(given, now, files); !added) return added.error();
  formats::Anonymizer anonymizer;
  for (auto& [name, text] : files) {
    if (name == "reservations.txt") text = reservation_times(text);
    if (!given.anonymize ||
        (name != "sacct.txt" && name != "usage.txt" && name != "associations.txt"))
      continue;
    auto hidden = anonymizer.anonymize(text, name);
    if (!hidden) return hidden.error();
    text = std::move(*hidden);
  }
  return files;
}

int export_site(const SiteExportArguments& given, const GlobalOptions& options) {
  const std::filesystem::path directory = given.directory;
  std::error_code ignored;
  if (std::filesystem::exists(directory, ignored) &&
      !std::filesystem::is_empty(directory, ignored)) {
    return report_error(
        core::make_error(core::ErrorCode::conflict, "'" + given.directory + "' is not empty",
                         "name a new directory"),
        options);
  }
  const auto files = collect_site_files(given);
  if (!files) return report_error(files.error(), options);
  if (auto made = base::make_folders(given.directory); !made)
    return report_error(made.error(), options);
  std::vector<std::string> paths;
  for (const auto& [name, text] : *files) {
    paths.push_back(directory / name);
    if (auto written = base::write_file(paths.back(), text); !written)
      return report_error(written.error(), options);
  }
  const nlohmann::json document{{"schema", "nexa.site_export/1"}, {"files", paths}};
  base::print(
      options.json
          ? document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n'
          : base::labelled_line("files", base::comma_separated(paths)) +
                base::labelled_line("next", "nexa sim run " + base::shell_word(paths.back())));
  return exit_done;
}

}  // namespace

void add_site_commands(CLI::App& root, CommandContext& context) {
  CLI::App* site =
      add_command(root, "site", "Export a Slurm cluster for simulation",
                  "Examples:\n  nexa site export\n  nexa site export march --anonymize");
  site->require_subcommand(1);
  CLI::App* command =
      add_command(*site, "export", "Save jobs, usage, slurm.conf, associations, QOS and a scenario",
                  "It only reads from Slurm. Times are in UTC.\n\n"
                  "Examples:\n"
                  "  nexa site export\n"
                  "  nexa site export march --since 2026-03-01 --until 2026-04-01 --anonymize");
  const auto given = std::make_shared<SiteExportArguments>();
  command->add_option("directory", given->directory, "New directory for the files (default: site)")
      ->type_name("DIR");
  command
      ->add_option("--since", given->since,
                   "Start of the period, as for sacct (default: now-30days)")
      ->type_name("TIME");
  command->add_option("--until", given->until, "End of the period (default: now)")
      ->type_name("TIME");
  command->add_flag("--anonymize", given->anonymize,
                    "Replace user and job names, and drop commands");
  command->callback(
      [given, &context] { context.exit_code = export_site(*given, context.options); });
}

}  // namespace nexa::cli
