#include "isolation/readings/preload/cycle_counter.hpp"

#include <sys/prctl.h>
#include <ucontext.h>

#include <csignal>
#include <cstring>

#include "isolation/readings/preload/clocks.hpp"
#include "isolation/readings/preload/process.hpp"

namespace nexa::isolation::readings {

#ifdef __x86_64__

namespace {

bool has_handler = false;

bool is_of_gromacs(const void* address) {
  return is_in_library(address, {"libgromacs"});
}

void emulate_instruction(int signal, siginfo_t* cause, void* context) {
  auto& registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the register holds an address.
  const auto* const code = reinterpret_cast<const char*>(registers[REG_RIP]);
  const bool is_trap = cause->si_code == SI_KERNEL;
  const bool is_rdtscp = is_trap && std::strncmp(code, "\x0f\x01\xf9", 3) == 0;
  if (!is_rdtscp && !(is_trap && std::strncmp(code, "\x0f\x31", 2) == 0)) {
    std::signal(signal, SIG_DFL);
    std::raise(signal);
    return;
  }
  ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
  unsigned processor = 0;
  auto cycles = static_cast<std::int64_t>(is_rdtscp ? __builtin_ia32_rdtscp(&processor)
                                                    : __builtin_ia32_rdtsc());
  ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  // The kernel's own clock functions get here too.
  if (is_of_gromacs(code)) cycles = reading_for(code, Source::cycles, 0, cycles);
  registers[REG_RAX] = cycles & UINT32_MAX;
  registers[REG_RDX] = cycles >> 32U;
  if (is_rdtscp) registers[REG_RCX] = processor;
  registers[REG_RIP] += is_rdtscp ? 3 : 2;
}

}  // namespace

void start_cycle_counter() {
  if (process.mode == Mode::record_job || !is_of_gromacs(nullptr)) return;
  struct sigaction action {};
  action.sa_sigaction = emulate_instruction;
  action.sa_flags = SA_SIGINFO | SA_NODEFER;
  has_handler = ::sigaction(SIGSEGV, &action, nullptr) == 0;
  if (has_handler) ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

void trap_cycle_counter(const void* function) {
  if (has_handler && (function == nullptr || !is_of_gromacs(function)))
    ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
}

#else

void start_cycle_counter() {}
void trap_cycle_counter(const void* /*function*/) {}

#endif

}  // namespace nexa::isolation::readings
