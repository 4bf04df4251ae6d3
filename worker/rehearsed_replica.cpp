#include "worker/rehearsed_replica.hpp"

#include <fcntl.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <variant>

#include "base/os/read_file.hpp"
#include "base/os/subprocess.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/sandbox/private_mounts.hpp"
#include "worker/native_replica.hpp"
#include "worker/replica_failure.hpp"

namespace nexa::worker {
namespace {

constexpr const char* failure_name = "failed.json";

bool start_loopback() {
  const base::FileDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{.ifr_ifrn = {"lo"}, .ifr_ifru = {.ifru_flags = IFF_UP}};
  return ::ioctl(socket.get(), SIOCSIFFLAGS, &request) == 0;
}

/// In a user namespace, the caller is both root, who builds the view, and the job's user.
std::optional<protocol::ReplicaFailure> run_as_own_root(const protocol::ReplicaTask& task,
                                                        const ReplicaFolder& folder,
                                                        const std::string& scratch, int cancel_fd) {
  ReplicaJob job{.scratch = scratch, .shown_as = {{.uid = ::geteuid(), .gid = ::getegid()}}};
  if (!isolation::enter_user_namespace(0, 0, CLONE_NEWNS | CLONE_NEWNET) || !start_loopback()) {
    core::Error error = base::system_error("create", "a user namespace", errno);
    error.hint = "'nexa doctor' says how to allow them";
    return failure_of_node(error);
  }
  job.user.groups = isolation::native::current_groups();
  const auto ran = run_native_replica(task, folder, folder.file("outputs"), cancel_fd, job);
  if (const auto* const failure = std::get_if<protocol::ReplicaFailure>(&ran)) return *failure;
  const auto& outcome = std::get<isolation::SandboxedRun>(ran);
  if (outcome.end == isolation::JobEnd::exited && outcome.status == 0) return std::nullopt;
  return failure_of_native_job(outcome, task);
}

}  // namespace

core::Result<std::optional<protocol::ReplicaFailure>> run_rehearsed_replica(
    const protocol::ReplicaTask& task, const std::string& folder, const std::string& scratch,
    const std::function<bool()>& must_stop) {
  const auto held = ReplicaFolder::take(folder);
  if (!held) return held.error();
  // The end of the caller cancels the replica too.
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return base::system_error("create", "a pipe", errno);
  const base::FileDescriptor cancelled(ends[0]);
  base::FileDescriptor goes_on(ends[1]);
  const auto child = base::run_in_child("a run of the script", [&] {
    goes_on.reset(-1);
    const auto failure = run_as_own_root(task, *held, scratch, cancelled.get());
    if (!failure) return 0;
    static_cast<void>(held->write(failure_name, to_json(*failure)).has_value());
    return 1;
  });
  if (!child) return child.error();
  constexpr int between_looks_ms = 20;
  std::optional<int> status;
  while (!(status = child->try_wait())) {
    if (must_stop()) goes_on.reset(-1);
    ::poll(nullptr, 0, between_looks_ms);
  }
  if (*status == 0) return std::optional<protocol::ReplicaFailure>();
  const std::string file = held->file(failure_name);
  const auto text = base::read_file(file, std::size_t{1} << 20);
  if (!text) return core::make_error(core::ErrorCode::io, "a run of the script was killed");
  auto failure = protocol::parse_replica_failure(*text, file);
  if (!failure) return failure.error();
  return std::optional(std::move(*failure));
}

}  // namespace nexa::worker
