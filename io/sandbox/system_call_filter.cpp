#include "io/sandbox/system_call_filter.hpp"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace nexa::io {
namespace {

#if defined(__x86_64__)
constexpr std::uint32_t own_architecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
constexpr std::uint32_t own_architecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t own_architecture = 0;
#endif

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
constexpr long secret_memory_call = 447;

/// Calls that fail as on a kernel that does not know them, so that programs take another way.
constexpr std::array<long, 7> absent_calls{
    SYS_memfd_create,   secret_memory_call, SYS_shmget,           SYS_msgget,
    SYS_io_uring_setup, SYS_io_uring_enter, SYS_io_uring_register};

sock_filter statement(std::uint16_t code, std::uint32_t value) {
  return {.code = code, .jt = 0, .jf = 0, .k = value};
}

sock_filter jump(std::uint16_t code, std::uint32_t value, std::uint8_t if_so, std::uint8_t if_not) {
  return {.code = code, .jt = if_so, .jf = if_not, .k = value};
}

std::string compiled() {
  if (own_architecture == 0) return {};
  constexpr auto load = static_cast<std::uint16_t>(BPF_LD | BPF_W | BPF_ABS);
  constexpr auto equal = static_cast<std::uint16_t>(BPF_JMP | BPF_JEQ | BPF_K);
  constexpr auto at_least = static_cast<std::uint16_t>(BPF_JMP | BPF_JGE | BPF_K);
  constexpr auto answer = static_cast<std::uint16_t>(BPF_RET | BPF_K);
  const auto error = [&](std::uint32_t number) {
    return statement(answer, SECCOMP_RET_ERRNO | number);
  };
  std::vector<sock_filter> program{
      statement(load, offsetof(seccomp_data, arch)), jump(equal, own_architecture, 1, 0),
      error(ENOSYS), statement(load, offsetof(seccomp_data, nr)),
      // The numbers from here on are those of x86-64 with 32-bit pointers.
      jump(at_least, 0x40000000, 0, 1), error(ENOSYS)};
  for (const long call : forbidden_calls) {
    program.push_back(jump(equal, static_cast<std::uint32_t>(call), 0, 1));
    program.push_back(error(EPERM));
  }
  for (const long call : absent_calls) {
    program.push_back(jump(equal, static_cast<std::uint32_t>(call), 0, 1));
    program.push_back(error(ENOSYS));
  }
  // That a process ends with its parent is what ends a sandbox whose executor was killed. The first
  // process of a sandbox is there as well, and others of its user could make it forget.
  program.push_back(jump(equal, static_cast<std::uint32_t>(SYS_prctl), 0, 3));
  program.push_back(statement(load, offsetof(seccomp_data, args)));
  program.push_back(jump(equal, PR_SET_PDEATHSIG, 0, 1));
  program.push_back(error(0));
  program.push_back(statement(answer, SECCOMP_RET_ALLOW));
  // The kernel reads the instructions as they lie in memory.
  return {reinterpret_cast<const char*>(program.data()), program.size() * sizeof(sock_filter)};
}

}  // namespace

const std::string& job_call_filter() {
  static const std::string filter = compiled();
  return filter;
}

}  // namespace nexa::io
