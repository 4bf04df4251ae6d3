// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/controller_thread.hpp"

#include <sys/prctl.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "plugins/slurm/guard.hpp"
#include "plugins/slurm/scheduling/controller.hpp"
#include "plugins/slurm/scheduling/engine_host.hpp"
#include "plugins/slurm/scheduling/event_log_file.hpp"
#include "plugins/slurm/scheduling/settings.hpp"
#include "plugins/slurm/scheduling/watchdog.hpp"
#include "plugins/slurm/slurm_api.hpp"
#include "plugins/slurm/slurm_scheduler_api.hpp"

namespace nexa::slurm::scheduling {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr milliseconds shortest_pause{100};
// Begin times and reservations come without a change that could be noticed.
constexpr seconds longest_pause{3};
// A look may take a tenth of the time at most, since it holds locks that others wait for.
constexpr int pause_per_look = 9;
constexpr milliseconds longest_turn{500};  // of starts, with those locks held
constexpr seconds longest_decision{60};
constexpr seconds longest_farewell{10};

[[noreturn]] void throw_broken_invariant(const char* condition, const char* why,
                                         const char* /*file*/, int /*line*/) {
  throw std::logic_error(std::string(condition) + " does not hold: " + why);
}

std::atomic<bool> is_given_back = false;
std::atomic<bool> settings_are_new = true;

/// Must not throw.
void give_back(const char* function, const char* reason) {
  if (is_given_back.exchange(true)) return;
  error("nexapod: %s failed: %s; Slurm's own scheduler takes over until slurmctld is restarted",
        function, reason);
  slurmctld_config.scheduling_disabled = false;
  schedule(true);
}

Guard guard(give_back);

/// A federation has the switch of Slurm's own scheduler in its hand, and says whether this cluster
/// may start jobs at all. So everything is left to Slurm, and the switch alone.
void leave_to_federation() {
  if (is_given_back.exchange(true)) return;
  error(
      "nexapod: schedule failed: this cluster is in a federation; Slurm's own scheduler takes over "
      "until slurmctld is restarted");
}

/// A slurmctld that is about to end does not save its state while anybody holds a lock.
bool is_shutting_down() {
  return slurmctld_config.shutdown_time != 0;
}

/// Slurm's default scheduler. It decides while ours only watches, and after an error, and idles as
/// long as scheduling is switched off. Slurm's main scheduler alone would not do: of 22.05 it
/// starts no jobs on a backup controller that has taken over.
class DefaultScheduler {
 public:
  DefaultScheduler() {
    const char* name = "sched_p_reconfig";
    void* function = nullptr;
    plugin_ = plugin_load_and_link("sched/backfill", 1, &name, &function);
    if (plugin_ == PLUGIN_INVALID_HANDLE) throw std::runtime_error("cannot load sched/backfill");
    reconfigure_ = reinterpret_cast<int (*)()>(function);
  }
  DefaultScheduler(const DefaultScheduler&) = delete;
  DefaultScheduler& operator=(const DefaultScheduler&) = delete;
  ~DefaultScheduler() { plugin_unload(plugin_); }

  void reconfigure() const { reconfigure_(); }

 private:
  plugin_handle_t plugin_ = PLUGIN_INVALID_HANDLE;
  int (*reconfigure_)() = nullptr;
};

class SchedulingThread {
 public:
  /// One that only watches says what it would start, and starts nothing.
  explicit SchedulingThread(bool only_watches)
      : only_watches_(only_watches),
        watchdog_(longest_decision,
                  [this] {
                    if (!ends_) give_back("decide", "timed out");
                  }),
        thread_([this] { run(); }) {}

  /// False if the thread does not end. Then nothing of this may be destroyed.
  bool end() {
    std::unique_lock lock(mutex_);
    ends_ = true;
    changed_.notify_all();
    if (!changed_.wait_for(lock, longest_farewell, [this] { return has_ended_; })) {
      thread_.detach();
      return false;
    }
    lock.unlock();
    thread_.join();
    return true;
  }

 private:
  void run() {
    prctl(PR_SET_NAME, scheduling_thread);
    while (!is_given_back && pause(shortest_pause)) {
      // Slurm makes this thread when it has set up all that a scheduler calls.
      if (slurmctld_config.thread_id_purge_files == 0 || !has_changed()) continue;
      if (is_shutting_down()) continue;
      const Clock::time_point begin = Clock::now();
      guard.run("schedule", [this] { schedule_once(); });
      pause(std::min<Clock::duration>(look_time_ * pause_per_look, longest_pause));
      looked_at_ = begin;
    }
    guard.run("end", [this] { log_.reset(); });
    const std::lock_guard lock(mutex_);
    has_ended_ = true;
    changed_.notify_all();
  }

  /// False if the thread is to end.
  bool pause(Clock::duration time) {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, time, [this] { return ends_.load(); });
  }

  /// Slurm notes the second of each change, so there may be more of them in that of the last look.
  [[nodiscard]] bool has_changed() const {
    const std::time_t last = std::max({last_job_update, last_node_update, last_part_update,
                                       last_resv_update, slurm_conf.last_update});
    return last >= look_second_ || Clock::now() - looked_at_ > longest_pause;
  }

  void schedule_once() {
    const Look look = take_look();
    watchdog_.work_begins();
    follow_settings();
    const std::vector<Start> starts = host_->decide(look);
    watchdog_.work_ends();
    if (starts.empty()) return;
    const std::vector<Answer> answers =
        only_watches_ ? tell(starts, look) : carry_out(starts, look);
    watchdog_.work_begins();
    host_->answer(answers);
    watchdog_.work_ends();
    const bool has_started = std::any_of(answers.begin(), answers.end(), [](const Answer& answer) {
      return answer.kind == Answer::Kind::started;
    });
    if (!has_started) return;
    schedule_node_save();
    schedule_job_save();
  }

  Look take_look() {
    const SchedulerLocks locks;
    if (fed_mgr_fed_rec != nullptr) leave_to_federation();
    const Clock::time_point begin = Clock::now();
    look_second_ = std::time(nullptr);
    if (settings_are_new.exchange(false)) {
      parameters_ = slurm_conf.sched_params == nullptr ? "" : slurm_conf.sched_params;
      follows_settings_ = false;
    }
    Look look = look_at_controller(!only_watches_);
    if (!only_watches_) {
      if (host_) give_reasons(look, host_->first_in_queue());
      bb_g_job_try_stage_in();
    }
    look_time_ = Clock::now() - begin;
    debug("nexapod: saw %zu waiting and %zu running jobs in %ld us", look.waiting.size(),
          look.running.size(),
          std::chrono::duration_cast<std::chrono::microseconds>(look_time_).count());
    return look;
  }

  std::vector<Answer> carry_out(const std::vector<Start>& starts, const Look& look) {
    std::vector<Answer> answers(starts.size());
    if (is_shutting_down()) return answers;  // it may have begun while the engine decided
    const SchedulerLocks locks;
    const Clock::time_point end = Clock::now() + longest_turn;
    // By CompleteWait, an administrator lets nodes gather for large jobs.
    if (job_is_completing(nullptr)) return answers;
    for (std::size_t i = 0; i < starts.size(); ++i) {
      // A controller that another one has relieved lives on, and so may this thread.
      if (is_given_back || ends_ || is_shutting_down() || Clock::now() > end) break;
      answers[i] = start_job(starts[i], look);
    }
    return answers;
  }

  /// Each start once, though the engine wants it again until Slurm itself starts the job.
  std::vector<Answer> tell(const std::vector<Start>& starts, const Look& look) {
    std::unordered_set<std::uint32_t> told;
    for (const Start& start : starts) {
      if (start.nodes.empty()) continue;
      told.insert(start.job);
      if (told_.count(start.job) != 0) continue;
      std::string nodes;
      for (const std::uint32_t node : start.nodes) {
        nodes += (nodes.empty() ? "" : ",") + look.nodes.at(node).name;
      }
      info("nexapod: would start JobId=%u on %s", start.job, nodes.c_str());
    }
    told_ = std::move(told);
    return std::vector<Answer>(starts.size());
  }

  void follow_settings() {
    if (std::exchange(follows_settings_, true)) return;
    const SchedulingSettings settings = parse_scheduling_settings(parameters_);
    const PoliciesInUse read = read_policies(settings);
    if (!read.problem.empty()) {
      if (!host_) throw std::runtime_error(read.problem);
      error("nexapod: %s; continuing with %s", read.problem.c_str(), policies_.c_str());
      return;
    }
    if (host_ && read.text == policies_) return;
    policies_ = read.text;
    info("nexapod: %s %s which jobs start", policies_.c_str(),
         only_watches_ ? "would decide" : "decides");
    if (host_) return host_->reload(policies_);
    scheduler::PolicySet policies = *scheduler::parse_policy_set(policies_);
    if (!settings.log.empty()) {
      const auto complain = [](const std::string& problem) {
        error("nexapod: cannot write the event log: %s", problem.c_str());
      };
      log_ = std::make_unique<EventLogFile>(settings.log + "." + std::to_string(look_second_),
                                            policies.text, complain);
    }
    host_ = std::make_unique<EngineHost>(std::move(policies), log_.get());
  }

  const bool only_watches_;
  std::unordered_set<std::uint32_t> told_;  ///< jobs that wait, and would not
  std::mutex mutex_;
  std::condition_variable changed_;
  std::atomic<bool> ends_ = false;
  bool has_ended_ = false;
  std::string parameters_;
  bool follows_settings_ = false;
  std::string policies_;
  std::time_t look_second_ = 0;
  Clock::time_point looked_at_{};
  Clock::duration look_time_{};
  std::unique_ptr<EventLogFile> log_;
  std::unique_ptr<EngineHost> host_;
  Watchdog watchdog_;
  std::thread thread_;
};

// Not destroyed by exit(), which Slurm calls with its locks held when its settings are wrong: both
// would wait for threads that wait for those locks.
SchedulingThread* running_thread = nullptr;
DefaultScheduler* default_scheduler = nullptr;

}  // namespace

void begin() {
  try {
    default_scheduler = new DefaultScheduler();
  } catch (const std::exception& problem) {
    error("nexapod: %s", problem.what());
  }
  // Slurm itself forbids it to a backup controller that `no_backup_scheduling` is meant for.
  if (is_given_back || slurmctld_config.scheduling_disabled) return;
  guard.run("init", [] {
    core::set_assert_handler(throw_broken_invariant);
    const bool only_watches = is_shadow();
    slurmctld_config.scheduling_disabled = !only_watches;
    settings_are_new = true;
    running_thread = new SchedulingThread(only_watches);
  });
}

void note_settings() {
  settings_are_new = true;
  if (default_scheduler != nullptr) default_scheduler->reconfigure();
}

void end() {
  delete std::exchange(default_scheduler, nullptr);
  SchedulingThread* const thread = std::exchange(running_thread, nullptr);
  if (thread == nullptr) return;
  if (thread->end()) {
    delete thread;
  } else {
    error("nexapod: the scheduling thread did not exit; abandoning it");
  }
  slurmctld_config.scheduling_disabled = false;
}

}  // namespace nexa::slurm::scheduling
