#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "core/result.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "experiment/run/sim_ledger_file.hpp"
#include "experiment/run/sim_report.hpp"
#include "experiment/run/sim_summary.hpp"
#include "formats/results/event_log.hpp"
#include "formats/results/jobs_csv.hpp"
#include "formats/results/run_writer.hpp"
#include "simulator/results/result_sink.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::experiment {

/// The files that a run writes. All are opened before the run, under a preliminary name, so that
/// what cannot be written is known at once; they get their names in `finish`. If anything fails on
/// the way the run is asked to stop, and none of the files that are not finished is left.
class SimOutputs final : public simulator::ResultSink, private scheduler::Recorder {
 public:
  /// Folders are made where they are missing. `stop` is set if a write fails. `inputs`, `meta` and
  /// `stop` must outlive the outputs.
  static core::Result<std::unique_ptr<SimOutputs>> open(const SimInputs& inputs,
                                                        const SimFlags& flags,
                                                        const formats::RunMeta& meta,
                                                        std::atomic<bool>& stop);

  /// The part of `open` that touches no file. Errors: those of `formats::check_replaceable`.
  static core::Result<void> check(const SimInputs& inputs, const SimFlags& flags);

  /// True if a file wants the nodes and times of each job.
  [[nodiscard]] bool wants_jobs() const { return csv_ || hdf5_ || report_; }
  [[nodiscard]] bool wants_load() const { return hdf5_ || report_; }
  /// Null if no file wants to see facts and commands.
  [[nodiscard]] scheduler::Recorder* recorder();
  /// Null if no file wants the entries of the ledger.
  [[nodiscard]] ledger::Journal* journal() { return ledger_ ? ledger_->journal() : nullptr; }
  /// The names of the files, as they were asked for.
  [[nodiscard]] const std::vector<std::string>& files() const { return files_; }

  /// True if a file wants replicas, verdicts and nodes of a validated run.
  [[nodiscard]] bool wants_replicas() const {
    return inputs_.spec.validation.has_value() && (hdf5_ || report_);
  }

  void add(const core::JobOutcome& outcome) override;
  void add_replica(const coordinator::ReplicaRecord& replica) override;
  void add_verdict(const coordinator::VerdictRecord& verdict) override;
  void add_identity(const coordinator::IdentityRecord& identity) override;
  void add_account(std::string_view name) override;
  void add_transfer(const coordinator::TransferRecord& transfer) override;

  /// Writes what is left to write and names the files. Reports the first error since `open`.
  core::Result<void> finish(const RunSummary& summary);

 private:
  SimOutputs(const SimInputs& inputs, const formats::RunMeta& meta, std::atomic<bool>& stop)
      : inputs_(inputs), meta_(meta), stop_(stop) {}

  core::Result<void> open_files(const SimFlags& flags);
  core::Result<void> open_text(std::optional<base::AtomicFile>& file, const std::string& path);
  core::Result<void> save_inferred(const std::string& path);
  core::Result<void> open_csv(const std::string& folder);
  core::Result<void> open_hdf5(const std::string& path);
  core::Result<void> open_ledger(const std::string& path);
  core::Result<void> open_event_log(const std::string& path);
  core::Result<void> finish_data(const RunSummary& summary);
  core::Result<void> finish_texts(const RunSummary& summary);
  [[nodiscard]] std::string snippet() const;
  void on_event(const scheduler::Event& event) override;
  void on_step(core::Time now, std::span<const scheduler::Command> commands) override;
  void note(const core::Result<void>& status);

  const SimInputs& inputs_;
  const formats::RunMeta& meta_;
  std::atomic<bool>& stop_;
  std::vector<std::string> files_;
  std::optional<formats::JobsCsvWriter> csv_;
  std::optional<base::AtomicFile> csv_meta_;
  std::optional<formats::hdf5::RunWriter> hdf5_;
  std::optional<base::AtomicFile> report_file_;
  std::optional<ReportCollector> report_;
  std::optional<base::AtomicFile> json_file_;
  std::optional<formats::EventLogWriter> event_log_;
  std::optional<SimLedgerFile> ledger_;
  std::optional<core::Error> error_;
};

}  // namespace nexa::experiment
