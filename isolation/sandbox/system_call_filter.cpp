#include "isolation/sandbox/system_call_filter.hpp"

#include <sched.h>
#include <seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>
#include <string>

#include "base/os/portable.hpp"
#include "isolation/sandbox/sandbox_process.hpp"
#include "isolation/sandbox/sandbox_support.hpp"

namespace nexa::isolation {
namespace {

/// Calls that fail as if one had no right to them.
constexpr std::array forbidden_calls{SYS_mount,
                                     SYS_umount2,
                                     SYS_pivot_root,
                                     SYS_move_mount,
                                     SYS_open_tree,
                                     SYS_fsopen,
                                     SYS_fsconfig,
                                     SYS_fsmount,
                                     SYS_fspick,
                                     SYS_mount_setattr,
                                     SYS_setns,
                                     SYS_chroot,
                                     SYS_add_key,
                                     SYS_request_key,
                                     SYS_keyctl,
                                     SYS_init_module,
                                     SYS_finit_module,
                                     SYS_delete_module,
                                     SYS_kexec_load,
                                     SYS_reboot,
                                     SYS_swapon,
                                     SYS_swapoff,
                                     SYS_acct,
                                     SYS_syslog,
                                     SYS_quotactl,
                                     SYS_bpf,
                                     SYS_perf_event_open,
                                     SYS_userfaultfd,
                                     SYS_open_by_handle_at,
                                     SYS_settimeofday,
                                     SYS_clock_settime,
                                     SYS_clock_adjtime,
                                     SYS_adjtimex,
                                     SYS_fanotify_init,
                                     SYS_lookup_dcookie,
                                     SYS_vhangup,
                                     SYS_kcmp};

/// `memfd_secret`, which the headers do not know everywhere.
constexpr int secret_memory_call = 447;

/// Calls that fail as on a kernel that does not know them, so that programs take another way.
constexpr std::array absent_calls{SYS_memfd_create,     secret_memory_call, SYS_shmget,
                                  SYS_msgget,           SYS_io_uring_setup, SYS_io_uring_enter,
                                  SYS_io_uring_register};

/// Zero, or a negated error number.
int add_job_rules(scmp_filter_ctx filter) {
  int status = 0;
  for (const int call : forbidden_calls) {
    if (status == 0) status = ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), call, 0);
  }
  for (const int call : absent_calls) {
    if (status == 0) status = ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), call, 0);
  }
  if (status != 0) return status;
  // The parent-death signal ends a sandbox whose executor was killed, so a job must not be able to
  // clear it. The kernel reads only the low 32 bits of the option.
  const scmp_arg_cmp option{0, SCMP_CMP_MASKED_EQ, 0xffff'ffff, PR_SET_PDEATHSIG};
  return ::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(0), SYS_prctl, 1, &option);
}

/// Unix sockets too, because those with abstract names belong to the network namespace. Connected
/// pairs remain, except for datagram sockets, which can send to any address.
int deny_sockets(scmp_filter_ctx filter) {
  int status = ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SYS_io_uring_setup, 0);
  for (const int call : {SYS_socket, SYS_bind, SYS_connect}) {
    if (status == 0) status = ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(EACCES), call, 0);
  }
  const std::array<scmp_arg_cmp, 3> unsafe_pairs{{{0, SCMP_CMP_NE, AF_UNIX, 0},
                                                  {1, SCMP_CMP_MASKED_EQ, 0xf, SOCK_DGRAM},
                                                  {1, SCMP_CMP_MASKED_EQ, 0xf, SOCK_RAW}}};
  for (const scmp_arg_cmp& pair : unsafe_pairs) {
    if (status != 0) break;
    status = ::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EACCES), SYS_socketpair, 1, &pair);
  }
  return status;
}

/// A filter cannot read the flags of `clone3`. Without that call, the C library uses `clone`.
int deny_user_namespaces(scmp_filter_ctx filter) {
  const scmp_arg_cmp flags{0, SCMP_CMP_MASKED_EQ, CLONE_NEWUSER, CLONE_NEWUSER};
  int status = ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SYS_clone3, 0);
  for (const int call : {SYS_unshare, SYS_clone}) {
    if (status == 0)
      status = ::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EPERM), call, 1, &flags);
  }
  return status;
}

int add_rules(scmp_filter_ctx filter, bool is_job, bool may_use_network) {
  const SandboxSupport& support = sandbox_support();
  // Calls of another architecture would bypass the rules, if there are any.
  const bool has_rules = is_job || !support.has_network_namespaces || !support.has_recent_bwrap;
  int status = ::seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH,
                                  has_rules ? SCMP_ACT_ERRNO(ENOSYS) : SCMP_ACT_ALLOW);
  if (status == 0 && is_job) status = add_job_rules(filter);
  if (status == 0 && !may_use_network && !support.has_network_namespaces) {
    status = deny_sockets(filter);
  }
  if (status == 0 && !support.has_recent_bwrap) status = deny_user_namespaces(filter);
  return status;
}

core::Result<base::FileDescriptor> call_filter(bool is_job, bool may_use_network) {
  const auto failure = [](int reason) {
    return base::system_error("build", "the seccomp filter", reason);
  };
  const std::unique_ptr<void, decltype(&::seccomp_release)> filter(::seccomp_init(SCMP_ACT_ALLOW),
                                                                   ::seccomp_release);
  if (!filter) return failure(ENOMEM);
  if (const int status = add_rules(filter.get(), is_job, may_use_network); status != 0)
    return failure(-status);
  base::FileDescriptor file = memory_file({});
  if (!file.is_open()) return failure(errno);
  if (const int status = ::seccomp_export_bpf(filter.get(), file.get()); status != 0)
    return failure(-status);
  if (::lseek(file.get(), 0, SEEK_SET) != 0) return failure(errno);
  return file;
}

std::string& prepared_job_filter() {
  static std::string program;
  return program;
}

}  // namespace

void prepare_job_call_filter() {
  constexpr std::size_t longest = std::size_t{8} * 4096;  // the kernel's limit
  const auto file = call_filter(true, false);
  std::string& program = prepared_job_filter();
  program.resize(longest);
  const ssize_t size = file ? ::read(file->get(), program.data(), program.size()) : 0;
  program.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
}

core::Result<base::FileDescriptor> job_call_filter(bool may_use_network) {
  if (!may_use_network && !prepared_job_filter().empty()) {
    base::FileDescriptor file = memory_file(core::bytes_of(prepared_job_filter()));
    if (file.is_open()) return file;
  }
  return call_filter(true, may_use_network);
}

core::Result<base::FileDescriptor> checker_call_filter() {
  return call_filter(false, false);
}

}  // namespace nexa::isolation
