#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/api.hpp"

// The calls that clients make, one function each. `docs/reference/protocol.md` describes them.

namespace nexa::daemon {

/// Runs the handler of that name.
void serve_call(std::string_view name, Call&& call);

/// False for the few calls that anybody may make over HTTP.
bool needs_credentials(std::string_view name);

void call_hello(Call&& call);
void call_health(Call&& call);
void call_health_list(Call&& call);
void call_clock_confirm(Call&& call);
void call_metrics(Call&& call);
void call_overview(Call&& call);
void call_network(Call&& call);
void call_link_open(Call&& call);
void call_event_follow(Call&& call);
void call_input_put(Call&& call);
void call_input_find(Call&& call);
void call_array_show(Call&& call);
void call_array_cancel(Call&& call);
void call_array_table(Call&& call);
void call_table_read(Call&& call);
void call_workflow_submit(Call&& call);
void call_job_submit(Call&& call);
void call_job_find(Call&& call);
void call_job_list(Call&& call);
void call_job_show(Call&& call);
void call_job_verdict(Call&& call);
void call_job_result(Call&& call);
void call_job_file(Call&& call);
void call_job_log(Call&& call);
void call_job_tail(Call&& call);
void call_job_resubmit(Call&& call);
void call_job_archive(Call&& call);
void call_job_cancel(Call&& call);
void call_job_purge(Call&& call);
void call_job_wait(Call&& call);
void call_job_explain(Call&& call);
void call_job_assign(Call&& call);
void call_job_rate(Call&& call);
void call_job_escrow(Call&& call);
void call_job_stream(Call&& call);
void call_check_list(Call&& call);
void call_check_attestation(Call&& call);
void call_check_files(Call&& call);
void call_check_repeat(Call&& call);
void call_check_report(Call&& call);
void call_node_list(Call&& call);
void call_node_show(Call&& call);
void call_node_drain(Call&& call);
void call_node_screen(Call&& call);
void call_node_pardon(Call&& call);
void call_node_register(Call&& call);
void call_node_enrol(Call&& call);
void call_node_leave(Call&& call);
void call_node_work(Call&& call);
void call_node_revoke(Call&& call);
void call_node_availability(Call&& call);
void call_node_withdraw(Call&& call);
void call_node_offer(Call&& call);
void call_node_reputation(Call&& call);
void call_node_statistics(Call&& call);
void call_agent_hello(Call&& call);
void call_agent_heartbeat(Call&& call);
void call_agent_task(Call&& call);
void call_agent_input(Call&& call);
void call_agent_upload(Call&& call);
void call_agent_finish(Call&& call);
void call_credit_balance(Call&& call);
void call_credit_statement(Call&& call);
void call_credit_grant(Call&& call);
void call_credit_transfer(Call&& call);
void call_dispute_open(Call&& call);
void call_dispute_list(Call&& call);
void call_bounty_list(Call&& call);
void call_sponsor_list(Call&& call);
void call_leaderboard(Call&& call);
void call_ledger_checkpoint(Call&& call);
void call_ledger_proof(Call&& call);
void call_ledger_consistency(Call&& call);
void call_token_create(Call&& call);
void call_token_list(Call&& call);
void call_token_revoke(Call&& call);
void call_session_link(Call&& call);
void call_session_open(Call&& call);
void call_session_close(Call&& call);
void call_backup_begin(Call&& call);
void call_backup_end(Call&& call);
void call_stop(Call&& call);

// --- what calls have in common

void answer_with(const Call& call, nlohmann::ordered_json result, base::FileDescriptor file = {});
/// Answers with an error.
void refuse(const Call& call, core::Error error, std::string pointer = {});
void refuse(const Call& call, core::ErrorCode code, std::string message, std::string hint = {},
            std::string pointer = {});
/// Tells the host a fact for a call. False: it was refused, and the call is answered.
bool tell(const Call& call, const ClusterFact& fact);

/// A member of what was asked, or nothing after an answer that says what is wrong.
std::optional<std::string> text_of(const Call& call, const char* name);
std::optional<std::string> optional_text_of(const Call& call, const char* name);
std::optional<std::uint64_t> number_of(const Call& call, const char* name);
std::optional<bool> flag_of(const Call& call, const char* name);

/// A list in a query parameter.
std::vector<std::string> comma_separated(const std::string& text);

/// Reads several members at once. False after an answer.
bool read_params(const Call& call, const std::function<void(base::JsonRecord&)>& fields);

/// The members `limit` and `cursor`.
struct Page {
  std::optional<std::size_t> limit;
  std::optional<std::uint32_t> cursor;
};
std::optional<Page> page_of(const Call& call);
/// Adds a page of `count` rows, and `next_cursor` if there are more. Null rows are left out.
void add_page(nlohmann::ordered_json& result, const char* name, const Page& page, std::size_t count,
              const std::function<nlohmann::ordered_json(std::size_t)>& row_at);

/// The node that `node` names; null after an answer.
const NodeRecord* node_of(const Call& call);
/// The same, if it is the caller's agent.
const NodeRecord* own_agent_of(const Call& call);
/// An unlisted agent's earnings are only for its owner and for administrators.
bool may_see_earnings(const Caller& caller, const NodeRecord& node);
/// `earnings_json`, and when the unvested part is free.
nlohmann::ordered_json earnings_outlook(const Cluster& cluster, const NodeRecord& node);
/// `state_word`, or what Slurm says of a node that is out of its service.
std::string_view service_state(const Backends& backends, const NodeRecord& node);
/// A row of `node.list` as the caller may see it.
nlohmann::ordered_json assessed_row(const Call& call, const NodeRecord& node);
/// Tells a transport that `awaits_body` to write at most `bytes` into a file, and fewer if the disk
/// is nearly full.
void accept_body(const Call& call, base::FileDescriptor file, std::uint64_t bytes);

/// Whether nexad stores this input, and the caller has uploaded it: a digest alone is no key.
bool has_input(const Call& call, const core::Digest& digest);
/// Whether a replica without a result has left files.
bool has_failed_files(const Call& call, const JobRecord& job, const ReplicaRecord& replica);

/// The job that `job` names, if the caller may see it; otherwise null after an answer. What others
/// have submitted is answered like what nobody has.
const JobRecord* job_of(const Call& call);
/// The same, of a job that is decided.
const JobRecord* decided_job_of(const Call& call);
bool may_see(const Caller& caller, const JobRecord& job);
/// The job of Slurm that `batch_job` names, if it is there. False after an answer that says what is
/// wrong with it.
bool take_batch_job(const Call& call, std::optional<BatchJob>& batch_job);
/// What the caller has asked for with that job; null if nothing.
const JobRecord* job_asked_by(const Call& call, const BatchJob& batch_job);
/// False after an answer for callers who are no administrators.
bool demand_admin(const Call& call);

}  // namespace nexa::daemon
