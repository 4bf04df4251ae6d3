#include "daemon/events/scrubber.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <memory>
#include <string>

#include "base/tree/content_cache.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/job_files_check.hpp"
#include "daemon/store/needed_files.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/state_check.hpp"
#include "daemon/store/stored_parts.hpp"

namespace nexa::daemon {
namespace {

constexpr std::size_t parts_per_step = 32;

/// A client then uploads it again, and a job that needs it fails with its name.
void delete_if_damaged(const StateFolder& state, const core::Digest& input) {
  const auto cache = base::ContentCache::open(state.cache());
  if (cache && ::access(path_of_input(state, input).c_str(), F_OK) == 0 &&
      !cache->verify(input).value_or(true))
    spdlog::error("the input {} was damaged, and has been deleted", core::to_hex(input));
}

}  // namespace

struct Scrubber::Step {
  StoredPart part;
  StoredEnds ends{};
  std::optional<JobFilesCheck> job{};
  std::set<core::Digest> inputs{};  ///< that are verified first
  core::Time purged{};              ///< when the job was, as far as `job` knows
  std::vector<core::Error> damage{};
  std::uint64_t repairs = 0;

  void run(const StateFolder& state) {
    for (const core::Digest& input : inputs) delete_if_damaged(state, input);
    if (job) {
      JobFilesCheck::Findings found = job->run(true);
      damage.append_range(found.damage);
      repairs = found.repairs;
    } else {
      damage.append_range(verify_part(state, part, ends).damage);
    }
  }
};

std::optional<core::Time> Scrubber::next_event() const {
  if (is_busy_ || events_.is_holding_files()) return std::nullopt;
  if (!urgent_.empty() || events_.damage().has_suspects()) return core::Time{};
  // `nexa run` keeps its nexad only for a moment.
  if (events_.is_private()) return std::nullopt;
  return std::min(
      {next_step_, readers_done_, events_.damage().found.empty() ? core::never : next_look_});
}

std::optional<core::Duration> Scrubber::until_next_event() const {
  return next_event().transform(
      [this](core::Time next) { return std::max(next - events_.now(), core::Duration{}); });
}

std::optional<StoredPart> Scrubber::part_after(StoredPart part) const {
  if (part.kind < StoredPart::inputs)
    return StoredPart{static_cast<StoredPart::Kind>(part.kind + 1)};
  if (part.kind == StoredPart::inputs && part.id.value + 1 < parts_of_inputs)
    return StoredPart{part.kind, core::JobId{part.id.value + 1}};
  const JobIds& ids = events_.cluster().job_ids();
  const core::JobId next{ids.at_least(part.kind == StoredPart::job ? part.id.value + 1 : 1)};
  return next < ids.next() ? std::optional(StoredPart{StoredPart::job, next}) : std::nullopt;
}

std::vector<StoredPart> Scrubber::take_urgent_parts() {
  DamageLog& log = events_.damage();
  in_use_.merge(log.take_suspects_in_use());
  if (!in_use_.empty()) readers_done_ = std::min(readers_done_, events_.now() + wait_for_readers);
  std::set<StoredPart> suspects = log.take_suspects();
  // Nobody waits for `nexa run`'s nexad.
  if (events_.now() >= readers_done_ || events_.is_private()) {
    suspects.merge(std::exchange(in_use_, {}));
    readers_done_ = core::never;
  }
  for (const StoredPart part : suspects) {
    if (!log.found.contains(part)) urgent_.insert(part);
  }
  if (!log.found.empty() && events_.now() >= next_look_) {
    for (const auto& [part, damage] : log.found) urgent_.insert(part);
    next_look_ = core::never;  // until they have been looked at
  }
  std::vector<StoredPart> parts;
  while (!urgent_.empty() && parts.size() < parts_per_step)
    parts.push_back(urgent_.extract(urgent_.begin()).value());
  return parts;
}

std::vector<StoredPart> Scrubber::take_parts_of_pass() {
  std::vector<StoredPart> parts;
  if (events_.is_private() || events_.now() < next_step_) return parts;
  if (!next_of_pass_) next_of_pass_ = StoredPart{};
  // All of one kind, so that the jobs see which inputs have been deleted.
  while (next_of_pass_ && parts.size() < parts_per_step &&
         (parts.empty() || parts.back().kind == next_of_pass_->kind)) {
    parts.push_back(*next_of_pass_);
    next_of_pass_ = part_after(*next_of_pass_);
  }
  return parts;
}

void Scrubber::prepare_job(Step& step, bool is_urgent) {
  const Cluster& cluster = events_.cluster();
  const JobRecord* const job = cluster.find(step.part.id);
  if (job == nullptr) {
    if (!cluster.job_ids().contains(step.part.id)) return;
    step.damage.push_back(
        damage_in(events_.state().history(),
                  "the record of job " + std::to_string(step.part.id.value) + " cannot be read",
                  remedy_for(StoredPart::history)));
    return;
  }
  step.job.emplace(events_.state(), cluster, *job, events_.readers());
  step.purged = job->purged ? job->purged->time : core::Time{};
  if (!is_urgent || unconfirmed_.contains(step.part) || events_.damage().found.contains(step.part))
    return;
  // A replica has failed, perhaps on what it read.
  for (const core::JobInput& input : job->description.inputs) {
    if (input.sha256) step.inputs.insert(*input.sha256);
  }
  if (!job->decided || job->has_open_replica() || job->phase() == JobPhase::failed) {
    for (const core::JobId read : files_of_run(*job).outputs) {
      if (read != job->id) urgent_.insert({{StoredPart::job, read}, {StoredPart::staged}});
    }
  }
}

Scrubber::Step Scrubber::prepare(StoredPart part, bool is_urgent) {
  Step step{.part = part};
  if (part.kind == StoredPart::job) prepare_job(step, is_urgent);
  if (part.kind == StoredPart::keys) {
    if (const auto keys = check_keys(events_.state(), events_.cluster()); !keys)
      step.damage.push_back(keys.error());
  }
  if (part.kind <= StoredPart::ledger && events_.commit_ledger())
    step.ends = {events_.store().log().facts(), events_.store().ledger().position()};
  return step;
}

void Scrubber::advance() {
  if (const auto next = next_event(); !next || *next > events_.now()) return;
  std::vector<StoredPart> parts = take_urgent_parts();
  const bool is_urgent = !parts.empty();
  if (!is_urgent) parts = take_parts_of_pass();
  if (parts.empty()) return;
  const auto batch = std::make_shared<std::vector<Step>>();
  std::set<core::Digest> inputs;
  for (const StoredPart part : parts) {
    Step& step = batch->emplace_back(prepare(part, is_urgent));
    // The tasks of an array share theirs.
    std::erase_if(step.inputs, [&](const core::Digest& one) { return !inputs.insert(one).second; });
  }
  is_busy_ = true;
  workers_.run(
      [batch, state = events_.state()] {
        for (Step& step : *batch) step.run(state);
      },
      [this, batch, is_urgent, began = events_.now()] {
        is_busy_ = false;
        for (Step& step : *batch) conclude(step);
        const core::Time now = events_.now();
        const core::Duration rest = rest_per_work * (now - began);
        if (is_urgent) {
          if (next_look_ == core::never || next_look_ < now)
            next_look_ = now + std::max(between_looks, rest);
          return;
        }
        next_step_ = now + (next_of_pass_ ? rest : between_passes);
        if (!next_of_pass_) events_.damage().scrubbed = now;
      });
}

bool Scrubber::repair(StoredPart part, std::vector<core::Error>& damage) {
  if (part.kind == StoredPart::snapshot) return events_.snapshot_now().has_value();
  if (part.kind == StoredPart::lists) rebuild_lists_();
  if (part.kind == StoredPart::inputs || part.kind == StoredPart::staged) {
    for (const core::Error& error : damage) ::unlink(error.where.file.c_str());
    return true;
  }
  // The marks are written again all the time.
  if (part.kind == StoredPart::lists || part.kind == StoredPart::marks) return true;
  if (damage.front().where.file != events_.state().history()) return false;
  const auto closed = events_.store().closed_segments();
  const LogSegment& open = events_.store().log().open_segment();
  if (closed && (closed->empty() ? open : closed->front()).after == 0 &&
      !events_.damage().found.contains({StoredPart::event_log})) {
    events_.history().set_damage_mark();
    damage.front().hint = "restart nexad, which rebuilds it from the event log";
  }
  return false;
}

void Scrubber::conclude(Step& step) {
  DamageLog& log = events_.damage();
  if (step.repairs > 0) {
    spdlog::warn("job {}: damaged files were repaired from an intact copy", step.part.id.value);
    log.repairs += step.repairs;
  }
  // A repair may have brought back what was purged meanwhile.
  if (const JobRecord* const job = step.job ? events_.cluster().find(step.part.id) : nullptr;
      job != nullptr && job->purged && job->purged->time != step.purged)
    events_.purge_again(step.part.id);
  const bool is_known = log.found.erase(step.part) > 0;
  const bool is_confirmed = unconfirmed_.erase(step.part) > 0 || is_known;
  if (step.damage.empty()) return;
  if (!is_confirmed || events_.is_holding_files()) {
    unconfirmed_.insert(step.part);
    urgent_.insert(step.part);
    return;
  }
  const bool is_repaired = repair(step.part, step.damage);
  for (const core::Error& error : is_known ? std::vector<core::Error>() : step.damage) {
    spdlog::error("{} is damaged: {}; {}", error.where.file, error.message,
                  !is_repaired                           ? error.hint
                  : step.part.kind == StoredPart::inputs ? "it has been deleted"
                                                         : "it is written again");
  }
  if (is_repaired) {
    ++log.repairs;
  } else {
    log.found[step.part] = std::move(step.damage);
  }
}

}  // namespace nexa::daemon
