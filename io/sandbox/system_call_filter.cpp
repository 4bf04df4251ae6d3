#include "io/sandbox/system_call_filter.hpp"

#include <seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>

#include "io/sandbox/sandbox_process.hpp"

namespace nexa::io {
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
int add_rules(scmp_filter_ctx filter) {
  int status = ::seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(ENOSYS));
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

}  // namespace

core::Result<FileDescriptor> job_call_filter() {
  const auto failure = [](int reason) {
    return system_error("build", "the seccomp filter", reason);
  };
  const std::unique_ptr<void, decltype(&::seccomp_release)> filter(::seccomp_init(SCMP_ACT_ALLOW),
                                                                   ::seccomp_release);
  if (!filter) return failure(ENOMEM);
  if (const int status = add_rules(filter.get()); status != 0) return failure(-status);
  FileDescriptor file = memory_file({});
  if (!file.is_open()) return failure(errno);
  if (const int status = ::seccomp_export_bpf(filter.get(), file.get()); status != 0)
    return failure(-status);
  if (::lseek(file.get(), 0, SEEK_SET) != 0) return failure(errno);
  return file;
}

}  // namespace nexa::io
