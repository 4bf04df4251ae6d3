#include "daemon/events/event_clock.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <optional>

#include "daemon/events/event_sink.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/cluster_samples.hpp"
#include "tests/daemon/simulated_clock.hpp"

namespace nexa::daemon::event_clock_test {
namespace {

constexpr core::Duration day = core::seconds(86'400);
constexpr core::Duration year = 365 * day;

/// Has a token of 90 days and a job, both from the first start.
class WrongClock : public ::testing::Test {
 protected:
  void found() {
    start();
    TokenRecord token;
    token.expires = events_->now() + 90 * day;
    ASSERT_TRUE(events_->tell(TokenCreated{"token", token}));
    ask();
  }
  void start() {
    const StateFolder state = StateFolder::open(scratch_.file("state")).value();
    events_.emplace(state, StateStore::open(base::posix_storage(), state, {}).value(),
                    EventSink::Options{.clock = &clock_});
    ASSERT_TRUE(events_->begin_recovery({.file = four_nodes}, "test"));
    ASSERT_TRUE(events_->end_recovery());
    pass(core::seconds(1));
  }
  void pass(core::Duration time) {
    clock_.now += time;
    events_->advance();
    ASSERT_TRUE(events_->commit());
  }
  void restart(core::Duration downtime, bool reboots) {
    ASSERT_TRUE(events_->commit());
    events_->snapshot_before_stop();
    events_.reset();
    clock_.now += downtime;
    if (reboots) clock_.reboot();
    start();
  }
  core::JobId ask(const core::JobDescription& job = small_job()) {
    const core::JobId id = events_->cluster().next_job();
    EXPECT_TRUE(events_->tell(JobAsked{.job = id, .user = "alice", .description = job}));
    return id;
  }
  void confirm(bool has_time_passed) {
    ASSERT_TRUE(events_->commit());
    ASSERT_TRUE(
        events_->tell(events_->clock().confirm(ClockSource::administrator, has_time_passed)));
  }

  [[nodiscard]] const Calendar& calendar() const { return events_->cluster().calendar(); }
  [[nodiscard]] bool has_token() const {
    return events_->cluster().tokens().at("token").expires > events_->now();
  }
  [[nodiscard]] std::int64_t days_of_first_job() const {
    return calendar().age(events_->cluster().find(core::JobId{1})->submitted, events_->now()) / day;
  }
  [[nodiscard]] std::int64_t hours_since_date_of(core::JobId job) const {
    return (clock_.now - calendar().date_of(events_->cluster().find(job)->submitted)) /
           core::seconds(3600);
  }

  base::testing::Scratch scratch_;
  SimulatedClock clock_;
  std::optional<EventSink> events_;
};

TEST_F(WrongClock, LeavesNoTraceOnceItIsRightAgain) {
  found();
  for (const core::Duration error : {year, -year, day / 8, -day / 8}) {
    for (const int how : {0, 1, 2}) {
      SCOPED_TRACE(std::to_string(error / day) + " days, way " + std::to_string(how));
      clock_.error = error;
      how == 0 ? pass(core::seconds(1)) : restart(core::seconds(20), how == 2);
      EXPECT_TRUE(calendar().is_doubted());
      const core::JobId job = ask();
      clock_.error = {};
      how == 0 ? pass(core::seconds(1)) : restart(core::seconds(20), how == 2);
      EXPECT_FALSE(calendar().is_doubted());
      EXPECT_TRUE(has_token());
      EXPECT_EQ(days_of_first_job(), 0);
      EXPECT_EQ(hours_since_date_of(job), 0);
      EXPECT_LE(std::chrono::abs(events_->date() - clock_.now), core::seconds(1));
    }
  }
}

TEST_F(WrongClock, ALongDowntimeCountsIfTheMachineHasKeptRunning) {
  found();
  restart(100 * day, false);
  EXPECT_FALSE(calendar().is_doubted());
  EXPECT_FALSE(has_token());
  EXPECT_EQ(days_of_first_job(), 100);
}

TEST_F(WrongClock, ALongDowntimeCountsOnceNtpVouchesForIt) {
  clock_.has_ntp = true;
  found();
  clock_.has_ntp = false;
  restart(100 * day, true);
  EXPECT_TRUE(calendar().is_doubted());
  EXPECT_TRUE(has_token());
  const core::JobId job = ask();
  clock_.has_ntp = true;
  pass(core::seconds(1));
  EXPECT_FALSE(has_token());
  EXPECT_EQ(days_of_first_job(), 100);
  EXPECT_EQ(calendar().age(events_->cluster().find(job)->submitted, events_->now()) / day, 0);
  EXPECT_EQ(hours_since_date_of(core::JobId{1}), 2400);
}

TEST_F(WrongClock, AnAdministratorSaysWhetherTimeHasPassed) {
  found();
  restart(100 * day, true);
  confirm(false);
  EXPECT_EQ(days_of_first_job(), 0);
  restart(95 * day, true);
  EXPECT_TRUE(has_token());
  confirm(true);
  EXPECT_EQ(days_of_first_job(), 95);
  EXPECT_FALSE(has_token());
}

TEST_F(WrongClock, TheFirstSynchronizationAgesNothing) {
  clock_.error = -20 * year;
  clock_.has_ntp = true;
  found();
  clock_.error = {};
  pass(core::seconds(1));
  EXPECT_FALSE(calendar().is_doubted());
  EXPECT_TRUE(has_token());
  EXPECT_EQ(days_of_first_job(), 0);
}

TEST_F(WrongClock, AMistakenConfirmationCanBeCorrected) {
  found();
  clock_.error = year;
  pass(core::seconds(1));
  confirm(true);
  ASSERT_FALSE(has_token());
  const core::JobId job = ask();
  clock_.error = {};
  pass(core::seconds(1));
  confirm(true);
  EXPECT_TRUE(has_token());
  EXPECT_EQ(days_of_first_job(), 0);
  EXPECT_EQ(hours_since_date_of(job), 0);
}

TEST_F(WrongClock, EventTimeThatAnEarlierReleaseHasLetJumpIsCorrected) {
  clock_.has_ntp = true;
  found();
  restart(year, true);  // as that release believed it
  ASSERT_FALSE(has_token());
  const core::JobId job = ask();
  ASSERT_TRUE(events_->commit());
  events_.reset();
  std::filesystem::remove(scratch_.file("state/clock"));
  clock_.now -= year;
  clock_.reboot();
  start();
  EXPECT_FALSE(calendar().is_doubted());
  EXPECT_TRUE(has_token());
  EXPECT_EQ(days_of_first_job(), 0);
  EXPECT_EQ(hours_since_date_of(core::JobId{1}), 0);
  EXPECT_EQ(hours_since_date_of(job), 0);
}

TEST_F(WrongClock, ADeadlineFollowsOnlyAConfirmedDate) {
  found();
  core::JobDescription job = small_job();
  job.deadline = clock_.now + day;
  const core::JobId id = ask(job);
  clock_.error = 2 * day;
  pass(core::seconds(1));
  EXPECT_EQ(events_->cluster().find(id)->withdrawn, "");
  confirm(true);
  pass(core::seconds(1));
  EXPECT_EQ(events_->cluster().find(id)->withdrawn, "its deadline has passed");
}

TEST(HostClock, ReadsTheMachine) {
  const HostClock& host = this_host_clock();
  const core::Duration before = host.uptime();
  EXPECT_GT(host.wall().date, core::at_seconds(1'700'000'000));
  EXPECT_GE(host.uptime(), before);
  EXPECT_EQ(host.boot(), host.boot());
}

}  // namespace
}  // namespace nexa::daemon::event_clock_test
