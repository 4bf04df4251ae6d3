#pragma once

#include <cstdint>

#include "isolation/readings/record_format.hpp"

namespace nexa::isolation::readings {

/// Records and replays the readings of one calling address in one thread.
class Stream {
 public:
  Stream() = default;
  explicit Stream(std::uint64_t key);

  [[nodiscard]] std::uint64_t key() const { return key_; }
  /// The number of the present call, from 0.
  [[nodiscard]] std::uint64_t call() const { return call_; }
  [[nodiscard]] bool has_more_to_replay() const { return next_ != end_; }
  void advance() { ++call_; }

  /// Many programs read the clock in one function. The depth of the stack tells its callers apart,
  /// so that a replay can skip the readings of calls that it does not make.
  void note_depth(const void* frame);
  /// False, and changes nothing, if no reading was recorded for this call. Sets `step`.
  bool replay(std::int64_t& value);
  /// Does nothing once the record is full, or this stream has a quarter of it.
  void record(std::int64_t value);

  // For a clock that is read too often to record each call.
  std::uint16_t step = 0;          ///< see `Reading`
  std::uint64_t sampled_call = 0;  ///< the last call with a reading of its own
  std::int64_t sampled_real = 0;
  std::int64_t first_real = 0;
  /// No recent call had this depth. It gets a reading, at which a replay can find its place.
  bool has_new_depth = false;
  std::int64_t last = 0;  ///< what the last call got

  bool is_of_runtime = false;  ///< an MPI library's event loop, which needs the real clock

 private:
  std::uint64_t key_ = 0;
  std::uint64_t call_ = 0;
  Chunk* chunk_ = nullptr;
  const Reading* begin_ = nullptr;
  const Reading* next_ = nullptr;
  const Reading* end_ = nullptr;
  std::uint32_t recorded_ = 0;
  std::uint16_t first_frame_ = 0;
  std::uint16_t depth_ = 0;
  std::uint16_t new_depths_ = 0;
};

/// The stream of a caller, for the time of one call. It is empty if the real reading applies, as in
/// a signal handler that has interrupted another reading.
class CallerStream {
 public:
  /// `field` distinguishes the values of one caller.
  CallerStream(const void* caller, std::uint64_t field);
  CallerStream(const CallerStream&) = delete;
  CallerStream& operator=(const CallerStream&) = delete;
  ~CallerStream();

  explicit operator bool() const { return stream_ != nullptr; }
  Stream& operator*() const { return *stream_; }
  Stream* operator->() const { return stream_; }

 private:
  Stream* stream_ = nullptr;
};

/// Gives the calling thread new streams.
void begin_thread(std::uint64_t key);

enum class Child : std::uint8_t { fork, thread };
std::uint64_t next_child_key(Child kind);

}  // namespace nexa::isolation::readings
