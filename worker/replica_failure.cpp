#include "worker/replica_failure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <initializer_list>

#include "base/os/portable.hpp"
#include "base/text/values.hpp"

namespace nexa::worker {
namespace {

std::string signal_text(int number) {
  const char* const name = base::signal_name(number);
  if (name == nullptr) return fmt::format("signal {}", number);
  return fmt::format("signal {} (SIG{}: {})", number, name, ::strsignal(number));
}

std::string with_last_words(std::string message, const isolation::SandboxedRun& outcome) {
  if (outcome.last_words.empty()) return message;
  return message +
         fmt::format("; the last line of its standard error was '{}'", outcome.last_words);
}

/// Names the limit or the missing software behind a program's own error message.
std::string likely_cause(const isolation::SandboxedRun& outcome,
                         const protocol::TaskLimits& limits) {
  const auto said = [&](std::initializer_list<const char*> texts) {
    return std::any_of(texts.begin(), texts.end(), [&](const char* text) {
      return outcome.error_tail.find(text) != std::string::npos;
    });
  };
  if (said({"Cannot fork", "fork: ", "can't start new thread", "Thread creation failed",
            "pthread_create failed", "unable to create native thread"})) {
    return fmt::format("; it may have reached its limit of {} processes (resources.processes)",
                       limits.processes);
  }
  if (said({"MemoryError", "bad_alloc", "annot allocate", "ut of memory", "memory exhausted"})) {
    return fmt::format("; it ran out of memory, and its memory limit is {} (resources.memory)",
                       base::memory_text(limits.memory_bytes >> 10U));
  }
  if (outcome.end == isolation::JobEnd::signalled && outcome.status == SIGPIPE)
    return "; a reader such as head may have left while a loop or tee had more to do";
  constexpr int command_not_found = 127;
  const bool lacks_directory = said({"/opt/", "/home/", "/etc/"}) && said({"No such file"});
  if (outcome.status == command_not_found || lacks_directory) {
    return "; a job sees programs outside /usr only if it lists their directory under 'software'";
  }
  return {};
}

std::string disk_limit_text(isolation::DiskFull which, const protocol::TaskLimits& limits) {
  if (which == isolation::DiskFull::files) {
    return fmt::format("the job exceeded its limit of {} files on disk (raise resources.files)",
                       limits.files);
  }
  return fmt::format("the job exceeded its disk limit of {} (raise resources.disk)",
                     base::memory_text(limits.disk_bytes >> 10U));
}

}  // namespace

protocol::ReplicaFailure failure_of_job(const isolation::SandboxedRun& outcome,
                                        const protocol::TaskLimits& limits) {
  protocol::ReplicaFailure failure;
  failure.usage = outcome.usage;
  failure.exit_status = outcome.status;
  switch (outcome.end) {
    case isolation::JobEnd::exited:
      failure.how = protocol::FailedHow::exit_status;
      failure.message =
          with_last_words(fmt::format("the job exited with status {}", outcome.status), outcome) +
          likely_cause(outcome, limits);
      failure.hint =
          outcome.status == 126 || outcome.status == 127
              ? "a command must be a program under this machine's /usr, or an input that "
                "is declared as executable"
              : "see the job's stdout and stderr for its full output";
      break;
    case isolation::JobEnd::signalled:
      failure.how = protocol::FailedHow::signal;
      failure.message =
          with_last_words("the job was killed by " + signal_text(outcome.status), outcome) +
          likely_cause(outcome, limits);
      failure.hint = "see the job's stdout and stderr for its full output";
      break;
    case isolation::JobEnd::wall_limit:
      failure.how = protocol::FailedHow::wall_limit;
      failure.message = with_last_words(
          "the job was killed after its time limit of " + base::to_text(limits.wall), outcome);
      failure.hint = "raise the time limit, or reduce the job's work";
      break;
    case isolation::JobEnd::memory_limit:
      failure.how = protocol::FailedHow::memory_limit;
      failure.message =
          fmt::format("the job exceeded its memory limit of {} (raise resources.memory)",
                      base::memory_text(limits.memory_bytes >> 10U));
      failure.hint = "raise the memory limit, or reduce the job's memory use";
      break;
    case isolation::JobEnd::disk_limit:
      failure.how = protocol::FailedHow::disk_limit;
      failure.message = with_last_words(disk_limit_text(outcome.disk, limits), outcome);
      failure.hint = "raise the disk or file limit, or write less to /work and /tmp";
      break;
    case isolation::JobEnd::cancelled:
      failure = failure_by_cancellation();
      failure.usage = outcome.usage;
      break;
  }
  return failure;
}

protocol::ReplicaFailure failure_of_native_job(const isolation::SandboxedRun& outcome,
                                               const protocol::ReplicaTask& task) {
  protocol::ReplicaFailure failure = failure_of_job(outcome, task.limits);
  const bool has_snapshot = task.native->view.has_snapshot;
  // Without the advice on the limits of a sandbox.
  if (outcome.end == isolation::JobEnd::exited) {
    failure.message = fmt::format("the job exited with status {}", outcome.status);
  } else if (outcome.end == isolation::JobEnd::signalled) {
    failure.message = "the job was killed by " + signal_text(outcome.status);
  } else if (outcome.end == isolation::JobEnd::wall_limit && has_snapshot) {
    failure.message = "the job reached its time limit of " + base::to_text(task.limits.wall);
    return failure;
  } else {
    return failure;
  }
  failure.message = with_last_words(std::move(failure.message), outcome);
  failure.hint = "see the job's stdout and stderr for its full output";
  if (!has_snapshot && outcome.error_tail.find("Read-only file system") != std::string::npos) {
    failure.message += "; a native replica can write only to its working directory and /tmp";
  }
  return failure;
}

protocol::ReplicaFailure failure_of_node(const core::Error& error) {
  const bool may_pass = error.code == core::ErrorCode::io;
  return {.how = may_pass ? protocol::FailedHow::machine : protocol::FailedHow::sandbox,
          .exit_status = 0,
          .message = error.message,
          .hint = error.hint,
          .usage = {}};
}

protocol::ReplicaFailure failure_of_image(const core::Error& error) {
  protocol::ReplicaFailure failure = failure_of_node(error);
  if (failure.how == protocol::FailedHow::sandbox) failure.how = protocol::FailedHow::image;
  return failure;
}

protocol::ReplicaFailure failure_of_source(const core::Error& error) {
  protocol::ReplicaFailure failure = failure_of_node(error);
  if (error.code != core::ErrorCode::refused) return failure;
  failure.how = protocol::FailedHow::unavailable;
  // The verdict shows only the message.
  if (!error.hint.empty()) failure.message += "; " + error.hint;
  return failure;
}

protocol::ReplicaFailure failure_of_input(const core::Error& error) {
  protocol::ReplicaFailure failure = failure_of_source(error);
  failure.is_of_input = failure.how == protocol::FailedHow::unavailable;
  return failure;
}

protocol::ReplicaFailure failure_of_outputs(const core::Error& error, const std::string& folder) {
  protocol::ReplicaFailure failure = failure_of_node(error);
  const std::string before = folder + '/';
  for (std::size_t at = 0; (at = failure.message.find(before, at)) != std::string::npos;) {
    failure.message.erase(at, before.size());
  }
  // A glob can match a file whose name is not allowed.
  if (error.code == core::ErrorCode::unsupported ||
      error.code == core::ErrorCode::invalid_argument) {
    failure.how = protocol::FailedHow::output_refused;
  }
  if (error.code == core::ErrorCode::limit_exceeded) failure.how = protocol::FailedHow::disk_limit;
  return failure;
}

protocol::ReplicaFailure failure_of_missing_output(const std::string& path) {
  return {.how = protocol::FailedHow::output_missing,
          .exit_status = 0,
          .message = "the job exited with status 0, but left no '" + path + "'",
          .hint =
              "output paths are relative to the working directory /work; declare an output as "
              "optional if the job does not always create it",
          .usage = {}};
}

protocol::ReplicaFailure failure_by_cancellation() {
  return {.how = protocol::FailedHow::cancelled,
          .exit_status = 0,
          .message = "it was ended on its node, from outside the job",
          .hint = "",
          .usage = {}};
}

}  // namespace nexa::worker
