#include "daemon/verify/examiners.hpp"

#include <signal.h>
#include <unistd.h>
#include <thread>

#include "base/os/read_file.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::size_t longest_answer = std::size_t{8} << 20;

/// At once. When thousands of results come together, more of them would only keep nexad from taking
/// the rest; fewer, and some large ones would keep all others waiting.
std::size_t most_examined_at_once() {
  static const std::size_t most = 2 * std::size_t{std::thread::hardware_concurrency()} + 2;
  return most;
}

}  // namespace

Examiners::~Examiners() {
  for (const auto& [key, process] : examinations_) poller_.remove(process.handle());
}

Result<void> Examiners::examine(const Key& key, const Examination& examination) {
  const std::string folder = folder_of(key);
  ::unlink((folder + "/examined.json").c_str());
  if (auto written = worker::write_record(folder + "/examination.json", to_json(examination));
      !written) {
    return written;
  }
  if (examinations_.size() >= most_examined_at_once()) {
    unexamined_.insert(key);
    return {};
  }
  return start_examination(key);
}

Result<void> Examiners::start_examination(const Key& key) {
  const std::string folder = folder_of(key);
  auto process = fork_server_.start(examine_result_mode, folder, folder + "/examiner.log");
  if (!process) return process.error();
  const int handle = process->handle();
  examinations_.insert_or_assign(key, std::move(*process));
  return poller_.add(handle, [this, key](const base::Poller::Happened&) { examined(key); });
}

/// One that cannot be started must not keep the others waiting.
void Examiners::start_waiting_examinations() {
  while (!unexamined_.empty() && examinations_.size() < most_examined_at_once()) {
    const Key key = *unexamined_.begin();
    unexamined_.erase(unexamined_.begin());
    if (auto started = start_examination(key); !started) result_examined_(key, started.error());
  }
}

void Examiners::examined(const Key& key) {
  const auto found = examinations_.find(key);
  if (found == examinations_.end()) return;
  poller_.remove(found->second.handle());
  const int end = found->second.reap();
  examinations_.erase(found);
  start_waiting_examinations();
  const std::string folder = folder_of(key);
  if (const auto text = base::read_file(folder + "/examined.json", longest_answer)) {
    result_examined_(key, parse_examined(*text));
    return;
  }
  const auto log = base::read_file(folder + "/examiner.log", 4096);
  const std::string said = log ? log->substr(0, log->find('\n')) : std::string();
  if (end == -SIGSEGV || end == -SIGBUS || end == -SIGABRT || end == -SIGXCPU) {
    // The job chose the outputs and their comparators, and the file at fault may be that of an
    // earlier replica: this proves nothing against the node.
    const std::string what = end == -SIGXCPU ? "ran out of time" : "crashed";
    result_examined_(key, core::make_error(core::ErrorCode::unsupported,
                                           "the comparison of its outputs " + what +
                                               (said.empty() ? "" : ": " + said)));
    return;
  }
  const bool will_not_pass = end == exit_will_not_pass;
  result_examined_(
      key, core::make_error(will_not_pass ? core::ErrorCode::unsupported : core::ErrorCode::io,
                            "the verification process exited without a result: " + said));
}

}  // namespace nexa::daemon
