#include "isolation/readings/preload/clocks.hpp"

#include <algorithm>
#include <atomic>
#include <bit>

#include "isolation/readings/preload/process.hpp"
#include "isolation/readings/preload/stream.hpp"

namespace nexa::isolation::readings {
namespace {

constexpr std::int64_t millisecond_ns = 1'000'000;
constexpr std::size_t source_count = static_cast<std::size_t>(Source::counter) + 1;

struct ThreadClock {
  std::int64_t last = 0;       ///< without the shift
  std::int64_t last_real = 0;  ///< at that moment
  std::int64_t lead = 0;
  bool has_read = false;
};
thread_local std::array<ThreadClock, source_count> thread_clocks;

struct ProcessClock {
  std::atomic<std::int64_t> replayed_lead;  ///< for a thread without a record
  std::atomic<std::int64_t> lead;           ///< for a thread that has not read the clock
  std::atomic<std::int64_t> first_real;
  std::atomic<std::int64_t> last_real;
  std::atomic<std::int64_t> jumps;
};
constinit std::array<ProcessClock, source_count> process_clocks{};

std::int64_t shift_of(Source source) {
  switch (source) {
    case Source::calendar:
      return shift_s * second_ns + shift_ns;
    case Source::monotonic:
      return monotonic_shift_ns;
    case Source::processor:
      return 1001;  // programs print this clock as it is, but may also seed from it
    default:
      return 0;
  }
}

/// One call that reads a clock or a counter.
class ClockCall {
 public:
  ClockCall(Stream& stream, Source source, std::int64_t real)
      : stream_(stream),
        source_(source),
        real_(real),
        thread_(thread_clocks[static_cast<std::size_t>(source)]),
        shared_(process_clocks[static_cast<std::size_t>(source)]) {}

  std::int64_t answer() {
    if (stream_.call() == 0) stream_.first_real = real_;
    stream_.last = is_distorted(process.mode)     ? distort()
                   : process.mode >= Mode::replay ? replay()
                                                  : record();
    thread_.last = stream_.last;
    thread_.last_real = real_;
    return stream_.last + (process.mode >= Mode::shift ? shift_of(source_) : 0);
  }

 private:
  [[nodiscard]] bool is_wall_clock() const { return source_ < Source::processor; }

  /// For a call without a reading of its own.
  [[nodiscard]] std::int64_t interpolated() const {
    if (source_ == Source::counter) return stream_.last;
    return (is_wall_clock() ? thread_.last : stream_.last) + stream_.step;
  }

  /// After many calls a stream is only sampled, so that its record grows with the logarithm of the
  /// run time. In between, the clock advances more slowly than the real one.
  std::int64_t record() {
    constexpr std::uint64_t exact_calls = 8192;
    constexpr std::int64_t samples = 1024;
    constexpr std::int64_t longest_step = 1000;
    const std::int64_t elapsed = real_ - stream_.sampled_real;
    std::int64_t value = real_;
    if (process.mode == Mode::record && stream_.call() >= exact_calls) {
      const std::int64_t gap = std::min((real_ - stream_.first_real) / samples, second_ns);
      if (stream_.step != 0 && elapsed <= gap && !stream_.has_new_depth) return interpolated();
      const auto calls = static_cast<std::int64_t>(stream_.call() - stream_.sampled_call);
      stream_.step = static_cast<std::uint16_t>(
          std::clamp<std::int64_t>(elapsed / calls / 2, 1, longest_step));
      if (source_ != Source::counter) value = std::max(value, interpolated());
    }
    stream_.record(value);
    stream_.sampled_call = stream_.call();
    stream_.sampled_real = real_;
    return value;
  }

  /// Beyond the record the clock goes on at its real rate, so that a program that polls ends.
  std::int64_t replay() {
    if (std::int64_t value = 0; stream_.replay(value)) {
      stream_.sampled_real = real_;
      shared_.replayed_lead = value - real_;
      // A sampled stream may have gone back to find its place.
      return stream_.step == 0 || source_ == Source::counter ? value
                                                             : std::max(value, stream_.last);
    }
    const bool is_sampled = stream_.step != 0 && (stream_.has_more_to_replay() ||
                                                  real_ - stream_.sampled_real < 5 * second_ns);
    if (is_sampled) return interpolated();
    if (!is_wall_clock()) return std::max(real_, stream_.last);
    return real_ + (thread_.last_real == 0 ? shared_.replayed_lead.load()
                                           : thread_.last - thread_.last_real);
  }

  /// Jumps change the shortest intervals. They shrink, and are short on the monotonic clock, so
  /// that few timeouts expire.
  [[nodiscard]] std::int64_t jump(std::uint64_t salt) const {
    constexpr std::uint64_t long_jumps = 16;
    constexpr std::uint64_t all_jumps = 20'000;
    const std::int64_t least = stream_.call() >= all_jumps    ? 0
                               : stream_.call() >= long_jumps ? 10 * millisecond_ns
                               : source_ == Source::calendar  ? second_ns
                                                              : 100 * millisecond_ns;
    const std::uint64_t drawn = hash_number(stream_.key() + salt, stream_.call());
    // Each caller has a factor of its own, or the shares of the time would be as before.
    const auto factor = static_cast<std::int64_t>(3 + hash_number(stream_.key(), salt) % 15);
    return (process.mode == Mode::distort_again ? factor : 1) *
           (least + static_cast<std::int64_t>(drawn % static_cast<std::uint64_t>(2 * least + 1)));
  }

  std::int64_t distort() {
    const auto salt = static_cast<std::uint64_t>(process.mode);
    if (source_ == Source::counter)
      return 2 * real_ + static_cast<std::int64_t>(salt + stream_.call());
    if (source_ == Source::processor) return 2 * real_ + (shared_.jumps += jump(salt));
    // Intervals of unlike length are stretched unequally, so that their shares change too.
    const std::int64_t previous = shared_.last_real.exchange(real_);
    const auto interval =
        static_cast<std::uint64_t>(previous == 0 ? 0 : std::max<std::int64_t>(real_ - previous, 0));
    const std::uint64_t stretch =
        hash_number(salt, static_cast<std::uint64_t>(std::bit_width(interval))) % 16;
    std::int64_t jumps = shared_.jumps +=
        jump(salt) + static_cast<std::int64_t>(interval * stretch / 8);
    std::int64_t start = 0;
    if (shared_.first_real.compare_exchange_strong(start, real_)) start = real_;
    if (source_ == Source::calendar) {
      // Scripts take the difference between two runs of `date`.
      jumps += __atomic_add_fetch(&process.record->jumps_ns, previous == 0 ? 4 * jump(salt) : 0,
                                  __ATOMIC_RELAXED);
      start = process.record->start_ns;
    }
    return start + 3 * (real_ - start) + jumps;
  }

  Stream& stream_;
  Source source_;
  std::int64_t real_;
  ThreadClock& thread_;
  ProcessClock& shared_;
};

}  // namespace

std::int64_t reading_for(const void* caller, Source source, std::uint64_t field,
                         std::int64_t real) {
  const CallerStream stream(caller, field);
  if (stream && !is_distorted(process.mode)) (*stream).note_depth(__builtin_frame_address(0));
  const std::int64_t value = stream ? ClockCall(*stream, source, real).answer() : real;
  const auto index = static_cast<std::size_t>(source);
  thread_clocks[index].lead = value - real;
  thread_clocks[index].has_read = true;
  if (value != real) process_clocks[index].lead.store(value - real, std::memory_order_relaxed);
  return value;
}

std::int64_t lead_of(Source clock) {
  const auto index = static_cast<std::size_t>(clock);
  return thread_clocks[index].has_read ? thread_clocks[index].lead
                                       : process_clocks[index].lead.load();
}

}  // namespace nexa::isolation::readings
