#include "worker/checks/check_findings.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>
#include <utility>

#include <functional>
#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/doubts.hpp"
#include "isolation/observe/end_state.hpp"
#include "isolation/observe/past_view.hpp"
#include "isolation/observe/scratch_results.hpp"
#include "protocol/observed_job_json.hpp"
#include "verify/judge/lessons.hpp"
#include "worker/checks/check_experiment.hpp"
#include "worker/checks/check_stage.hpp"
#include "worker/checks/replica_report.hpp"
#include "worker/checks/used_files.hpp"
#include "worker/checks/user_key.hpp"

namespace nexa::worker::checks {
namespace {

namespace observe = isolation::observe;
namespace judge = verify::judge;
namespace runs = verify::runs;
using validator::checks::Obstacle;

/// Copies the files of a run whose names `differs` selects. Returns their directory; empty if there
/// is none.
std::string keep_files(
    const CheckInputs& inputs, const runs::ComparedRun& run,
    const std::function<bool(const std::string& path, const std::string& name)>& differs) {
  const observe::Launch& launch = inputs.trace.launch;
  const std::string directory =
      observe::child_of(launch.directory, "nexapod-check-" + inputs.task.job.slurm_name());
  ::umask(S_IRWXG | S_IRWXO);
  bool has_any = false;
  for (const auto& [path, content] : run.contents) {
    const std::string name = observe::name_in_result(launch, path);
    const isolation::native::FileEntry& entry = run.result.files.at(path).entry;
    if (!differs(path, name) || entry.bytes > observe::room_in(launch.directory)) continue;
    has_any = (base::make_folder_of(directory + '/' + name) &&
               isolation::native::copy_entry(content, directory + '/' + name, entry)) ||
              has_any;
  }
  if (!run.log.empty() && (has_any || differs("", isolation::native::printed_name))) {
    has_any =
        (base::make_folder(directory) && base::write_file(directory + "/slurm.out", run.log)) ||
        has_any;
  }
  return has_any ? directory : std::string();
}

/// See `CheckReport::claims`.
std::vector<std::string> claims_of(const observe::JobTrace& trace, const runs::ComparedRun& job,
                                   const observe::SeenFiles& seen, const runs::RuleOf& rule_of) {
  const auto claim_of = [](const std::string& text) {
    return core::to_hex(base::sha256(text)).substr(0, protocol::claim_digits);
  };
  const std::set<std::string> appended = seen.appended();
  std::vector<std::string> claims;
  std::string all;
  for (const auto& [path, state] : job.result.files) {
    const auto before = trace.before.find(path);
    const bool is_deleted =
        state.entry.kind == isolation::native::FileKind::deleted && before != trace.before.end();
    const isolation::native::FileEntry& entry = is_deleted ? before->second.entry : state.entry;
    // Jobs share empty files as locks.
    if ((entry.bytes == 0 && !is_deleted) || trace.is_observed(path) || appended.contains(path) ||
        entry.kind != isolation::native::FileKind::file || rule_of(path) == nullptr)
      continue;
    const std::string version = path + (is_deleted ? " deleted " : " written ") +
                                std::to_string(entry.inode) + ' ' +
                                std::to_string(entry.modified_ns);
    // Tasks often overwrite one file, such as a copy of their settings, beside their own results.
    if (seen.has_found_undone(path)) claims.push_back(claim_of(version));
    all += version + '\0';
  }
  // Replicas with the same files then choose the same ones.
  std::sort(claims.begin(), claims.end());
  claims.resize(std::min(claims.size(), protocol::most_claims - 1));
  if (!all.empty()) claims.push_back(claim_of(all));
  return claims;
}

class ReplicaJudge {
 public:
  ReplicaJudge(const CheckInputs& inputs, const isolation::native::View& view,
               observe::ScratchFiles scratch, const observe::BlobDirectory& kept)
      : inputs_(inputs),
        view_(view),
        stage_(view.main_stage()),
        scratch_(std::move(scratch)),
        kept_(kept) {}

  core::Result<nlohmann::ordered_json> run(const EndedReplica& own) {
    auto changes = observe::changes_in(view_, inputs_.trace);
    if (!changes) return changes.error();
    for (const char* const stream : {"stdout", "stderr"}) {
      const std::uint64_t inode =
          isolation::native::entry_at(stage_.log(view_.replica, stream)).inode;
      std::erase_if(*changes, [&](const auto& one) { return one.second.entry.inode == inode; });
    }
    const observe::SeenFiles seen(view_, inputs_.trace, *changes, inputs_.caches);
    const runs::RuleOf rule_of = [&](const std::string& path) {
      return scratch_.holds(path) ? nullptr
                                  : observe::rule_for(inputs_.trace.launch, path, inputs_.caches);
    };
    judge::Sources sources;
    for (const auto& [path, version] : seen.sources())
      sources[judge::hash_text(1, path)] = judge::hash_text(1, version);
    const runs::CheckRules rules{inputs_.trace,
                                 rule_of,
                                 stage_.log(view_.replica, "compared"),
                                 seen.appended(),
                                 inputs_.read(inputs_.trace.script),
                                 judge::lessons_for(inputs_.read(inputs_.task.lessons), sources)};
    if (auto made = base::make_folder(rules.scratch); !made) return made.error();
    runs_ = earlier_runs(inputs_);
    if (runs_.empty() && !inputs_.task.first_result.empty())
      return core::make_error(core::ErrorCode::io, "the result of an earlier replica is gone");
    add_own_run(runs::replica_run(view_, *changes, rule_of, kept_), own);
    runs_.insert(runs_.begin(), runs::job_run(inputs_.trace, inputs_.blobs, runs_, rule_of));

    const runs::CheckJudgement judgement = runs::judge_check(runs_, rules);
    ReplicaReport found = report_on(inputs_, runs_, judgement, seen);
    protocol::CheckReport& report = found.report;
    if (runs_.size() == 2) {
      report.files =
          unobserved_files(inputs_.trace, seen, runs_[judge::subject].result.files, inputs_.caches);
    }
    if (report.finding.matches_job) {
      report.claims = claims_of(inputs_.trace, runs_[judge::subject], seen, rule_of);
    } else if (report.finding.obstacle == Obstacle::none) {
      keep_for_experiments();
      if (runs_.size() == 2)
        found.notes.readings = keep(sealed_readings(inputs_.trace, own.readings));
    }
    found.notes.result = report.result = keep(to_bytes(runs_.back().result));
    report.notes = keep(to_bytes(found.notes));
    report.reason = base::plain_line(report.reason.substr(0, 1000));
    nlohmann::ordered_json header{{"details", keep(details_of(judgement, found, rules.scratch))}};
    if (report.finding.matches_job && report.finding.matches_first && !judgement.lessons.empty())
      header["lessons"] = keep(to_stored(judgement.lessons, rules.remembered, sources));
    base::JsonRecord(header).object("report",
                                    [&](base::JsonRecord& json) { check_fields(json, report); });
    return header;
  }

 private:
  [[nodiscard]] std::string keep(std::string_view bytes) const {
    return kept_.add_text(bytes).value_or(std::string());
  }

  void add_own_run(runs::ComparedRun replica, const EndedReplica& own) {
    replica.log = observe::read_log(
        observe::open_quietly(stage_.log(view_.replica, "stdout")),
        isolation::native::entry_at(earlier_log(inputs_.trace, inputs_.blobs)).bytes);
    replica.result.files = std::exchange(replica.result, own.result).files;
    replica.result.log = keep(replica.log);
    if (!inputs_.trace.result.errors.empty()) {
      replica.errors =
          observe::read_log(observe::open_quietly(stage_.log(view_.replica, "stderr")), 0);
      replica.result.errors = keep(replica.errors);
    }
    replica.notes = own.notes;
    // Large files of earlier replicas are not kept, but this one may have the same.
    std::map<std::string, std::string> contents;
    for (const auto& [path, content] : replica.contents)
      contents[replica.result.files.at(path).digest] = content;
    contents.erase("");
    for (runs::ComparedRun& earlier : runs_) {
      for (const auto& [path, state] : earlier.result.files) {
        if (contents.contains(state.digest)) earlier.contents.emplace(path, contents[state.digest]);
      }
    }
    runs_.push_back(std::move(replica));
  }

  /// Later replicas must read the versions that no earlier run has.
  void keep_for_experiments() const {
    std::uint64_t room = std::min(std::uint64_t{256} << 20, observe::room_in(kept_.path()));
    std::set<std::string> known;
    for (const runs::ComparedRun& earlier : std::span(runs_).first(runs_.size() - 1)) {
      for (const auto& [path, state] : earlier.result.files) known.insert(state.digest);
    }
    for (const auto& [path, content] : runs_.back().contents) {
      const observe::PathState& state = runs_.back().result.files.at(path);
      if (!known.contains(state.digest) && state.entry.bytes <= room &&
          kept_.find(state.digest).empty() &&
          kept_.add_file(observe::open_quietly(content), true, observe::Deadline::max()))
        room -= state.entry.bytes;
    }
  }

  [[nodiscard]] std::string details_of(const judge::Judgement& judgement,
                                       const ReplicaReport& found,
                                       const std::string& scratch) const {
    const validator::checks::Finding& finding = found.report.finding;
    nlohmann::ordered_json details = to_json(judgement, found.shown);
    if (found.variation != judge::Variation::none) details["variation"] = name_of(found.variation);
    if (!judgement.agree(found.shown, judge::reference)) {
      auto diagnosis = diagnosis_of(judgement, found.shown, {found.shown, 1},
                                    inputs_.trace.launch.rules, scratch);
      if (!diagnosis.is_null()) details["diagnosis"] = std::move(diagnosis);
    }
    if (finding.matches_first && !finding.matches_job && !inputs_.task.job.is_drawn()) {
      std::set<std::string> names;
      for (const judge::Part* const part : judgement.contested()) names.insert(part->name);
      const std::string kept =
          keep_files(inputs_, runs_[judge::reference],
                     [&](const std::string& /*path*/, const std::string& name) {
                       return names.contains(name);
                     });
      if (!kept.empty()) details["kept"] = kept;
    }
    return details.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
  }

  const CheckInputs& inputs_;
  const isolation::native::View& view_;
  isolation::native::Stage stage_;
  observe::ScratchFiles scratch_;
  const observe::BlobDirectory& kept_;
  std::vector<runs::ComparedRun> runs_;  ///< the job, the earlier replicas, and this one
};

}  // namespace

std::string CheckInputs::read(const std::string& digest) const {
  constexpr std::size_t largest_blob = std::size_t{256} << 20;
  return base::read_file(blobs.find(digest), largest_blob).value_or(std::string());
}

core::Result<nlohmann::ordered_json> judge_replica(const CheckInputs& inputs,
                                                   const isolation::native::View& view,
                                                   const EndedReplica& own,
                                                   const observe::BlobDirectory& kept) {
  const observe::JobTrace trace = observe::completed_trace(view, inputs.trace);
  const CheckInputs completed{inputs.task, trace, inputs.blobs, inputs.caches, inputs.ran};
  isolation::native::View whole = view;
  auto scratch = observe::ScratchFiles::separate(whole, inputs.trace.launch);
  if (!scratch) return scratch.error();
  return ReplicaJudge(completed, whole, std::move(*scratch), kept).run(own);
}

void tell_user(const CheckInputs& inputs) {
  const observe::JobTrace& trace = inputs.trace;
  std::string text = "nexapod: " + inputs.task.notice + '\n';
  const auto earlier =
      inputs.task.job.is_drawn() ? earlier_runs(inputs) : std::vector<runs::ComparedRun>();
  if (!earlier.empty()) {
    keep_files(inputs, earlier.front(), [&](const std::string& path, const std::string& /*name*/) {
      const auto own = trace.result.files.find(path);
      return own == trace.result.files.end() ||
             own->second.digest != earlier.front().result.files.at(path).digest;
    });
  }
  const std::string kept =
      observe::child_of(trace.launch.directory, "nexapod-check-" + inputs.task.job.slurm_name());
  if (isolation::native::entry_at(kept).kind == isolation::native::FileKind::directory)
    text += "nexapod: the replicas' files are in " + kept + '\n';
  const std::string& log = trace.launch.output.empty() ? trace.launch.errors : trace.launch.output;
  const base::FileDescriptor file(
      ::open(log.c_str(), O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC));
  base::write_all(file.get(), text);
}

}  // namespace nexa::worker::checks
