#include "daemon/tasks/input_stager.hpp"

#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "daemon/store/purged_files.hpp"
#include "daemon/tasks/staged_inputs.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::daemon {

void InputStager::advance() {
  constexpr std::size_t most_at_once = 64;
  if (!is_sweeping_ && running_.empty() && events_.now() >= next_sweep_) sweep();
  for (const core::JobId id : events_.cluster().held().unstaged()) {
    if (is_sweeping_ || taken_.size() == most_at_once) break;
    if (taken_.insert(id).second) stage(*events_.cluster().find(id));
  }
}

void InputStager::stage(const JobRecord& job) {
  const std::string directory = InputStaging::directory_of(events_, job);
  running_[directory].push_back(job.id);
  if (running_[directory].size() > 1) return;
  const auto event = std::make_shared<InputsStaged>();
  workers_->run(
      [event, staging = std::make_shared<const InputStaging>(events_, job)] {
        auto staged = staging->run();
        if (staged) event->omitted = std::move(staged->omitted);
        if (!staged) event->problem = staged.error().message;
      },
      [this, event, directory] {
        const auto done = running_.extract(directory);
        for (const core::JobId id : done.mapped()) {
          taken_.erase(id);
          event->job = id;
          // The job may have been cancelled, or a result that it reads replaced.
          if (events_.cluster().held().unstaged().contains(id) &&
              InputStaging::directory_of(events_, *events_.cluster().find(id)) == directory)
            static_cast<void>(events_.tell(*event).has_value());
        }
      });
}

void InputStager::sweep() {
  next_sweep_ = events_.now() + core::seconds(600);
  const std::vector<std::string> all = entries_of_directory(InputStaging::root(events_));
  std::set<std::string> unused(all.begin(), all.end());
  for (const auto& [id, job] : events_.cluster().jobs()) {
    if (unused.empty()) break;
    if (formats::job::reads_other_jobs(job.description) && events_.cluster().may_run_again(job))
      unused.erase(InputStaging::directory_of(events_, job));
  }
  if (unused.empty()) return;
  is_sweeping_ = true;
  workers_->run(
      [unused = std::move(unused)] {
        std::error_code ignored;
        for (const std::string& directory : unused) {
          // First, so that a crash leaves no list without its files.
          std::filesystem::remove(directory + "/list.json", ignored);
          std::filesystem::remove_all(directory, ignored);
        }
      },
      [this] { is_sweeping_ = false; });
}

}  // namespace nexa::daemon
