#include "core/storage/serializer.hpp"

#include <algorithm>

namespace nexa::core {
namespace {

/// Seven bits to a byte, the lowest first; the highest bit says that another byte follows.
void append_count(std::string& out, std::uint64_t count) {
  for (; count >= 0x80; count >>= 7) out += static_cast<char>((count & 0x7f) | 0x80);
  out += static_cast<char>(count);
}

}  // namespace

Serializer::Serializer(std::string_view bytes) : is_reading_(true), rest_(bytes) {
  for (std::uint64_t count = take_count(); count > 0 && !error_; --count) {
    names_.push_back(take_value());
  }
  const std::string_view root = take_value();
  if (!rest_.empty()) fail("unexpected trailing bytes");
  rest_ = root;
}

std::string Serializer::finish_writing() {
  std::string front;
  append_count(front, names_.size());
  for (const std::string_view name : names_) {
    append_count(front, name.size());
    front += name;
  }
  append_count(front, written_.size());
  written_.insert(0, front);
  return std::move(written_);
}

void Serializer::fail(const std::string& message, ErrorCode code) {
  if (error_) return;
  const std::string near = last_name_.empty() ? "" : " (at '" + std::string(last_name_) + "')";
  error_ = make_error(code, message + near);
}

std::uint64_t Serializer::take_count() {
  std::uint64_t count = 0;
  for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(rest_.front());
    rest_.remove_prefix(1);
    count |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return count;
  }
  fail("a value is missing");
  return 0;
}

std::string_view Serializer::take_value() {
  const std::uint64_t size = take_count();
  if (size > rest_.size()) fail("a value is truncated");
  const std::string_view bytes = rest_.substr(0, size);
  rest_.remove_prefix(bytes.size());
  return bytes;
}

bool Serializer::begin_value() {
  if (!is_reading_) {
    written_ += '\0';  // most lengths take one byte
    starts_.push_back(written_.size());
    return true;
  }
  const std::string_view bytes = take_value();
  if (error_) return false;
  outer_rests_.push_back(std::exchange(rest_, bytes));
  return true;
}

void Serializer::end_value() {
  if (is_reading_) {
    if (!rest_.empty()) fail("a value is longer than its type");
    rest_ = outer_rests_.back();
    outer_rests_.pop_back();
    return;
  }
  const std::size_t start = starts_.back();
  starts_.pop_back();
  std::string length;
  append_count(length, written_.size() - start);
  written_.replace(start - 1, 1, length);
}

bool Serializer::begin_field(std::string_view name) {
  if (name.ends_with('_')) name.remove_suffix(1);
  if (!is_reading_) {
    const auto [known, is_new] = name_numbers_.try_emplace(name, names_.size());
    if (is_new) names_.push_back(name);
    append_count(written_, known->second);
    return begin_value();
  }
  for (std::size_t i = first_field_; i < fields_.size() && !error_; ++i) {
    if (fields_[i].is_read || fields_[i].name != name) continue;
    fields_[i].is_read = true;
    last_name_ = name;
    outer_rests_.push_back(std::exchange(rest_, fields_[i].bytes));
    return true;
  }
  return false;
}

std::size_t Serializer::begin_record() {
  const std::size_t outer = std::exchange(first_field_, fields_.size());
  while (has_item()) {
    const std::uint64_t name = take_count();
    if (name < names_.size()) {
      fields_.push_back({names_[name], take_value()});
    } else {
      fail("a field has no name");
    }
  }
  return outer;
}

void Serializer::end_record(std::size_t outer) {
  for (std::size_t i = first_field_; i < fields_.size(); ++i) {
    if (fields_[i].is_read) continue;
    fail("unknown field '" + std::string(fields_[i].name) + '\'', ErrorCode::unsupported);
  }
  fields_.resize(std::exchange(first_field_, outer));
}

/// The lowest byte first, without the zeros at the end.
Serializer::Wide Serializer::number(Wide written, Wide most) {
  if (!is_reading_) {
    for (Wide rest = written; rest != 0; rest >>= 8) written_ += static_cast<char>(rest & 0xff);
    return written;
  }
  const std::string_view bytes = std::exchange(rest_, {});
  Wide read = 0;
  for (std::size_t i = bytes.size(); i-- > 0;) {
    read = read << 8 | static_cast<std::uint8_t>(bytes[i]);
  }
  if (bytes.size() <= sizeof(Wide) && read <= most) return read;
  fail("a number is out of range");
  return 0;
}

/// The sign is the lowest bit, so that small negative numbers are short too.
std::int64_t Serializer::signed_number(std::int64_t written, std::int64_t least,
                                       std::int64_t most) {
  const std::uint64_t doubled = static_cast<std::uint64_t>(written) << 1;
  const auto folded =
      static_cast<std::uint64_t>(number(written < 0 ? ~doubled : doubled, UINT64_MAX));
  const auto read = static_cast<std::int64_t>((folded & 1) != 0 ? ~(folded >> 1) : folded >> 1);
  if (read < least || read > most) fail("a number is out of range");
  return read;
}

void Serializer::value(Credits& it) {
  std::int64_t micro = it.micro();
  value(micro);
  if (is_reading_) it = Credits::from_micro(micro);
}

void Serializer::value(Digest& it) {
  if (!is_reading_) {
    written_.append(it.bytes.begin(), it.bytes.end());
  } else if (rest_.size() == it.bytes.size()) {
    std::copy_n(std::exchange(rest_, {}).begin(), it.bytes.size(), it.bytes.begin());
  } else {
    fail("a digest has the wrong length");
  }
}

void Serializer::value(std::string& it) {
  if (is_reading_) {
    it = std::exchange(rest_, {});
  } else {
    written_ += it;
  }
}

}  // namespace nexa::core
