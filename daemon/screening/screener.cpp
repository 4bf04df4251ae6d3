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
#include "core/model/job_request.hpp"
#include "daemon/backend/agent_backend.hpp"
#include "daemon/backend/slurm_nodes.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr core::Duration pause_after_failed_control = core::seconds(10);
constexpr core::Duration default_retest = core::seconds(10);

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
  if (is_retest || !is_its_turn || schedule_.is_due(node.id)) return std::nullopt;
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

/// Nothing where the kernels run once, as they do on virtual nodes without a `screening` section.
std::optional<SweepPlan> Screener::sweep_for(const NodeRecord& node) {
  const formats::ClusterFile& setup = events_.cluster().setup();
  if (!setup.slurm && !setup.screening) return std::nullopt;
  const bool is_periodic = setup.screening && setup.screening->is_periodic();
  const core::Duration full = is_periodic ? setup.screening->duration() : core::Duration{};
  const bool is_due = schedule_.take(node.id);
  if (node.agent) return std::nullopt;  // a sweep would use cores that the owner has not offered
  if (node.screening.fence.stage == FenceStage::testing) {
    return SweepPlan{protocol::retest_name, is_periodic ? full : default_retest};
  }
  // A suspect has many control jobs to pass, and should not wait for the node to empty.
  const auto standing = events_.cluster().coordinator().validator().standing(node.id);
  if (standing && standing->attribution.suspect) return SweepPlan{"control", {}};
  const SlurmNode* const known = backends_.slurm_node(node.node.name);
  const bool is_idle = known == nullptr || known->state == "idle";
  return SweepPlan{is_due || is_idle ? protocol::screening_name : "control", full};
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
  workers_.run([prepared, named, sweep = sweep_for(node),
                cache = cache_] { prepared->emplace(prepare_control(named, sweep, cache)); },
               [this, prepared, name = node.node.name] {
                 is_preparing_ = false;
                 Result<formats::NamedControl>& control = **prepared;
                 if (control) return submit(name, std::move(*control));
                 spdlog::error("cannot prepare a control job: {}", control.error().message);
                 retry_at_ = events_.now() + pause_after_failed_control;
               });
}

void Screener::submit(const std::string& node, formats::NamedControl control) {
  const ControlAsked fact{.job = events_.cluster().next_job(),
                          .node = node,
                          .user = events_.cluster().setup().controls.user,
                          .description = std::move(control.job),
                          .answer = control.answer};
  if (const auto done = events_.tell(fact); !done) spdlog::error("{}", done.error().message);
}

bool Screener::is_busy() const {
  const auto& jobs = events_.cluster().jobs();
  return is_preparing_ || std::any_of(jobs.begin(), jobs.end(), [](const auto& entry) {
           return entry.second.control && entry.second.phase() == JobPhase::running;
         });
}

}  // namespace nexa::daemon
