// The functions that read clocks and resource counters.

#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timeb.h>
#include <sys/times.h>

#include <initializer_list>

#include "isolation/readings/preload/clocks.hpp"
#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/process.hpp"

namespace nexa::isolation::readings {
namespace {

int (*real_clock)(clockid_t, timespec*) = nullptr;

Source source_of(clockid_t clock) {
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI)
    return Source::calendar;
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID
             ? Source::processor
             : Source::monotonic;
}

int read_clock(const void* caller, clockid_t clock, timespec* time) {
  const int status = real_clock != nullptr
                         ? real_clock(clock, time)
                         : static_cast<int>(system_call(SYS_clock_gettime, clock, time));
  if (status != 0) return status;
  // A negative number holds a process ID.
  const auto field = static_cast<std::uint64_t>(clock < 0 ? -1 : clock);
  *time = timespec_of(reading_for(caller, source_of(clock), field, nanoseconds_of(*time)));
  return 0;
}

/// `first` is the first `field` of `CallerStream`.
void replace_usage(const void* caller, rusage& usage, std::uint64_t first) {
  for (timeval* const time : {&usage.ru_utime, &usage.ru_stime}) {
    const timespec read = timespec_of(reading_for(
        caller, Source::processor, first++, nanoseconds_of({time->tv_sec, time->tv_usec * 1000})));
    *time = {read.tv_sec, read.tv_nsec / 1000};
  }
  for (long* const count : {&usage.ru_maxrss, &usage.ru_minflt, &usage.ru_majflt, &usage.ru_inblock,
                            &usage.ru_oublock, &usage.ru_nvcsw, &usage.ru_nivcsw})
    *count = reading_for(caller, Source::counter, first++, *count);
}

}  // namespace

NEXA_INTERPOSE(int, clock_gettime, (clockid_t clock, timespec* time)) {
  return read_clock(NEXA_CALLER, clock, time);
}

void find_real_clock() {
  real_clock = NEXA_NEXT(clock_gettime);
}

NEXA_INTERPOSE(int, timespec_get, (timespec * time, int base)) {
  if (base != TIME_UTC) return NEXA_NEXT(timespec_get)(time, base);
  return read_clock(NEXA_CALLER, CLOCK_REALTIME, time) == 0 ? base : 0;
}

NEXA_INTERPOSE(int, gettimeofday, (timeval * time, void* zone)) {
  if (zone != nullptr && system_call(SYS_gettimeofday, 0, zone) != 0) return -1;
  timespec now{};
  read_clock(NEXA_CALLER, CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

NEXA_INTERPOSE(int, ftime, (timeb * time)) {
  timespec now{};
  read_clock(NEXA_CALLER, CLOCK_REALTIME, &now);
  *time = {now.tv_sec, static_cast<unsigned short>(now.tv_nsec / 1'000'000), 0, 0};
  return 0;
}

NEXA_INTERPOSE(time_t, time, (time_t * copy)) {
  timespec now{};
  read_clock(NEXA_CALLER, CLOCK_REALTIME, &now);
  // Without the fraction of the shift, differences of whole seconds stay as they were.
  if (is_shifted(process.mode) && now.tv_nsec < shift_ns) --now.tv_sec;
  if (copy != nullptr) *copy = now.tv_sec;
  return now.tv_sec;
}

NEXA_INTERPOSE(clock_t, clock, ()) {
  timespec used{};
  read_clock(NEXA_CALLER, CLOCK_PROCESS_CPUTIME_ID, &used);
  return nanoseconds_of(used) / (second_ns / CLOCKS_PER_SEC);
}

NEXA_INTERPOSE(clock_t, times, (tms * used)) {
  constexpr std::int64_t tick_ns = second_ns / 100;
  const void* const caller = NEXA_CALLER;
  const clock_t now = NEXA_NEXT(times)(used);
  if (now < 0) return now;
  std::uint64_t field = 0;
  const auto replaced = [&](clock_t ticks) {
    return reading_for(caller, Source::processor, field++, ticks * tick_ns) / tick_ns;
  };
  if (used != nullptr) {
    *used = {replaced(used->tms_utime), replaced(used->tms_stime), replaced(used->tms_cutime),
             replaced(used->tms_cstime)};
  }
  return replaced(now);
}

NEXA_INTERPOSE(int, getrusage, (int who, rusage* usage)) {
  const int status = NEXA_NEXT(getrusage)(who, usage);
  if (status == 0) replace_usage(NEXA_CALLER, *usage, static_cast<std::uint64_t>(who) * 16);
  return status;
}

NEXA_INTERPOSE(pid_t, wait4, (pid_t child, int* status, int options, rusage* usage)) {
  const pid_t ended = NEXA_NEXT(wait4)(child, status, options, usage);
  if (ended > 0 && usage != nullptr) replace_usage(NEXA_CALLER, *usage, 0);
  return ended;
}

NEXA_INTERPOSE(pid_t, wait3, (int* status, int options, rusage* usage)) {
  const pid_t ended = NEXA_NEXT(wait3)(status, options, usage);
  if (ended > 0 && usage != nullptr) replace_usage(NEXA_CALLER, *usage, 0);
  return ended;
}

}  // namespace nexa::isolation::readings
