#include "cli/job/job_wait.hpp"

#include <algorithm>
#include <utility>

#include <chrono>
#include <optional>
#include <thread>
#include "base/text/words.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/job/job_progress.hpp"

namespace nexa::cli {

core::Result<Answered> wait_for_jobs(
    protocol::Client& client, const std::vector<std::uint32_t>& jobs, const GlobalOptions& options,
    const std::function<core::Result<protocol::Client>()>& reconnect) {
  using Clock = std::chrono::steady_clock;
  constexpr int most_dropped_calls = 3;
  JobProgress progress(options, jobs.size());
  int dropped_calls = 0;  // by a nexad that responds to others: waiting longer would not help
  std::optional<Clock::time_point> down_since;
  const auto follow = [&](protocol::Client& nexad) {
    nexad.set_tick([&progress] {
      progress.tick();
      return !StopSignals::stop_wanted();
    });
    return nexad.stream("job.wait", Answered{{"job", jobs}}, [&](const Answered& event) {
      down_since.reset();
      dropped_calls = 0;
      progress.update(event);
    });
  };
  auto answer = follow(client);
  while (reconnect && !answer && answer.error().code == core::ErrorCode::unreachable &&
         dropped_calls < most_dropped_calls && !StopSignals::stop_wanted()) {
    if (!down_since && !options.quiet) base::print_note("note", "nexad is down; waiting for it");
    down_since = down_since.value_or(Clock::now());
    if (Clock::now() - *down_since > longest_outage) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    auto again = reconnect();
    if (const auto hello = again ? again->call("hello", Answered::object()) : again.error();
        !hello) {
      answer = hello.error();
      continue;
    }
    client = *std::move(again);
    ++dropped_calls;
    answer = follow(client);
  }
  progress.finish();
  client.set_tick([] { return !StopSignals::stop_wanted(); });
  if (!answer) return std::move(answer).error();
  if (auto complete = need(answer->result, {"jobs"}); !complete) return complete.error();
  return std::move(answer->result);
}

bool all_accepted(const Answered& waited) {
  const Answered jobs = rows_in(waited, "jobs");
  return !jobs.empty() && std::all_of(jobs.begin(), jobs.end(), [](const Answered& job) {
    return text_in(job, "outcome") == "accepted";
  });
}

}  // namespace nexa::cli
