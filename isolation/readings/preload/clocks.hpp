#pragma once

#include <cstdint>
#include <ctime>

#include "isolation/readings/record_format.hpp"

namespace nexa::isolation::readings {

/// Times are in nanoseconds.
enum class Source : std::uint8_t { calendar, monotonic, processor, counter };

/// What the caller gets in place of a real reading. `field` is that of `CallerStream`.
std::int64_t reading_for(const void* caller, Source source, std::uint64_t field, std::int64_t real);

/// How far this thread's last reading of a clock was ahead of the real one.
std::int64_t lead_of(Source clock);

/// Until then the clocks are read by system calls, since `dlsym` may allocate memory.
void find_real_clock();

inline std::int64_t nanoseconds_of(const timespec& time) {
  return time.tv_sec * second_ns + time.tv_nsec;
}
inline timespec timespec_of(std::int64_t nanoseconds) {
  return {nanoseconds / second_ns, nanoseconds % second_ns};
}

}  // namespace nexa::isolation::readings
