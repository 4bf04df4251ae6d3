#include "core/containers/number_packer.hpp"

#include <bit>
#include <cstring>

namespace nexa::core {
namespace {

constexpr unsigned head_bits = 5;
constexpr unsigned head_mask = (1U << head_bits) - 1;
constexpr unsigned escape_length = 7;
constexpr unsigned full_word_head = escape_length << head_bits | head_mask;

std::size_t recent_index(std::uint64_t value) {
  return (value * 0x9e37'79b9'7f4a'7c15) >> (64 - head_bits);
}

std::uint64_t as_little_endian(std::uint64_t word) {
  return std::endian::native == std::endian::little ? word : std::byteswap(word);
}

}  // namespace

NumberPacker::NumberPacker(std::vector<std::uint8_t>& buffer) : buffer_(buffer) {
  begin_flags(0);
}

void NumberPacker::begin_flags(std::size_t at) {
  constexpr std::size_t most_bytes = sizeof(FlagWord) * (1 + 8 * 9) + 8;
  if (at + most_bytes > buffer_.size()) buffer_.resize(2 * (at + most_bytes));
  flags_at_ = buffer_.data() + at;
  next_ = flags_at_ + sizeof(FlagWord);
  flags_ = 0;
  bit_ = 1;
}

void NumberPacker::next_flags() {
  begin_flags(finish().size());
}

std::span<const std::uint8_t> NumberPacker::finish() {
  std::memcpy(flags_at_, &flags_, sizeof flags_);
  return {buffer_.data(), next_};
}

void NumberPacker::write(std::uint64_t value) {
  std::uint8_t* const out = next_++;
  std::uint64_t rest = value >> head_bits;
  if (rest == 0) {
    out[0] = static_cast<std::uint8_t>(value);
    return;
  }
  const std::size_t index = recent_index(value);
  if (recent_[index] == value && index != head_mask) {
    out[0] = static_cast<std::uint8_t>(escape_length << head_bits | index);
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
  rest = as_little_endian(rest);
  std::memcpy(out + 1, &rest, sizeof rest);
  next_ = out + 1 + length;
}

void NumberUnpacker::next_flags() {
  FlagWord word = 0;
  std::memcpy(&word, next_, sizeof word);
  next_ += sizeof word;
  flags_ = std::uint64_t{1} << (8 * sizeof word) | word;
}

std::uint64_t NumberUnpacker::read() {
  const unsigned head = *next_++;
  if (head <= head_mask) return head;
  const bool is_full_word = head == full_word_head;
  if (head >> head_bits == escape_length && !is_full_word) return recent_[head & head_mask];
  const unsigned length = is_full_word ? 8 : head >> head_bits;
  std::uint64_t value = 0;
  std::memcpy(&value, next_, sizeof value);
  value = as_little_endian(value) & UINT64_MAX >> (64 - 8 * length);
  next_ += length;
  if (!is_full_word) value = value << head_bits | (head & head_mask);
  recent_[recent_index(value)] = value;
  return value;
}

}  // namespace nexa::core
