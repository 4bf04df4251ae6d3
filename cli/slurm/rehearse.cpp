#include "cli/slurm/rehearse.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/os/read_file.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/job/excuse_report.hpp"
#include "cli/slurm/slurm_snapshot.hpp"
#include "cli/slurm/slurm_submission.hpp"
#include "formats/job/sbatch_outputs.hpp"
#include "isolation/native/script_text.hpp"
#include "worker/rehearsal.hpp"

namespace nexa::cli {
namespace {

namespace judge = verify::judge;

/// The job as it would see itself, if it were a step with one task.
SlurmJob job_of(const std::vector<std::string>& words, const std::string& script) {
  SlurmJob job = this_job(words);
  job.is_native = true;
  job.step = 0;
  // Slurm gives no job so large an ID, so no command of the script can reach a real one.
  constexpr pid_t first_id = 100'000'000;
  job.variables["SLURM_JOB_ID"] = std::to_string(first_id + ::getpid());
  // A job deletes the copies of those of its cluster that squeue does not list.
  job.variables["SLURM_CLUSTER_NAME"] = "rehearsal-" + job.name();
  std::error_code ignored;
  job.variables["SLURM_SUBMIT_DIR"] = std::filesystem::current_path(ignored);
  job.variables.insert({{"SLURM_CPUS_PER_TASK", "1"}, {"SLURM_NTASKS", "1"}});
  for (auto& [name, value] : formats::job::wishes_in_script(script))
    job.variables[name] = std::move(value);
  job.variables.erase(formats::job::wish_prefix + std::string("ALLOW_NETWORK"));
  return job;
}

core::Result<worker::Rehearsed> run_in_copies(const std::vector<std::string>& words,
                                              const std::string& faulty_file,
                                              const GlobalOptions& options) {
  const auto script = base::read_file(words.front(), isolation::native::largest_script_bytes);
  if (!script) return script.error();
  SlurmJob job = job_of(words, *script);
  StopSignals::install_for_repeats();
  for (const int other : {SIGHUP, SIGPIPE})
    std::signal(other, [](int) { static_cast<void>(std::raise(SIGTERM)); });
  const auto areas = take_snapshots(job);
  if (!areas) return areas.error();
  job.directories = *areas;
  const auto announce = [&, run = 0](judge::Mode mode) mutable {
    ++run;
    if (options.quiet || options.json) return;
    fmt::print(stderr, "run {}{}\n", run, mode >= judge::Mode::shift ? ", with another clock" : "");
  };
  const auto description = description_of(job);
  auto found = description
                   ? worker::rehearse({*description, *script, faulty_file,
                                       [] { return StopSignals::stop_wanted().load(); }, announce})
                   : description.error();
  remove_stages(*areas);
  return found;
}

std::pair<const char*, std::string> outcome_of(const worker::Rehearsed& found) {
  if (found.failure)
    return {"unchecked", fmt::format("in run {}, {}", found.runs, found.failure->message)};
  const verify::runs::ReplicaJudgement& judged = found.judgement;
  const judge::Conclusion& conclusion = judged.conclusion;
  switch (conclusion.standing) {
    case judge::Standing::confirmed:
      return {"confirmed", "the runs agree on " + judged.summary()};
    case judge::Standing::partly:
      return {"partly", "the runs agree on " + judged.summary()};
    case judge::Standing::outvoted:
      return {"differs", "the other runs agree against the first in " +
                             difference_text(judged.contested(), judge::subject)};
    case judge::Standing::varies:
      return {"varies", fmt::format("{}; the cause is {}",
                                    difference_text(judged.differing(conclusion.varying_run),
                                                    conclusion.varying_run),
                                    explanation_of(conclusion.variation))};
    case judge::Standing::no_result:
      return {"unchecked", "it writes and prints no result that could be compared"};
    case judge::Standing::open:
      break;
  }
  return {"unchecked", judged.difference};
}

std::string rehearsal_text(const Answered& answer) {
  const Answered& details = member(answer, "details");
  return base::labelled_line("would be", cell(answer, "outcome") + ": " + cell(answer, "reason")) +
         disputed_values_text(details, "run 1") + unverified_values_text(details) +
         excused_text(details);
}

int rehearse(const std::vector<std::string>& words, const std::string& faulty_file,
             const GlobalOptions& options) {
  const auto found = run_in_copies(words, faulty_file, options);
  if (StopSignals::signal_received() != 0) return interrupted_exit_code();
  if (!found) return report_error(found.error(), options);
  const auto [word, reason] = outcome_of(*found);
  Answered answer{{"outcome", word}, {"reason", reason}, {"runs", found->runs}};
  if (!found->failure) answer["details"] = to_json(found->judgement, judge::subject);
  print_answer({.call = "", .schema = "nexa.rehearsal/1", .needs = {}, .text = rehearsal_text},
               answer, options);
  const std::string_view outcome = word;
  return outcome == "confirmed" ? exit_done : outcome == "partly" ? exit_partly : exit_failed;
}

}  // namespace

void add_rehearse_command(CLI::App& root, CommandContext& context) {
  CLI::App* command = add_command(
      root, "rehearse", "Show what a check would say about a batch script",
      "The script runs two to six times on this machine, in private copies of your files and\n"
      "without a network. Its '#SBATCH --nexa-...' lines apply.\n"
      "The exit code is 0 if it would be confirmed, 6 if only partly, and otherwise 1.\n\n"
      "Examples:\n"
      "  nexa rehearse job.sh --steps 100\n"
      "  nexa rehearse --inject-fault energy.txt job.sh");
  const auto faulty_file = std::make_shared<std::string>();
  command
      ->add_option("--inject-fault", *faulty_file,
                   "Change the last digit of this result in the first run")
      ->type_name("FILE");
  const auto words = std::make_shared<std::vector<std::string>>();
  command->add_option("script", *words, "The script, and its arguments")
      ->type_name("SCRIPT")
      ->required();
  command->positionals_at_end();
  command->callback([words, faulty_file, &context] {
    context.exit_code = rehearse(*words, *faulty_file, context.options);
  });
}

}  // namespace nexa::cli
