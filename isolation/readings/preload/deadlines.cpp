// A program computes its deadlines from the clock that it is shown. The kernel needs the real ones.

#include <linux/futex.h>
#include <sys/syscall.h>

#include <algorithm>

#include "isolation/readings/preload/clocks.hpp"
#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/random_sources.hpp"

namespace nexa::isolation::readings {
namespace {

class RealDeadline {
 public:
  /// A condition variable does not tell its clock, but no machine has been up for 30 years.
  explicit RealDeadline(const timespec* shown) : pointer_(shown) {
    constexpr time_t first_date = 1'000'000'000;
    constexpr time_t never = 8'000'000'000;
    if (shown == nullptr || shown->tv_sec <= 0 || shown->tv_sec > never) return;
    const std::int64_t lead =
        lead_of(shown->tv_sec > first_date ? Source::calendar : Source::monotonic);
    if (lead == 0) return;
    real_ = timespec_of(std::max<std::int64_t>(nanoseconds_of(*shown) - lead, 1));
    pointer_ = &real_;
  }
  [[nodiscard]] const timespec* get() const { return pointer_; }

 private:
  timespec real_{};
  const timespec* pointer_;
};

const itimerspec* real_timer(int flags, const itimerspec* timer, itimerspec& copy) {
  if ((flags & TIMER_ABSTIME) == 0 || timer == nullptr) return timer;
  copy = {timer->it_interval, *RealDeadline(&timer->it_value).get()};
  return &copy;
}

}  // namespace

#define NEXA_TIMED_WAIT(name)                                           \
  NEXA_INTERPOSE(int, name, (void* object, const timespec* deadline)) { \
    return NEXA_NEXT(name)(object, RealDeadline(deadline).get());       \
  }
#define NEXA_CLOCK_WAIT(name)                                                            \
  NEXA_INTERPOSE(int, name, (void* object, clockid_t clock, const timespec* deadline)) { \
    return NEXA_NEXT(name)(object, clock, RealDeadline(deadline).get());                 \
  }

NEXA_TIMED_WAIT(sem_timedwait)
NEXA_TIMED_WAIT(pthread_mutex_timedlock)
NEXA_TIMED_WAIT(pthread_rwlock_timedrdlock)
NEXA_TIMED_WAIT(pthread_rwlock_timedwrlock)
NEXA_TIMED_WAIT(mtx_timedlock)
NEXA_CLOCK_WAIT(sem_clockwait)
NEXA_CLOCK_WAIT(pthread_mutex_clocklock)
NEXA_CLOCK_WAIT(pthread_rwlock_clockrdlock)
NEXA_CLOCK_WAIT(pthread_rwlock_clockwrlock)

NEXA_INTERPOSE(int, pthread_cond_timedwait,
               (void* condition, void* mutex, const timespec* deadline)) {
  return NEXA_NEXT(pthread_cond_timedwait)(condition, mutex, RealDeadline(deadline).get());
}

NEXA_INTERPOSE(int, pthread_cond_clockwait,
               (void* condition, void* mutex, clockid_t clock, const timespec* deadline)) {
  return NEXA_NEXT(pthread_cond_clockwait)(condition, mutex, clock, RealDeadline(deadline).get());
}

NEXA_INTERPOSE(int, cnd_timedwait, (void* condition, void* mutex, const timespec* deadline)) {
  return NEXA_NEXT(cnd_timedwait)(condition, mutex, RealDeadline(deadline).get());
}

NEXA_INTERPOSE(int, timer_settime,
               (timer_t id, int flags, const itimerspec* timer, itimerspec* earlier)) {
  itimerspec copy{};
  return NEXA_NEXT(timer_settime)(id, flags, real_timer(flags, timer, copy), earlier);
}

NEXA_INTERPOSE(int, clock_nanosleep,
               (clockid_t clock, int flags, const timespec* time, timespec* left)) {
  return NEXA_NEXT(clock_nanosleep)(
      clock, flags, (flags & TIMER_ABSTIME) == 0 ? time : RealDeadline(time).get(), left);
}

NEXA_INTERPOSE(int, timerfd_settime,
               (int file, int flags, const itimerspec* timer, itimerspec* earlier)) {
  itimerspec copy{};
  return NEXA_NEXT(timerfd_settime)(file, flags, real_timer(flags, timer, copy), earlier);
}

// libstdc++ and Rust wait, and older programs draw random bytes, without a wrapper of the C
// library. The arguments of a system call have no types.
// NOLINTBEGIN(performance-no-int-to-ptr)
NEXA_INTERPOSE(long, syscall, (long number, long a, long b, long c, long d, long e, long f)) {
  if (number == SYS_futex && (static_cast<int>(b) & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET)
    return system_call(number, a, b, c, RealDeadline(reinterpret_cast<timespec*>(d)).get(), e, f);
  const long result = call_kernel(number, a, b, c, d, e, f);
  if (number == SYS_getrandom) replace_random(NEXA_CALLER, reinterpret_cast<void*>(a), result);
  return result;
}
// NOLINTEND(performance-no-int-to-ptr)

long call_kernel(long number, long a, long b, long c, long d, long e, long f) {
#ifdef __x86_64__
  // Allocators call `syscall` while they start, when `dlsym` cannot allocate.
  constexpr long highest_error = 4095;
  __asm__ volatile("mov %4, %%r10; mov %5, %%r8; mov %6, %%r9; syscall"
                   : "+a"(number)
                   : "D"(a), "S"(b), "d"(c), "m"(d), "m"(e), "m"(f)
                   : "rcx", "r8", "r9", "r10", "r11", "memory");
  if (number >= 0 || number < -highest_error) return number;
  errno = static_cast<int>(-number);
  return -1;
#else
  return NEXA_NEXT(syscall)(number, a, b, c, d, e, f);
#endif
}

}  // namespace nexa::isolation::readings
