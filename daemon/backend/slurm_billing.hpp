#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/os/workers.hpp"
#include "daemon/backend/hooks.hpp"
#include "daemon/backend/slurm_accounting.hpp"
#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Applies `slurm.billing`: polls Slurm's accounting for ended jobs, and restricts accounts without
/// credits. Slurm's commands run in a thread of its own. Does nothing without that section, except
/// to lift restrictions that are left.
///
/// Queries overlap, and the cluster ignores runs that it has booked. So a job is booked once
/// whichever daemon restarts.
class SlurmBilling {
 public:
  SlurmBilling(EventSink& events, base::Poller& poller) : events_(events), poller_(poller) {}
  SlurmBilling(const SlurmBilling&) = delete;
  SlurmBilling& operator=(const SlurmBilling&) = delete;
  ~SlurmBilling();

  void advance();
  [[nodiscard]] std::optional<core::Duration> until_next_event() const;

  /// The date up to which Slurm's accounting has been read.
  [[nodiscard]] core::Time read_until() const;
  /// Why the last poll has failed; empty if it has not.
  [[nodiscard]] const std::string& poll_error() const { return poll_error_; }
  [[nodiscard]] const formats::BillingSettings* settings() const;

 private:
  using Task = std::function<core::Result<void>(const SlurmAccounting&)>;

  /// Runs `task` in the thread, and `then` here if it has succeeded.
  void run(
      Task task, std::function<void()> then = [] {});
  void poll();
  void book(std::vector<SlurmUsage> jobs, core::Time until);
  void restrict_accounts();
  void record_hold(const std::string& account, const BilledAccount& billed);
  void change_restriction(const std::string& account, const BilledAccount& billed,
                          const std::string& action);
  void record(const AccountRestricted& fact);

  EventSink& events_;
  base::Poller& poller_;
  Hooks hooks_;
  base::FileDescriptor cancel_;
  std::unique_ptr<base::Workers> thread_;
  int running_ = 0;
  bool is_polling_ = false;  ///< until a poll has succeeded
  core::Time next_poll_{};
  core::Time next_review_{};    ///< of the whole time in which a job may still appear
  core::Time read_until_{};     ///< a date
  std::set<std::string> held_;  ///< accounts whose hold Slurm has confirmed
  std::string last_error_;      ///< that was logged
  std::string poll_error_;
};

}  // namespace nexa::daemon
