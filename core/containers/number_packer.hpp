#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace nexa::core {

// A compact encoding of a sequence of flags and numbers. It exists only in memory.
//
// Flags take a bit each, in words that are interleaved with the numbers. A number has a flag that
// says whether it differs from its usual value. If so, a byte follows with a three-bit length and
// the number's lowest five bits, and then that many further bytes. The largest length instead
// introduces eight bytes, or refers to an earlier number of the sequence.

/// Earlier numbers of a sequence, by a hash of their value.
using RecentNumbers = std::array<std::uint64_t, 32>;

using FlagWord = std::uint32_t;

class NumberPacker {
 public:
  static constexpr bool is_reading = false;

  explicit NumberPacker(std::vector<std::uint8_t>& buffer);

  bool flag(bool is_set) {
    if (bit_ == 0) next_flags();
    flags_ |= is_set ? bit_ : 0;
    bit_ <<= 1U;
    return is_set;
  }
  std::uint64_t number(std::uint64_t value, std::uint64_t usual) {
    if (flag(value != usual)) write(value);
    return value;
  }
  std::span<const std::uint8_t> finish();

 private:
  /// Also makes room for a number per flag.
  void begin_flags(std::size_t at);
  void next_flags();
  void write(std::uint64_t value);

  std::vector<std::uint8_t>& buffer_;
  std::uint8_t* next_ = nullptr;
  std::uint8_t* flags_at_ = nullptr;
  FlagWord flags_ = 0;
  FlagWord bit_ = 0;
  RecentNumbers recent_{};
};

/// Reads what a `NumberPacker` wrote, by the same calls. It ignores their first argument.
/// Eight bytes behind the sequence must be readable.
class NumberUnpacker {
 public:
  static constexpr bool is_reading = true;

  explicit NumberUnpacker(const std::uint8_t* bytes) : next_(bytes) {}

  bool flag(bool /*is_set*/) {
    if (flags_ == 1) next_flags();
    const bool is_set = (flags_ & 1U) != 0;
    flags_ >>= 1U;
    return is_set;
  }
  std::uint64_t number(std::uint64_t /*value*/, std::uint64_t usual) {
    return flag(false) ? read() : usual;
  }

 private:
  void next_flags();
  std::uint64_t read();

  const std::uint8_t* next_;
  std::uint64_t flags_ = 1;  ///< the unread flags, below a leading one
  RecentNumbers recent_{};
};

}  // namespace nexa::core
