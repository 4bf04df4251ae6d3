#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/poller.hpp"
#include "base/os/workers.hpp"
#include "core/result.hpp"
#include "daemon/api/call.hpp"
#include "daemon/api/list_index.hpp"
#include "daemon/api/load_history.hpp"
#include "daemon/api/repeated_calls.hpp"
#include "daemon/api/sign_in_codes.hpp"
#include "daemon/backend/backends.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/agent_uploads.hpp"
#include "daemon/store/input_copies.hpp"
#include "daemon/store/input_owners.hpp"
#include "daemon/tasks/stored_result.hpp"

namespace nexa::daemon {

class SlurmBilling;

/// What the handlers of calls work with.
struct ApiParts {
  EventSink& events;
  const Keys& keys;
  const TaskBuilder& tasks;
  Backends& backends;
};

/// The calls of nexad with their authorization, shared by all transports. A transport authenticates
/// the caller, passes each request to `serve`, and delivers the response.
class Api {
 public:
  /// All arguments must outlive the result. Errors: `io`.
  static core::Result<std::unique_ptr<Api>> create(base::Poller& poller, const ApiParts& parts,
                                                   base::Workers& workers,
                                                   const DatabaseOptions& database = {});
  Api(const Api&) = delete;
  Api& operator=(const Api&) = delete;
  ~Api();

  /// Runs the handler of a call. An unknown name is answered with the nearest known one.
  void serve(std::string_view name, Caller caller, nlohmann::ordered_json params,
             base::FileDescriptor body, std::shared_ptr<Responder> responder,
             bool awaits_body = false);
  [[nodiscard]] Caller caller_of(std::uint32_t uid) const;
  [[nodiscard]] bool is_administrator(const std::string& user) const;
  /// Is told of each job whose record has changed, after the commit.
  void on_job_changed(std::function<void(const JobRecord&)> handler) {
    job_changed_ = std::move(handler);
  }
  /// Drops the waiting calls of clients that have disconnected.
  void drop_disconnected();

  [[nodiscard]] bool is_asked_to_stop() const { return stop_; }
  void ask_to_stop() { stop_ = true; }

  // For handlers.
  /// Sends an event for each change of these jobs, and answers once all of them are decided.
  void wait_for(const Call& call, std::vector<core::JobId> jobs);
  [[nodiscard]] InputCopies& input_copies() { return *input_copies_; }
  [[nodiscard]] InputOwners& input_owners() { return input_owners_; }
  [[nodiscard]] const Backends& backends() const { return parts_.backends; }
  [[nodiscard]] ListIndex& lists() { return *lists_; }
  /// Starts its threads when it is first needed. Errors: `io`.
  core::Result<AgentUploads*> uploads();
  /// Likewise, for `SoftwareVersions`.
  core::Result<base::Workers*> software_thread();

  /// Of nexad's self-signed certificate, which new tokens then carry; empty: it has none.
  std::string fingerprint;
  /// By user: proofs that wait for a worker, also if their clients have disconnected.
  std::map<std::string, unsigned> open_proofs;
  /// Of the HTTP server; empty: there is none.
  std::string url;
  /// Workers may use it after the API has ended.
  std::shared_ptr<VerifiedTrees> verified_trees = std::make_shared<VerifiedTrees>();
  SignInCodes sign_in_codes;
  LoadHistory load_history;
  RepeatedCalls repeated_calls;
  /// By the address at which it is served: the date at which a certificate expires.
  std::map<std::string, core::Time> certificates;
  const SlurmBilling* billing = nullptr;
  /// Reads the cluster file again, and logs any error.
  std::function<void()> reload = [] {};

 private:
  struct Waiting {
    std::shared_ptr<Responder> responder;
    std::vector<core::JobId> jobs;    ///< in the order of the answer
    std::set<core::JobId> asked_for;  ///< the same
    std::set<core::JobId> undecided;  ///< of them
  };

  Api(base::Poller& poller, const ApiParts& parts, base::Workers& workers,
      std::unique_ptr<InputCopies> input_copies);
  void job_changed(core::JobId id);
  void answer(const Waiting& waiting);

  base::Poller& poller_;
  ApiParts parts_;
  base::Workers& workers_;
  std::unique_ptr<InputCopies> input_copies_;
  InputOwners input_owners_;
  std::unique_ptr<ListIndex> lists_;
  std::unique_ptr<AgentUploads> uploads_;
  std::unique_ptr<base::Workers> software_thread_;
  std::function<void(const JobRecord&)> job_changed_;
  std::string own_user_;
  std::vector<Waiting> waiting_;
  bool stop_ = false;
};

}  // namespace nexa::daemon
