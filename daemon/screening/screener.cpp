#include "daemon/screening/screener.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "core/model/job_request.hpp"
#include "daemon/backend/agent_backend.hpp"
#include "daemon/backend/slurm_nodes.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/tasks/changed_rules.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr core::Duration pause_after_failed_control = core::seconds(10);
constexpr core::Duration default_retest = core::seconds(10);

std::uint64_t first_word(const core::Digest& digest) {
  std::uint64_t word = 0;
  for (std::size_t i = 0; i < sizeof word; ++i) word = word << 8U | digest.bytes.at(i);
  return word;
}

/// Beyond the sweep's own limit: for the least rounds, for a unit that hangs, and for the site's.
core::Duration time_for_tests(const core::TestPlan& plan) {
  core::Duration time = core::seconds(!plan.has_whole_node ? 60 : plan.gpus == 0U ? 120 : 240);
  for (const core::SiteTest& test : plan.site_tests) time += test.time_limit;
  return std::chrono::ceil<std::chrono::seconds>(time);
}

Result<formats::NamedControl> prepare_builtin(const std::optional<SweepPlan>& sweep) {
  core::Digest seed;
  if (::getrandom(seed.bytes.data(), seed.bytes.size(), 0) != std::ssize(seed.bytes)) {
    return base::system_error("read", "random bytes", errno);
  }
  // Twice, so that a transient fault of this machine cannot convict a node.
  const core::Digest answer = protocol::builtin_control_answer(seed);
  if (answer != protocol::builtin_control_answer(seed)) {
    return core::make_error(core::ErrorCode::corrupt,
                            "this machine computed two different answers; check its hardware");
  }
  formats::NamedControl control{
      .file = {}, .job = protocol::builtin_control(seed), .answer = answer};
  if (sweep) {
    control.job = protocol::sweep_control(seed, sweep->duration);
    control.job.name = sweep->name;
    control.job.resources.memory_kib =
        std::max(control.job.resources.memory_kib, sweep->memory_kib);
    control.job.time_limit += time_for_tests(*sweep->tests);
  }
  return control;
}

Result<void> cache_control_inputs(const core::JobDescription& job,
                                  const base::ContentCache& cache) {
  for (const core::JobInput& input : job.inputs) {
    if (cache.find(*input.sha256)) continue;
    const base::FileDescriptor file(
        ::open(input.source.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file.is_open()) return base::system_error("open", input.source, errno);
    if (auto added = cache.add(file, UINT64_MAX, input.sha256); !added) return added.error();
  }
  return {};
}

Result<formats::NamedControl> prepare_control(const std::optional<formats::NamedControl>& named,
                                              const std::optional<SweepPlan>& sweep,
                                              const base::ContentCache& cache) {
  if (!named) return prepare_builtin(sweep);
  const auto cached = cache_control_inputs(named->job, cache);
  if (cached) return *named;
  spdlog::error("control job {}: {}; using the built-in one", named->file, cached.error().message);
  return prepare_builtin(sweep);
}

formats::NamedControl tier_check_for(const NodeRecord& node,
                                     const formats::AgentSettings& settings) {
  constexpr int patience = 60;  // a slow machine only loses the tier, and is not at fault
  const auto own = settings.check_rates.find(node.agent->claimed_tier);
  const std::uint64_t per_millisecond = own == settings.check_rates.end()
                                            ? tier::default_check_rate(node.agent->claimed_tier)
                                            : own->second.value;
  auto [job, answer] = protocol::timed_control(
      base::random_digest(),
      per_millisecond * static_cast<std::uint64_t>(settings.check_time.count() / 1000));
  job.resources.cores = node.spec.capacity.cores;
  job.time_limit = std::max(job.time_limit, settings.check_time * patience);
  return {.file = {}, .job = std::move(job), .answer = answer};
}

bool fits_node(const core::JobDescription& job, const NodeRecord& node, const TierTable& tiers) {
  const auto allowed = tiers.numbers_for(job);
  const std::string& gpu_type = job.resources.gpu_type;
  return allowed && (*allowed >> node.spec.tier.value & 1U) != 0 &&
         node.spec.capacity.contains(core::request_of(job).per_slot) &&
         node.spec.gpu_memory_mib >= core::request_of(job).gpu_memory_mib &&
         (gpu_type.empty() || gpu_type == node.node.gpu_type);
}

enum class ControlPurpose : std::uint8_t { suspicion, screening, retest };

ControlPurpose purpose_of_control(const Cluster& cluster, const NodeRecord& node) {
  if (node.screening.fence.stage == FenceStage::testing) return ControlPurpose::retest;
  return cluster.controls().requested.contains(node.id) ? ControlPurpose::screening
                                                        : ControlPurpose::suspicion;
}

}  // namespace

/// Job files and built-in kernels take turns on each node: a node can recognize the kernels, and it
/// can remember the answer to a job file. A node that has failed one gets it until it passes.
std::optional<formats::NamedControl> Screener::named_control_for(const NodeRecord& node) {
  const Cluster& cluster = events_.cluster();
  const NodeScreening& past = node.screening;
  const bool is_retest = past.fence.stage == FenceStage::testing;
  const bool is_its_turn = (past.passed + past.failed + past.inconclusive) % 2 == 0;
  const auto standing = cluster.coordinator().validator().standing(node.id);
  const bool was_wrong =
      standing && standing->attribution.fault.evidence == validator::Evidence::wrong_control;
  // Errors in a row would quarantine the node, although their cause may be a licence server.
  if (!is_retest && !is_its_turn && !was_wrong) return std::nullopt;
  for (const formats::NamedControl& control : named_) {
    if (!past.failed_tests.contains(control.answer) ||
        !fits_node(control.job, node, cluster.tiers()))
      continue;
    formats::NamedControl again = control;
    if (is_retest) again.job.name = protocol::retest_name;
    return again;
  }
  // A job file would run in place of the tests that the node has to answer.
  if (is_retest || !is_its_turn || schedule_.is_due(node.id) ||
      !cluster.controls().accusing_tests(node, cluster.setup()).empty())
    return std::nullopt;
  const bool is_suspect = standing && standing->attribution.suspect;
  std::vector<const formats::NamedControl*> usable;
  for (const formats::NamedControl& control : named_) {
    // A suspect needs a job that it can fail.
    if (is_suspect && !cluster.controls().confirmed.contains(control.answer)) continue;
    if (fits_node(control.job, node, cluster.tiers())) usable.push_back(&control);
  }
  if (usable.empty()) return std::nullopt;
  return *usable[turn_++ % usable.size()];
}

/// Nothing where the kernels run once. They do on agents, and on virtual nodes without a
/// `screening` section unless an administrator has asked.
std::optional<SweepPlan> Screener::sweep_for(const NodeRecord& node) {
  const Cluster& cluster = events_.cluster();
  const formats::ClusterFile& setup = cluster.setup();
  if (!setup.slurm && !setup.screening && !cluster.controls().requested.contains(node.id))
    return std::nullopt;
  const bool is_periodic = setup.screening && setup.screening->is_periodic();
  const core::Duration full = is_periodic ? setup.screening->duration() : core::Duration{};
  const bool is_due = schedule_.take(node.id);
  const bool stays_busy = schedule_.take_busy(node.id);
  if (node.agent) return std::nullopt;  // a sweep would use cores that the owner has not offered
  if (node.screening.fence.stage == FenceStage::testing)
    return with_tests({protocol::retest_name, is_periodic ? full : default_retest}, node);
  const SlurmNode* const known = backends_.slurm_node(node.node.name);
  const bool is_idle = known == nullptr || known->state == "idle";
  // A suspect has many control jobs to pass, and should not wait for the node to empty.
  const auto standing = cluster.coordinator().validator().standing(node.id);
  if (standing && standing->attribution.suspect &&
      !(is_idle && cluster.controls().requested.contains(node.id)))
    return with_tests({"control", {}}, node);
  // The validator repeats a job that was lost with its node, which may crash the node again.
  const auto& records = cluster.controls().tests.of(node.id);
  const auto basic = records.find("basic");
  if (basic != records.end() && basic->second.failure && !is_due &&
      !cluster.controls().requested.contains(node.id))
    return with_tests({"control", {}}, node);
  // Only the whole node can answer a failed test, and one core says little about crashes.
  const bool is_accused = !cluster.controls().accusing_tests(node, setup).empty() ||
                          cluster.checks().history().estimates().findings().contains(node.id);
  const bool is_whole = is_due || is_idle || (is_accused && !stays_busy);
  return with_tests({is_whole ? protocol::screening_name : "control", full}, node);
}

SweepPlan Screener::with_tests(SweepPlan sweep, const NodeRecord& node) const {
  const Cluster& cluster = events_.cluster();
  const bool is_whole =
      sweep.name == protocol::screening_name || sweep.name == protocol::retest_name;
  core::TestPlan& plan = sweep.tests.emplace(
      formats::plan_tests(cluster.setup().screening.value_or(formats::ScreeningSettings{}),
                          as_tested(node), sweep.duration, is_whole));
  plan.seed = first_word(base::random_digest());
  const std::int64_t day = events_.now().time_since_epoch() / core::seconds(86'400);
  plan.shared_seed = first_word(base::sha256(cluster.setup().name + ' ' + std::to_string(day)));
  for (core::SiteTest& test : plan.site_tests)
    test.drain = test.drain && cluster.controls().tests.is_failure_confirmable(node.id, test.name);
  // Each hardware thread gets a process, which loads the libraries before the memory is tested.
  constexpr std::uint64_t base_kib = 128 << 10;
  constexpr std::uint64_t kib_per_core = 96 << 10;
  const core::Resources& size = node.node.capacity;
  const std::uint64_t most = size.memory_kib / 20 * 19;  // Slurm may keep some for the system
  const std::uint64_t for_processes = base_kib + (is_whole ? size.cores * kib_per_core : 0);
  const std::uint64_t beside_patterns = for_processes / 8 + base_kib;
  sweep.memory_kib =
      is_whole ? std::min(most, std::max(for_processes, plan.memory_kib + beside_patterns)) : 0;
  plan.memory_kib = std::min(plan.memory_kib, most - std::min(most / 2, beside_patterns));
  return sweep;
}

bool Screener::repeat_owed_job(const NodeRecord& node) {
  const Cluster& cluster = events_.cluster();
  const JobRecord* const job = node.screening.fence.stage == FenceStage::testing
                                   ? owed_job(cluster, node.screening)
                                   : nullptr;
  const auto is_stored = [this](const core::JobInput& input) {
    return cache_.find(*input.sha256).has_value();
  };
  if (job == nullptr || !fits_node(job->description, node, cluster.tiers()) ||
      !std::ranges::all_of(job->description.inputs, is_stored) ||
      !read_environment(events_.state(), *job) || !check_rules_unchanged(cluster, *job))
    return false;
  formats::NamedControl control{
      .file = {}, .job = job->description, .answer = accepted_digest(*job)};
  control.job.name = protocol::retest_name;
  control.job.slurm = {};  // the user's account and partition
  control.job.array.reset();
  control.job.deadline.reset();
  control.job.deadline_after.reset();
  submit(node.node.name, std::move(control), {}, job->id);
  return true;
}

std::optional<core::Duration> Screener::until_next_event() const {
  const auto pass = schedule_.until_next_event();
  const core::Duration retry = retry_at_ - events_.now();
  return retry > core::Duration{} ? std::min(retry, pass.value_or(retry)) : pass;
}

void Screener::advance() {
  const Cluster& cluster = events_.cluster();
  log_.update(cluster);
  schedule_.advance();
  if (is_preparing_ || cluster.controls().wanted.empty() || events_.now() < retry_at_) return;
  const NodeRecord& node = cluster.nodes()[cluster.controls().wanted.front().value];
  if (repeat_owed_job(node)) return;
  is_preparing_ = true;
  if (is_tier_check_due(cluster, node, events_.now())) {
    return workers_.run([] {},
                        [this, id = node.id] {
                          is_preparing_ = false;
                          const NodeRecord& agent = events_.cluster().nodes()[id.value];
                          submit(agent.node.name,
                                 tier_check_for(agent, events_.cluster().setup().agents));
                        });
  }
  const auto prepared = std::make_shared<std::optional<Result<formats::NamedControl>>>();
  const auto named = named_control_for(node);
  const auto sweep = sweep_for(node);
  workers_.run([prepared, named, sweep,
                cache = cache_] { prepared->emplace(prepare_control(named, sweep, cache)); },
               [this, prepared, sweep, id = node.id, purpose = purpose_of_control(cluster, node)] {
                 is_preparing_ = false;
                 const NodeRecord& target = events_.cluster().nodes()[id.value];
                 // A retest or screening that was requested meanwhile needs another job.
                 if (purpose != purpose_of_control(events_.cluster(), target)) return;
                 Result<formats::NamedControl>& control = **prepared;
                 if (control) return submit(target.node.name, std::move(*control), sweep);
                 spdlog::error("cannot prepare a control job: {}", control.error().message);
                 retry_at_ = events_.now() + pause_after_failed_control;
               });
}

void Screener::submit(const std::string& node, formats::NamedControl control,
                      const std::optional<SweepPlan>& sweep, core::JobId repeats) {
  const bool is_sweep = sweep && protocol::sweep_of(control.job.command);
  const ControlAsked fact{.job = events_.cluster().next_job(),
                          .node = node,
                          .user = events_.cluster().setup().controls.user,
                          .description = std::move(control.job),
                          .answer = control.answer,
                          .tests = is_sweep ? sweep->tests : std::nullopt,
                          .repeats = repeats};
  if (const auto done = events_.tell(fact); !done) spdlog::error("{}", done.error().message);
}

bool Screener::is_busy() const {
  const auto& jobs = events_.cluster().jobs();
  return is_preparing_ || std::any_of(jobs.begin(), jobs.end(), [](const auto& entry) {
           return entry.second.control && entry.second.phase() == JobPhase::running;
         });
}

}  // namespace nexa::daemon
