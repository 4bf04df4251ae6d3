#include "daemon/api/calls.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <sstream>
#include <utility>

#include "base/text/json_record.hpp"
#include "base/text/values.hpp"
#include "core/build_info.hpp"
#include "core/suggest.hpp"
#include "daemon/api/calls_restore.hpp"
#include "daemon/api/damage_guard.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// What a caller over HTTP needs. On the Unix socket, a user may make all calls but an agent's.
/// Handlers then check whose job, node or account it is. `owner`: see `may_manage_agents`.
enum class Access : std::uint8_t { read, submit, node, admin, owner, agent, socket, anybody };

void call_reload(Call&& call) {
  if (!demand_admin(call)) return;
  call.api.reload();
  call.answer(CallAnswer{});
}

struct NamedCall {
  std::string_view name;
  void (*serve)(Call&& call);
  Access access;
};

constexpr auto all_calls = std::to_array<NamedCall>({
    {"hello", call_hello, Access::read},
    {"health", call_health, Access::anybody},
    {"health.list", call_health_list, Access::read},
    {"clock.confirm", call_clock_confirm, Access::admin},
    {"metrics", call_metrics, Access::read},
    {"overview", call_overview, Access::read},
    {"network", call_network, Access::admin},
    {"link.open", call_link_open, Access::anybody},
    {"event.follow", call_event_follow, Access::read},
    {"input.put", call_input_put, Access::submit},
    {"input.find", call_input_find, Access::submit},
    {"array.show", call_array_show, Access::read},
    {"array.cancel", call_array_cancel, Access::submit},
    {"array.table", call_array_table, Access::read},
    {"table.read", call_table_read, Access::submit},
    {"workflow.submit", call_workflow_submit, Access::submit},
    {"job.submit", call_job_submit, Access::submit},
    {"job.find", call_job_find, Access::socket},
    {"job.list", call_job_list, Access::read},
    {"job.show", call_job_show, Access::read},
    {"job.verdict", call_job_verdict, Access::read},
    {"job.result", call_job_result, Access::read},
    {"job.file", call_job_file, Access::read},
    {"job.log", call_job_log, Access::read},
    {"job.tail", call_job_tail, Access::submit},
    {"job.resubmit", call_job_resubmit, Access::submit},
    {"job.archive", call_job_archive, Access::read},
    {"job.cancel", call_job_cancel, Access::submit},
    {"job.purge", call_job_purge, Access::submit},
    {"job.wait", call_job_wait, Access::read},
    {"job.explain", call_job_explain, Access::read},
    {"job.assign", call_job_assign, Access::submit},
    {"job.rate", call_job_rate, Access::submit},
    {"job.escrow", call_job_escrow, Access::read},
    {"job.stream", call_job_stream, Access::read},
    {"check.list", call_check_list, Access::read},
    {"check.files", call_check_files, Access::read},
    {"check.attestation", call_check_attestation, Access::read},
    {"check.repeat", call_check_repeat, Access::submit},
    {"check.report", call_check_report, Access::read},
    {"node.list", call_node_list, Access::read},
    {"node.show", call_node_show, Access::read},
    {"node.drain", call_node_drain, Access::admin},
    {"node.screen", call_node_screen, Access::admin},
    {"node.pardon", call_node_pardon, Access::admin},
    {"node.register", call_node_register, Access::node},
    {"node.enrol", call_node_enrol, Access::anybody},
    {"node.leave", call_node_leave, Access::owner},
    {"node.work", call_node_work, Access::read},
    {"node.revoke", call_node_revoke, Access::owner},
    {"node.availability", call_node_availability, Access::owner},
    {"node.withdraw", call_node_withdraw, Access::owner},
    {"node.offer", call_node_offer, Access::owner},
    {"node.reputation", call_node_reputation, Access::read},
    {"node.statistics", call_node_statistics, Access::read},
    {"agent.hello", call_agent_hello, Access::agent},
    {"agent.heartbeat", call_agent_heartbeat, Access::agent},
    {"agent.task", call_agent_task, Access::agent},
    {"agent.input", call_agent_input, Access::agent},
    {"agent.upload", call_agent_upload, Access::agent},
    {"agent.finish", call_agent_finish, Access::agent},
    {"agent.leave", call_node_leave, Access::agent},
    {"credit.balance", call_credit_balance, Access::read},
    {"credit.statement", call_credit_statement, Access::read},
    {"credit.grant", call_credit_grant, Access::admin},
    {"credit.transfer", call_credit_transfer, Access::submit},
    {"dispute.open", call_dispute_open, Access::submit},
    {"dispute.list", call_dispute_list, Access::read},
    {"bounty.list", call_bounty_list, Access::read},
    {"sponsor.list", call_sponsor_list, Access::read},
    {"leaderboard", call_leaderboard, Access::read},
    {"ledger.checkpoint", call_ledger_checkpoint, Access::read},
    {"ledger.proof", call_ledger_proof, Access::read},
    {"ledger.consistency", call_ledger_consistency, Access::read},
    {"token.create", call_token_create, Access::admin},
    {"token.list", call_token_list, Access::read},
    {"token.revoke", call_token_revoke, Access::read},
    {"session.link", call_session_link, Access::read},
    {"session.open", call_session_open, Access::anybody},
    {"session.close", call_session_close, Access::read},
    {"backup.begin", call_backup_begin, Access::socket},
    {"backup.end", call_backup_end, Access::socket},
    {"restore.confirm", call_restore_confirm, Access::socket},
    {"daemon.reload", call_reload, Access::socket},
    {"daemon.stop", call_stop, Access::socket},
});

bool may_manage_agents(const Caller& caller) {
  return caller.scope == TokenScope::node || caller.scope == TokenScope::admin ||
         caller.is_from_socket;
}

/// Why the caller may not make the call; empty: it may.
std::string objection_to(const Call& call, Access access) {
  const Caller& caller = call.caller;
  if (access == Access::anybody) return {};
  if (caller.agent || access == Access::agent) {
    if (!caller.agent) return "this call requires an agent's key";
    if (access != Access::agent) return "this call requires a token";
    const auto node = call.params.find("node");
    const std::string& own = call.events.cluster().nodes()[caller.agent->value].node.name;
    return node != call.params.end() && *node == own ? "" : "the key belongs to another node";
  }
  if (!caller.is_over_http()) return {};
  if (access == Access::socket) return "this call is not available over HTTP";
  if (access == Access::owner && may_manage_agents(caller)) return {};
  const auto needed = access == Access::owner ? TokenScope::node : static_cast<TokenScope>(access);
  if (needed == TokenScope::read || caller.scope == needed || caller.is_admin) return {};
  return "this call requires a token with the scope '" +
         std::string(token_scope_names.at(static_cast<std::size_t>(needed))) + '\'';
}

const Json* member_of(const Call& call, const char* name) {
  const auto found = call.params.find(name);
  return found == call.params.end() || found->is_null() ? nullptr : &*found;
}

void refuse_member(const Call& call, const char* name, const std::string& expected) {
  const bool is_there = member_of(call, name) != nullptr;
  refuse(call, core::ErrorCode::invalid_argument,
         '\'' + std::string(name) + '\'' + (is_there ? " is not " + expected : " is missing"), {},
         std::string("/") + name);
}

}  // namespace

core::Result<void> Call::record(const ClusterFact& fact) const {
  if (const auto& damage = events.damage().unreadable_record) return *damage;
  responder->before_change();
  return events.tell(fact);
}

void serve_call(std::string_view name, Call&& call) {
  const auto found = std::find_if(all_calls.begin(), all_calls.end(),
                                  [&](const NamedCall& one) { return one.name == name; });
  if (found != all_calls.end()) {
    std::string objection = objection_to(call, found->access);
    if (!objection.empty()) return refuse(call, core::ErrorCode::refused, std::move(objection));
    // The call comes again with its body.
    const std::string user = call.awaits_body ? "" : call.caller.user;
    if (!call.api.repeated_calls.admit(call.events, user, name, call.params, call.responder))
      return;
    DamageLog& damage = call.events.damage();
    const auto guard = std::make_shared<DamageGuard>(call.responder, damage);
    call.responder = guard;
    found->serve(std::move(call));
    guard->remember_damage();
    damage.unreadable_record.reset();
    return;
  }
  std::array<std::string_view, all_calls.size()> names{};
  std::transform(all_calls.begin(), all_calls.end(), names.begin(),
                 [](const NamedCall& one) { return one.name; });
  refuse(call, core::ErrorCode::not_found, "unknown call '" + std::string(name) + '\'',
         core::suggestion(name, names));
}

bool needs_credentials(std::string_view name) {
  return std::none_of(all_calls.begin(), all_calls.end(), [&](const NamedCall& one) {
    return one.name == name && one.access == Access::anybody;
  });
}

void answer_with(const Call& call, Json result, base::FileDescriptor file) {
  call.answer(CallAnswer{std::move(result), std::move(file)});
}

void refuse(const Call& call, core::Error error, std::string pointer) {
  call.answer(protocol::CallError{.error = std::move(error), .pointer = std::move(pointer)});
}

void refuse(const Call& call, core::ErrorCode code, std::string message, std::string hint,
            std::string pointer) {
  refuse(call, core::make_error(code, std::move(message), std::move(hint)), std::move(pointer));
}

bool tell(const Call& call, const ClusterFact& fact) {
  const auto done = call.record(fact);
  if (!done) refuse(call, done.error(), done.error().where.file);
  return done.has_value();
}

std::optional<std::string> optional_text_of(const Call& call, const char* name) {
  const Json* member = member_of(call, name);
  if (member == nullptr) return std::string();
  if (member->is_string()) return member->get<std::string>();
  refuse_member(call, name, "a string");
  return std::nullopt;
}

std::optional<std::string> text_of(const Call& call, const char* name) {
  auto text = optional_text_of(call, name);
  if (!text || !text->empty()) return text;
  refuse_member(call, name, "a non-empty string");
  return std::nullopt;
}

std::optional<std::uint64_t> number_of(const Call& call, const char* name) {
  const Json* member = member_of(call, name);
  if (member != nullptr && member->is_number_unsigned()) return member->get<std::uint64_t>();
  refuse_member(call, name, "a non-negative integer");
  return std::nullopt;
}

std::optional<bool> flag_of(const Call& call, const char* name) {
  const Json* member = member_of(call, name);
  if (member == nullptr) return false;
  if (member->is_boolean()) return member->get<bool>();
  refuse_member(call, name, "true or false");
  return std::nullopt;
}

std::vector<std::string> comma_separated(const std::string& text) {
  std::vector<std::string> items;
  std::istringstream list(text);
  for (std::string item; std::getline(list, item, ',');) items.push_back(item);
  return items;
}

std::optional<Page> page_of(const Call& call) {
  constexpr std::uint64_t most_rows = 5000;
  Page page;
  if (member_of(call, "limit") != nullptr) {
    page.limit = number_of(call, "limit");
    if (!page.limit) return std::nullopt;
    if (*page.limit == 0 || *page.limit > most_rows) {
      refuse_member(call, "limit", "between 1 and 5000");
      return std::nullopt;
    }
  }
  const auto cursor = optional_text_of(call, "cursor");
  if (!cursor) return std::nullopt;
  if (cursor->empty()) return page;
  const auto number = base::parse_integer(*cursor);
  if (!number || *number < 0 || *number > UINT32_MAX) {
    refuse_member(call, "cursor", "the 'next_cursor' of an earlier page");
    return std::nullopt;
  }
  page.cursor = static_cast<std::uint32_t>(*number);
  return page;
}

void add_page(Json& result, const char* name, const Page& page, std::size_t count,
              const std::function<Json(std::size_t)>& row_at) {
  Json rows = Json::array();
  std::size_t next = page.cursor.value_or(0);
  for (; next < count && rows.size() < page.limit.value_or(SIZE_MAX); ++next) {
    if (Json row = row_at(next); !row.is_null()) rows.push_back(std::move(row));
  }
  result[name] = std::move(rows);
  if (next < count) result["next_cursor"] = std::to_string(next);
}

bool read_params(const Call& call, const std::function<void(base::JsonRecord&)>& fields) {
  const auto read = base::read_json(call.params, "the request", fields);
  if (!read) refuse(call, core::ErrorCode::invalid_argument, read.error().message);
  return read.has_value();
}

const NodeRecord* node_of(const Call& call) {
  const auto name = text_of(call, "node");
  if (!name) return nullptr;
  const NodeRecord* node = call.events.cluster().find_node(*name);
  if (node != nullptr) return node;
  refuse(call, core::ErrorCode::not_found, "unknown node '" + *name + '\'',
         "'nexa node list' shows all nodes", "/node");
  return nullptr;
}

bool may_see(const Caller& caller, const JobRecord& job) {
  return caller.is_admin || (caller.user == job.user && !job.control);
}

const JobRecord* job_of(const Call& call) {
  const auto number = number_of(call, "job");
  if (!number) return nullptr;
  const JobRecord* job =
      *number <= UINT32_MAX
          ? call.events.cluster().find(core::JobId{static_cast<std::uint32_t>(*number)})
          : nullptr;
  if (job != nullptr && may_see(call.caller, *job)) return job;
  const JobIds& ids = call.events.cluster().job_ids();
  const bool may_have_expired = ids.expired > 0 && *number != 0 && *number <= ids.last &&
                                !ids.contains(core::JobId{static_cast<std::uint32_t>(*number)});
  refuse(call, core::ErrorCode::not_found, "job " + std::to_string(*number) + " not found",
         may_have_expired ? "the cluster's retention limits delete the records of old jobs"
                          : "'nexa queue --all' shows your jobs",
         "/job");
  return nullptr;
}

const JobRecord* decided_job_of(const Call& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr || job->decided) return job;
  refuse(call, core::ErrorCode::conflict,
         "job " + std::to_string(job->id.value) + " has no verdict yet",
         "results are not available before the verdict; 'nexa job show " +
             std::to_string(job->id.value) + "' shows the job's progress");
  return nullptr;
}

bool demand_admin(const Call& call) {
  if (call.caller.is_admin) return true;
  refuse(call, core::ErrorCode::refused, "this operation requires administrator privileges",
         "administrators are root, the user that runs nexad, and the users listed under "
         "'administrators' in the cluster file");
  return false;
}

// --- about the daemon

void call_hello(Call&& call) {
  CallAnswer answer;
  answer.result = {{"protocol", protocol::protocol_version},
                   {"version", core::build_version()},
                   {"commit", core::build_commit()},
                   {"cluster", call.events.cluster().setup().name},
                   {"user", call.caller.user},
                   {"admin", call.caller.is_admin},
                   {"isolation", core::isolation_names.at(
                                     static_cast<std::size_t>(call.events.cluster().isolation()))},
                   {"pid", ::getpid()},
                   {"state", call.events.state().path()},
                   {"now_us", call.events.cluster().calendar().date_us(call.events.now())},
                   {"min_quorum", call.events.cluster().setup().validation.rules().min_quorum},
                   {"idempotency_keys", true}};
  if (call.caller.is_over_http()) {
    answer.result.erase("pid");
    answer.result.erase("state");
    const Cluster& cluster = call.events.cluster();
    answer.result.update(
        {{"scope", token_scope_names.at(static_cast<std::size_t>(call.caller.scope))},
         {"manages_agents", may_manage_agents(call.caller)},
         {"tiers", cluster.tiers().names()},
         {"dispute_window_s", cluster.setup().credits.dispute_window / core::seconds(1)},
         {"dispute_bond", base::to_text(cluster.setup().credits.bond)}});
  }
  call.answer(std::move(answer));
}

void call_health(Call&& call) {
  answer_with(call, {{"status", "ok"}});
}

/// The call stays open, so that it can be ended with its token. The HTTP server has the events.
void call_event_follow(Call&& call) {
  if (!call.caller.is_over_http()) {
    return refuse(call, core::ErrorCode::unsupported, "events are only available over HTTP");
  }
  call.responder->send_event({{"user", call.caller.user}, {"admin", call.caller.is_admin}});
}

void call_link_open(Call&& call) {
  if (!call.events.cluster().setup().slurm) {
    return refuse(call, core::ErrorCode::not_found, "this nexad does not serve a Slurm cluster");
  }
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0) {
    return refuse(call, base::system_error("create", "a socket", errno));
  }
  base::FileDescriptor theirs(ends[1]);
  SlurmReplicas* const slurm = call.backends.slurm();
  if (slurm == nullptr || !slurm->adopt_link(base::FileDescriptor(ends[0]))) {
    return refuse(call, core::ErrorCode::unreachable, "the node link has too many connections");
  }
  answer_with(call, Json::object(), std::move(theirs));
}

void call_stop(Call&& call) {
  if (!demand_admin(call)) return;
  call.answer(CallAnswer{});
  call.api.ask_to_stop();
}

}  // namespace nexa::daemon
