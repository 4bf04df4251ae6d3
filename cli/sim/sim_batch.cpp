#include "cli/sim/sim_batch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <optional>
#include <string_view>
#include <utility>

#include "base/text/plain_text.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/sim/document_list.hpp"
#include "cli/sim/sim_run.hpp"
#include "experiment/run/run_pool.hpp"
#include "experiment/run/seed_summary.hpp"

namespace nexa::cli {
namespace {

std::string scenario_name(const std::string& scenario) {
  std::string name = scenario.substr(scenario.find_last_of('/') + 1);
  for (const std::string_view ending : {".yaml", ".yml"}) {
    if (name.ends_with(ending)) name.resize(name.size() - ending.size());
  }
  return name.empty() ? "run" : base::plain_line(name);
}

std::string table_head() {
  return fmt::format("{:>10}{:>10}{:>7}{:>9}{:>9}{:>8}{:>10}{:>14}{:>8}", "jobs", "wait", "util",
                     "replicas", "steady", "wrong", "at first", "honest conv.", "missed");
}

std::string table_row(const experiment::RunSummary& summary) {
  const simulator::SimulationResult& result = summary.result;
  std::string row =
      fmt::format("{:>10}{:>10}{:>7.3f}", summary.workload.jobs.size(),
                  experiment::rough_duration(result.jobs.wait_s.mean), result.jobs.utilization);
  if (!result.validation) return row;
  const simulator::ValidationFigures& figures = *result.validation;
  return row +
         fmt::format("{:>9.3f}{:>9.3f}{:>8}{:>10}{:>14}{:>8}", figures.copies_per_job,
                     figures.copies_per_job_steady, figures.wrong_accepted, figures.wrong_at_first,
                     fmt::format("{} of {}", figures.honest_convicted, figures.honest_identities),
                     figures.undetected);
}

/// Run k is seed k % seeds of scenario k / seeds.
class SimBatch {
 public:
  SimBatch(const std::vector<std::string>& scenarios, const std::vector<std::uint64_t>& first_seeds,
           const experiment::SimFlags& flags, const GlobalOptions& options)
      : scenarios_(scenarios),
        first_seeds_(first_seeds),
        flags_(flags),
        options_(options),
        seeds_(std::max<std::uint64_t>(flags.seeds, 1)),
        documents_(flags.seeds == 0 ? DocumentList("nexa.sim_runs/1", "runs", "run")
                                    : DocumentList("nexa.sim_seeds/1", "scenarios", "summary")) {
    for (const std::string& scenario : scenarios) {
      width_ = std::max(width_, scenario_name(scenario).size());
    }
  }

  int run() {
    const auto pool = experiment::RunPool::start(flags_.workers, scenarios_.size() * seeds_,
                                                 [this](std::size_t k) { return simulate(k); });
    if (!pool) return report_error(pool.error(), options_);
    is_serial_ = (*pool)->is_serial();
    StopSignals::install();
    if (experiment::RunPool::is_helper()) {
      (*pool)->serve();
      return exit_done;
    }
    (*pool)->run_all([this](std::size_t k, const auto& result) { return take(k, result); },
                     [] {
                       return StopSignals::take_status_request() ? SIGUSR1
                                                                 : StopSignals::signal_received();
                     });
    // After an error its document stands alone.
    if (error_) return report_error(*error_, options_);
    if (const int signal = StopSignals::signal_received(); signal != 0) {
      code_ = signal == SIGTERM ? exit_terminated : exit_interrupted;
    }
    print_summary();
    if (options_.json) documents_.print();
    return code_;
  }

 private:
  /// The exit code in one byte, and then what the run prints.
  [[nodiscard]] core::Result<std::string> simulate(std::size_t k) const {
    experiment::SimFlags flags = flags_;
    flags.scenario = scenarios_[k / seeds_];
    if (k % seeds_ != 0) flags.seed = first_seeds_[k / seeds_] + k % seeds_;
    if (!is_serial_) {
      // A worker hears of Ctrl-C from the terminal and from its parent.
      StopSignals::install_for_repeats();
      if (flags.progress == "auto") flags.progress = "none";
    }
    std::string text;
    const auto code = run_one_of_several(
        flags, k % seeds_ == 0, options_, [&](const experiment::RunSummary& summary) {
          const bool is_row = !options_.json && flags.seeds == 0;
          text = is_row ? table_row(summary) : experiment::to_json(summary);
        });
    if (!code) return code.error();
    return static_cast<char>(*code) + text;
  }

  bool take(std::size_t k, const core::Result<std::string>& result) {
    if (!result && !error_) error_ = result.error();
    if (error_) return false;
    const int code = static_cast<unsigned char>(result->front());
    if (code_ == exit_done) code_ = code;
    const std::string& scenario = scenarios_[k / seeds_];
    const std::string text = result->substr(1);
    if (flags_.seeds != 0) {
      if (code == exit_done) add_seed(k / seeds_, text);
      if ((k + 1) % seeds_ == 0) print_summary();
    } else if (options_.json) {
      documents_.add(scenario, text);
    } else {
      if (k == 0) fmt::print("{:<{}}{}\n", "scenario", width_, table_head());
      fmt::print("{:<{}}{}\n", scenario_name(scenario), width_, text);
    }
    std::fflush(stdout);
    return code_ == exit_done && StopSignals::signal_received() == 0;
  }

  void add_seed(std::size_t scenario, const std::string& run) {
    if (!summary_) summary_.emplace();
    summarized_ = scenario;
    summary_->add(run);
  }

  void print_summary() {
    if (!summary_) return;
    const std::string& scenario = scenarios_[summarized_];
    if (options_.json) {
      documents_.add(scenario, summary_->to_json().dump(2));
    } else {
      fmt::print("{}{}", summarized_ == 0 ? "" : "\n", summary_->to_text(scenario_name(scenario)));
    }
    summary_.reset();
  }

  const std::vector<std::string>& scenarios_;
  const std::vector<std::uint64_t>& first_seeds_;
  const experiment::SimFlags& flags_;
  const GlobalOptions& options_;
  std::uint64_t seeds_;
  DocumentList documents_;
  std::size_t width_ = std::string_view("scenario").size();
  bool is_serial_ = false;
  std::optional<experiment::SeedSummary> summary_;  ///< of the complete runs of one scenario
  std::size_t summarized_ = 0;
  std::optional<core::Error> error_;
  int code_ = exit_done;
};

}  // namespace

int run_batch(const std::vector<std::string>& scenarios,
              const std::vector<std::uint64_t>& first_seeds, const experiment::SimFlags& flags,
              const GlobalOptions& options) {
  return SimBatch(scenarios, first_seeds, flags, options).run();
}

}  // namespace nexa::cli
