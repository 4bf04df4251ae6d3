#include "cli/job/job_wait.hpp"

#include <algorithm>
#include <utility>

#include "cli/common/stop_signals.hpp"
#include "cli/job/job_progress.hpp"

namespace nexa::cli {

core::Result<Answered> wait_for_jobs(protocol::Client& client,
                                     const std::vector<std::uint32_t>& jobs,
                                     const GlobalOptions& options) {
  JobProgress progress(options, jobs.size());
  client.set_tick([&progress] {
    progress.tick();
    return !StopSignals::stop_wanted();
  });
  auto answer = client.stream("job.wait", Answered{{"job", jobs}},
                              [&progress](const Answered& event) { progress.update(event); });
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
