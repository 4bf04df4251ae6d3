#pragma once

// GROMACS times its work with the instruction `rdtsc`, which the kernel can turn into SIGSEGV. That
// kills a thread that blocks the signal or executes a program, so no other program gets the trap.

namespace nexa::isolation::readings {

/// At the start of a process.
void start_cycle_counter();

/// For a new thread that runs `function`, and with null after a fork.
void trap_cycle_counter(const void* function);

}  // namespace nexa::isolation::readings
