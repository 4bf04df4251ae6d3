#include "core/containers/number_packer.hpp"

#include <bit>

namespace nexa::core {
namespace {

constexpr unsigned head_bits = 5;
constexpr unsigned head_mask = (1U << head_bits) - 1;
constexpr unsigned escape_length = 7;
constexpr unsigned full_word_head = escape_length << head_bits | head_mask;

std::size_t recent_index(std::uint64_t value) {
  return (value * 0x9e37'79b9'7f4a'7c15) >> (64 - head_bits);
}

}  // namespace

void NumberPacker::begin_flags() {
  constexpr std::size_t most_bytes = 1 + 8 * 9;
  if (size_ + most_bytes > buffer_.size()) buffer_.resize(2 * (size_ + most_bytes));
  flags_at_ = size_++;
  buffer_[flags_at_] = 0;
  bit_ = 1;
}

void NumberPacker::write(std::uint64_t value) {
  std::uint8_t* const out = buffer_.data() + size_;
  std::uint64_t rest = value >> head_bits;
  if (rest == 0) {
    out[0] = static_cast<std::uint8_t>(value);
    ++size_;
    return;
  }
  const std::size_t index = recent_index(value);
  if (recent_[index] == value && index != head_mask) {
    out[0] = static_cast<std::uint8_t>(escape_length << head_bits | index);
    ++size_;
    return;
  }
  recent_[index] = value;
  unsigned length = (static_cast<unsigned>(std::bit_width(rest)) + 7) / 8;
  out[0] = static_cast<std::uint8_t>(length << head_bits | (value & head_mask));
  if (length >= escape_length) {
    out[0] = full_word_head;
    length = 8;
    rest = value;
  }
  // All eight, which compiles to one store.
  for (unsigned i = 0; i < 8; ++i) out[1 + i] = static_cast<std::uint8_t>(rest >> (8 * i));
  size_ += 1 + length;
}

std::uint64_t NumberUnpacker::read() {
  const unsigned head = *next_++;
  if (head <= head_mask) return head;
  const bool is_full_word = head == full_word_head;
  if (head >> head_bits == escape_length && !is_full_word) return recent_[head & head_mask];
  const unsigned length = is_full_word ? 8 : head >> head_bits;
  std::uint64_t value = 0;
  for (unsigned i = 0; i < length; ++i) value |= std::uint64_t{next_[i]} << (8 * i);
  next_ += length;
  if (!is_full_word) value = value << head_bits | (head & head_mask);
  recent_[recent_index(value)] = value;
  return value;
}

}  // namespace nexa::core
