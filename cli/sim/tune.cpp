#include "cli/sim/tune.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/file_beside.hpp"
#include "base/text/plain_text.hpp"
#include "base/text/shell.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/sim/study_text.hpp"
#include "cli/sim/tune_audits.hpp"
#include "core/build_info.hpp"
#include "experiment/run/rank_workers.hpp"
#include "experiment/study/study_evaluator.hpp"
#include "experiment/study/study_page.hpp"
#include "experiment/study/study_sampler.hpp"
#include "experiment/study/study_schedule.hpp"
#include "experiment/study/study_session.hpp"
#include "experiment/study/study_site.hpp"
#include "experiment/study/study_trials.hpp"
#include "experiment/study/tuned_policy.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/config/unused_settings.hpp"
#include "formats/results/output_guard.hpp"
#include "tier/catalog.hpp"

namespace nexa::cli {

namespace {

using core::Result;

struct TuneFlags {
  std::string study;
  bool resume = false;
  bool accept_changes = false;
  bool check = false;
  std::size_t workers = 0;
  std::string progress = "auto";
  std::string report;
  std::string out;
  std::vector<std::size_t> gantt;  ///< points, from 1
};

struct ApplyFlags {
  std::string study;
  std::size_t point = 0;  ///< 0: the best
  std::string out;
  std::string scenario;
};

/// A study with what is known of its runs.
struct KnownStudy {
  formats::Study study;
  formats::StudyJournal journal;
};

std::optional<KnownStudy> read_study(const std::string& file, base::Diagnostics& diagnostics) {
  auto study =
      formats::Study::load(file, formats::tier_names(tier::default_catalog()), diagnostics);
  if (!study) return std::nullopt;
  auto journal = formats::StudyJournal::read(study->options().journal);
  if (journal) return KnownStudy{std::move(*study), std::move(*journal)};
  diagnostics.add(journal.error());
  return std::nullopt;
}

formats::JournalHeader header_of(const formats::Study& study,
                                 const formats::StudyJournal& journal) {
  formats::JournalHeader header = study.texts();
  header["nexa"] = fmt::format("{} (commit {})", core::build_version(), core::build_commit());
  if (!journal.has_first_method()) header[formats::StudyJournal::method_key] = "2";
  return header;
}

/// Each as `training[0].seeds: 5, now 8`.
std::vector<std::string> changes_between(const formats::JournalHeader& before,
                                         const formats::JournalHeader& now) {
  std::vector<std::string> changes;
  for (const auto& [place, value] : before) {
    const auto found = now.find(place);
    if (found == now.end()) {
      changes.push_back(fmt::format("{}: {}, now removed", place, value));
    } else if (found->second != value) {
      changes.push_back(fmt::format("{}: {}, now {}", place, value, found->second));
    }
  }
  for (const auto& [place, value] : now) {
    if (!before.contains(place)) changes.push_back(fmt::format("{}: new, {}", place, value));
  }
  return changes;
}

/// Whether this process may go on with the journal.
Result<void> check_journal(const formats::StudyJournal& journal,
                           const formats::JournalHeader& header, const TuneFlags& flags) {
  if (journal.header().empty() || flags.accept_changes) return {};
  if (const auto changes = changes_between(journal.header(), header); !changes.empty()) {
    return core::make_error(
        core::ErrorCode::conflict,
        fmt::format("the study has changed since '{}' was written: {}", journal.path(),
                    fmt::join(changes, "; ")),
        "use --accept-changes to continue; runs unaffected by the changes are kept");
  }
  if (flags.resume) return {};
  return core::make_error(core::ErrorCode::conflict,
                          fmt::format("'{}' already contains {} of this study", journal.path(),
                                      base::counted(journal.size(), "run")),
                          "use --resume to continue, or set another 'journal' to start again");
}

std::size_t worker_count(const TuneFlags& flags) {
  return flags.workers > 0 ? flags.workers : std::max(1U, std::thread::hardware_concurrency());
}

std::string check_text(const formats::Study& study) {
  return fmt::format("ok: {}, {}, {} for training and {} for hold-out\n", study.options().name,
                     base::counted(study.open_values().size(), "tuned parameter"),
                     base::counted(study.training().size(), "block"), study.holdout().size());
}

std::string next_step(const TuneFlags& flags, const experiment::StudyOutcome& outcome) {
  if (!outcome.is_complete) return {};
  const tuner::SearchResult& result = outcome.search;
  if (!result.best.empty() && result.candidates[result.best.front()].violation > 0) {
    return '\n' + base::labelled_line(
                      "next", "no point keeps the constraints; relax one, or tune wider ranges");
  }
  return '\n' + base::labelled_line("next", fmt::format("nexa tune apply {} --out policy.yaml",
                                                        base::shell_word(flags.study)));
}

int report_end(const experiment::StudyRuns& runs, const TuneFlags& flags,
               const GlobalOptions& options) {
  if (runs.error()) return report_error(*runs.error(), options);
  fmt::print(stderr, "nexa: interrupted; continue with 'nexa tune {} --resume'\n",
             base::shell_word(flags.study));
  return StopSignals::signal_received() == SIGTERM ? exit_terminated : exit_interrupted;
}

/// The page. One of an interrupted study shows no single runs, which would take a while.
Result<void> write_page(const formats::Study& study, const experiment::StudyOutcome& outcome,
                        const TuneFlags& flags) {
  std::vector<experiment::StudySchedule> schedules;
  if (outcome.is_complete) {
    auto made = experiment::schedules_of(study, outcome, flags.gantt);
    if (!made) return made.error();
    schedules = std::move(*made);
  }
  return experiment::write_study_page(study, outcome, schedules, flags.study, flags.report);
}

/// Searches with whoever makes the runs, and says what was found.
int search(const formats::Study& study, experiment::StudyRuns& runs,
           const std::vector<experiment::InstanceCheck>& checks, const TuneFlags& flags,
           const GlobalOptions& options) {
  for (const auto& [name, site] : checks) {
    if (options.json || site.to_text().empty()) continue;
    base::print(base::labelled_line("baseline",
                                    base::plain_line(study.baselines().front() + " on " + name)) +
                site.to_text() + '\n');
  }
  std::fflush(stdout);
  experiment::StudyOutcome outcome = experiment::conclude(study, runs);
  outcome.checks = checks;
  for (const std::string& problem : runs.problems()) {
    base::print_note("note", "a run failed: " + problem);
  }
  if (outcome.search.is_complete || !outcome.search.best.empty()) {
    if (!flags.report.empty()) {
      const auto written = write_page(study, outcome, flags);
      if (!written) return report_error(written.error(), options);
    }
    if (!flags.out.empty()) {
      const auto written = experiment::write_trials(study, outcome, runs.trials(), flags.out);
      if (!written) return report_error(written.error(), options);
    }
    base::print(options.json ? experiment::to_json(study, outcome)
                             : cli::to_text(study, outcome) + next_step(flags, outcome));
  }
  return outcome.is_complete ? exit_done : report_end(runs, flags, options);
}

void warn_of_older_runs(const formats::Study& study, const formats::StudyJournal& journal) {
  if (!journal.has_first_method()) return;
  base::Diagnostics diagnostics;
  const auto spec =
      study.scenario({.baseline = 0, .places = {}}, study.training().front(), diagnostics);
  if (!spec || !spec->validation) return;
  base::print_note("warning",
                   "the journal has runs of 0.3.0 or older, whose default rules and waits differ "
                   "from those of new runs; set another 'journal' to repeat them");
}

/// Whether the file's directory is missing, and will be created with the journal.
bool is_in_future_directory(const std::string& file, const formats::StudyJournal& journal) {
  std::error_code error;
  const auto directory_of = [&](const std::string& path) {
    return std::filesystem::absolute(path, error).lexically_normal().parent_path();
  };
  const std::filesystem::path own = directory_of(file);
  const std::filesystem::path created = directory_of(journal.path());
  return std::mismatch(own.begin(), own.end(), created.begin(), created.end()).first == own.end() &&
         !std::filesystem::exists(own, error);
}

/// The study, its journal and the files that it names.
std::vector<std::string> inputs_of(const std::string& file, const formats::Study& study,
                                   const formats::StudyJournal& journal) {
  std::vector<std::string> inputs{file, journal.path()};
  for (const auto& [name, digest] : study.files()) inputs.push_back(base::file_beside(file, name));
  return inputs;
}

/// What only one process does before any run is made.
Result<void> begin(const formats::Study& study, formats::StudyJournal& journal,
                   experiment::StudyRuns& runs, const TuneFlags& flags) {
  const formats::JournalHeader header = header_of(study, journal);
  if (auto good = check_journal(journal, header, flags); !good) return good;
  for (const std::string& file : {flags.out, flags.report}) {
    if (file.empty() || is_in_future_directory(file, journal)) continue;
    if (auto writable = base::AtomicFile::create(file); !writable) return writable.error();
  }
  if (auto tried = runs.try_out(); !tried) return tried;
  warn_of_older_runs(study, journal);
  return journal.begin(header);
}

core::Result<void> read_workloads(experiment::StudyRuns& runs, bool quiet) {
  const auto notes = runs.read_workloads();
  if (!notes) return notes.error();
  if (quiet) return {};
  for (const std::string& note : *notes) base::print_note("note", note);
  return {};
}

/// A search finds unknown metrics and unused settings when it starts, and `--check` does so here.
Result<void> check_study(KnownStudy& known, const TuneFlags& flags, const GlobalOptions& options) {
  const formats::Study& study = known.study;
  const auto safe = formats::check_replaceable({{flags.out, formats::OutputKind::study_hdf5},
                                                {flags.report, formats::OutputKind::study_report}},
                                               inputs_of(flags.study, study, known.journal));
  if (!safe) return safe;
  experiment::StudyRuns runs(study, known.journal, StopSignals::stop_wanted());
  if (auto fits = experiment::check_grid(study, runs.search_options()); !fits) return fits;
  for (const std::string& gap : experiment::gaps_of(study, runs.search_options())) {
    if (!options.quiet) base::print_note("note", gap);
  }
  if (!flags.check) return {};
  if (auto tried = runs.try_out(true); !tried) return tried;
  for (const formats::UnusedSetting& setting : formats::unused_settings(study)) {
    if (!options.quiet) base::print_note("note", formats::warning_line(setting));
  }
  base::print(check_text(study));
  return {};
}

int run_study(const TuneFlags& flags, const GlobalOptions& options) {
  const std::optional<int> rank = experiment::rank_of_environment();
  const bool is_first = rank.value_or(0) == 0;
  // Each rank finds the same mistakes, and mpirun ends all once the first rank has told of them.
  // One that only another rank has, such as a missing file, is told after a while.
  const auto fail = [&](const auto& errors) {
    if (!is_first) std::this_thread::sleep_for(std::chrono::seconds(2));
    if constexpr (std::is_same_v<std::decay_t<decltype(errors)>, base::Diagnostics>) {
      return report_errors(errors, options);
    } else {
      return report_error(errors, options);
    }
  };
  base::Diagnostics diagnostics;
  auto known = read_study(flags.study, diagnostics);
  if (!known) return fail(diagnostics);
  const formats::Study& study = known->study;
  if (is_first) {
    if (auto valid = check_study(*known, flags, options); !valid) return fail(valid.error());
  }
  if (flags.check) return exit_done;
  const auto checks =
      is_first ? experiment::check_instances(study) : std::vector<experiment::InstanceCheck>();
  if (!checks) return fail(checks.error());
  StopSignals::install();
  StatusLine status(flags.progress, options);
  experiment::StudyRuns runs(study, known->journal, StopSignals::stop_wanted(),
                             progress_on(status));
  if (is_first) {
    if (auto begun = begin(study, known->journal, runs, flags); !begun) return fail(begun.error());
  }
  if (auto read = read_workloads(runs, options.quiet || !is_first); !read)
    return fail(read.error());
  if (rank) {
    const auto ranks = experiment::RankWorkers::join(runs.handler());
    if (!ranks) return fail(ranks.error());
    if (!(*ranks)->is_first()) {
      (*ranks)->serve();
      return exit_done;
    }
    runs.use(**ranks);
    return search(study, runs, *checks, flags, options);
  }
  base::WorkerProcesses workers(worker_count(flags), runs.handler());
  runs.use(workers);
  return search(study, runs, *checks, flags, options);
}

/// Answers lines until there are no more.
int evaluate(const TuneFlags& flags, const GlobalOptions& options) {
  base::Diagnostics diagnostics;
  auto known = read_study(flags.study, diagnostics);
  if (!known) return report_errors(diagnostics, options);
  StopSignals::install();
  StatusLine status("none", options);
  experiment::StudyRuns runs(known->study, known->journal, StopSignals::stop_wanted(),
                             progress_on(status));
  if (auto tried = runs.try_out(); !tried) return report_error(tried.error(), options);
  warn_of_older_runs(known->study, known->journal);
  if (auto begun = known->journal.begin(header_of(known->study, known->journal)); !begun) {
    return report_error(begun.error(), options);
  }
  if (auto read = read_workloads(runs, options.quiet); !read)
    return report_error(read.error(), options);
  base::WorkerProcesses workers(worker_count(flags), runs.handler());
  runs.use(workers);
  experiment::StudyEvaluator evaluator(known->study, runs);
  base::print(evaluator.space());
  std::fflush(stdout);
  for (std::string line; std::getline(std::cin, line);) {
    const std::string answer = evaluator.answer(line);
    if (answer.empty()) return report_end(runs, flags, options);
    base::print(answer);
    std::fflush(stdout);
  }
  return exit_done;
}

int apply_point(const ApplyFlags& flags, const GlobalOptions& options) {
  base::Diagnostics diagnostics;
  auto known = read_study(flags.study, diagnostics);
  if (!known) return report_errors(diagnostics, options);
  const auto safe =
      formats::check_replaceable({{flags.out, formats::OutputKind::tuned_policy},
                                  {flags.scenario, formats::OutputKind::tuned_scenario}},
                                 inputs_of(flags.study, known->study, known->journal));
  if (!safe) return report_error(safe.error(), options);
  experiment::StudyRuns runs(known->study, known->journal, StopSignals::stop_wanted());
  const experiment::StudyOutcome outcome = experiment::conclude(known->study, runs);
  const auto policy = experiment::tuned_policy(known->study, outcome, flags.point);
  if (!policy) return report_error(policy.error(), options);
  for (const auto& [kind, text] : policy->advice) {
    if (!options.quiet || kind == "warning") base::print_note(kind, text);
  }
  base::print(policy->slurm_conf);
  if (flags.out.empty()) {
    if (policy->slurm_conf.empty()) base::print(policy->file);
  } else if (auto written = base::write_file(flags.out, policy->file); !written) {
    return report_error(written.error(), options);
  }
  if (!flags.scenario.empty()) {
    const auto written =
        base::write_file(flags.scenario, formats::tuned_scenario_heading + policy->scenario);
    if (!written) return report_error(written.error(), options);
  }
  return exit_done;
}

void add_apply(CLI::App& tune, CommandContext& context) {
  CLI::App* apply =
      add_command(tune, "apply", "Write a study's result as a policy file or slurm.conf lines",
                  "Examples:\n"
                  "  nexa tune apply study.yaml --out policy.yaml\n"
                  "  nexa tune apply study.yaml --point 17");
  const auto flags = std::make_shared<ApplyFlags>();
  apply->add_option("study", flags->study, "Study file; results are read from its journal")
      ->type_name("STUDY.yaml")
      ->required();
  apply->add_option("--point", flags->point, "Point number (default: the best point)")
      ->type_name("K");
  apply->add_option("-o,--out,--output", flags->out, "Output file (default: standard output)")
      ->type_name("FILE.yaml");
  apply
      ->add_option("--scenario", flags->scenario,
                   "Also write one run of the study as a scenario for 'nexa sim run'")
      ->type_name("FILE.yaml");
  apply->callback([flags, &context] { context.exit_code = apply_point(*flags, context.options); });
}

void add_evaluate(CLI::App& tune, CommandContext& context) {
  CLI::App* command =
      add_command(tune, "evaluate", "Evaluate points from an external optimizer, as JSON lines",
                  "Examples:\n"
                  "  nexa tune evaluate study.yaml < points.jsonl\n"
                  "  nexa tune evaluate study.yaml --workers 4");
  const auto flags = std::make_shared<TuneFlags>();
  command
      ->add_option("study", flags->study,
                   "Study file: parameters to tune and scenarios to simulate")
      ->type_name("STUDY.yaml")
      ->required();
  command
      ->add_option("--workers", flags->workers,
                   "Number of parallel runs (default: one per processor)")
      ->type_name("N");
  command->callback([flags, &context] { context.exit_code = evaluate(*flags, context.options); });
}

}  // namespace

void add_tune_commands(CLI::App& root, CommandContext& context) {
  CLI::App* tune = add_command(root, "tune", "Tune policy parameters by simulation",
                               "Examples:\n"
                               "  nexa tune configs/studies/order-f1f4.yaml\n"
                               "  nexa tune study.yaml --resume");
  const auto flags = std::make_shared<TuneFlags>();
  tune->add_flag("--resume", flags->resume, "Resume from the runs in the study's journal");
  tune->add_flag("--accept-changes", flags->accept_changes, "Resume even if the study has changed");
  tune->add_flag("--check", flags->check,
                 "Validate the inputs and metrics; do not search or write anything");
  tune->add_option("--workers", flags->workers,
                   "Number of parallel runs (default: one per processor)")
      ->type_name("N");
  CLI::Option* report =
      tune->add_option("--report", flags->report, "Write an HTML report of the results")
          ->type_name("FILE.html");
  tune->add_option("--gantt", flags->gantt,
                   "Points whose schedules the report shows (default: the best)")
      ->delimiter(',')
      ->allow_extra_args(false)  // the study may stand behind it
      ->needs(report)
      ->type_name("K,K");
  tune->add_option("--progress", flags->progress, "Progress display")
      ->check(CLI::IsMember({"auto", "json", "none"}))
      ->type_name("HOW");
  add_apply(*tune, context);
  add_evaluate(*tune, context);
  add_tune_audits(*tune, context);
  // Last, because newer CLI11 refuses a subcommand's argument that its parent has already.
  tune->add_option("-o,--out,--output", flags->out, "Write all trials as HDF5")
      ->type_name("FILE.h5");
  tune->add_option("study", flags->study,
                   "Study file: parameters to tune, scenarios and objectives")
      ->type_name("STUDY.yaml");
  tune->callback([tune, flags, &context] {
    if (!tune->get_subcommands().empty()) return;
    if (flags->study.empty()) throw CLI::RequiredError("study");
    context.exit_code = run_study(*flags, context.options);
  });
}

}  // namespace nexa::cli
