#include "daemon/log/fact_json.hpp"

#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "base/text/hex.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/log/host_event_json.hpp"
#include "daemon/log/workflow_event_json.hpp"
#include "formats/hardware/figures_json.hpp"
#include "formats/job/job_file.hpp"
#include "protocol/observed_job_json.hpp"
#include "protocol/reading_json.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::array<std::string_view, 5> ending_words{"result", "error", "no_reply", "aborted",
                                                       "node_lost"};

// The words of the facts, in the order of the alternatives of `ClusterFact`.
constexpr std::array<std::string_view, std::variant_size_v<ClusterFact>> fact_words{
    "founded",
    "setup_changed",
    "restarted",
    "job_asked",
    "job_withdrawn",
    "committed",
    "revealed",
    "replica_lost",
    "replica_retried",
    "replica_placed",
    "replica_refused",
    "node_drained",
    "credit_granted",
    "credit_moved",
    "dispute_opened",
    "woke",
    "rules_changed",
    "control_asked",
    "screening_asked",
    "pardon_granted",
    "job_purged",
    "compacted",
    "node_fenced",
    "node_enrolled",
    "slurm_jobs_billed",
    "account_restricted",
    "token_created",
    "token_revoked",
    "agent_joined",
    "agent_offered",
    "agent_seen",
    "agent_paused",
    "agent_revoked",
    "agent_paid_out",
    "replica_ticked",
    "job_assigned",
    "job_rated",
    "host_class_reported",
    "check_observed",
    "check_replica_placed",
    "check_replica_ended",
    "array_defined",
    "workflow_defined",
    "inputs_staged",
    "nodes_ranked",
    "check_repeat_asked",
    "clock_set",
    "storage_changed",
    "stalled",
    "call_begun",
    "call_answered",
    "records_expired",
    "restore_confirmed",
    "values_concealed"};

using base::JsonRecord;

void fields(JsonRecord& json, ReplicaUsage& usage) {
  json.object("usage", [&](JsonRecord& part) {
    part.field("wall_us", usage.wall, core::Duration::min());
    part.field("core_us", usage.core_time, core::Duration::min());
    part.field("memory_peak_kib", usage.memory_peak_kib);
  });
}

void fields(JsonRecord& json, formats::ClusterText& setup) {
  json.field("setup", setup.file);
  if (json.has("policy", !setup.policy.empty())) json.field("policy", setup.policy);
  if (json.has("catalog", !setup.catalog.empty())) json.field("catalog", setup.catalog);
}

void fields(JsonRecord& json, core::JobDescription& description) {
  Json object = json.is_reading() ? Json() : Json::parse(formats::to_json(description));
  json.field("description", object);
  if (!json.is_reading()) return;
  auto job = formats::parse_job_json(object.dump(), "description");
  if (!job) return json.require(false, "description", "a job: " + job.error().message);
  description = std::move(*job);
}

template <class Fact>
void replica_fields(JsonRecord& json, Fact& fact) {
  json.field("job", fact.job.value);
  json.field("replica", fact.replica.value);
  if constexpr (requires { fact.attempt; }) json.field("attempt", fact.attempt);
}

void fields(JsonRecord& json, Founded& fact) {
  fields(json, fact.setup);
  json.field("secret", fact.secret);
  if (json.has("isolation", fact.isolation != core::Isolation::sandbox)) {
    json.choice("isolation", fact.isolation, core::isolation_names);
  }
  if (json.has("rules")) return json.choice("rules", fact.rules, validator::rule_set_names);
  // Format 1 had one rule set, and did not name it.
  fact.rules = validator::RuleSet::strikes;
}

void fields(JsonRecord& json, RulesChanged& fact) {
  json.choice("rules", fact.rules, validator::rule_set_names);
}

void fields(JsonRecord& json, SetupChanged& fact) {
  fields(json, fact.setup);
  if (json.is_reading()) fact.revises = false;
  if (json.has("revises", fact.revises)) json.field("revises", fact.revises);
}

void fields(JsonRecord& json, Restarted& fact) {
  json.field("version", fact.version);
  if (json.has("epoch", fact.epoch != 0)) json.field("epoch", fact.epoch);
  if (json.has("skipped_jobs", fact.skipped_jobs != 0)) {
    json.field("skipped_jobs", fact.skipped_jobs);
  }
  if (json.has("suspends", fact.suspends)) json.field("suspends", fact.suspends);
  if (json.has("upgrades", fact.upgrades)) json.field("upgrades", fact.upgrades);
}

void fields(JsonRecord& json, RestoreConfirmed& fact) {
  json.field("by", fact.by);
}

void fields(JsonRecord& json, ValuesConcealed& fact) {
  json.field("job", fact.job.value);
  json.field("contract", fact.contract);
  json.field("salt", fact.salt);
  json.field("names", fact.names);
  json.field("digests", fact.digests);
  json.field("failures", fact.failures);
}

void fields(JsonRecord& json, JobAsked& fact) {
  json.field("job", fact.job.value);
  json.field("user", fact.user);
  fields(json, fact.description);
  if (json.is_reading()) fact.allows_strict_quorum = false;
  if (json.has("allows_strict_quorum", fact.allows_strict_quorum)) {
    json.field("allows_strict_quorum", fact.allows_strict_quorum);
  }
  if (json.has("array", fact.array_first != 0)) {
    json.object("array", [&](JsonRecord& array) {
      array.field("first", fact.array_first);
      array.field("index", fact.array_index);
    });
  }
  if (json.has("steps", !fact.steps.empty())) json.field("steps", fact.steps);
  fields(json, fact.handling);
  if (!json.has("batch_job", fact.batch_job.has_value())) return;
  BatchJob& batch_job = fact.batch_job ? *fact.batch_job : fact.batch_job.emplace();
  json.object("batch_job", [&](JsonRecord& part) {
    part.field("id", batch_job.id, 1);
    part.field("submission", batch_job.submission);
    if (!part.has("step", batch_job.step.has_value())) return;
    part.field("step", batch_job.step ? *batch_job.step : batch_job.step.emplace());
  });
}

void fields(JsonRecord& json, JobWithdrawn& fact) {
  json.field("job", fact.job.value);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, ReplicaCommitted& fact) {
  replica_fields(json, fact);
  json.field("commitment", fact.commitment);
  fields(json, fact.usage);
  protocol::reading_field(json, fact.reading);
}

void fields(JsonRecord& json, ResultRevealed& fact) {
  replica_fields(json, fact);
  if (json.has("problem", !fact.proven)) {
    if (json.is_reading()) fact.proven = false;
    json.field("problem", fact.problem);
    if (json.has("blameless", fact.blameless)) json.field("blameless", fact.blameless);
    return;
  }
  json.field("digest", fact.digest);
  if (json.has("tie_break", fact.wants_tie_break)) json.field("tie_break", fact.wants_tie_break);
  if (json.has("recorded", fact.is_recorded)) json.field("recorded", fact.is_recorded);
  if (json.has("experiment", fact.next_experiment != NextExperiment::none))
    json.choice("experiment", fact.next_experiment, next_experiment_names);
  if (json.has("corrections", !fact.corrections.empty()))
    json.list("corrections", fact.corrections, correction_fields);
  if (!json.has("comparisons", !fact.comparisons.empty())) return;
  json.list("comparisons", fact.comparisons, comparison_fields);
}

void fields(JsonRecord& json, ReplicaLost& fact) {
  replica_fields(json, fact);
  json.choice("ending", fact.ending, ending_words);
  json.field("how", fact.how);
  json.field("message", fact.message);
  json.field("exit_status", fact.exit_status);
  fields(json, fact.usage);
  if (json.has("may_repeat", fact.may_repeat)) json.field("may_repeat", fact.may_repeat);
}

void fields(JsonRecord& json, ReplicaRetried& fact) {
  replica_fields(json, fact);
}

void fields(JsonRecord& json, ReplicaPlaced& fact) {
  replica_fields(json, fact);
  json.field("node", fact.node);
  if (json.has("launch")) json.field("launch", fact.launch);
  if (json.has("other_nodes", !fact.other_nodes.empty()))
    json.field("other_nodes", fact.other_nodes);
}

void fields(JsonRecord& json, ReplicaRefused& fact) {
  replica_fields(json, fact);
  json.field("for_good", fact.for_good);
  json.field("message", fact.message);
}

void fields(JsonRecord& json, NodeDrained& fact) {
  json.field("node", fact.node);
  json.field("undo", fact.undo);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, ControlAsked& fact) {
  json.field("job", fact.job.value);
  json.field("node", fact.node);
  json.field("user", fact.user);
  fields(json, fact.description);
  json.field("answer", fact.answer);
  protocol::plan_field(json, fact.tests);
  if (json.has("repeats", fact.repeats != core::JobId{})) json.field("repeats", fact.repeats.value);
}

void fields(JsonRecord& json, NodesRanked& fact) {
  json.list("changes", fact.changes, [](JsonRecord& item, NodesRanked::Change& change) {
    item.field("node", change.node);
    item.choice("standing", change.finding.standing, validator::evidence::standing_names);
    item.field("score_tenths", change.finding.score_tenths);
    item.field("text", change.finding.text);
  });
}

void fields(JsonRecord& json, ScreeningAsked& fact) {
  json.field("node", fact.node);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, PardonGranted& fact) {
  json.field("node", fact.node);
  json.field("reason", fact.reason);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, NodeFenced& fact) {
  json.field("node", fact.node);
  json.choice("stage", fact.stage, fence_stage_names);
  json.field("evidence", fact.evidence.value);
  json.field("reason", fact.reason);
}

void fields(JsonRecord& json, NodeEnrolled& fact) {
  json.field("node", fact.node);
  json.field("key", fact.key);
}

void fields(JsonRecord& json, HostClassReported& fact) {
  json.field("nodes", fact.nodes);
  json.field("host_class", fact.host_class);
}

void fields(JsonRecord& json, SlurmJobsBilled& fact) {
  core::Duration until = fact.until.time_since_epoch();
  json.field("until_us", until);
  if (json.is_reading()) fact.until = core::Time{until};
  json.list("jobs", fact.jobs, [](JsonRecord& item, SlurmUsage& job) {
    item.field("id", job.id);
    item.field("start_s", job.start_s);
    item.field("end_s", job.end_s);
    item.field("seconds", job.seconds);
    item.field("account", job.account);
    item.field("user", job.user);
    item.field("nodes", job.nodes);
    item.field("cpus", job.cpus);
    item.field("gpus", job.gpus);
    item.field("memory_mib", job.memory_mib);
    if (item.has("node_failed", job.node_failed)) item.field("node_failed", job.node_failed);
  });
}

void fields(JsonRecord& json, AccountRestricted& fact) {
  json.field("account", fact.account);
  json.field("action", fact.action);
  json.field("previous_limit", fact.previous_limit);
}

void fields(JsonRecord& json, CreditGranted& fact) {
  json.field("user", fact.user);
  json.field("amount", fact.amount);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, CreditTransferred& fact) {
  json.field("from", fact.from);
  json.field("to", fact.to);
  json.field("amount", fact.amount);
}

void fields(JsonRecord& json, DisputeOpened& fact) {
  json.field("job", fact.job.value);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, JobPurged& fact) {
  json.field("job", fact.job.value);
  json.field("by", fact.by);
  json.field("outputs", fact.outputs);
  json.field("logs", fact.logs);
  json.field("inputs", fact.inputs);
}

void fields(JsonRecord& json, RecordsExpired& fact) {
  const auto id = [](JsonRecord& item, core::JobId& one) { item.field("id", one.value); };
  json.list("jobs", fact.jobs, id);
  json.list("checks", fact.checks, id);
}

void fields(JsonRecord& json, TokenCreated& fact) {
  json.field("id", fact.id);
  json.field("user", fact.token.user);
  json.choice("scope", fact.token.scope, token_scope_names);
  json.field("sha256", fact.token.hash);
  json.field("label", fact.token.label);
  json.field("by", fact.token.by);
  if (json.has("session", fact.token.is_session)) json.field("session", fact.token.is_session);
  if (json.has("parent", !fact.token.parent.empty())) json.field("parent", fact.token.parent);
  if (!json.has("expires_us", fact.token.expires != core::never)) return;
  core::Duration expires = fact.token.expires.time_since_epoch();
  json.field("expires_us", expires);
  if (json.is_reading()) fact.token.expires = core::Time{expires};
}

void fields(JsonRecord& json, TokenRevoked& fact) {
  json.field("id", fact.id);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, AgentJoined& fact) {
  json.field("node", fact.node.name);
  json.field("owner", fact.node.owner);
  if (json.has("site", !fact.node.site.empty())) json.field("site", fact.node.site);
  json.field("tier", fact.node.tier);
  json.field("gpus", fact.node.capacity.gpus);
  json.field("gpu_type", fact.node.gpu_type);
  json.field("gpu_memory_mib", fact.node.gpu_memory_mib);
  json.field("key", fact.key);
  formats::figures_field(json, fact.figures);
  protocol::offer_fields(json, fact.offer);
}

void fields(JsonRecord& json, AgentOffered& fact) {
  json.field("node", fact.node);
  protocol::offer_fields(json, fact.offer);
}

void fields(JsonRecord& json, AgentSeen& fact) {
  json.field("node", fact.node);
  json.field("online", fact.online);
  json.field("resting", fact.resting);
  core::Duration heard = fact.heard.time_since_epoch();
  if (json.has("heard_us", heard.count() != 0)) json.field("heard_us", heard);
  if (json.is_reading()) fact.heard = core::Time{heard};
}

void fields(JsonRecord& json, AgentPaused& fact) {
  json.field("node", fact.node);
  json.field("paused", fact.paused);
  json.field("by", fact.by);
}

void fields(JsonRecord& json, AgentRevoked& fact) {
  json.field("node", fact.node);
  json.field("by", fact.by);
  if (json.has("leaves", fact.leaves)) json.field("leaves", fact.leaves);
}

void fields(JsonRecord& json, AgentPaidOut& fact) {
  json.field("node", fact.node);
}

void fields(JsonRecord& json, ReplicaTicked& fact) {
  replica_fields(json, fact);
  json.field("tick", fact.tick);
  json.field("word", fact.word);
}

void fields(JsonRecord& json, JobAssigned& fact) {
  json.field("job", fact.job.value);
  json.field("node", fact.node);
}

void fields(JsonRecord& json, JobRated& fact) {
  json.field("job", fact.job.value);
  json.field("stars", fact.stars);
  json.field("comment", fact.comment);
}

void fields(JsonRecord& json, CheckObserved& fact) {
  check_fields(json, fact.observed);
}

void fields(JsonRecord& json, CheckReplicaPlaced& fact) {
  replica_fields(json, fact.key);
  json.field("nodes", fact.nodes);
}

void fields(JsonRecord& json, CheckReplicaEnded& fact) {
  replica_fields(json, fact.key);
  check_fields(json, fact.report);
}

void fields(JsonRecord& json, CheckRepeatAsked& fact) {
  json.field("check", fact.check.value);
  json.field("slurm_job", fact.slurm_job);
  json.field("nodes", fact.nodes);
  json.field("by", fact.by);
}

void fields(JsonRecord& /*json*/, Compacted& /*fact*/) {}

void fields(JsonRecord& /*json*/, Woke& /*fact*/) {}

void fields(JsonRecord& json, RecordedFact& recorded) {
  core::Duration time = recorded.time.time_since_epoch();
  std::string decisions = core::to_hex(recorded.decisions);
  json.field("t_us", time);
  json.object(fact_words.at(recorded.fact.index()), [&](JsonRecord& part) {
    std::visit([&](auto& fact) { fields(part, fact); }, recorded.fact);
  });
  json.field("decisions", decisions);
  json.field("entries", recorded.entries);
  if (!json.is_reading()) return;
  recorded.time = core::Time{time};
  const std::string hash = base::bytes_of_hex(decisions).value_or("");
  json.require(hash.size() == 8, "decisions", "16 hexadecimal digits");
  for (const char byte : hash) {
    recorded.decisions = recorded.decisions << 8 | static_cast<unsigned char>(byte);
  }
}

template <std::size_t index = 0>
std::optional<ClusterFact> make_fact(std::string_view word) {
  if constexpr (index < fact_words.size()) {
    if (fact_words.at(index) == word) return ClusterFact(std::in_place_index<index>);
    return make_fact<index + 1>(word);
  } else {
    return std::nullopt;
  }
}

core::Error corrupt_line(std::string message, const std::string& file, int line) {
  return {.code = core::ErrorCode::corrupt,
          .message = std::move(message),
          .hint = "the event log was modified outside nexad, or was written by another version",
          .where = {.file = file, .line = line, .column = 0}};
}

}  // namespace

void comparison_fields(JsonRecord& json, ResultComparison& comparison) {
  json.field("other", comparison.other.value);
  json.field("equal", comparison.equal);
  if (json.has("distance", comparison.distance != 0)) json.field("distance", comparison.distance);
  if (json.has("lean_permille", comparison.lean_permille != 0)) {
    json.field("lean_permille", comparison.lean_permille);
  }
  if (json.has("reason", !comparison.reason.empty())) json.field("reason", comparison.reason);
  if (json.has("rounding", comparison.is_rounding)) json.field("rounding", comparison.is_rounding);
  if (json.has("unjudged", comparison.is_unjudged)) json.field("unjudged", comparison.is_unjudged);
  if (json.has("partial", comparison.is_partial)) json.field("partial", comparison.is_partial);
  if (json.has("unverified", comparison.has_unverified))
    json.field("unverified", comparison.has_unverified);
}

void correction_fields(JsonRecord& json, CorrectedComparison& correction) {
  json.field("replica", correction.replica.value);
  comparison_fields(json, correction.comparison);
}

std::string to_line(const RecordedFact& recorded) {
  return base::write_json([&](JsonRecord& json) { fields(json, base::for_writing(recorded)); }) +
         '\n';
}

core::Result<RecordedFact> parse_fact_line(std::string_view line, const std::string& file,
                                           int line_number) {
  const auto json = base::parse_strict_json(line, file, {.values = 1'000'000});
  if (!json) return corrupt_line(json.error().message, file, line_number);
  if (!json->is_object() || json->size() != 4) {
    return corrupt_line("a line must have a time, an event, decisions and entries", file,
                        line_number);
  }
  const auto member = std::next(json->begin());
  auto fact = make_fact(member.key());
  if (!fact) return corrupt_line("unknown event '" + member.key() + "'", file, line_number);
  RecordedFact recorded;
  recorded.fact = std::move(*fact);
  const auto read = base::read_json(*json, file, [&](JsonRecord& from) { fields(from, recorded); });
  if (!read) return corrupt_line(read.error().message, file, line_number);
  return recorded;
}

}  // namespace nexa::daemon
