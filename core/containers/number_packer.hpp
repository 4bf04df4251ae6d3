#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace nexa::core {

// A compact encoding of a sequence of flags and numbers. It exists only in memory.
//
// Flags take a bit each, in bytes that are interleaved with the numbers. A number has a flag that
// says whether it differs from its usual value. If so, a byte follows with a three-bit length and
// the number's lowest five bits, and then that many further bytes. The largest length instead
// introduces eight bytes, or refers to an earlier number of the sequence.

/// Earlier numbers of a sequence, by a hash of their value.
using RecentNumbers = std::array<std::uint64_t, 32>;

class NumberPacker {
 public:
  static constexpr bool is_reading = false;

  explicit NumberPacker(std::vector<std::uint8_t>& buffer) : buffer_(buffer) {}

  bool flag(bool is_set) {
    if (bit_ == 0) begin_flags();
    if (is_set) buffer_[flags_at_] |= bit_;
    bit_ = static_cast<std::uint8_t>(bit_ << 1U);
    return is_set;
  }
  std::uint64_t number(std::uint64_t value, std::uint64_t usual) {
    if (flag(value != usual)) write(value);
    return value;
  }
  [[nodiscard]] std::span<const std::uint8_t> bytes() const { return {buffer_.data(), size_}; }

 private:
  /// Also makes room for eight numbers.
  void begin_flags();
  void write(std::uint64_t value);

  std::vector<std::uint8_t>& buffer_;
  std::size_t size_ = 0;
  std::size_t flags_at_ = 0;
  std::uint8_t bit_ = 0;
  RecentNumbers recent_{};
};

/// Reads what a `NumberPacker` wrote, by the same calls. It ignores their first argument.
class NumberUnpacker {
 public:
  static constexpr bool is_reading = true;

  explicit NumberUnpacker(const std::uint8_t* bytes) : next_(bytes) {}

  bool flag(bool /*is_set*/) {
    if (flags_ == 1) flags_ = 0x100U | *next_++;
    const bool is_set = (flags_ & 1U) != 0;
    flags_ >>= 1U;
    return is_set;
  }
  std::uint64_t number(std::uint64_t /*value*/, std::uint64_t usual) {
    return flag(false) ? read() : usual;
  }

 private:
  std::uint64_t read();

  const std::uint8_t* next_;
  unsigned flags_ = 1;  ///< the unread flags, below a leading one
  RecentNumbers recent_{};
};

}  // namespace nexa::core
