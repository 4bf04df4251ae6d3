#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

// The files that the preloaded library shares with the node. A reading is what a program gets from
// a clock, a resource counter or a random source. docs/dev/judge.md describes the mechanism.

namespace nexa::isolation::readings {

inline constexpr const char* library_name = "libnexa-readings.so";
/// Beside the library: the `Chunk`s of one node, whose name follows.
inline constexpr const char* record_prefix = "record.";
/// Beside the library: a count, so many `StreamPlace`s in the order of their keys, and `Reading`s.
inline constexpr const char* replay_name = "replay";

/// A real job's containers do not get the library, whose directory they may lack.
inline constexpr std::array container_runtimes{"apptainer", "singularity", "bwrap",
                                               "ch-run",    "enroot",      "podman"};

enum class Mode : std::uint8_t {
  record,         ///< may coarsen a clock that is read very often
  record_job,     ///< changes no reading
  replay,         ///< repeats all readings
  shift,          ///< repeats the intervals from another instant, with its own random bytes
  shift_replay,   ///< the same with the recorded random bytes
  distort,        ///< a fast, uneven clock, with the recorded random bytes
  distort_again,  ///< another such clock, with longer jumps
};

inline constexpr std::array<std::string_view, 7> mode_names{
    "record", "record_job", "replay", "shift", "shift_replay", "distort", "distort_again"};

constexpr bool is_shifted(Mode mode) {
  return mode == Mode::shift || mode == Mode::shift_replay;
}
constexpr bool is_distorted(Mode mode) {
  return mode == Mode::distort || mode == Mode::distort_again;
}

inline constexpr std::int64_t second_ns = 1'000'000'000;
/// Changes every part of a date, from the year and the weekday to the second.
inline constexpr std::int64_t shift_s = ((408 * 24 + 7) * 60 + 23) * 60 + 17;
/// Changes the last digits of a seed in any unit, and yet almost no rounded interval: it is close
/// to a multiple of 1 ms, of 256 ns, and of the 2^-22 s between Unix times in binary64.
inline constexpr std::int64_t shift_ns = 87'008'001;
inline constexpr std::int64_t monotonic_shift_ns = second_ns + shift_ns;

struct Reading {
  std::uint64_t call : 40;   ///< counts the calls of its stream
  std::uint64_t depth : 14;  ///< see `Stream::note_depth`
  std::uint64_t step : 10;   ///< what each call adds until the next `Reading`
  std::int64_t value;
};

/// A stream has the readings of one calling address in one thread of one process.
struct StreamPlace {
  std::uint64_t key;
  std::uint32_t first;
  std::uint32_t count;
};

/// Its values are the IDs of all processes.
inline constexpr std::uint64_t process_stream = 1;

/// Room for `capacity` readings follows.
struct Chunk {
  std::uint64_t key;
  std::uint32_t capacity;
  std::uint32_t count;
};

/// All processes of a node map this and the chunks after it, so a killed process loses nothing.
struct RecordHeader {
  Mode mode;
  std::uint64_t used;     ///< bytes of chunks; exceeds the file once that is full
  std::int64_t start_ns;  ///< Unix time
  std::int64_t jumps_ns;  ///< by which all processes have advanced a distorted calendar
  std::array<std::uint32_t, 1U << 16U> starts;  ///< of processes, by a hash of their command
};

inline constexpr std::size_t record_bytes = std::size_t{64} << 20;

/// FNV-1a, which continues `hash`.
constexpr std::uint64_t hash_text(std::uint64_t hash, std::string_view text) {
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

/// The output function of SplitMix64.
constexpr std::uint64_t hash_number(std::uint64_t hash, std::uint64_t number) {
  hash += (number + 1) * 0x9e3779b97f4a7c15;
  hash = (hash ^ (hash >> 30U)) * 0xbf58476d1ce4e5b9;
  hash = (hash ^ (hash >> 27U)) * 0x94d049bb133111eb;
  return hash ^ (hash >> 31U);
}

}  // namespace nexa::isolation::readings
