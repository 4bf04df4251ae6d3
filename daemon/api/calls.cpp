#include "daemon/api/calls.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/build_info.hpp"
#include "core/suggest.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

struct NamedCall {
  std::string_view name;
  void (*serve)(Call&& call);
};

constexpr std::array<NamedCall, 27> all_calls{{{"hello", call_hello},
                                               {"input.put", call_input_put},
                                               {"job.submit", call_job_submit},
                                               {"job.find", call_job_find},
                                               {"job.list", call_job_list},
                                               {"job.show", call_job_show},
                                               {"job.verdict", call_job_verdict},
                                               {"job.result", call_job_result},
                                               {"job.file", call_job_file},
                                               {"job.log", call_job_log},
                                               {"job.archive", call_job_archive},
                                               {"job.cancel", call_job_cancel},
                                               {"job.purge", call_job_purge},
                                               {"job.wait", call_job_wait},
                                               {"job.explain", call_job_explain},
                                               {"node.list", call_node_list},
                                               {"node.show", call_node_show},
                                               {"node.drain", call_node_drain},
                                               {"node.screen", call_node_screen},
                                               {"node.pardon", call_node_pardon},
                                               {"credit.balance", call_credit_balance},
                                               {"credit.statement", call_credit_statement},
                                               {"credit.grant", call_credit_grant},
                                               {"credit.transfer", call_credit_transfer},
                                               {"dispute.open", call_dispute_open},
                                               {"dispute.list", call_dispute_list},
                                               {"daemon.stop", call_stop}}};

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

void serve_call(std::string_view name, Call&& call) {
  const auto found = std::find_if(all_calls.begin(), all_calls.end(),
                                  [&](const NamedCall& one) { return one.name == name; });
  if (found != all_calls.end()) {
    found->serve(std::move(call));
    return;
  }
  std::array<std::string_view, all_calls.size()> names{};
  std::transform(all_calls.begin(), all_calls.end(), names.begin(),
                 [](const NamedCall& one) { return one.name; });
  refuse(call, core::ErrorCode::not_found, "unknown call '" + std::string(name) + '\'',
         core::suggestion(name, names));
}

void refuse(const Call& call, core::Error error, std::string pointer) {
  call.answer(protocol::CallError{.error = std::move(error), .pointer = std::move(pointer)});
}

void refuse(const Call& call, core::ErrorCode code, std::string message, std::string hint,
            std::string pointer) {
  refuse(call, core::make_error(code, std::move(message), std::move(hint)), std::move(pointer));
}

bool tell(const Call& call, const ClusterFact& fact) {
  const auto done = call.host.tell(fact);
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

bool may_see(const Caller& caller, const JobRecord& job) {
  return caller.is_admin || (caller.user == job.user && !job.control);
}

const JobRecord* job_of(const Call& call) {
  const auto number = number_of(call, "job");
  if (!number) return nullptr;
  const JobRecord* job =
      *number <= UINT32_MAX
          ? call.host.cluster().find(core::JobId{static_cast<std::uint32_t>(*number)})
          : nullptr;
  if (job != nullptr && may_see(call.caller, *job)) return job;
  refuse(call, core::ErrorCode::not_found, "job " + std::to_string(*number) + " not found",
         "'nexa queue --all' shows your jobs", "/job");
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
                   {"cluster", call.host.cluster().setup().name},
                   {"user", call.caller.user},
                   {"admin", call.caller.is_admin},
                   {"isolation", core::isolation_names.at(
                                     static_cast<std::size_t>(call.host.cluster().isolation()))},
                   {"pid", ::getpid()},
                   {"state", call.host.state().path()},
                   {"now_us", call.host.now().time_since_epoch().count()}};
  call.answer(std::move(answer));
}

void call_stop(Call&& call) {
  if (!demand_admin(call)) return;
  call.answer(CallAnswer{});
  call.api.ask_to_stop();
}

}  // namespace nexa::daemon
