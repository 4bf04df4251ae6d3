#include "experiment/run/sim_outputs.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/posix_file.hpp"
#include "formats/results/output_guard.hpp"
#include "formats/results/site_json.hpp"

namespace nexa::experiment {

namespace {

using core::Result;

/// Does the steps one after another until one fails.
template <class... Steps>
Result<void> in_turn(Steps... steps) {
  Result<void> status;
  const auto take = [&](auto& step) {
    if (status) status = step();
  };
  (take(steps), ...);
  return status;
}

}  // namespace

Result<std::unique_ptr<SimOutputs>> SimOutputs::open(const SimInputs& inputs, const SimFlags& flags,
                                                     const formats::RunMeta& meta,
                                                     std::atomic<bool>& stop) {
  std::unique_ptr<SimOutputs> outputs(new SimOutputs(inputs, meta, stop));
  if (auto status = outputs->open_files(flags); !status) return status.error();
  return outputs;
}

Result<void> SimOutputs::check(const SimInputs& inputs, const SimFlags& flags) {
  using Kind = formats::OutputKind;
  const formats::OutputFiles& names = inputs.spec.outputs;
  const auto in_csv = [&](const char* name) { return names.csv.empty() ? "" : names.csv + name; };
  return formats::check_replaceable({{names.report, Kind::run_report},
                                     {names.hdf5, Kind::run_hdf5},
                                     {names.json, Kind::run_summary},
                                     {in_csv("/jobs.csv"), Kind::jobs_csv},
                                     {in_csv("/meta.json"), Kind::run_meta},
                                     {flags.event_log, Kind::event_log},
                                     {flags.ledger, Kind::simulated_ledger},
                                     {flags.save_inferred, Kind::inferred_settings}},
                                    inputs.paths());
}

Result<void> SimOutputs::open_files(const SimFlags& flags) {
  const formats::OutputFiles& names = inputs_.spec.outputs;
  return in_turn(
      [&] { return check(inputs_, flags); }, [&] { return open_text(report_file_, names.report); },
      [&] { return open_hdf5(names.hdf5); }, [&] { return open_csv(names.csv); },
      [&] { return open_text(json_file_, names.json); },
      [&] { return open_event_log(flags.event_log); }, [&] { return open_ledger(flags.ledger); },
      [&] { return save_inferred(flags.save_inferred); },
      [&] {
        if (report_file_) {
          report_.emplace(inputs_.platform, inputs_.workload, inputs_.spec.validation.has_value());
        }
        return Result<void>();
      });
}

Result<void> SimOutputs::open_text(std::optional<base::AtomicFile>& file, const std::string& path) {
  if (path.empty()) return {};
  if (auto status = base::make_folder_of(path); !status) return status;
  auto opened = base::AtomicFile::create(path);
  if (!opened) return opened.error();
  file.emplace(std::move(*opened));
  files_.push_back(path);
  return {};
}

Result<void> SimOutputs::save_inferred(const std::string& path) {
  if (path.empty()) return {};
  if (auto status = base::make_folder_of(path); !status) return status;
  files_.push_back(path);
  return base::write_file(path, formats::to_text(*inputs_.inferred));
}

Result<void> SimOutputs::open_csv(const std::string& folder) {
  if (folder.empty()) return {};
  if (auto status = base::make_folders(folder); !status) return status;
  const std::string path = (std::filesystem::path(folder) / "jobs.csv").string();
  auto opened = formats::JobsCsvWriter::create(path, inputs_.workload_name, inputs_.workload.jobs,
                                               inputs_.platform);
  if (!opened) return opened.error();
  csv_.emplace(std::move(*opened));
  csv_->use_names_of(inputs_.workload);
  files_.push_back(path);
  return open_text(csv_meta_, (std::filesystem::path(folder) / "meta.json").string());
}

Result<void> SimOutputs::open_hdf5(const std::string& path) {
  if (path.empty()) return {};
  if (auto status = base::make_folder_of(path); !status) return status;
  auto opened =
      formats::hdf5::RunWriter::create(path, meta_, inputs_.platform, inputs_.workload.jobs);
  if (!opened) return opened.error();
  hdf5_.emplace(std::move(*opened));
  if (inputs_.spec.validation) {
    if (auto status = hdf5_->expect_replicas(); !status) return status;
  }
  files_.push_back(path);
  return {};
}

Result<void> SimOutputs::open_event_log(const std::string& path) {
  if (path.empty()) return {};
  if (auto status = base::make_folder_of(path); !status) return status;
  auto opened = formats::EventLogWriter::create(
      path, meta_, inputs_.policies.site ? formats::site_json(*inputs_.policies.site) : "",
      {.spreads_work = inputs_.policies.spreads_work,
       .draws_nodes = inputs_.policies.draws_nodes,
       .draws_least_busy = inputs_.policies.draws_least_busy,
       .plans_by_count = inputs_.policies.plans_by_count});
  if (!opened) return opened.error();
  event_log_.emplace(std::move(*opened));
  files_.push_back(path);
  return {};
}

Result<void> SimOutputs::open_ledger(const std::string& path) {
  if (path.empty()) return {};
  if (auto status = base::make_folder_of(path); !status) return status;
  auto opened = SimLedgerFile::create(path);
  if (!opened) return opened.error();
  ledger_.emplace(std::move(*opened));
  files_.push_back(path);
  return {};
}

scheduler::Recorder* SimOutputs::recorder() {
  return event_log_ || report_ ? this : nullptr;
}

void SimOutputs::note(const Result<void>& status) {
  if (status || error_) return;
  error_ = status.error();
  stop_ = true;
}

void SimOutputs::add(const core::JobOutcome& outcome) {
  if (error_) return;
  if (csv_) note(csv_->append(outcome));
  if (hdf5_) note(hdf5_->append(outcome));
  if (report_) report_->add(outcome);
}

void SimOutputs::add_replica(const coordinator::ReplicaRecord& replica) {
  if (error_) return;
  if (hdf5_) note(hdf5_->append(replica));
  if (report_) report_->add_replica(replica);
}
void SimOutputs::add_verdict(const coordinator::VerdictRecord& verdict) {
  if (hdf5_ && !error_) note(hdf5_->append(verdict));
}
void SimOutputs::add_identity(const coordinator::IdentityRecord& identity) {
  if (hdf5_ && !error_) note(hdf5_->append(identity));
}
void SimOutputs::add_account(std::string_view name) {
  if (hdf5_ && !error_) note(hdf5_->append_account(name));
}
void SimOutputs::add_transfer(const coordinator::TransferRecord& transfer) {
  if (hdf5_ && !error_) note(hdf5_->append(transfer));
}

void SimOutputs::on_event(const scheduler::Event& event) {
  if (event_log_ && !error_) note(event_log_->add(event));
}

void SimOutputs::on_step(core::Time now, std::span<const scheduler::Command> commands) {
  if (event_log_ && !error_) note(event_log_->add_step(now, commands));
  if (report_) report_->on_step(now, commands);
}

std::string SimOutputs::snippet() const {
  const std::string& path = inputs_.spec.outputs.hdf5;
  if (path.empty()) return {};
  const auto table = [](const std::string& name) {
    return name + " = pd.DataFrame({name: column[:] for name, column in run[\"" + name +
           "\"].items()})";
  };
  std::string text = "import h5py, pandas as pd\nrun = h5py.File(\"" + path + "\")\n";
  text += table("jobs");
  if (inputs_.spec.validation) text += '\n' + table("replicas");
  return text;
}

Result<void> SimOutputs::finish(const RunSummary& summary) {
  if (error_) return *error_;
  return in_turn([&] { return finish_data(summary); }, [&] { return finish_texts(summary); });
}

Result<void> SimOutputs::finish_data(const RunSummary& summary) {
  return in_turn([&] { return csv_ ? csv_->commit() : Result<void>(); },
                 [&] { return hdf5_ ? hdf5_->set_series(summary.result.load) : Result<void>(); },
                 [&] { return hdf5_ ? hdf5_->close(summary.complete) : Result<void>(); },
                 [&] { return event_log_ ? event_log_->commit(summary.complete) : Result<void>(); },
                 [&] { return ledger_ ? ledger_->commit() : Result<void>(); });
}

Result<void> SimOutputs::finish_texts(const RunSummary& summary) {
  const auto put = [](std::optional<base::AtomicFile>& file, const std::string& text) {
    auto written = file->write(text);
    return written ? file->commit() : written;
  };
  const auto put_report = [&]() -> Result<void> {
    if (!report_file_) return {};
    const auto page = formats::render_report(report_->data(summary, snippet()));
    return page ? put(report_file_, *page) : Result<void>(page.error());
  };
  const auto put_meta = [&]() -> Result<void> {
    return csv_meta_ ? put(csv_meta_, formats::to_json(meta_, summary.complete)) : Result<void>();
  };
  const auto put_json = [&]() -> Result<void> {
    return json_file_ ? put(json_file_, to_json(summary)) : Result<void>();
  };
  return in_turn(put_report, put_meta, put_json);
}

}  // namespace nexa::experiment
