#include "worker/checks/replica_report.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace nexa::worker::checks {
namespace {

namespace judge = verify::judge;
namespace observe = isolation::observe;
using judge::reference;
using judge::subject;
using validator::checks::Experiment;
using validator::checks::Obstacle;

constexpr const char* keeping_hint = "; name its directory with --nexa-writable";

Obstacle obstacle_of(observe::Doubt::Kind kind) {
  constexpr std::array obstacles{Obstacle::blocked, Obstacle::input_changed, Obstacle::not_kept,
                                 Obstacle::other_writers};
  return obstacles.at(static_cast<std::size_t>(kind));
}

/// This can only spare a node. It confirms nothing.
bool describes_node(const observe::JobTrace& trace) {
  constexpr std::array programs{
      "lscpu",  "nvidia-smi", "rocm-smi", "free", "df",       "uptime", "lshw",     "lsmem",
      "lstopo", "numactl",    "taskset",  "top",  "printenv", "ip",     "ifconfig", "ibstat"};
  return std::any_of(programs.begin(), programs.end(),
                     [&](const char* name) { return trace.programs.contains(name); });
}

/// Nothing records the signals that a job gets. One that it traps usually ends it early.
bool may_have_been_signalled(const CheckInputs& inputs) {
  if (inputs.ran < inputs.task.job.ran * 5 / 4 + core::seconds(5)) return false;
  const std::string script = inputs.read(inputs.trace.script);
  constexpr std::array signals{"USR1", "USR2", "TERM", "INT", "URG", "XCPU"};
  return script.find("trap ") != std::string::npos &&
         std::any_of(signals.begin(), signals.end(),
                     [&](const char* name) { return script.find(name) != std::string::npos; });
}

class Reporter {
 public:
  Reporter(const CheckInputs& inputs, std::span<const verify::runs::ComparedRun> all,
           const verify::runs::CheckJudgement& judgement, const observe::SeenFiles& seen)
      : inputs_(inputs),
        runs_(all),
        judgement_(judgement),
        seen_(seen),
        votes_(judgement.votes()),
        differing_(votes_.is_contested() ? judgement.contested() : judgement.differing(subject)),
        difference_(difference_text(differing_, subject)) {}

  ReplicaReport run() && {
    found_.notes = runs_.back().notes;
    found_.report.reason = difference_;
    finding_.has_run = true;
    finding_.shares_files = seen_.shares_files();
    if (!differing_.empty()) describe_difference();
    inputs_.task.is_on_own_nodes ? report_own_nodes() : report_other_nodes();
    return std::move(found_);
  }

 private:
  void set(Obstacle obstacle, std::string reason) {
    finding_.obstacle = obstacle;
    found_.report.reason = std::move(reason);
  }

  void describe_difference() {
    // A fault sets one run apart.
    const bool is_mixed = !votes_.disputed.empty() && !votes_.refuted.empty();
    finding_.may_be_chance = !votes_.weight.is_precise || is_mixed;
    finding_.may_be_harmless =
        is_mixed || describes_node(inputs_.trace) ||
        std::all_of(differing_.begin(), differing_.end(), [](const judge::Part* part) {
          return part->is_rounding || !part->votes.weight.is_apart_from_clock;
        });
    // Equal commands that run at once may get each other's random bytes.
    if (found_.notes.mode == judge::Mode::replay && inputs_.trace.is_parallel)
      finding_.may_be_chance = finding_.may_be_harmless = true;
    finding_.has_unknown_order = seen_.has_unknown_order();
    if (finding_.has_unknown_order)
      found_.report.reason += "; the job may have listed a directory in another order";
    const auto note = [this](Obstacle obstacle, std::string reason) {
      found_.notes.obstacle = static_cast<std::uint8_t>(obstacle);
      found_.notes.doubt = std::move(reason);
    };
    const observe::RunNotes& previous = runs_[runs_.size() - 2].notes;
    if (previous.obstacle != 0 && previous.obstacle < validator::checks::obstacle_names.size()) {
      note(static_cast<Obstacle>(previous.obstacle), previous.doubt);
    } else if (const auto doubt = seen_.doubt(inputs_.blobs)) {
      note(obstacle_of(doubt->kind), doubt->reason);
    } else if (may_have_been_signalled(inputs_)) {
      note(Obstacle::interrupted, "a signal may have ended the job early");
    }
  }

  /// Returns whether the remaining difference proves nothing. `is_final`: no experiment can excuse
  /// it.
  bool find_obstacle(bool is_final) {
    const auto lost = std::find_if(differing_.begin(), differing_.end(),
                                   [](const judge::Part* part) { return part->is_lost; });
    const auto obstacle = static_cast<Obstacle>(found_.notes.obstacle);
    if (obstacle != Obstacle::none && (is_final || lost != differing_.end())) {
      set(obstacle, found_.notes.doubt + ", and " + difference_ + " differs" +
                        (obstacle == Obstacle::not_kept ? keeping_hint : ""));
    } else if (lost != differing_.end()) {
      set(Obstacle::not_kept, "the job's version of " + (*lost)->name +
                                  " cannot be compared: " + (*lost)->versions[subject].difference);
    } else if (is_final && differing_.size() == 1 && differing_[0]->is_log &&
               judgement_.files != 0 && describes_node(inputs_.trace)) {
      set(Obstacle::view,
          "its files agree, but it prints a description of its node; add --nexa-ignore=stdout.txt");
    }
    return finding_.obstacle != Obstacle::none;
  }

  void confirm(judge::Standing standing) {
    found_.shown = reference;
    if (standing == judge::Standing::no_result && !judgement_.shared.empty()) {
      return set(Obstacle::other_writers,
                 judgement_.shared + ": " + judgement_.uncovered.at(judgement_.shared));
    }
    if (standing == judge::Standing::no_result) {
      return set(Obstacle::nothing_compared,
                 judgement_.files != 0 || judgement_.has_log
                     ? "apart from what is excused, it wrote only text from its script"
                     : "it wrote no file and printed nothing that is compared");
    }
    if (const auto doubt = seen_.missing_work(judgement_.files != 0)) {
      return set(obstacle_of(doubt->kind),
                 doubt->reason + ", so the replica may have done less work" +
                     (doubt->kind == observe::Doubt::Kind::not_kept ? keeping_hint : ""));
    }
    finding_.matches_job = true;
    finding_.is_partial = standing == judge::Standing::partly;
    finding_.matches_first = runs_.size() > 2 && !votes_.weight.is_apart_from_clock;
    found_.report.reason = judgement_.summary();
  }

  [[nodiscard]] bool has_other_status(std::size_t run) const {
    return runs_[run].result.exit_status != runs_[reference].result.exit_status;
  }

  void report_other_nodes() {
    std::vector<judge::Mode> modes;
    for (const auto& run : runs_) modes.push_back(run.notes.mode);
    const bool is_first = runs_.size() == 2;
    const judge::Conclusion conclusion =
        conclude(judgement_, modes, !inputs_.task.job.is_drawn() && found_.notes.obstacle == 0);
    if (!is_first) finding_.experiment = Experiment::last;
    using enum judge::Standing;
    if (conclusion.standing == confirmed || conclusion.standing == partly ||
        conclusion.standing == no_result)
      return confirm(conclusion.standing);
    if (find_obstacle(!conclusion.next || has_other_status(subject))) return;
    if (modes.back() >= judge::Mode::shift && has_other_status(runs_.size() - 1) &&
        !has_other_status(subject)) {
      return set(Obstacle::replica_failed,
                 (differing_.empty() ? "a possible timing" : difference_) +
                     " differs, and the script exits with " +
                     std::to_string(runs_.back().result.exit_status) +
                     " under the altered clock that would show why; try --nexa-check=replay");
    }
    if (modes.back() == judge::Mode::shift && runs_[reference].notes.readings.empty() &&
        !judgement_.agree(2, reference)) {
      return set(Obstacle::unsupported,
                 difference_ + " differs, and the first replica has not recorded its clock");
    }
    if (conclusion.next) {
      found_.notes.next = *conclusion.next;
      if (!is_first) finding_.experiment = Experiment::undecided;
      return;
    }
    finding_.matches_first = conclusion.standing == outvoted;
    if (conclusion.standing == varies)
      describe_variation(conclusion.varying_run, conclusion.variation);
    if (conclusion.standing == open) describe_variation(judge::voter, judge::Variation::unknown);
  }

  void report_own_nodes() {
    const std::size_t own = runs_.size() - 1;
    const auto has_values_of = [&](std::size_t side) {
      return own == judge::voter ? judgement_.agree(own, side) : votes_.supports(own, side);
    };
    finding_.matches_job = has_values_of(subject);
    if (finding_.matches_job) return;
    finding_.matches_first = own != judge::voter && has_values_of(reference);
    if (find_obstacle(true)) return;
    if (own == judge::voter) return set(Obstacle::replica_failed, "no experiment has run");
    if (!finding_.matches_first) describe_variation(own, judge::Variation::race);
  }

  void describe_variation(std::size_t run, judge::Variation variation) {
    found_.shown = run;
    found_.variation = variation;
    std::string& reason = found_.report.reason;
    reason = difference_text(judgement_.differing(run), run);
    if (variation != judge::Variation::unknown)
      reason.append("; the cause is ") += explanation_of(variation);
  }

  const CheckInputs& inputs_;
  std::span<const verify::runs::ComparedRun> runs_;
  const verify::runs::CheckJudgement& judgement_;
  const observe::SeenFiles& seen_;
  judge::Votes votes_;
  std::vector<const judge::Part*> differing_;
  std::string difference_;
  ReplicaReport found_;
  validator::checks::Finding& finding_ = found_.report.finding;
};

}  // namespace

ReplicaReport report_on(const CheckInputs& inputs, std::span<const verify::runs::ComparedRun> runs,
                        const verify::runs::CheckJudgement& judgement,
                        const observe::SeenFiles& seen) {
  return Reporter(inputs, runs, judgement, seen).run();
}

}  // namespace nexa::worker::checks
