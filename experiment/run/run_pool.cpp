#include "experiment/run/run_pool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <new>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

namespace nexa::experiment {
namespace {

/// An answer is one of these, and then the result or the error.
constexpr char run_succeeded = '+';
constexpr char run_failed = '-';

std::string answer_of(const core::Result<std::string>& result) {
  if (result) return run_succeeded + *result;
  const core::Error& error = result.error();
  const nlohmann::json fields{static_cast<int>(error.code),
                              error.message,
                              error.hint,
                              error.where.file,
                              error.where.line,
                              error.where.column};
  return run_failed + fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

core::Error lost_run(const std::string& problem) {
  return core::make_error(core::ErrorCode::io, "a simulation did not finish: " + problem,
                          "if memory is short, run fewer at once with --workers");
}

core::Result<std::string> result_of(const base::Workforce::Answer& answer) {
  if (answer.text.empty()) return lost_run(answer.problem);
  if (answer.text.front() == run_succeeded) return answer.text.substr(1);
  const auto fields = nlohmann::json::parse(answer.text.substr(1));
  return core::Error{static_cast<core::ErrorCode>(fields[0].get<int>()),
                     fields[1].get<std::string>(),
                     fields[2].get<std::string>(),
                     {fields[3].get<std::string>(), fields[4].get<int>(), fields[5].get<int>()}};
}

}  // namespace

RunPool::RunPool(std::size_t runs, Run run)
    : runs_(runs), run_(std::move(run)), handler_([this](std::string_view request) {
        try {
          return answer_of(run_(std::stoul(std::string(request))));
        } catch (const std::bad_alloc&) {
          return answer_of(lost_run("out of memory"));
        }
      }) {}

core::Result<std::unique_ptr<RunPool>> RunPool::start(std::size_t workers, std::size_t runs,
                                                      Run run) {
  std::unique_ptr<RunPool> pool(new RunPool(runs, std::move(run)));
  if (rank_of_environment()) {
    auto ranks = RankWorkers::join(pool->handler_);
    if (!ranks) return ranks.error();
    pool->ranks_ = std::move(*ranks);
    return pool;
  }
  workers =
      std::min<std::size_t>(workers != 0 ? workers : std::thread::hardware_concurrency(), runs);
  if (workers < 2) return pool;
  pool->processes_ = std::make_unique<base::WorkerProcesses>(workers, pool->handler_);
  if (auto started = pool->processes_->start_all(); !started) return started.error();
  return pool;
}

void RunPool::run_all(const Take& take, const PendingSignal& pending_signal) {
  if (is_serial()) {
    for (std::size_t number = 0; number < runs_ && take(number, run_(number));) ++number;
    return;
  }
  base::Workforce& workers = ranks_ ? static_cast<base::Workforce&>(*ranks_) : *processes_;
  std::map<std::size_t, core::Result<std::string>> finished;
  std::size_t asked = 0;
  bool goes_on = true;
  for (std::size_t taken = 0; taken < asked || (goes_on && asked < runs_);) {
    for (; goes_on && asked < runs_ && workers.idle() > 0; ++asked) {
      const auto sent = workers.ask(asked, std::to_string(asked));
      if (!sent) finished.emplace(asked, sent.error());
    }
    const int signal = pending_signal ? pending_signal() : 0;
    if (signal != 0 && processes_) processes_->signal_busy(signal);
    for (const base::Workforce::Answer& answer : workers.wait(std::chrono::milliseconds(100))) {
      finished.emplace(answer.id, result_of(answer));
    }
    for (; const auto next = finished.extract(taken); ++taken) {
      goes_on = take(taken, next.mapped()) && goes_on;
    }
  }
}

}  // namespace nexa::experiment
